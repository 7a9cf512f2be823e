//go:build chaos && nightly

package main

import (
	"testing"

	"github.com/assay-chaos/assay/internal/dev/suites/faulttest"
	"github.com/assay-chaos/assay/results/experiment"
)

// etcd allocates 64 MB of its log ahead, so it needs no space for a long time.
func TestEveryFault(t *testing.T) {
	faulttest.Every(t, subject, "linearizable", experiment.Docker, "", "disk:full")
}
