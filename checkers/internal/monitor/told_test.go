package monitor_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/minimal"
	"github.com/assay-chaos/assay/checkers/internal/monitor"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

const containers = "queue stack priority-queue multiset"

func init() {
	monitor.WithSearch = func(in monitor.Input) verdict.Verdict {
		return linear.CheckModel(in.History, in.Options.Model, in.Options, verdict.Budget{}).Verdict
	}
}

func checkerOf(model string) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		return linear.CheckModel(in.History, model, verdict.Options{}, b)
	}
}

func minimized(t *testing.T, model string, in verdict.Input, r verdict.Result) minimal.Minimal {
	least, err := minimal.Minimize(in, checkerOf(model), r, minimal.MinimizeOptions{Options: verdict.Options{Model: model}, Time: time.Hour})
	require.NoError(t, err)
	return least
}

// containerHistory reads the notation of registers: a write inserts, and a read removes.
func containerHistory(t *testing.T, model, text string) *history.History {
	as := map[history.F]history.F{history.Write: history.Enqueue, history.Read: history.Dequeue}
	if model == verdict.ModelStack {
		as = map[history.F]history.F{history.Write: history.Push, history.Read: history.Pop}
	}
	h := checktest.Parse(t, text)
	for i := range h.Ops {
		h.Ops[i].F = as[h.Ops[i].F]
	}
	return h
}

func TestContainersAreJudgedToldAndMinimized(t *testing.T) {
	const all, nested = containers, "stack priority-queue"
	// The removals of 9 and of 5 each need a wildcard. If 9 gets the late one, 7 is in its way too.
	const rivals = "w9@0-0 w8@1-1 rnil@2? r9@3-20 w7@4-4 w5@5-5 w4@6-6 r5@7-15 "
	for _, c := range []struct {
		name, models, ops string
		says              string // of a violation
		smallest          int
		searched          bool
	}{
		{name: "ties are concurrent", models: all, ops: "w1@0-1 rnil@1-1 r1@2-3"},
		{name: "an unknown insertion is late", models: all, ops: "w1@0-1? rnil@2-3 r1@4-5"},
		{name: "an unknown removal is late", models: all, ops: "rnil@0-1? w1@2-3 rnil@4-5"},
		{name: "the greatest value", models: all, ops: "w9223372036854775807@0-1 rnil@2-3", says: "no removal returned", smallest: 2},
		{name: "phantom", models: all, ops: "r1@0-1", says: "never inserted", smallest: 1},
		{name: "failed insertion", models: all, ops: "w1@0-1! r1@2-3", says: "reported as failed", smallest: 2},
		{name: "duplicate", models: all, ops: "w1@0-1 r1@2-3 r1@4-5", says: "inserted once", smallest: 3},
		{name: "from the future", models: all, ops: "r1@0-1 w1@2-3", says: "had ended before", smallest: 2},
		{name: "two lost, one excused", models: all, ops: "w1@0-1 w2@2-3 rnil@4? rnil@6-7", says: "1 removal of unknown outcome cannot have removed the 2 missing values", smallest: 4},
		{name: "covered by two", models: "queue multiset priority-queue", ops: "w1@0-1 rnil@2-7 w2@3-4 r1@5-6 r2@8-9", says: "missed a value", smallest: 5},
		{name: "overtaken", models: "queue", ops: "w1@0-1 w2@2-3 r2@4-5 r1@6-7", says: "overtook", smallest: 4},
		{name: "not the least", models: "priority-queue", ops: "w2@0-1 w1@2-3 r2@4-5 r1@6-7", says: "a smaller value", smallest: 4},
		{name: "no two are wrong", models: "stack", ops: "w1@0-2 w2@1-4 w3@3-7 r1@5-6 r2@8-9 r3@10-11", says: "from below", smallest: 6},
		{name: "repeated, twice", models: all, ops: "w1@0-1 w1@2-3 r1@4-5 r1@6-7 r1@8-9", says: "3 removals", smallest: 5},
		{name: "repeated and lost", models: all, ops: "w1@0-1 w1@2-3 r1@4-5 rnil@6-7", says: "no order", smallest: 4, searched: true},
		{name: "one wildcard serves two, who are not to blame", models: "priority-queue",
			ops: "w9@0-0 w5@0-0 w1@1-1 rnil@2? r5@3-15 r9@3-20 w4@5-5 rnil@10? rnil@25-25 r4@30-30", says: "missed a value", smallest: 3},
		{name: "the orphan that got the late wildcard needs the early one", models: "priority-queue", searched: true,
			ops: "w9@0-0 w1@1-1 r9@8-30 rnil@10? w2@15-15 w5@15-15 w7@15-15 w8@15-15 rnil@20? r2@21-22 r7@23-24 r8@40-40"},
		{name: "rivals that agree", models: nested, ops: rivals + "rnil@7?"},
		{name: "rivals of which one must wait", models: nested, ops: rivals + "w3@8-8 r3@9-9 rnil@10?", searched: true},
		{name: "rivals that both need the first", models: nested, ops: rivals + "w3@8-8 rnil@10?", says: "no order", smallest: 9, searched: true},
	} {
		for model := range strings.FieldsSeq(c.models) {
			t.Run(c.name+"/"+model, func(t *testing.T) {
				text := c.ops
				for v := 100; v < 120; v++ { // right, and of no account
					text += fmt.Sprintf(" w%d@%d-%[2]d r%[1]d@%[2]d-%[2]d", -v, v)
				}
				in := verdict.Input{History: containerHistory(t, model, text)}
				m, _ := monitor.For(model)
				alone := m.Decide(monitor.Input{History: in.History, View: checktest.Whole(in.History)})
				require.Equal(t, c.searched, alone.Verdict == verdict.Unknown, alone.Why)
				r := checkerOf(model)(in, verdict.Budget{})
				require.Equal(t, checktest.VerdictOf(c.says == ""), r.Verdict, r.Reason)
				if c.says == "" {
					return
				}
				least := minimized(t, model, in, r)
				require.Contains(t, least.Result.Reason, c.says)
				require.Len(t, least.Ops, c.smallest)
				if !c.searched {
					require.Contains(t, alone.Why, c.says)
					require.Subset(t, alone.Proof, least.Ops)
				}
			})
		}
	}
}

func TestLongViolationsOfContainersAreMinimized(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for model := range strings.FieldsSeq(containers) {
		in := verdict.Input{History: monitor.BrokenContainer(model, 5000, r)}
		least := minimized(t, model, in, checkerOf(model)(in, verdict.Budget{}))
		t.Logf("%s: %d operations after %d checks: %s", model, len(least.Ops), least.Checks, least.Result.Reason)
		require.True(t, least.Complete, model)
		require.Less(t, len(least.Ops), 250, model)
	}
}
