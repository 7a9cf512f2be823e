package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Two kinds of operation alternate. The second one fails from 2 s after healing, and the limit is 10 s.
func TestEveryKindOfOperationMustKeepWorking(t *testing.T) {
	const second = int64(1e9)
	const reading, writing = 0, 1
	enqueue := history.Op{F: history.Enqueue}
	dequeue := history.Op{F: history.Dequeue}
	commit := history.Op{F: history.Transact, Arg: writing, Out: writing}
	query := history.Op{F: history.Transact, Arg: reading, Out: reading}

	for name, c := range map[string]struct {
		works, fails history.Op
		seconds      int64
		want         verdict.Verdict
	}{
		"dequeues":                     {enqueue, dequeue, 14, verdict.Broken},
		"dequeues from an empty queue": {history.Op{F: history.Enqueue, Key: 1}, dequeue, 14, verdict.Held},
		"read-only transactions":       {commit, query, 14, verdict.Broken},
		"commits":                      {query, commit, 14, verdict.Broken},
		"polls":                        {history.Op{F: history.Send}, history.Op{F: history.Poll}, 14, verdict.Broken},
		"one key":                      {enqueue, history.Op{F: history.Enqueue, Key: 1}, 14, verdict.Broken},
		"writes of siblings":           {history.Op{F: history.ReadAll}, history.Op{F: history.Write}, 14, verdict.Broken},
		"a lock":                       {history.Op{F: history.Release}, history.Op{F: history.Acquire}, 14, verdict.Held},
		"a history that ends too soon": {enqueue, dequeue, 5, verdict.Unknown},
	} {
		h := &history.History{Txns: []history.Txn{reading: {{F: history.Read}}, writing: {{F: history.Write, Value: 1}}}}
		for i := range 10 * c.seconds {
			o := []history.Op{c.works, c.fails}[i%2]
			o.Call = i * second / 10
			o.Return = o.Call + 1e6
			o.Outcome = history.OK
			if i%2 == 1 && o.Call > 2*second {
				o.Outcome = history.Fail
			}
			h.Ops = append(h.Ops, o)
		}

		r := recovery{h: h, nodes: []int{0}, kinds: kindsOf(h), bound: 10 * second, end: c.seconds * second, minTries: 3}
		res := r.judge(verdict.Result{Verdict: verdict.Unknown})
		require.Equal(t, c.want, res.Verdict, "%s: %s", name, res.Reason)
	}
}
