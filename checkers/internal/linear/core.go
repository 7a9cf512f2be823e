package linear

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Core reduces a violation of a user's model, given the operation whose return no order
// explains. It returns places in History.Ops, ascending, and whether no search ran out of the
// budget, whose Work is for each of them; all together get ten times that.
//
// Of such a model nobody knows what an operation rests on, and to leave one out can make a
// violation that was not there. So none is left out; it is made optional: it takes effect
// within its interval, or not at all. A core is a set of operations that have no order while
// all others are optional. Then they have none without the others, none with all of them,
// and none with any choice of them: the core alone is broken, and it proves that the whole is.
// Operations that were called after the core had ended need not be looked at, since they
// would stand behind it. Every superset of a core is one, so a single pass makes it minimal.
//
// To the core are added the few operations that lead up to it, so that the story does not
// seem to be of a value from nowhere.
func Core(h *history.History, m *models.Model, culprit int, b verdict.Budget) (ops []int, complete bool, err error) {
	ops, complete, err = coreByIntervals(h, m, culprit, b)
	if err == nil {
		return ops, complete, nil
	}
	// The violation may rest on program order. If a tick is contested, the core of the tightened
	// history is only a candidate, which the caller has to judge.
	if ties := view.TiesOf(h); ties != nil {
		tight := ties.Tightened()
		ops, complete, err = coreByIntervals(tight.History, m, tight.Index(culprit), b)
		ops = view.Sorted(tight.Original(ops...)...)
	}
	return ops, complete, err
}

func coreByIntervals(h *history.History, m *models.Model, culprit int, b verdict.Budget) (ops []int, complete bool, err error) {
	steps, err := models.Prepare(h, PartWith(h, m, culprit), m, verdict.Options{})
	if err != nil {
		return nil, false, err
	}
	end := h.Ops[culprit].End()
	steps = slices.DeleteFunc(steps, func(s models.Step) bool { return s.Call > end })
	r := &reducer{work: 10 * b.Work, complete: true}
	r.sweep = newSweep(m, steps, m.Initial(verdict.Options{}), &allowance{deadline: deadlineOf(b), memory: b.Memory, most: b.Work})
	r.optional = make([]bool, len(steps))
	for i := range steps {
		r.optional[i] = steps[i].End > end
	}
	if r.judge(r.sweep).Verdict != verdict.Broken {
		return nil, false, fmt.Errorf("the violation in the operations up to %s was not confirmed within the budget", view.Clock(end))
	}
	r.relax(r.required(func(i int) bool { return steps[i].Observes() && steps[i].Op != culprit }))
	r.relax(r.required(nil))
	for _, i := range slices.Concat(r.required(nil), r.context()) {
		ops = append(ops, steps[i].Op)
	}
	return view.Sorted(ops...), r.complete, m.Err()
}

// PartWith returns the operations that are judged together with one, by a model that is PerKey.
func PartWith(h *history.History, m *models.Model, op int) view.View {
	key := view.View{Ops: h.Ops}
	for i := range h.Ops {
		if h.Ops[i].Key == h.Ops[op].Key {
			key.Idx = append(key.Idx, int32(i))
		}
	}
	for _, part := range m.Parts(key) {
		if slices.Contains(part.Idx, int32(op)) {
			return part
		}
	}
	return key
}

// reducer makes more and more steps of a sweep optional.
type reducer struct {
	*sweep
	work     int // configurations that may still be continued
	complete bool
}

// required returns those steps that are not optional, and as asked for; nil: all of them.
func (r *reducer) required(asked func(step int) bool) (steps []int32) {
	for i, optional := range r.optional {
		if !optional && (asked == nil || asked(i)) {
			steps = append(steps, int32(i))
		}
	}
	return steps
}

func (r *reducer) judge(s *sweep) outcome {
	if r.budget.memory > 0 && s.space.size > r.budget.memory/2 {
		s.space = newSpace(s.m, s.kinds, s.steps, s.space.states[begin])
	}
	r.budget.steps = 0
	out := s.decide(firstEffort)
	r.work -= r.budget.steps
	r.complete = r.complete && out.Verdict != verdict.Unknown
	return out
}

// relax makes as many of some steps optional as leave the rest a core, by halves.
func (r *reducer) relax(steps []int32) {
	if _, left := Remaining(r.budget.deadline); !left || r.work <= 0 || len(steps) == 0 {
		r.complete = r.complete && len(steps) == 0
		return
	}
	set := func(optional bool) {
		for _, i := range steps {
			r.optional[i] = optional
		}
	}
	if set(true); slices.Contains(r.optional, false) && r.judge(r.sweep).Verdict == verdict.Broken {
		return
	}
	if set(false); len(steps) > 1 {
		r.relax(steps[:len(steps)/2])
		r.relax(steps[len(steps)/2:])
	}
}

// context returns steps with which the core would be right if its last one had come earlier,
// or else if that one had not happened. Where it finds none, it returns all that change a state.
func (r *reducer) context() (all []int32) {
	last := slices.MaxFunc(r.required(nil), func(a, b int32) int { return cmp.Compare(r.steps[a].End, r.steps[b].End) })
	early := slices.Clone(r.steps)
	early[last].Call = view.Beginning
	s := newSweep(r.m, early, r.space.states[begin], r.budget)
	s.optional, s.space, r.budget.witness = slices.Clone(r.optional), r.space, true
	for range 2 {
		if out := r.judge(s); out.Verdict == verdict.Held {
			return s.shortened(out.order)
		}
		s.optional[last] = true
	}
	for i := range r.steps {
		if !r.steps[i].Observes() {
			all = append(all, int32(i))
		}
	}
	return all
}

// shortened leaves optional steps out of an order, so that it stays legal: a shortest path
// through positions and states, of which a bounded number is kept.
func (s *sweep) shortened(order []int32) []int32 {
	type path struct {
		state, length int32
		*trail
	}
	const most = 256
	paths, actual := []path{{state: begin}}, begin
	for _, step := range order {
		var next []path
		for _, p := range paths {
			if to := s.space.next(p.state, s.kind[step]); to != impossible {
				next = append(next, path{to, p.length + 1, &trail{step, p.trail}})
			}
		}
		if s.optional[step] {
			next = append(next, paths...)
		}
		slices.SortStableFunc(next, func(a, b path) int { return cmp.Compare(a.length, b.length) })
		if actual = s.space.next(actual, s.kind[step]); actual == impossible {
			return order // the model is not pure
		}
		kept := make(map[int32]bool)
		paths = nil
		for _, p := range next {
			if !kept[p.state] && (len(paths) < most || p.state == actual) { // that one leads to the end
				paths, kept[p.state] = append(paths, p), true
			}
		}
	}
	return paths[0].steps()
}
