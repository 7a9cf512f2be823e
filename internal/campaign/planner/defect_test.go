package planner

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/valueform"
	"github.com/assay-chaos/assay/internal/run/trial"
)

const probeTimeout = 100

// probeOutcome has a served read, and some copies of an operation.
func probeOutcome(op history.Op) *trial.Outcome {
	ops := append(slices.Repeat([]history.Op{op}, ledger.FewestCalls), history.Op{F: history.Read, Outcome: history.OK})
	return &trial.Outcome{Run: &harness.Result{
		Account: &harness.Account{OpTimeout: probeTimeout}, History: &history.History{Ops: ops},
	}}
}

func TestAStoreMayRefuseValuesButHasToReply(t *testing.T) {
	const logged = "http: panic serving"
	unread := harness.Replica{Unanswered: true}

	for name, c := range map[string]struct {
		write      history.Op
		panic      string
		finalReads [][]harness.Replica
		want       string
	}{
		"accepted":             {write: history.Op{Outcome: history.OK}, want: "^$"},
		"refused":              {write: history.Op{Outcome: history.Fail}, want: "^$"},
		"connection closed":    {write: history.Op{Outcome: history.Info}, want: "^$"},
		"no reply":             {write: history.Op{Outcome: history.Info, Return: probeTimeout}, want: "got a reply"},
		"recovered panic":      {write: history.Op{Outcome: history.Info}, panic: logged, want: "panicked.*" + logged},
		"unrelated panic":      {write: history.Op{Outcome: history.OK}, panic: logged, want: "^$"},
		"unreadable key":       {history.Op{Outcome: history.OK}, "", [][]harness.Replica{{{}, unread}, {{}, unread}}, "then got no reply"},
		"node serves no reads": {history.Op{Outcome: history.OK}, "", [][]harness.Replica{{{}, {}}, {unread, unread}}, "^$"},
	} {
		c.write.F = history.Write
		out := probeOutcome(c.write)
		out.RecoveredPanic = c.panic
		out.Run.FinalReads = c.finalReads
		out.Run.Account.FinalReadsHung = c.finalReads != nil

		require.Regexp(t, c.want, defectOfWrites(out, "empty values", writesOf(valueform.Empty)), name)
	}
}

func TestAHangOnDeletesIsNotExcused(t *testing.T) {
	closed := history.Op{F: history.Delete, Outcome: history.Info}
	require.Empty(t, defectOfDeletes(probeOutcome(closed)))

	hung := closed
	hung.Return = probeTimeout
	run := ledger.Classify(ledger.Ending{Defect: defectOfDeletes(probeOutcome(hung))})
	run.Excuse = ledger.Excuse{Kind: ledger.NoDeletes, Reason: "it has none"}
	require.False(t, run.Excused())

	var l ledger.Ledger
	l.Add(run)
	require.Contains(t, strings.Join(l.Doubts(), "\n"), "no delete got a reply")
}

func TestALargeValueNeedsAReply(t *testing.T) {
	for large, isDefect := range map[harness.LargeWrites]bool{
		{}:                               false,
		{Acknowledged: 1}:                false,
		{Acknowledged: 1, Unanswered: 1}: false,
		{Unanswered: 1}:                  true,
	} {
		out := probeOutcome(history.Op{F: history.Write, Outcome: history.OK})
		out.Run.Account.LargeWrites = large
		require.Equal(t, isDefect, defectOfLargeWrites(out) != "", "%+v", large)
	}
}

func TestARecoveredRuntimeErrorIsADefectOfAnyRun(t *testing.T) {
	const prefix = "http: panic serving 10.0.0.9:4000: "
	for message, isDefect := range map[string]bool{
		"assignment to entry in nil map":               true,
		"runtime error: index out of range [1]":        true,
		"write /data/log: no space left on the device": false,
	} {
		out := &trial.Outcome{RecoveredPanic: prefix + message}
		require.Equal(t, isDefect, new(Run).defectIn(out) != "", message)
	}
}
