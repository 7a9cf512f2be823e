package nemesis

import (
	"cmp"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// plan is a schedule under construction. Its placed episodes determine which nodes are members, and which are
// busy, at any time.
type plan struct {
	cluster Cluster
	nodes   int           // the initial size of the cluster
	length  time.Duration // of the fault phase
	margin  time.Duration // between two episodes that would disturb each other
	out     []planned

	specs    []Spec
	limit    Limit
	longest  time.Duration   // of the episodes whose times the seed decides
	possible func(Spec) bool // see ScheduleOf
	stacks   bool            // partitions may overlap link faults; see [plan.mayStack]
}

// changes places the membership changes in chronological order, because each depends on the earlier ones.
func (l *plan) changes(all []planned) {
	firsts, rest := split(all, func(p planned) bool { return p.first })
	var fit []planned
	add := func(p planned) bool {
		if slices.ContainsFunc(fit, func(q planned) bool { return l.near(&p, &q) }) {
			return false
		}
		fit = append(fit, p)
		return true
	}
	for _, p := range firsts {
		l.inGap(p, add)
	}
	for _, p := range rest {
		add(p)
	}
	slices.SortStableFunc(fit, func(a, b planned) int { return int(a.at - b.at) })
	for _, p := range fit {
		l.place(p)
	}
}

// inGap places an episode at its own time, or else in the first gap. An episode with fixed times is redrawn
// instead, because a fault of another size or shape may fit.
func (l *plan) inGap(p planned, place func(planned) bool) {
	ok := place(p)
	for step := 0; step < 100 && !ok; step++ {
		if !p.when.fixed() {
			p.at = l.length * time.Duration(step) / 100
			p.length = min(cmp.Or(p.when.period(l.length)/4, l.length/8), l.longest, l.length-p.at)
		}
		ok = place(p)
	}
}

// place draws an episode's fault and adds it to the plan. It returns false if too few nodes are free.
func (l *plan) place(p planned) bool {
	if !p.stretch(l.length) {
		return false
	}
	d := Draw{
		Rand: p.rng, ID: p.name, Variant: p.variant, Members: l.members(&p), Size: l.size(&p), Spare: l.spare(),
		options: p.options,
	}
	d.possible = func(variant string) bool {
		s := Spec{Kind: p.kind.Name, Variant: variant}
		return !slices.Contains(p.kind.OnlyNamed, variant) && !l.spent(s) && l.possible(s)
	}
	if p.kind.parts != nil { // which nodes are free depends on the variant
		d.Variant = d.Choose(p.kind.Variants...)
		part, err := p.kind.as(d.Variant)
		if err != nil || l.spent(Spec{Kind: part.Name, Variant: d.Variant}) {
			return false // no variant is left
		}
		p.kind = part
	}
	if p.kind.open && !l.chooseAction(&p, &d) {
		return false
	}
	if builtin(p.kind.Name) == upgrades {
		d.outdated = l.outdated()
	}
	d.Free = slices.DeleteFunc(slices.Clone(d.Members), func(n int) bool { return l.busy(&p, n) })
	if l.exhausted(p.spec) || !l.draw(&p, d) {
		return false
	}
	l.out = append(l.out, p)
	if l.overLimit(&p) || l.displaces(&p) || slices.ContainsFunc(l.out, func(q planned) bool {
		return l.near(&p, &q) && (l.mayBeMute(q) || p.hinders(&q) || q.hinders(&p) || l.masks(&p, &q))
	}) {
		l.out = l.out[:len(l.out)-1]
		return false
	}
	return true
}

// redraws is the number of attempts for an episode whose draws seldom fit.
const redraws = 8

// persist places an episode if one of several draws fits.
func (l *plan) persist(p planned) bool {
	for range redraws {
		if l.place(p) {
			return true
		}
	}
	return false
}

// count returns the number of placed episodes of an entry.
func (l *plan) count(spec int) int {
	return xslices.Count(l.out, func(p planned) bool { return p.spec == spec })
}

// exhausted reports whether an entry has reached its maximum number of episodes.
func (l *plan) exhausted(spec int) bool {
	most := l.specs[spec].When.Times
	if l.specs[spec].once() {
		most = l.least(spec)
	}
	return most > 0 && l.count(spec) >= most
}

// spent reports whether a variant that is limited to one episode already has it.
func (l *plan) spent(s Spec) bool {
	return slices.ContainsFunc(l.out, func(q planned) bool { return q.kind.Once && SpecOf(q.fault) == s })
}

// mute reports whether a network fault could not be verified because its links would carry almost no traffic.
// See [plan.idle] for disks.
func (l *plan) mute(p planned) bool {
	least := l.margin / 2
	if p.when != (Timing{}) { // an explicit timing may be shorter
		least = min(least, p.length/2)
	}
	switch f := p.fault.(type) {
	case harness.Partitioning:
		return !slices.ContainsFunc(f.Partition().Links, func(k harness.Link) bool {
			return l.used(k, &p, k.From) >= least
		})
	case harness.Impairing: // a connection needs both of its ends
		return !slices.ContainsFunc(f.Impaired(), func(k harness.Link) bool {
			return l.used(k, &p, k.From, k.To) >= least
		})
	}
	return l.idle(p, least)
}

// used returns how long a link is certain to be in use during an episode: the nodes in takes are running, it is not
// cut, and both ends are members. A leaving node may be gone as soon as its change begins.
func (l *plan) used(k harness.Link, p *planned, takes ...int) time.Duration {
	from, to := p.at, p.at+p.length
	var stopped time.Duration
	for i := range l.out {
		q := &l.out[i]
		stops := q.kind.Stops && slices.ContainsFunc(takes, q.mayStrike)
		if stops || (l.mayStack(q, p) && q.mayCut(k)) {
			stopped += max(0, min(p.at+p.length, q.end())-max(p.at, q.at))
		}
		for _, end := range []int{k.From, k.To} {
			if slices.Contains(q.change().Remove, end) {
				to = min(to, q.at)
			}
			if slices.Contains(q.change().Add, end) {
				from = max(from, q.at)
			}
		}
	}
	return to - from - stopped
}

// near reports whether two episodes overlap, or nearly do.
func (l *plan) near(p, q *planned) bool {
	margin := min(p.margin, q.margin)
	return q.at < p.at+p.length+margin && p.at < q.at+q.length+margin
}

// members returns the nodes that are members at any time during an episode, in ascending order.
func (l *plan) members(p *planned) []int {
	there := make([]int, l.nodes)
	for i := range there {
		there[i] = i
	}
	for i := range l.out { // membership changes are in chronological order
		q := &l.out[i]
		if l.through(q, p) {
			there = allBut(there, q.change().Remove)
		}
		if q.at < p.at+p.length {
			there = append(there, q.change().Add...)
		}
	}
	return there
}

// through reports whether a membership change is complete when p begins. A change always waits for the
// previous one.
func (l *plan) through(change, p *planned) bool {
	return change.at+change.length+l.margin <= p.at || change.at < p.at && p.kind.Needs == harness.CanReconfigure
}

// size returns the size of the cluster when an episode begins, ignoring changes in progress.
func (l *plan) size(p *planned) int {
	n := l.nodes
	for i := range l.out {
		if q := &l.out[i]; l.through(q, p) {
			n += len(q.change().Add) - len(q.change().Remove)
		}
	}
	return n
}

// spare returns the next node that has not joined.
func (l *plan) spare() int {
	n := l.nodes
	for i := range l.out {
		for _, added := range l.out[i].change().Add {
			n = max(n, added+1)
		}
	}
	return n
}

// restartsUnderSkew reports whether the list asks, with nodes and times, for a crash in the middle of a clock fault.
// The node then runs at both ends of the clock fault, where that is verified.
func (l *plan) restartsUnderSkew(crash, skew *planned) bool {
	explicit := func(p *planned, t harness.Traits) bool {
		_, named := nodeTarget.In(l.specs[p.spec].draw())
		return named && p.when.fixed() && l.specs[p.spec].Traits().Any(t)
	}
	inside := skew.at < crash.at && crash.end() < skew.end()
	return inside && explicit(crash, harness.Kills) && explicit(skew, harness.SkewsClock)
}

// busy reports whether another episode prevents p from using a node.
func (l *plan) busy(p *planned, node int) bool {
	strikes := p.kind.On.ofNode()
	for i := range l.out {
		q := &l.out[i]
		c := q.change()
		if strikes && slices.Contains(c.Remove, node) && q.at < p.at+p.length+l.margin {
			return true // the node is leaving or has left
		}
		if !l.near(p, q) || p.awaits(q) || q.awaits(p) || l.mayStack(p, q) || l.mayStack(q, p) ||
			l.restartsUnderSkew(p, q) {
			continue
		}
		switch _, procedure := q.fault.(harness.Procedure); {
		case procedure && q.kind.Name == p.kind.Name:
			return true
		case p.kind.On.shares(q.kind.On), strikes && c.Add != nil:
			if q.mayStrike(node) {
				return true
			}
		case q.kind.Name == p.kind.Name, p.kind.On == Network && q.kind.On == Network:
			return true
		}
	}
	return false
}
