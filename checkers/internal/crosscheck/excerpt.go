package crosscheck

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// An excerpt accepts new keys until it has half of excerptOps operations. Once it is full, it gives up
// every key that has a further operation.
const excerptOps = 100_000

// Excerpt collects all operations on the first keys of a stream of registers while another checker reads
// the stream. Its memory is bounded, apart from one byte per key.
type Excerpt struct {
	Source func(history.Sink) (cut, err error)

	complete bool
	h        history.History
	states   []keyState  // by key
	keys     int         // in the whole stream
	pending  map[int]int // from the IDs of incomplete operations to their indices
}

type keyState uint8

const (
	unused keyState = iota
	collected
	skipped
)

// Read reads the source, and collects the excerpt from the first pass that reaches its end.
func (e *Excerpt) Read(to history.Sink) (cut, err error) {
	if e.complete {
		return e.Source(to)
	}
	*e = Excerpt{Source: e.Source, pending: map[int]int{}}
	tap := to
	tap.Event = func(event *history.Event) error {
		e.add(event)
		return to.Event(event)
	}
	cut, err = e.Source(tap)
	e.complete = err == nil
	return cut, err
}

func (e *Excerpt) add(event *history.Event) {
	op := event.Op
	if op.Key < 0 {
		return
	}
	if missing := int(op.Key) + 1 - len(e.states); missing > 0 {
		e.states = append(e.states, make([]keyState, missing)...)
	}
	state := &e.states[op.Key]
	if *state == unused {
		if e.keys, *state = e.keys+1, skipped; len(e.h.Ops) < excerptOps/2 {
			*state = collected
		}
	}
	switch {
	case *state == skipped:
	case event.Done:
		if i, ok := e.pending[event.ID]; ok {
			e.h.Ops[i] = op
			delete(e.pending, event.ID)
		}
	case len(e.h.Ops) == excerptOps:
		*state = skipped
	default:
		op.Outcome, op.Return = history.Info, history.Never
		e.pending[event.ID] = len(e.h.Ops)
		e.h.Ops = append(e.h.Ops, op)
	}
}

// CompareExcerpt is [Checker.Compare] for a stream. The keys outside the excerpt are beyond the budget.
// An excerpt does not show program order, so a violation that depends on it is not compared.
func (c Checker) CompareExcerpt(e *Excerpt, first verdict.Result) verdict.Result {
	if first.Verdict == verdict.Unknown || first.ByProgramOrder || !e.complete {
		return first
	}
	e.h.Ops = slices.DeleteFunc(e.h.Ops, func(o history.Op) bool { return e.states[o.Key] == skipped })
	k, err := split(&e.h, c.Options)
	if err != nil {
		return first
	}
	res := c.compare(k, first)
	res.CrossCheck.Keys = e.keys
	return res
}
