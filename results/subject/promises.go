package subject

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/workloads"
)

// promises returns what the setting promises under a workload, which may be nil.
func (set *Setting) promises(w *workloads.Workload) []Promise {
	transactions := w != nil && w.NeedsTxn
	promises := slices.Clip(set.Promises)
	if promises == nil {
		usual := []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites, checkers.Converges, checkers.Recovers}
		if transactions {
			usual = append(usual, checkers.StrictSerializable)
		}
		for _, c := range usual {
			promises = append(promises, Promise{Claim: c, Because: "a setting that lists no promises makes this one"})
		}
	}
	// The history of a bank has transfers and no micro-operations, so a level is judged by
	// what it implies. A promise of the setting's own comes before this one.
	if i := slices.IndexFunc(promises, conserves); transactions && i >= 0 {
		promises = append(promises, Promise{Claim: checkers.Conserved, Except: promises[i].Except,
			Because: "it follows from " + string(promises[i].Claim) + ", where that is promised"})
	}
	if i := slices.IndexFunc(promises, func(p Promise) bool { return checkers.ImpliesDurability(p.Claim) }); i >= 0 && w != nil &&
		!slices.ContainsFunc(promises, func(p Promise) bool { return p.Claim == checkers.NoLostWrites }) {
		promises = append(promises, Promise{Claim: checkers.NoLostWrites, Except: promises[i].Except,
			Because: "it follows from " + string(promises[i].Claim) + ", where that is promised"})
	}
	return promises
}

// conserves reports whether an isolation level is promised that has neither lost updates nor read skew.
func conserves(p Promise) bool {
	return slices.ContainsFunc([]checkers.Claim{checkers.ParallelSnapshotIsolation, checkers.RepeatableRead},
		func(c checkers.Claim) bool { return p.Claim == c || implies(p.Claim, c) })
}
