package system

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// unlessLatencySpiked wraps a checker of availability. It withdraws a violation that disappears without the failed
// calls that waited for a [harness.LatencySpike]. About one in ten million simulated syncs takes 100 ms, so a long
// hunt has such a call in any store that needs the node.
func unlessLatencySpiked(check verdict.Checker) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		r := check(in, b)
		if r.Verdict != verdict.Broken || in.Account == nil || in.Account.Spikes == nil {
			return r
		}

		// A call that fails during a fault is not excused, because the fault is the likelier cause.
		calm := calmWithin(in, -1, view.Beginning, history.Never)
		timeout := int64(in.Account.OpTimeout)

		var longest int64
		rest := withoutCalls(in, func(o history.Op) bool {
			end := min(o.Return, o.Call+timeout)
			if o.Served() || !calm(o.Call, end) {
				return false
			}

			spike, delayed := spikeWithin(in.Account.Spikes, o.Call, end, timeout/patience)
			longest = max(longest, spike.To-spike.From)
			return delayed
		})

		if longest == 0 || check(rest, b).Verdict == verdict.Broken {
			return r
		}
		return verdict.Result{
			Claim: r.Claim, Key: -1, Checked: r.Checked, Code: code.ShortTimeout,
			Reason: fmt.Sprintf("the simulator delayed a sync or a message by %s, and calls time out after %s, which may be why %s",
				view.Span(longest), view.Span(timeout), r.Reason),
		}
	}
}

// spikeWithin returns a spike of which at least some length lies between two times.
func spikeWithin(all []harness.LatencySpike, from, to, length int64) (_ harness.LatencySpike, ok bool) {
	for _, s := range all {
		if min(s.To, to)-max(s.From, from) >= length {
			return s, true
		}
	}
	return harness.LatencySpike{}, false
}
