package simstore

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/store/theory"
	"github.com/assay-chaos/assay/subject"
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
	{"smaller-r", "R is one less, and W as large as the quorums need to overlap", withSmallerR},
	{"smaller-w", "W is one less, and R as large as the quorums need to overlap", withSmallerW},
	{"request-quorums", "requests set their own R and W, sometimes larger", withRequestQuorums},
	{"large-values", "values of up to 40 KiB", withLargeValues},
	{"binary-values", "values have arbitrary bytes, and sizes at limits of up to 1 MiB", withBinaryValues},
	{"empty-values", "one value of each key is empty; sim only", withEmptyValues},
	{"binary-keys", "keys have arbitrary bytes, and up to 4,096 of them", withBinaryKeys},
	{"keyspaces", "keys of the same name lie in several keyspaces", withKeyspaces},
	{"mixed-contexts", "writes also send stale contexts, other clients' or none; sim only", withMixedContexts},
}

// rareVariations would take the time of other runs: scenarios are tuned to majorities, and long keys
// are costly.
var rareVariations = []string{"smaller-r", "smaller-w", "binary-keys"}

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

func withSmallerR(p *Profile, d subject.Deployment) string { return p.shiftQuorums(d, &p.R, &p.W) }

func withSmallerW(p *Profile, d subject.Deployment) string { return p.shiftQuorums(d, &p.W, &p.R) }

// shiftQuorums reduces one of the profile's quorums, and raises the other until they overlap.
func (p *Profile) shiftQuorums(d subject.Deployment, smaller, larger *int) string {
	switch {
	case p.Agreed():
		return "its quorums are always majorities"
	case p.unevenQuorums, d.R != 0, d.W != 0:
		return "its quorums have been chosen already"
	case *smaller == 1:
		return "that quorum is 1 already"
	}
	before := p.Theory(d.Nodes)
	*smaller--
	*larger = max(*larger, p.N-*smaller+1)
	p.unevenQuorums = true
	for _, c := range checkers.Claims() {
		if theory.Expect(before, c, theory.Faults{}).Holds && !theory.Expect(p.Theory(d.Nodes), c, theory.Faults{}).Holds {
			return fmt.Sprintf("it would no longer promise %s", c)
		}
	}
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

func withBinaryValues(p *Profile, d subject.Deployment) string {
	p.binaryValues = true
	return onlyRegisters(d)
}

func withEmptyValues(p *Profile, d subject.Deployment) string {
	p.emptyValues = true
	return cmp.Or(onlyRegisters(d), onlySimulated(d))
}

func withBinaryKeys(p *Profile, d subject.Deployment) string {
	p.binaryKeys = true
	return onlyRegisters(d)
}

func withKeyspaces(p *Profile, d subject.Deployment) string {
	p.keyspaces = true
	return onlyRegisters(d)
}

func withMixedContexts(p *Profile, d subject.Deployment) string {
	if !p.Causal() {
		return "it has no contexts"
	}
	p.mixedContexts = true
	return onlySimulated(d)
}

// onlySimulated is for variations whose clients need a [sharedState].
func onlySimulated(d subject.Deployment) string {
	if d.Programs {
		return "it applies only to the sim world"
	}
	return ""
}

// onlyRegisters is for variations that act on single operations, and not on the text of workloads.KV.
func onlyRegisters(d subject.Deployment) string {
	if w := d.Workload; w != nil && !slices.Contains([]string{"register", "cas-register", "siblings"}, w.Name) {
		return "it applies only to the register, cas-register and siblings workloads"
	}
	return ""
}

// Quorums returns the R and W that a request brings; 0: none. One in eight has a larger R than the
// profile's, and one a larger W. The nanoseconds of its call decide.
func (p *Profile) Quorums(op *history.Op) (r, w int) {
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
