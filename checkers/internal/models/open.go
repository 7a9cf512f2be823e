package models

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// open runs a user's model. A nondeterministic one becomes deterministic by the powerset
// construction: a state here is all that the user's may be.
type open struct {
	*openmodel.Model
	h *history.History

	mu  sync.Mutex
	err error
}

// stateSet is a set of states of a user's model.
type stateSet []openmodel.State

func openModel(h *history.History, user *openmodel.Model) *Model {
	u := &open{Model: user, h: h}
	return &Model{
		Name: user.Name, PerKey: true, open: u,
		Convert: u.convert, Initial: u.initial, Apply: u.apply, Equal: u.equal, Print: u.print,
		Keeps: func(*Step) bool { return true },
		Rank: func(s *Step) (int64, bool) {
			op := s.after.(*openmodel.Op)
			return op.Rank, op.Ranked
		},
		Hash: func(state any) (sum uint64) {
			for _, s := range state.(stateSet) {
				sum += s.Hash
			}
			return sum
		},
		Size: func(_ *Step, state any) (sum uint64) {
			for _, s := range state.(stateSet) {
				sum += 64 + s.Size
			}
			return sum
		},
	}
}

// Open reports whether the model is a user's, of whose operations nothing is known but what
// its steps say. It has no Unknown state.
func (m *Model) Open() bool { return m.open != nil }

// Builtin returns the name by which to select algorithms for built-in models; see [openmodel.Builtin].
func (m *Model) Builtin() string {
	if m.Open() {
		return openmodel.Builtin(m.Name)
	}
	return m.Name
}

// Err returns how a user's model has failed, if it has. Then nothing counts that was found
// with it.
func (m *Model) Err() error {
	if m.open == nil {
		return nil
	}
	m.open.mu.Lock()
	defer m.open.mu.Unlock()
	return m.open.err
}

// guard is deferred, and keeps a panic for Err. op is the operation at hand, or nil. Of
// several the least text is kept, whichever goroutine comes first.
func (u *open) guard(what string, op *history.Op) {
	p := recover()
	if p == nil {
		return
	}
	if op != nil {
		what += " " + optext.Noun(u.h, op)
	}
	err := fmt.Errorf("the model %s failed %s: %v", u.Name, what, p)
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.err == nil || err.Error() < u.err.Error() {
		u.err = err
	}
}

func (u *open) convert(h *history.History, o *history.Op, _ verdict.Options) (s Step, ok bool, err error) {
	if !o.F.Open() {
		return s, false, unsupported(u.Name, o)
	}
	defer u.guard("to read", o)
	s = Step{F: history.Update, Known: o.Outcome == history.OK, text: optext.Text(h, o.Arg), Out: o.Out}
	output := optext.Text(h, o.Out)
	if s.Known == (output == "") {
		return s, false, errors.New("an open operation must have an output if and only if it is ok")
	}
	op, err := u.Decode(s.text, output)
	switch {
	case err != nil:
		return s, false, err
	case op.ReadOnly:
		s.F = history.Read // an observation, as the search knows them
	case o.F == history.Query: // one that timed out was recorded as failed
		return s, false, fmt.Errorf("the operation was recorded as read-only, but is not read-only in the model %s", u.Name)
	}
	s.after = op
	return s, s.Known || o.Outcome == history.Info && !op.ReadOnly, nil
}

func (u *open) initial(verdict.Options) (state any) {
	state = stateSet{}
	defer u.guard("to create its initial state", nil)
	return stateSet{u.Init()}
}

func (u *open) apply(state any, s *Step) (ok bool, after any) {
	after = state
	defer u.guard("at", &u.h.Ops[s.Op])
	var next stateSet
	for _, from := range state.(stateSet) {
		for _, to := range u.Step(from, s.after.(*openmodel.Op)) {
			if !u.has(next, to) {
				next = append(next, to)
			}
		}
		if len(next) > mostStates {
			panic(fmt.Sprintf("it has more than %d possible states at once", mostStates))
		}
	}
	if next == nil {
		return !s.Known, state
	}
	return true, next
}

// mostStates bounds a stateSet, and so a step, within which no budget is looked at.
const mostStates = 4096

func (u *open) has(set stateSet, s openmodel.State) bool {
	return slices.ContainsFunc(set, func(t openmodel.State) bool { return t.Hash == s.Hash && u.Equal(s, t) })
}

func (u *open) equal(a, b any) bool {
	defer u.guard("to compare states", nil)
	x, y := a.(stateSet), b.(stateSet)
	return len(x) == len(y) && !slices.ContainsFunc(x, func(s openmodel.State) bool { return !u.has(y, s) })
}

func (u *open) print(_ *history.History, state any) string {
	defer u.guard("to describe a state", nil)
	var texts []string
	for _, s := range state.(stateSet) {
		texts = append(texts, u.DescribeState(s))
	}
	return strings.Join(texts, " or ")
}

// Parts divides the operations of a key into those that are judged apart. Operations that
// say nothing may be in none.
func (m *Model) Parts(v view.View) []view.View {
	if m.open == nil || m.open.Partition == nil {
		return []view.View{v}
	}
	steps, err := Prepare(m.open.h, v, m, verdict.Options{})
	if err != nil || len(steps) == 0 {
		return []view.View{v} // whoever judges it meets the error again
	}
	return m.open.parts(steps)
}

func (u *open) parts(steps []Step) (parts []view.View) {
	defer u.guard("to partition operations", nil)
	ops, taken := make([]openmodel.Timed, len(steps)), make([]int, len(steps))
	for i, s := range steps {
		ops[i] = openmodel.Timed{Op: s.after.(*openmodel.Op), Process: int(u.h.Ops[s.Op].Process), Call: s.Call, End: s.End}
	}
	for _, places := range u.Partition(ops) {
		part := view.View{Ops: u.h.Ops}
		for _, i := range places {
			part.Idx = append(part.Idx, int32(steps[i].Op))
			taken[i]++
		}
		if slices.Sort(part.Idx); len(places) > 0 {
			parts = append(parts, part)
		}
	}
	if slices.ContainsFunc(taken, func(n int) bool { return n != 1 }) {
		panic("each operation must be in exactly one partition")
	}
	// The user may have ranged over a map.
	slices.SortFunc(parts, func(a, b view.View) int { return a.Index(0) - b.Index(0) })
	return parts
}
