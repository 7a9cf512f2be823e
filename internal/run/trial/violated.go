package trial

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// violated returns harness.Options.Violated, for the promises that a part of a history can break. It is
// nil in a simulated world, where waiting is cheap and stored runs must replay, and if the promises may change.
func (t *trial) violated(w harness.World) func(*history.History) bool {
	if w.Cooperative() || t.opts.Revise != nil {
		return nil
	}
	var claims []checkers.Claim
	for _, x := range t.record.Theory {
		if x.Promised && (x.Claim == checkers.Linearizable || checkers.IsLevel(x.Claim)) {
			claims = append(claims, x.Claim)
		}
	}
	budget := checkers.Budget{Time: 200 * time.Millisecond} // the clients wait meanwhile
	return func(h *history.History) bool {
		return claims != nil && slices.ContainsFunc(checkers.Judge(checkers.Input{History: h}, claims, budget, t.opts.Judge),
			func(r checkers.Result) bool { return r.Verdict == checkers.Broken && slices.Contains(claims, r.Claim) })
	}
}

// failed returns harness.Options.Failed, or nil if the run must wait for all of its bounds.
func (t *trial) failed(w harness.World) func(*history.History, [][]harness.Replica, bool) bool {
	decisive := t.opts.FailFast
	if w.Cooperative() || len(decisive) == 0 {
		return nil
	}
	safety := checkers.ClaimsWhere(func(d checkers.Definition) bool {
		return d.Models != nil && !d.Ending && slices.Contains(decisive, d.Claim)
	})
	needed := 1
	if t.opts.FailFastOnAll {
		needed = len(decisive)
		if len(safety) < needed { // some claim depends on the waits
			return nil
		}
	}
	budget := checkers.Budget{Time: 500 * time.Millisecond} // the clients may be waiting
	return func(h *history.History, reads [][]harness.Replica, crashed bool) bool {
		if crashed && slices.Contains(decisive, checkers.NoCrash) {
			return true
		}
		// The results are those that would remain if every wait were cut short.
		account := &harness.Account{CutShort: harness.WaitRecovery}
		in := checkers.Input{History: h, FinalReads: reads, Account: account, Settled: -1}
		broken := func(r checkers.Result) bool { return r.Verdict == checkers.Broken && !r.Informational }
		return xslices.Count(checkers.Check(in, safety, budget, t.opts.Judge), broken) >= needed
	}
}

// unrecovered returns harness.Options.Unrecovered if a simulated run stops on the claim recovers.
func (t *trial) unrecovered(w harness.World) func(*history.History, *harness.Account) bool {
	if !w.Cooperative() || !slices.Contains(t.opts.StopOn, checkers.Recovers) {
		return nil
	}
	return func(h *history.History, a *harness.Account) bool {
		in := checkers.Input{History: h, Account: a, Settled: -1}
		return checkers.Check(in, []checkers.Claim{checkers.Recovers}, checkers.Budget{}, t.opts.Judge)[0].Verdict == checkers.Broken
	}
}
