package nemesis

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// idle reports whether an episode is a fault of disks that nobody would notice, since none of
// its nodes has anything to write for the least time.
func (l *plan) idle(p planned, least time.Duration) bool {
	switch f := p.fault.(type) {
	case *LyingDisk:
		if p.when == (Timing{}) {
			return false // it must not displace a loss of power: see exposeLies
		}
	case *Action: // one that was not requested by name, or for a faulty node, should not fail for lack of a majority
		return p.variant == "" && !l.specs[p.spec].Has(same) && !l.writes(f.Node, l.members(&p), p.at, p.name)
	case *Amnesia:
		p.length = f.Age // a rollback takes what is written in that time
	default:
		if !definitionOf(f).Traits.Any(harness.SlowsDisk | harness.FailsDisk) {
			return false
		}
	}
	return l.writing(p, p.length) < min(least, p.length/2)
}

// writing returns for how much of the first part of an episode one of its nodes writes.
func (l *plan) writing(p planned, part time.Duration) time.Duration {
	const samples = 32
	step, members := part/samples, l.members(&p)
	var busy time.Duration
	for i := range time.Duration(samples) {
		if slices.ContainsFunc(p.fault.Nodes(), func(n int) bool { return l.writes(n, members, p.at+i*step, p.name) }) {
			busy += step
		}
	}
	return busy
}

// writes reports whether a node can be expected to write at some time: it runs, and is in touch
// with a majority that does. The episode of the given name does not count.
func (l *plan) writes(node int, members []int, at time.Duration, except string) bool {
	peers := slices.Clone(members)
	for i := range l.out {
		q := &l.out[i]
		if q.name == except || at < q.at || at >= q.end()+q.margin/2 { // healing takes time
			continue
		}
		var cut []harness.Link
		if f, ok := q.fault.(harness.Partitioning); ok {
			cut = f.Partition().Links
		}
		peers = slices.DeleteFunc(peers, func(n int) bool {
			return q.kind.Stops && slices.Contains(q.fault.Nodes(), n) ||
				slices.Contains(cut, harness.Link{From: node, To: n}) || slices.Contains(cut, harness.Link{From: n, To: node})
		})
	}
	return slices.Contains(peers, node) && 2*len(peers) > len(members)
}

// end returns when an episode is healed. Its length counts from when it is applied, which
// takes a rollback the age of its snapshot.
func (p *planned) end() time.Duration {
	if a, ok := p.fault.(*Amnesia); ok {
		return p.at + a.Age + p.length
	}
	return p.at + p.length
}

// exposeLies moves the episodes of lying disks to where a loss of power meets them, since the
// first honest sync makes up for all lies. One that finds none is left out. Those whose times
// were given or that others rely on stay, and so do all in a schedule without a loss of power.
func (l *plan) exposeLies() {
	outages, _ := split(l.out, func(p planned) bool { return traitsOf(p.fault).Any(harness.LosesUnsynced) })
	if outages == nil {
		return
	}
	var lies []planned
	lies, l.out = split(l.out, func(p planned) bool {
		return traitsOf(p.fault).Any(harness.IgnoresSyncs) && p.when == Timing{} && !l.reliedOn(p.name)
	})
	for _, p := range lies {
		for _, outage := range outages {
			if l.placeAround(p, outage) {
				break
			}
		}
	}
}

// placeAround places an episode so that another one begins in its middle, and one of the two
// strikes all nodes of the other. Its own have something to write by then.
func (l *plan) placeAround(p, other planned) bool {
	p.at = max(0, other.at-p.length/2)
	p.length = min(p.length, l.length-p.at)
	for range 32 {
		if !l.place(p) {
			continue
		}
		last := len(l.out) - 1
		if nested(&l.out[last], &other) && l.writing(l.out[last], other.at-p.at) > l.margin/8 {
			return true
		}
		l.out = l.out[:last]
	}
	return false
}

// nested reports whether one of two episodes strikes all nodes of the other, whoever leads.
func nested(p, q *planned) bool {
	ps, qs := p.episode().Candidates(), q.episode().Candidates()
	for i := range max(len(ps), len(qs)) {
		if a, b := ps[i%len(ps)].Nodes(), qs[i%len(qs)].Nodes(); !subset(a, b) && !subset(b, a) {
			return false
		}
	}
	return true
}

func subset(a, b []int) bool {
	return !slices.ContainsFunc(a, func(n int) bool { return !slices.Contains(b, n) })
}
