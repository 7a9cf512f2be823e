package nemesis

import (
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/harness"
)

// The targets that select particular nodes instead of a number of nodes.
const (
	leader = "leader" // the leader when the fault is injected; see [harness.Led]
	same   = "same"   // the nodes of another episode; see [plan.source]
)

var targets = append(slices.Clone(sizes), leader, same)

var (
	// Target is the option that selects a fault's nodes. [Draw.Targets] applies it. A kind that has it, or
	// OneTarget, also accepts nodes (n0 or n0:n2), zone=NAME, role=NAME and state=NAME.
	Target = OneOf(targets...)
	// OneTarget replaces Target for a fault that affects only one node. [Draw.Pick] applies it.
	OneTarget = OneOf("one", leader, same)
)

// NeedsLeader reports whether the entry requires a system that implements [harness.Led].
func (s Spec) NeedsLeader() bool { return s.Has(leader) }

// draw draws an episode's fault, or one fault for each possible leader. It reports whether the required nodes
// are free.
func (l *plan) draw(p *planned, d Draw) bool {
	source := l.source(p)
	d.among = l.eligible(p, d)
	switch state, aimed := stateTarget.In(d); {
	case d.Has(leader):
		return p.drawAimed(d, harness.Aim{ID: p.name}, d.Members)
	case aimed:
		if d.among == nil {
			d.among = d.Members
		}
		drawnAction := d.action != nil && d.Variant == "" && state != leader && state != harness.Follower
		return p.drawAimed(d, harness.Aim{ID: p.name, State: state, Choice: d.Rand.Uint32(), Optional: drawnAction}, d.among)
	case d.placed():
		if d.chosen = d.Targets("one"); d.chosen == nil {
			return false
		}
	case source != nil:
		if p.source = source.name; source.aim != nil {
			candidates := slices.DeleteFunc(slices.Clone(d.Members), func(n int) bool { return !source.mayAimAt(n) })
			return p.drawAimed(d, *source.aim, candidates)
		}
		d.chosen = source.victims()
	case d.Has(same) && p.spec > 0:
		return false // there is no earlier target
	case d.Has(same):
		d.chosen = d.Pick(1)
	}
	if d.Has(same) && (d.chosen == nil || !subset(d.chosen, d.Free)) {
		return false
	}
	p.fault, p.chosen = p.kind.Draw(d), d.chosen
	return p.fault != nil
}

// drawAimed draws the same fault for each candidate. Since the aim may select any of them, all have
// to be free, and all are busy meanwhile.
func (p *planned) drawAimed(d Draw, aim harness.Aim, candidates []int) bool {
	if len(candidates) == 0 || !subset(candidates, d.Free) {
		return false
	}
	p.aim, aim.Faults = &aim, make([]harness.Fault, slices.Max(candidates)+1)
	seed := d.Rand.Uint64()
	for _, n := range candidates {
		d.Rand, d.chosen = rand.New(rand.NewPCG(seed, 0)), []int{n}
		if p.aim.Faults[n] = p.kind.Draw(d); p.aim.Faults[n] == nil {
			return false
		}
	}
	p.fault = p.aim.Faults[candidates[0]]
	return true
}

// source returns the episode whose nodes "same" refers to: the one that p follows, or else the latest episode
// of the preceding entry. The first entry of a list refers to itself. The result is nil if there is no such
// episode, or if p has another target.
func (l *plan) source(p *planned) (latest *planned) {
	if !slices.Contains(p.options, same) {
		return nil
	}
	for i := range l.out {
		switch q := &l.out[i]; {
		case q.name == p.follows, p.follows == "" && p.spec == 0 && q.spec == 0:
			return q
		case p.follows == "" && q.spec == p.spec-1 && q.at <= p.at && (latest == nil || q.at > latest.at):
			latest = q
		}
	}
	return latest
}

// displaces reports whether an episode has come between another one and its source.
func (l *plan) displaces(p *planned) bool {
	return slices.ContainsFunc(l.out, func(q planned) bool {
		if q.spec != p.spec+1 || q.at < p.at {
			return false
		}
		source := l.source(&q)
		return source != nil && source.name != q.source
	})
}

// reliedOn reports whether any episode follows the named one or reuses its nodes.
func (l *plan) reliedOn(name string) bool {
	return slices.ContainsFunc(l.out, func(q planned) bool { return q.follows == name || q.source == name })
}

// victims returns the nodes that have to catch up after an episode.
func (p *planned) victims() []int {
	switch {
	case p.change().Add != nil:
		return p.change().Add
	case p.chosen != nil && p.kind.On == Network:
		return p.chosen
	}
	return faulty(p.fault)
}

// mayStrike reports whether the episode targets a node for some choice of leader.
func (p *planned) mayStrike(node int) bool {
	return p.mayAimAt(node) || slices.Contains(harness.Reach(p.fault), node)
}

// mayAimAt reports whether the episode's aim may select a node.
func (p *planned) mayAimAt(node int) bool {
	return p.aim != nil && node >= 0 && (p.aim.State == "" || node < len(p.aim.Faults) && p.aim.Faults[node] != nil)
}

// mayBeMute reports whether [plan.mute] is true for some choice of leader.
func (l *plan) mayBeMute(p planned) bool {
	return slices.ContainsFunc(p.episode().Candidates(), func(f harness.Fault) bool {
		p.fault = f
		return l.mute(p)
	})
}
