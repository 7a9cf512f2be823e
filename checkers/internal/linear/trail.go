package linear

import (
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// trail is the steps that led to a configuration, the last one first. A step below zero is ^k:
// the next one of unknown outcome of class k.
type trail struct {
	step   int32
	before *trail
}

// steps returns a trail from its beginning.
func (t *trail) steps() (all []int32) {
	for ; t != nil; t = t.before {
		all = append(all, t.step)
	}
	slices.Reverse(all)
	return all
}

// note adds a step to the trail of a configuration, if the order is asked for.
func (s *sweep) note(c *config, step int32) {
	if s.budget.witness {
		c.trail = &trail{step, c.trail}
	}
}

// noteHiding notes a step of class k, and before it those that it hides.
func (s *sweep) noteHiding(c *config, step, k int32) {
	if !s.budget.witness {
		return
	}
	for _, o := range s.open {
		if c.has(int(o.at)) && !s.looks[s.kind[o.step]] && s.hides(&s.kinds[k], &s.steps[o.step]) {
			s.note(c, o.step)
		}
	}
	s.note(c, step)
}

// orderOf returns the order that a trail stands for. A step that was hidden and later placed
// where it shows is there only: nobody had noticed it before.
func (s *sweep) orderOf(t *trail) (order []int32) {
	if t == nil {
		return nil
	}
	unknown := make([][]int32, len(s.kinds)) // by class, as they were called
	for _, e := range s.events {
		if s.steps[e.step].End == history.Never {
			unknown[s.kind[e.step]] = append(unknown[s.kind[e.step]], e.step)
		}
	}
	all, last := t.steps(), make([]int, len(s.steps))
	for i, step := range all {
		if k := ^step; step < 0 {
			all[i], unknown[k] = unknown[k][0], unknown[k][1:]
		}
		last[all[i]] = i
	}
	for i, step := range all {
		if last[step] == i {
			order = append(order, step)
		}
	}
	return order
}
