package monitor

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// server is a sequential implementation of a structure, which shares nothing with its model.
type server interface {
	// draw sets the function and the arguments of the next operation.
	draw(o *history.Op)
	// apply carries it out. It sets the output, or the outcome to Fail.
	apply(o *history.Op)
}

// load describes a linearizable history: an operation takes effect at each tick of the clock.
type load struct {
	ops     int
	overlap int     // about how many operations are in flight
	unknown float64 // the share of operations of unknown outcome
	dropped float64 // the share of those that take no effect
}

func (l load) history(s structure, r *rand.Rand) *history.History {
	h := &history.History{Ops: make([]history.Op, l.ops)}
	server := s.start(r, h)
	lag := func() int64 { return int64(r.ExpFloat64() * float64(l.overlap) / 2) }
	for i := range h.Ops {
		o := &h.Ops[i]
		*o = history.Op{Call: int64(i) - lag(), Return: int64(i) + lag(), Process: int32(i), Out: history.Nil, Outcome: history.OK}
		server.draw(o)
		unknown := r.Float64() < l.unknown
		if !unknown || r.Float64() >= l.dropped {
			server.apply(o)
		}
		if unknown {
			o.Outcome, o.Out, o.Return = history.Info, history.Nil, o.Call
		}
	}
	sortByCall(h)
	return h
}

func sortByCall(h *history.History) {
	slices.SortFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
}

// spoil changes an operation or two, which may or may not break the history.
func (s structure) spoil(r *rand.Rand, h *history.History) {
	o, other := &h.Ops[r.IntN(len(h.Ops))], &h.Ops[r.IntN(len(h.Ops))]
	alike := o.F == other.F && o.Outcome == history.OK && other.Outcome == history.OK
	switch k := r.IntN(8); {
	case k == 0:
		o.Outcome, o.Out = history.Fail, history.Nil
	case k == 1 && alike:
		o.Out = other.Out
	case k < 4 && s.alter != nil:
		s.alter(r, h, o)
	case alike:
		o.Call, o.Return, other.Call, other.Return = other.Call, other.Return, o.Call, o.Return
	default:
		o.Call += r.Int64N(9) - 3
		o.Return = o.Call + r.Int64N(3)
	}
	sortByCall(h)
}
