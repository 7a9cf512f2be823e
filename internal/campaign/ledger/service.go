package ledger

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// FewestCalls is how many calls have to fail in the same way before that says something about a node.
const FewestCalls = 3

// LastCalls returns the operations of a run's recovery phase, in which every fault is healed.
func LastCalls(run *harness.Result) []history.Op {
	phase := xslices.Find(run.History.Phases, func(p history.Phase) bool { return p.Name == history.PhaseRecovery })
	return xslices.Filter(run.History.Ops, func(op history.Op) bool { return phase.Name != "" && op.Call >= phase.Start })
}

// Answered reports whether an operation has ended before its timeout, in whatever way.
func Answered(run *harness.Result, op history.Op) bool {
	return op.Served() || op.Return-op.Call < int64(run.Account.OpTimeout)
}

// hasSilentNode reports whether some node has answered none of its last calls.
func hasSilentNode(run *harness.Result) bool {
	if run.History == nil {
		return false
	}

	answered := func(op history.Op) bool { return Answered(run, op) }
	byNode := xslices.GroupBy(LastCalls(run), func(op history.Op) int16 { return op.Node })
	return slices.ContainsFunc(byNode, func(calls []history.Op) bool {
		return len(calls) >= FewestCalls && !slices.ContainsFunc(calls, answered)
	})
}

// stoppedServing describes a store that could not be read for all of the time that it has to recover, so that nobody
// can check its data. It returns "" for any other.
func stoppedServing(run *harness.Result) string {
	if run == nil || run.History == nil || run.Account == nil {
		return ""
	}

	calls := LastCalls(run)
	if reads := xslices.Filter(calls, func(op history.Op) bool { return op.F.ReadOnly() }); len(reads) >= FewestCalls {
		calls = reads
	}
	if len(calls) < FewestCalls || slices.ContainsFunc(calls, func(op history.Op) bool { return op.Served() }) {
		return ""
	}

	// Calls have gaps, so they cannot span the whole bound.
	last := calls[len(calls)-1]
	outage, bound := time.Duration(last.Call-calls[0].Call), run.Account.RecoverWithin
	if bound == 0 || outage < bound*3/4 {
		return ""
	}
	return fmt.Sprintf("the store stopped serving, so its data could not be checked: %s failed in the %s after healing, "+
		"the last with %q", textfmt.Plural(len(calls), "call"), textfmt.Span(outage.Round(time.Second)),
		textfmt.Clip(run.History.Error(&last), 100))
}
