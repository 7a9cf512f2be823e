package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Two nodes serve every read-only transaction. Healing is at 10 s, and node 1 is a replica that refuses all writes.
func TestRecoveryNeedsACommit(t *testing.T) {
	const second, never = int64(1e9), 1000
	const reading, writing = 0, 1
	for name, c := range map[string]struct {
		everyNthCommits  int64 // before healing
		commitsFrom, end int64 // in seconds
		want             verdict.Verdict
		reason           string
	}{
		"at once":       {2, 10, 21, verdict.Held, "every node served"},
		"within bound":  {2, 19, 21, verdict.Held, "every node served"},
		"too late":      {2, 22, 23, verdict.Broken, "the first succeeded after 12"},
		"never":         {2, never, 21, verdict.Broken, "no writing txn at any node was ok within 10 s"},
		"a short phase": {2, never, 12, verdict.Unknown, "do not span the limit"},
		"contention":    {50, never, 21, verdict.Unknown, "also fail without faults"},
	} {
		h := &history.History{Txns: []history.Txn{reading: {{F: history.Read}}, writing: {{F: history.Write, Value: 1}}}}
		for i := range 10 * c.end {
			call := i * second / 10
			add := func(node int16, txn history.Value, ok bool) {
				o := history.Op{F: history.Transact, Node: node, Call: call, Return: call + 1e6, Arg: txn, Out: txn}
				o.Outcome = history.Fail
				if ok {
					o.Outcome = history.OK
				}
				h.Ops = append(h.Ops, o)
			}
			add(0, reading, true)
			add(1, reading, true)
			add(0, writing, call >= c.commitsFrom*second || (call < 10*second && i%c.everyNthCommits == 0))
			add(1, writing, false)
		}
		r := recovery{h: h, nodes: []int{0, 1}, start: 10 * second, bound: 20 * second, end: c.end * second, minTries: 3}
		r.kinds = []history.F{history.Transact}
		res := r.judge(verdict.Result{Verdict: verdict.Unknown})
		require.Equal(t, c.want, res.Verdict, "%s: %s", name, res.Reason)
		require.Contains(t, res.Reason, c.reason, name)
	}
}
