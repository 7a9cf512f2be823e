package sut

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/subject"
	"github.com/assay-chaos/assay/store/theory"
)

// variations are what --with can change of a profile. Each returns why it would change nothing,
// or "".
var variations = []struct {
	name, doc string
	apply     func(*Profile, subject.Deployment) string
}{
	{subject.Collect, "tombstones are collected frequently; use with --deletes", withCollect},
	{subject.NoAntiEntropy, "background repair is disabled", withoutAntiEntropy},
	{subject.EagerAntiEntropy, "anti-entropy runs continuously, concurrently with requests", withEagerAntiEntropy},
	{"request-quorums", "requests set their own R and W, sometimes larger", withRequestQuorums},
	{"large-values", "values of up to 40 KiB", withLargeValues},
}

// vary changes the profile as a run asks.
func (p *Profile) vary(d subject.Deployment) error {
	for _, v := range variations {
		if !slices.Contains(d.With, v.name) {
			continue
		}
		if why := v.apply(p, d); why != "" {
			return fmt.Errorf("the setting %s does not support %s, because %s: remove it from --with", p.Name, v.name, why)
		}
	}
	return nil
}

func withCollect(p *Profile, _ subject.Deployment) string {
	if p.Agreed() {
		return "its tombstones hold promises and must be kept"
	}
	p.Gossip, p.Collect = p.Timeout/10, p.Timeout/5 // a round takes many turns of gossip
	return ""
}

func withoutAntiEntropy(p *Profile, _ subject.Deployment) string {
	if p.AntiEntropy == 0 {
		return "it has no background repair"
	}
	p.AntiEntropy = 0
	return ""
}

func withEagerAntiEntropy(p *Profile, _ subject.Deployment) string {
	if p.AntiEntropy == 0 {
		return "it has no anti-entropy"
	}
	p.AntiEntropy = p.Retry
	return ""
}

func withRequestQuorums(p *Profile, d subject.Deployment) string {
	if p.Agreed() {
		return "its quorums are always majorities"
	}
	// Records are moved and mended by the nodes' own numbers, which then have to be right.
	f := theory.FaultsOf(d.Faults)
	p.requestQuorums, p.weakDefaults = true, !f.Bitflip && !f.Join && !f.Leave && !f.Replace
	return onlyRegisters(d)
}

func withLargeValues(p *Profile, d subject.Deployment) string {
	p.largeValues = true
	return onlyRegisters(d)
}

// onlyRegisters is for variations that act in [Profile.request].
func onlyRegisters(d subject.Deployment) string {
	if w := d.Workload; w != nil && w.Name != "register" && w.Name != "cas-register" {
		return "it applies only to the register and cas-register workloads"
	}
	return ""
}

// quorums returns the R and W that a request brings; 0: none. One in eight has a larger R than the
// profile's, and one a larger W. The nanoseconds of its call decide.
func (p *Profile) quorums(op *history.Op) (r, w int) {
	switch {
	case !p.requestQuorums:
		return 0, 0
	case op.Call%8 == 1:
		return min(p.R+1, p.N), p.W
	case op.Call%8 == 2:
		return p.R, min(p.W+1, p.N)
	}
	return p.R, p.W
}

// value returns the text of a value. A large one is padded in front, so that it is no number any
// more if it loses its end. Most span sectors of a disk, and some span blocks of a log.
func (p *Profile) value(v history.Value) []byte {
	if !p.largeValues {
		return encode(v)
	}
	size := 600 * int(v&3)
	if v%32 == 0 {
		size = len(padding)
	}
	return slices.Concat(padding[:size], encode(v))
}

// padding is that of the largest values.
var padding = bytes.Repeat([]byte{' '}, 40<<10)

// unpadded returns a value without its padding, for people.
func unpadded(value []byte) string { return string(bytes.TrimLeft(value, " ")) }
