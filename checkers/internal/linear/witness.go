package linear

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

// Witness returns a linearization of a history, as places in History.Ops: all operations that
// say something, and of those of unknown outcome the ones that are taken to have happened.
// However it was found, it has been replayed on the model and held against real time.
//
// The orders of the keys become one by locality (Herlihy and Wing 1990): an operation takes
// effect at the latest call among itself and those before it.
func Witness(h *history.History, opts verdict.Options, b verdict.Budget) ([]int, error) {
	if view.SeveralValues(h) {
		plain, several, _ := asRegisters(h)
		if h = plain; several > 0 {
			return nil, errNoOrder
		}
	}
	m, err := models.ModelFor(h, opts)
	if err != nil {
		return nil, err
	}
	w := witness{h, m, opts, b, deadlineOf(b)}
	if ties := view.TiesOf(h); ties != nil && m.Builtin() != etcdreport.Model {
		return tiedWitness(&w, ties)
	}
	return w.whole()
}

// whole merges the orders of all parts.
func (w *witness) whole() ([]int, error) {
	h, m := w.h, w.m
	var all []int
	instants := make([]int64, len(h.Ops))
	for _, p := range split(h, m) {
		order, err := w.of(p.View)
		if err != nil {
			return nil, cmp.Or(m.Err(), err)
		}
		at := int64(view.Beginning)
		for _, op := range order {
			at = max(at, h.Ops[op].Call)
			all, instants[op] = append(all, op), at
		}
	}
	slices.SortStableFunc(all, func(a, b int) int { return cmp.Compare(instants[a], instants[b]) })
	if err := cmp.Or(m.Err(), view.InRealTime(h, all)); err != nil {
		return nil, err
	}
	return all, nil
}

var errNoOrder = errors.New("no order explains the history")

// witness finds and verifies the orders of a history's parts.
type witness struct {
	h        *history.History
	m        *models.Model
	opts     verdict.Options
	budget   verdict.Budget
	deadline time.Time
}

// of returns the order of one part: the one that its values suggest, or else one that is
// searched for.
func (w *witness) of(v view.View) ([]int, error) {
	steps, err := models.Prepare(w.h, v, w.m, w.opts)
	if err != nil {
		return nil, err
	}
	if w.m.Builtin() == etcdreport.Model {
		return w.byRevisions(steps)
	}
	if order := w.suggested(v, steps); w.replay(steps, order) == nil {
		return order, nil
	}
	order, err := w.search(v, steps)
	if err != nil {
		return nil, err
	}
	return order, w.replay(steps, order)
}

// search repeats the search that gave the verdict, and keeps its way. What was decided without
// one may be too wide for it, so there a dive comes first.
func (w *witness) search(v view.View, steps []models.Step) (order []int, err error) {
	m := *w.m
	switch DecideDirectly(w.h, v, w.m, w.opts).Verdict {
	case verdict.Broken:
		return nil, errNoOrder
	case verdict.Held:
		m.Rank = func(*models.Step) (int64, bool) { return 0, false }
	}
	if m.Registers {
		steps = models.Tighten(steps, w.opts.Begins())
	}
	a := &allowance{deadline: w.deadline, memory: w.budget.Memory, most: w.budget.Work, witness: true}
	out := a.order(&m, steps, m.Initial(w.opts), firstEffort)
	switch out.Verdict {
	case verdict.Broken:
		return nil, errNoOrder
	case verdict.Unknown:
		return nil, errors.New(out.Why)
	}
	for _, step := range out.order {
		order = append(order, steps[step].Op)
	}
	return order, nil
}

// stepOf returns the place of an operation among steps, and whether it is one of them.
func stepOf(steps []models.Step, op int) (int, bool) {
	return sort.Find(len(steps), func(i int) int { return op - steps[i].Op })
}

// replay returns why an order is no linearization of some steps, nil if it is one.
func (w *witness) replay(steps []models.Step, order []int) error {
	state, done := w.m.Initial(w.opts), make([]bool, len(steps))
	apply := func(s *models.Step) (ok bool) {
		ok, state = w.m.Apply(state, s)
		return ok
	}
	if w.m.Replay != nil {
		apply = w.m.Replay()
	}
	for _, op := range order {
		if _, left := Remaining(w.deadline); !left {
			return errors.New("the time budget ran out")
		}
		i, ok := stepOf(steps, op)
		if !ok || done[i] {
			return fmt.Errorf("the order contains %s twice", view.Describe(w.h, op))
		}
		if done[i] = apply(&steps[i]); !done[i] {
			return fmt.Errorf("the order does not explain %s", view.Describe(w.h, op))
		}
	}
	for i := range steps {
		if !done[i] && w.h.Ops[steps[i].Op].Outcome != history.Info {
			return fmt.Errorf("the order omits %s", view.Describe(w.h, steps[i].Op))
		}
	}
	return view.InRealTime(w.h, order)
}
