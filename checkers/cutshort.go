package checkers

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness"
)

// cutShort returns the first wait that the run ended before its bound, or "".
func cutShort(in Input) harness.Wait {
	if in.Account == nil {
		return ""
	}
	return in.Account.CutShort
}

// withdrawIfCutShort makes a result unknown if the rest of a wait could have changed it.
func withdrawIfCutShort(in Input, r Result) Result {
	if !dependsOnWait(r.Claim, cutShort(in)) {
		return r
	}
	return notAwaited(r)
}

// dependsOnWait reports whether a claim depends on a wait, or on one that follows it.
func dependsOnWait(c Claim, w harness.Wait) bool {
	d, _ := Define(c)
	finalState := d.Replicas && c != NoPhantoms // no wait makes an unwritten value valid
	liveness := d.Models == nil && d.Always == ""
	switch w {
	case "":
		return false
	case harness.WaitReads:
		return finalState && c != Converges && c != ConvergesWhenRead
	case harness.WaitReplicas:
		return finalState
	}
	return finalState || liveness || d.Ending
}

func notAwaited(r Result) Result {
	reason := "the run stopped waiting because another claim was broken, or none needed the wait; to decide this one, use run --claims"
	if r.Verdict == Broken {
		reason += ". Until then: " + r.Reason
	}
	return Result{Claim: r.Claim, Key: -1, Code: code.Interrupted, Checked: r.Checked, CrossCheck: r.CrossCheck,
		Reason: reason}
}

// lossesUndecided reports whether a claim's check against the final state needed the rest of a wait. A claim that
// implies durability allows no lag, so complete answers to the final reads decide it at any time.
func lossesUndecided(in Input, c Claim) bool {
	if cutShort(in) == "" {
		return false
	}
	if !ImpliesDurability(c) {
		return c == NoLostElements && !isCustom(c)
	}
	partial := func(r harness.Replica) bool { return r.Unanswered && !r.Elsewhere }
	return in.FinalReads == nil || slices.ContainsFunc(slices.Concat(in.FinalReads...), partial)
}
