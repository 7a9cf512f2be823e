package nemesis

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// A Sequence draws the faults of a [harness.Script] one at a time. Unlike a schedule, it lets most faults overlap.
type Sequence struct {
	plan   *plan
	seed   uint64
	active map[int]harness.Episode // by number
}

// Sequence returns an empty sequence. Its arguments are those of [Cluster.Schedule].
func (c Cluster) Sequence(possible func(Spec) bool, seed uint64) *Sequence {
	l := newPlan(possible, nil, c.Nodes, harness.UntilHealed, 0)
	l.cluster = c
	return &Sequence{plan: l, seed: seed, active: map[int]harness.Episode{}}
}

// Next draws the next fault. Its length is [harness.UntilHealed], unless it ends by itself, as kill:quick does.
func (q *Sequence) Next(s Spec) (harness.Episode, error) {
	if s.When != (Timing{}) || s.Limit != (Limit{}) {
		return harness.Episode{}, errors.New("a script decides when its faults begin and end: omit the timing or limit")
	}
	l, number := q.plan, len(q.plan.out)
	l.specs = append(l.specs[:number], s)
	p := l.blank(number, rand.New(rand.NewPCG(q.seed, uint64(number))))
	p.name = fmt.Sprintf("%s-%d", s.Kind, number)
	// The plan keeps the episodes far apart, so that it finds every member free.
	p.slot = slot{at: time.Duration(number) * 2 * harness.UntilHealed, length: harness.UntilHealed}
	p.when = Timing{From: p.at, To: p.at + p.length}
	if !l.persist(p) {
		return harness.Episode{}, errors.New("the cluster has no suitable nodes, or the fault cannot occur again")
	}
	e := l.out[number].episode()
	e.At, e.Traits = 0, traitsOf(e.Fault)
	for earlier := range number {
		if active, ok := q.active[earlier]; ok && overrides(e, active) {
			l.out = l.out[:number]
			return e, fmt.Errorf("it would end the fault %s %s: heal that one first", active.Fault.Kind(), active.Fault)
		}
	}
	for _, f := range e.Candidates() {
		q.adapt(f)
	}
	if e.For == harness.UntilHealed {
		q.active[number] = e
	}
	return e, nil
}

// overrides reports whether two episodes are certain to set the same state of a node or a link.
func overrides(a, b harness.Episode) bool {
	if a.Aim != nil || b.Aim != nil || atSite(a.Fault) || atSite(b.Fault) {
		return false
	}
	if x, ok := a.Fault.(harness.Impairing); ok {
		y, ok := b.Fault.(harness.Impairing)
		return ok && slices.ContainsFunc(x.Impaired(), func(l harness.Link) bool { return slices.Contains(y.Impaired(), l) })
	}
	bothStop := a.Traits.Any(harness.Kills|harness.Pauses) && b.Traits.Any(harness.Kills|harness.Pauses)
	sameKind := a.Fault.Kind() == b.Fault.Kind() && !a.Traits.Any(harness.Partitions)
	return (bothStop || sameKind) && len(common(a.Fault.Nodes(), b.Fault.Nodes())) > 0
}

// ForOwnClients prepares an episode for a script whose own clients are the only ones on the affected links.
func ForOwnClients(e harness.Episode) {
	for _, f := range e.Candidates() {
		if p, ok := f.(*Partition); ok {
			p.ownClients = true
		}
	}
}

// Healed records that a fault has ended. Faults are numbered from 0.
func (q *Sequence) Healed(number int) { delete(q.active, number) }

// adapt prepares a fault for a run that has little load, and in which partitions overlap.
func (q *Sequence) adapt(f harness.Fault) {
	switch f := f.(type) {
	case *Clock:
		f.scripted = true
	case *Power:
		f.scripted = true
	case *Partition:
		for _, e := range q.active {
			for _, other := range e.Candidates() {
				if other, ok := other.(*Partition); ok {
					f.cutByOthers = slices.Concat(f.cutByOthers, other.Links)
					other.cutByOthers = slices.Concat(other.cutByOthers, f.Links)
				}
			}
		}
	}
}
