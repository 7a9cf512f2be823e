package checkers

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// NeedsDurability reports whether a claim forbids the loss of acknowledged writes, directly or by [ImpliesDurability].
func NeedsDurability(c Claim) bool {
	return c == NoLostWrites || c == NoLostElements || ImpliesDurability(c)
}

// ImpliesDurability reports whether losing an acknowledged write breaks a claim, because a read after
// the end of the history would violate it.
func ImpliesDurability(c Claim) bool {
	switch c {
	case Linearizable, FreshReads, Counted, ParallelSnapshotIsolation.Strict(), RepeatableRead.Strict():
		if !isCustom(c) {
			return true
		}
	}
	d, _ := Define(c)
	return slices.ContainsFunc(d.Implies, ImpliesDurability)
}

// Missing returns the keys whose final reads lack an acknowledged write. It is intended for
// harness.Options.Missing.
func (o JudgeOptions) Missing(h *history.History, reads [][]harness.Replica) []int32 {
	l := o.losses(Input{History: h, FinalReads: reads}, false)
	return slices.Concat(l.Keys, l.Undecided)
}

// durability returns the options of NoLostWrites. The model is that of Linearizable unless they
// name one.
func (o JudgeOptions) durability() DurabilityOptions {
	d := o.Durability
	if d.Model == "" {
		d.Model, d.Balances, d.Permits = o.Linearizable.Model, o.Linearizable.Balances, o.Linearizable.Permits
	}
	return d
}

func (o JudgeOptions) losses(in Input, fresh bool) weak.Losses {
	opts := o.durability()
	opts.Overlap = false // only the end of the run counts
	return weak.FindLosses(o.understood(NoLostWrites, in), opts, fresh)
}

// hasEnding reports whether the input has final replica states or final reads.
func hasEnding(in Input) bool {
	return in.FinalReads != nil || view.Unread(in.Replicas) < len(in.Replicas)
}

// requireDurability checks the claims that imply durability against the final state. Their own checkers see
// only the history, which may contain no read of a lost write.
func (o JudgeOptions) requireDurability(in Input, results []Result) {
	if in.History == nil || in.History.Cut != nil || !hasEnding(in) || lacksFinalReads(in) {
		return
	}
	fresh := sync.OnceValue(func() weak.Losses { return o.losses(in, true) })
	for i := range results {
		if results[i].Code == code.Unsuitable && SeveralValues(in.History) {
			continue // The claim does not apply to siblings.
		}
		switch r := &results[i]; {
		case o.beside(r.Claim) != "", r.CrossCheck.Disagreed > 0:
		case r.Verdict == Broken && r.Isolation != nil:
			explainByLoss(in.History, r, fresh())
		case r.Verdict == Broken:
		case lossesUndecided(in, r.Claim):
			*r = notAwaited(*r)
		case ImpliesDurability(r.Claim):
			losses := fresh()
			if r.Claim == Linearizable && losses.Stale == nil {
				losses.Stale = weak.FindComeback(o.understood(NoLostWrites, in), o.durability())
			}
			applyLosses(in, r, losses)
		case r.Claim == NoLostElements && !isCustom(r.Claim):
			applyLosses(in, r, o.losses(weak.LastingAdds(in, o.Values), false))
		}
	}
}

// applyLosses breaks a claim if writes are missing at the end, and makes it unknown if keys could not be read back.
func applyLosses(in Input, r *Result, l weak.Losses) {
	switch {
	case l.Verdict == Broken:
		*r = decidedBy(r, l.Result)
	case l.Stale != nil:
		*r = decidedBy(r, *l.Stale)
	case r.Verdict == Held && in.FinalReads != nil && len(l.Undecided) > 0:
		r.Verdict, r.Code = Unknown, code.NoEvidence
		r.Reason = fmt.Sprintf("the history does not violate it (%s), but %s", r.Reason, l.Reason)
	}
}

// decidedBy returns the result of a claim that the end of the run has broken.
func decidedBy(was *Result, r Result) Result {
	r.Claim, r.By, r.CrossCheck = was.Claim, NoLostWrites, was.CrossCheck
	return r
}

// notFromLoss are the anomalies that a lost commit cannot cause.
var notFromLoss = []verdict.AnomalyName{verdict.G1a, verdict.G1b, verdict.DirtyUpdate, verdict.Internal,
	verdict.FutureRead, verdict.GarbageRead, verdict.DuplicateElements}

// explainByLoss reports a lost commit as such, in place of the anomalies that follow from it. A
// write that nobody reads any more seems to come after all others on its key, which closes cycles,
// and reads before and after the loss disagree. In a run without faults the anomaly, such as a lost
// update, is the cause and is kept.
func explainByLoss(h *history.History, r *Result, l weak.Losses) {
	if l.Verdict != Broken {
		return
	}
	onLostKey := func(op int) bool {
		return slices.ContainsFunc(h.TxnOf(&h.Ops[op]), func(m history.Mop) bool {
			_, lost := slices.BinarySearch(l.Keys, m.Key)
			return lost
		})
	}
	others := slices.DeleteFunc(slices.Clone(r.Isolation.Anomalies), func(a Anomaly) bool {
		follows := a.Name.Base() == verdict.G0 || len(h.Faults) > 0 && !slices.Contains(notFromLoss, a.Name)
		return follows && slices.ContainsFunc(a.Ops, onLostKey)
	})
	switch {
	case len(others) == len(r.Isolation.Anomalies):
	case len(others) == 0:
		*r = decidedBy(r, l.Result)
	default:
		names := xslices.Map(others, func(a Anomaly) string { return string(a.Name) })
		isolation := *r.Isolation
		isolation.Anomalies = others
		r.Isolation, r.Key, r.Ops, r.Lost = &isolation, -1, others[0].Ops, l.Lost
		r.Code, r.Detail = code.LostWrite, ""
		r.Reason = fmt.Sprintf("%s; the history also has %s", l.Reason, strings.Join(names, ", "))
	}
}

// restsOnEnding reports whether a broken result has no smaller counterexample, because no part of
// the history shows the violation by itself.
func (o JudgeOptions) restsOnEnding(in Input, r *Result) bool {
	return r.By == NoLostWrites || r.Lost > 0 && (r.Claim != NoLostWrites || !o.losses(in, false).Minimizable)
}
