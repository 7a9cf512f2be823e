package linear

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

// Search is the budget of one call of Porcupine, and how it is kept.
//
// Porcupine stops at a time limit but knows none for memory, and its cache
// holds a set of n bits for every state it has seen: memory grows with the
// square of n. The heap is not measured but counted: the cache grows exactly
// when a step succeeds and the state it leads to was not found in the cache,
// and Porcupine compares states nowhere else. So the budget runs out at the
// same place in every run and on every machine, whatever else is on the heap.
// When it does, every further step is refused, the search collapses at once,
// and its answer is not taken as one.
type Search struct {
	limit, used, entry uint64
	last               uint64 // what the latest step would add to the cache
	exhausted          atomic.Bool
}

// Sizes in bytes, measured on Porcupine 1.3.1; a test compares them with the
// heap.
const (
	heapPerStep  = 700 // entries and list nodes, before the search starts
	heapPerState = 150 // of the cache, beside the bits and the state
)

// Decide asks Porcupine. A zero deadline and a zero limit mean none.
func Decide(m *models.Model, steps []models.Step, opts verdict.Options, deadline time.Time, limit uint64) outcome {
	if len(steps) == 0 {
		return outcome{Verdict: verdict.Held}
	}
	return NewSearch(len(steps), limit).run(m, steps, m.Initial(opts), deadline)
}

// ErrDisputed is why a violation is none: Porcupine finds an order of its smallest
// part.
var ErrDisputed = errors.New("assay's search rejects operations that Porcupine accepts; this is a bug in assay: please report it with the history")

// Disputed reports whether Porcupine finds an order for each key of a counterexample. It
// has a second for it, and what it cannot decide it does not dispute.
func Disputed(h *history.History, opts verdict.Options) bool {
	m, err := models.ModelFor(h, opts)
	if err != nil || view.SeveralValues(h) || m.Builtin() == etcdreport.Model { // whose steps do not know past revisions
		return false
	}
	if ties := view.TiesOf(h); ties != nil {
		h = ties.Tightened().History // an order of this one keeps program order
	}
	deadline := time.Now().Add(time.Second)
	for _, p := range split(h, m) {
		steps, err := models.Prepare(h, p.View, m, opts)
		if err != nil || Decide(m, steps, opts, deadline, 8<<20).Verdict != verdict.Held {
			return false
		}
	}
	return m.Err() == nil
}

// NewSearch returns the budget of a search of so many steps, in bytes of heap; 0: no limit.
func NewSearch(steps int, limit uint64) *Search {
	n := uint64(steps)
	return &Search{limit: limit, used: n * heapPerStep, entry: n/8 + heapPerState}
}

// run is the search itself, from one state.
func (s *Search) run(m *models.Model, steps []models.Step, state any, deadline time.Time) outcome {
	if s.limit > 0 && s.used > s.limit {
		return outcome{noMemory: true, Why: fmt.Sprintf("%d operations exceed the memory budget of %s", len(steps), textfmt.Bytes(s.limit))}
	}
	timeout, ok := Remaining(deadline)
	if !ok {
		return outcome{Why: "the time budget ran out"}
	}
	switch porcupine.CheckOperationsTimeout(s.Guard(m, state), Operations(steps), timeout) {
	case porcupine.Ok:
		return outcome{Verdict: verdict.Held}
	case porcupine.Illegal:
		if !s.exhausted.Load() {
			return outcome{Verdict: verdict.Broken}
		}
		return outcome{noMemory: true, Why: fmt.Sprintf("the search exceeded the memory budget of %s", textfmt.Bytes(s.limit))}
	}
	return outcome{Why: "the time budget ran out"}
}

// Remaining returns the time left, zero for no deadline; false: none is left.
func Remaining(deadline time.Time) (time.Duration, bool) {
	if deadline.IsZero() {
		return 0, true
	}
	left := time.Until(deadline)
	return left, left > 0
}

// Guard makes the model that Porcupine steps from a state, with the budget in
// it.
func (s *Search) Guard(m *models.Model, from any) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return from },
		StepContext: func(_ context.Context, state, input, _ any) (bool, any) {
			if s.exhausted.Load() || s.limit > 0 && s.used > s.limit {
				s.exhausted.Store(true)
				return false, state
			}
			in := input.(*models.Step)
			ok, next := m.Apply(state, in)
			if ok {
				s.last = s.entry + m.Size(in, next)
				s.used += s.last
			}
			return ok, next
		},
		Equal: func(a, b any) bool {
			same := m.Equal(a, b)
			if same { // it is in the cache already
				s.used -= s.last
				s.last = 0
			}
			return same
		},
		Hash: m.Hash,
	}
}

// Operations returns steps as Porcupine takes them.
func Operations(steps []models.Step) []porcupine.Operation {
	ops := make([]porcupine.Operation, len(steps))
	for i := range steps {
		ops[i] = porcupine.Operation{Input: &steps[i], Call: steps[i].Call, Return: steps[i].End}
	}
	return ops
}
