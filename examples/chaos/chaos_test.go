//go:build chaos

// Package chaos runs the reference store in containers under partitions, clock skew and crashes:
//
//	go test -tags chaos -v ./examples/chaos
//
// It needs a Docker engine, but no image or registry. To test your own store, copy this file and
// replace sut.Subject() with your [assay.Subject].
package chaos

import (
	"testing"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/store/sut"
)

var (
	store      = sut.Subject()
	containers = assay.Worlds("docker")
	faults     = assay.Nemesis("partition,clock,kill")
)

// With N/R/W = 3/2/2, logical timestamps and reads that write back, the store is linearizable.
// A test checks everything that its setting promises under its faults.
func TestMajorityQuorumsAreLinearizable(t *testing.T) {
	t.Parallel()
	assay.Test(t, store, "register", assay.In("abd"), containers, faults)
}

// With N/R/W = 3/1/1, the store is eventually consistent: the replicas agree after the faults end.
func TestSingleReplicaQuorumsConverge(t *testing.T) {
	t.Parallel()
	assay.Test(t, store, "register", assay.In("one-one"), containers, faults)
}

// R + W > N is not enough. With wall-clock timestamps, a node whose clock is ahead overwrites later
// writes. This test passes only if assay finds a violation, so it shows that the others can fail.
func TestLastWriterWinsIsNotLinearizable(t *testing.T) {
	t.Parallel()
	assay.Test(t, store, "register", assay.In("majority-lww"), containers, faults, assay.Breaks(checkers.Linearizable))
}
