package trial

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// violated returns harness.Options.Violated, for the promises that a part of a history can break. It is
// nil in a simulated world, where waiting is cheap and stored runs must replay.
func (t *trial) violated(w harness.World) func(*history.History) bool {
	if w.Cooperative() {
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
