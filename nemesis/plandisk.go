package nemesis

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// idle reports whether an episode could not take effect because its nodes would write for less than the time
// least.
func (l *plan) idle(p planned, least time.Duration) bool {
	switch f := p.fault.(type) {
	case *LyingDisk:
		if p.when == (Timing{}) {
			return false // it must not displace a loss of power: see exposeLies
		}
	case *Action:
		// An action needs a majority, unless it was requested by name or aimed at a faulty node.
		return p.variant == "" && !l.specs[p.spec].Has(same) && !l.writes(f.Node, l.members(&p), p.at, p.name)
	case *Amnesia:
		p.length = f.Age // a rollback discards the writes of that period
	default:
		if !definitionOf(f).Traits.Any(harness.SlowsDisk | harness.FailsDisk) {
			return false
		}
	}
	return l.writing(p, p.length) < min(least, p.length/2)
}

// writing returns how long at least one of an episode's nodes writes during its initial part.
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

// writes reports whether a node can be expected to write at a time: it is running, and connected to a running
// majority. The episode named except is ignored.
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
				slices.Contains(cut, harness.Link{From: node, To: n}) ||
				slices.Contains(cut, harness.Link{From: n, To: node})
		})
	}
	return slices.Contains(peers, node) && 2*len(peers) > len(members)
}

// end returns when an episode is healed. A rollback is applied only after its snapshot has aged, and its
// length counts from then.
func (p *planned) end() time.Duration {
	if a, ok := p.fault.(*Amnesia); ok {
		return p.at + a.Age + p.length
	}
	return p.at + p.length
}

// exposeLies moves each episode of a lying disk so that it overlaps a power loss, because the first real sync
// makes all earlier writes durable. An episode that cannot overlap one is dropped. Episodes with explicit
// times or with dependents stay, and a schedule without a power loss is unchanged.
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

// placeAround places p so that other begins in its middle, and the nodes of one include those of the other.
// The nodes of p must have written by then.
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

// nested reports whether the nodes of one episode include those of the other, for every possible leader.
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
