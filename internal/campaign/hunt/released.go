package hunt

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// releasedLedger has the counts of a report that was stored without a ledger, so that it keeps its verdict.
// Such a report does not record which claim held under which fault.
func (r *Report) releasedLedger(t *Tally) *ledger.Ledger {
	l := new(ledger.Ledger)
	anyFault := ledger.Obligation{Scope: r.series().Scope, Claim: checkers.Tested, Fault: "any fault"}
	l.Credit(anyFault, ledger.Evidence{Need: ledger.Incidental, Held: t.Tested})
	if _, alone := r.namesCrashPoints(); alone {
		return l
	}
	if !tally.Tolerated(t.Runs-t.Tested, t.Runs) {
		l.Gap("%s, and %s; the first tested too little: %s",
			tally.Tally{Runs: t.Runs, Undecided: t.Runs - t.Tested}, tally.Policy, t.Idle)
		return l
	}
	for kind, runs := range t.Faults {
		if runs == 0 && (!r.inRealTime() || slices.Contains(r.Faults, kind)) {
			l.Gap("no run with the fault %s tested enough to decide a claim", kind)
		}
	}
	for _, f := range r.Faults {
		if _, tried := t.Faults[f]; !tried {
			l.Gap("no run had the fault %s: it never took effect, nothing is promised under it, "+
				"or the hunt was too short", f)
		}
	}
	return l
}

// findings returns Findings, or the one finding that an earlier release stored.
func (f *Failure) findings() []ledger.Finding {
	if len(f.Findings) > 0 {
		return f.Findings
	}
	code, detail, _ := strings.Cut(f.Cause, ": ")
	kind := failure.Kind{Claim: f.Claim, Code: checkers.Code(code), Detail: detail}
	return []ledger.Finding{{Kind: kind, Reason: f.Reason}}
}
