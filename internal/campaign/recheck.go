package campaign

import (
	"context"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Cases returns the failures that a known run had.
func (k *Known) Cases() (all []ledger.Case) {
	kinds := k.Test.Failures
	if kinds == nil { // earlier releases stored only the claims, and the detail of the first
		for _, c := range k.Claims {
			kinds = append(kinds, failure.Kind{Claim: c})
		}
		if len(kinds) > 0 {
			kinds[0].Detail = k.Detail
		}
	}
	for _, kind := range kinds {
		all = append(all, ledger.Case{Key: ledger.KeyOf(k.Test.Setting, kind), Name: k.Name})
	}
	return all
}

// Executor executes and classifies a run, and returns the hash of its history, or "".
type Executor func(context.Context, experiment.Spec) (run ledger.Run, hash string)

// Recheck runs a known failure again, starting with its spec s. It calls execute for one run at a time, and
// stops after the first that has a finding, which the caller enters and reports. It returns the evidence
// that the failure is fixed, for [ledger.Ledger.Know].
func (k *Known) Recheck(ctx context.Context, s experiment.Spec, execute Executor) ledger.Recheck {
	run, _ := execute(ctx, s)
	for _, c := range k.Claims {
		if run.Verdict(c) != checkers.Held {
			return ledger.Recheck{}
		}
	}
	return ledger.Recheck{Held: 1}
}
