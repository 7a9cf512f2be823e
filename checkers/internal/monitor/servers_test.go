package monitor

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// funcs is a server of two functions.
type funcs struct{ draws, applies func(*history.Op) }

func (f funcs) draw(o *history.Op)  { f.draws(o) }
func (f funcs) apply(o *history.Op) { f.applies(o) }

func below(r *rand.Rand, n int) history.Value { return history.Value(r.IntN(n)) }

// nudge changes an output a little.
func nudge(r *rand.Rand, _ *history.History, o *history.Op) {
	if o.Out != history.Nil {
		o.Out += below(r, 5) - 2
	}
}

var uniqueIDs = structure{
	opts: verdict.Options{Model: verdict.ModelUniqueIDs}, alter: nudge,
	start: func(r *rand.Rand, h *history.History) server {
		last, dense := history.Value(0), len(h.Ops) < 1000 && r.IntN(2) == 0
		return funcs{func(o *history.Op) { o.F = history.Generate }, func(o *history.Op) {
			last++
			if o.Out = last; !dense {
				o.Out = history.Value(r.Int64())
			}
		}}
	},
}

func semaphoreOf(permits int, variant string) structure {
	return structure{
		opts: verdict.Options{Model: verdict.ModelSemaphore, Permits: permits}, variant: variant,
		alter: func(_ *rand.Rand, _ *history.History, o *history.Op) { o.F = history.Acquire + history.Release - o.F },
		start: func(r *rand.Rand, _ *history.History) server {
			held := 0
			return funcs{func(o *history.Op) {
				if o.F = history.Acquire; held == permits || held > 0 && r.IntN(2) == 0 {
					o.F = history.Release
				}
			}, func(o *history.Op) {
				if held++; o.F == history.Release {
					held -= 2
				}
			}}
		},
	}
}

func maxRegisterFrom(initial history.Value, variant string) structure {
	return structure{
		opts: verdict.Options{Model: verdict.ModelMaxRegister, Initial: &initial}, variant: variant, alter: nudge,
		start: func(r *rand.Rand, _ *history.History) server {
			most := initial
			return funcs{func(o *history.Op) {
				if o.F = history.Read; r.IntN(2) == 0 {
					o.F, o.Arg = history.Raise, max(most, 0)+below(r, 4)-1
				}
			}, func(o *history.Op) {
				if o.F == history.Read {
					o.Out = most
				} else {
					most = max(most, o.Arg)
				}
			}}
		},
	}
}

// logServer leaves gaps, and is sent some values several times.
type logServer struct {
	r           *rand.Rand
	h           *history.History
	records     history.List
	next, value history.Value
}

var gappedLog = structure{
	opts:  verdict.Options{Model: verdict.ModelLog},
	start: func(r *rand.Rand, h *history.History) server { return &logServer{r: r, h: h} },
	alter: func(r *rand.Rand, h *history.History, o *history.Op) {
		if o.F == history.Send || o.Outcome != history.OK {
			nudge(r, h, o)
			return
		}
		list := slices.Clone(h.Lists[o.Out])
		switch k := r.IntN(3); {
		case k == 0 || len(list) == 0:
			o.Arg, o.Arg2 = max(0, o.Arg+below(r, 3)-1), below(r, 4)
		case k == 1:
			list[r.IntN(len(list))] += 2*below(r, 2) - 1
		default:
			at := r.IntN(len(list)) &^ 1
			list = slices.Delete(list, at, at+2)
		}
		h.Lists[o.Out] = list
	},
}

func (l *logServer) draw(o *history.Op) {
	if l.r.IntN(2) == 0 {
		l.value += min(1, below(l.r, 3))
		o.F, o.Arg = history.Send, l.value
		return
	}
	o.F, o.Arg, o.Arg2 = history.Poll, max(0, l.next+1-below(l.r, 7)), below(l.r, 5)
}

func (l *logServer) apply(o *history.Op) {
	if o.F == history.Send {
		o.Out = l.next + below(l.r, 4)/3
		l.records, l.next = append(l.records, o.Out, o.Arg), o.Out+1
		return
	}
	from, n := len(l.records), int(o.Arg2)
	for from > 0 && l.records[from-2] >= o.Arg {
		from -= 2
	}
	if n == 0 {
		n = l.r.IntN(4)
	}
	o.Out = history.Value(len(l.h.Lists))
	l.h.Lists = append(l.h.Lists, slices.Clone(l.records[from:min(from+2*n, len(l.records))]))
}

// Model and monitor infer the offsets of unknown sends by the same argument. This oracle
// does without it: it tries every offset for each.
func TestDecisionsAgreeOnUnknownOffsets(t *testing.T) {
	var explained func(h *history.History) bool
	explained = func(h *history.History) bool {
		i := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.F == history.Send && o.Outcome == history.Info })
		if i < 0 {
			return newOracle(t, gappedLog.input(h)).verdict() == verdict.Held
		}
		o := &h.Ops[i]
		defer func(was history.Op) { *o = was }(*o)
		o.Outcome = history.Fail
		for offset := history.Value(0); !explained(h); offset++ {
			if offset > 12 {
				return false
			}
			o.Outcome, o.Out, o.Return = history.OK, offset, history.Never-1
		}
		return true
	}
	n, r := checktest.Share(2, checktest.Small{})
	for range n {
		h := load{ops: 5, overlap: 1, unknown: 0.4, dropped: 0.2}.history(gappedLog, r.Rand)
		gappedLog.spoil(r.Rand, h)
		in := gappedLog.input(h)
		require.Equal(t, checktest.VerdictOf(explained(h)), decideLog(in).Verdict, "%s", listing(in))
	}
}
