package monitor

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// contended returns a right history in which long removals compete for wildcards: half of the
// removals are of unknown outcome, all take effect, and the other operations are short.
func (s structure) contended(r *rand.Rand, ops int) *history.History {
	h := load{ops: ops, overlap: 1}.history(s, r)
	for i := range h.Ops {
		switch o := &h.Ops[i]; {
		case o.F.Inserts():
		case o.Out == history.Nil && r.IntN(4) > 0:
			o.Outcome = history.Fail
		case r.IntN(2) == 0:
			o.Outcome, o.Out = history.Info, history.Nil
		default:
			o.Call, o.Return = o.Call-r.Int64N(8), o.Return+r.Int64N(8)
		}
	}
	sortByCall(h)
	return h
}

func TestDecisionsAgreeWhereWildcardsAreScarce(t *testing.T) {
	for _, model := range []string{verdict.ModelStack, verdict.ModelPriorityQueue} {
		s, undecided := containerOf(model, 0), 0
		d, pass := stack, stackPass
		if model == verdict.ModelPriorityQueue {
			d, pass = priorityQueue, priorityPass
		}
		n, r := checktest.Share(5, checktest.Small{})
		for range n {
			in := s.input(s.contended(r.Rand, 60))
			got := s.certified(t, in, newOracle(t, in))
			require.NotEqual(t, verdict.Broken, got.Verdict, "%s%s", got.Why, listing(in))
			// What the strict pass gets through never comes to the lenient one, so ask it too.
			p, _ := d.pair(in)
			c := p.container()
			c.plan = nil
			require.Equal(t, verdict.Held, pass(c)(pool{later: c.wildcards, lenient: true}).Verdict, "%s", listing(in))
			if got.Verdict == verdict.Unknown {
				undecided++
			}
		}
		t.Logf("%s: %d of %d are left to the search", model, undecided, n)
		require.Less(t, undecided, n/100)
	}
}
