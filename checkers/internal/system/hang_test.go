package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Node 1 times out on 10 reads and 10 writes, while some calls fail at node 0 too.
func TestAHangIsNotChance(t *testing.T) {
	const second = int64(1e9)
	for name, c := range map[string]struct {
		tenths, took int64 // of the failures at node 0
		servesReads  bool
		want         verdict.Verdict
	}{
		"quick refusals":   {tenths: 8, took: 1e6, want: verdict.Broken},
		"some timeouts":    {tenths: 3, took: second, want: verdict.Broken},
		"mostly timeouts":  {tenths: 8, took: second, want: verdict.Unknown},
		"contended writes": {tenths: 8, took: 1e6, servesReads: true, want: verdict.Unknown},
	} {
		r := recovery{h: &history.History{}, nodes: []int{0, 1}, bound: 10 * second, end: 11 * second, minTries: 3}
		r.kinds = []history.F{history.Read, history.Write}
		for i := range int64(100) {
			for _, f := range r.kinds {
				add := func(node int16, fails bool, took int64) {
					o := history.Op{F: f, Node: node, Call: i * second / 10, Out: history.Nil, Outcome: history.Fail}
					if !fails {
						o.Outcome, took = history.OK, 1e6
					}
					o.Return = o.Call + took
					r.h.Ops = append(r.h.Ops, o)
				}
				add(0, i%10 < c.tenths, c.took)
				if i%10 == 0 {
					add(1, f == history.Write || !c.servesReads, second)
				}
			}
		}
		res := r.judge(verdict.Result{Verdict: verdict.Unknown})
		require.Equal(t, c.want, res.Verdict, "%s: %s", name, res.Reason)
	}
}

func TestANodeThatHangsAfterItHasRecovered(t *testing.T) {
	const second = int64(1e9)
	for end, want := range map[int64]verdict.Verdict{2: verdict.Held, 9: verdict.Unknown, 14: verdict.Broken} {
		r := recovery{h: &history.History{}, nodes: []int{0}, bound: 10 * second, end: end * second, minTries: 3}
		r.kinds = []history.F{history.Read}
		for i := range end {
			o := history.Op{F: history.Read, Call: i * second, Return: (i + 1) * second, Outcome: history.Fail}
			if i == 0 {
				o.Outcome = history.OK
			}
			r.h.Ops = append(r.h.Ops, o)
		}
		res := r.judge(verdict.Result{Verdict: verdict.Unknown})
		require.Equal(t, want, res.Verdict, res.Reason)
	}
}
