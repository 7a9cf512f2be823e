package subject

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// promises returns what the setting promises under a workload, which may be nil.
func (set *Setting) promises(w *workloads.Workload, q quorum.Sizes) []Promise {
	transactions := w != nil && w.NeedsTxn
	promises := slices.DeleteFunc(slices.Clone(set.Promises), func(p Promise) bool { return !set.covers(&p, w) })
	if set.Promises == nil {
		usual := []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites, checkers.Converges, checkers.Recovers}
		if transactions {
			usual = append(usual, checkers.StrictSerializable)
		}
		if w != nil && w.NeedsWatch {
			usual = append(usual, checkers.FeedClaims()...)
		}
		for _, c := range usual {
			promises = append(promises, Promise{
				Claim: c, Because: "it is a default promise of a setting that lists none",
			})
		}
	}
	// A bank's history has transfers instead of micro-operations, so an isolation level is checked through
	// its consequence, Conserved. The setting's own promise takes precedence.
	if i := set.premise(promises, q, conserves); transactions && i >= 0 {
		promises = append(promises, Promise{Claim: checkers.Conserved, Except: promises[i].Except, If: promises[i].If,
			Because: "it follows from " + string(promises[i].Claim) + ", where that is promised"})
	}
	durable := func(p Promise) bool {
		aboutOtherType := p.Claim == checkers.Counted && w != nil && !w.CanJudge(p.Claim)
		return checkers.ImpliesDurability(p.Claim) && !aboutOtherType
	}
	explicit := slices.ContainsFunc(promises, func(p Promise) bool {
		return p.Claim == checkers.NoLostWrites && p.appliesTo(q, set.Levels)
	})
	if i := set.premise(promises, q, durable); i >= 0 && w != nil && !explicit {
		promises = append(promises, Promise{Claim: checkers.NoLostWrites, Except: promises[i].Except, If: promises[i].If,
			Because: "it follows from " + string(promises[i].Claim) + ", where that is promised"})
	}
	return promises
}

// premise returns the index of the first promise that matches, or -1. It prefers one that applies to the sizes.
func (set *Setting) premise(promises []Promise, q quorum.Sizes, matches func(Promise) bool) int {
	applies := func(p Promise) bool { return matches(p) && p.appliesTo(q, set.Levels) }
	if i := slices.IndexFunc(promises, applies); i >= 0 {
		return i
	}
	return slices.IndexFunc(promises, matches)
}

// conserves reports whether an isolation level is promised that has neither lost updates nor read skew.
func conserves(p Promise) bool {
	return slices.ContainsFunc([]checkers.Claim{checkers.ParallelSnapshotIsolation, checkers.RepeatableRead},
		func(c checkers.Claim) bool { return p.Claim == c || implies(p.Claim, c) })
}

// appliedPromise is a promise under the faults of one run.
type appliedPromise struct {
	claim   checkers.Claim
	applies bool // the run's quorums satisfy its If
	Expectation
}

func (set *Setting) promisesUnder(
	w *workloads.Workload, faults []nemesis.Spec, q quorum.Sizes,
) (all []appliedPromise, err error) {
	for _, p := range set.promises(w, q) {
		except, parseErr := set.parseFaults(p.Except)
		if parseErr != nil {
			err = fmt.Errorf("setting %s promises %s except under %q: %w", set.Name, p.Claim, p.Except, parseErr)
		}
		x := Expectation{Holds: true, Reason: cmp.Or(p.Because, "the setting promises it")}
		if p.If != "" {
			x.Reason = cmp.Or(p.Because, "the setting promises it if "+p.If)
		}
		if !p.appliesTo(q, set.Levels) {
			x = Expectation{Reason: "the setting promises it only if " + p.If}
		} else if i := slices.IndexFunc(faults, overlapsAny(except)); i >= 0 {
			x = Expectation{Reason: cmp.Or(p.Because, "the setting does not promise it under "+faults[i].Kind)}
		}
		all = append(all, appliedPromise{p.Claim, p.appliesTo(q, set.Levels), x})
	}
	return all, err
}

// expect looks a claim up among the promises. A promise for other quorums does not cancel an implied one.
func expect(promises []appliedPromise, c checkers.Claim) Expectation {
	if d, _ := checkers.Define(c); d.Always != "" {
		return Expectation{Holds: true, Reason: d.Always}
	}
	if i := slices.IndexFunc(promises, func(p appliedPromise) bool { return p.claim == c && p.applies }); i >= 0 {
		return promises[i].Expectation
	}
	// What a promise implies is promised too, and need not be checked separately.
	for _, p := range promises {
		if p.Holds && (implies(p.claim, c) || p.claim == checkers.Linearizable && c == checkers.NoLostElements) {
			return Expectation{Holds: true, Reason: string(p.claim) + " is promised, and implies it", Unsaid: true}
		}
	}
	if i := slices.IndexFunc(promises, func(p appliedPromise) bool { return p.claim == c }); i >= 0 {
		return promises[i].Expectation
	}
	return Expectation{Reason: "the setting does not mention it", Unsaid: true}
}

// The traits of the faults under which a node may stop itself.
const (
	skewing   = harness.SkewsClock | harness.SkewsTimers
	isolating = harness.Partitions
	// No promise forbids a deliberate stop under these.
	depriving = harness.FailsDisk | harness.IgnoresSyncs | harness.Corrupts | harness.Zeroes | harness.Truncates |
		harness.RollsBack | harness.LimitsMemory | harness.LimitsDescriptors
)

// needlessException returns a warning about the first exception that has no effect, or "".
func (set *Setting) needlessException() string {
	for _, p := range set.Promises {
		if claim, _ := checkers.Define(p.Claim); claim.Always == "" {
			continue
		}

		except, _ := set.parseFaults(p.Except) // Validate reports the error.
		for _, f := range except {
			if p.Claim != checkers.NoCrash || !f.Traits().Any(skewing|isolating|depriving) {
				return fmt.Sprintf("setting %s: %s is also checked under %s: remove that exception, "+
					"or list the fault as not-applicable (in Go, Unfelt)", set.Name, p.Claim, f)
			}
		}
	}
	return ""
}

// forbiddenFences returns [Deployed.ForbiddenFences] for the faults of a run.
func (set *Setting) forbiddenFences(faults []nemesis.Spec) (forbidden []harness.Fence) {
	i := slices.IndexFunc(set.Promises, func(p Promise) bool { return p.Claim == checkers.NoCrash })
	if i < 0 {
		return nil
	}
	except, _ := set.parseFaults(set.Promises[i].Except) // promisesUnder reports the error
	var excepted harness.Traits
	for _, f := range faults {
		if overlapsAny(except)(f) {
			excepted |= f.Traits()
		}
	}
	if !excepted.Any(skewing) {
		forbidden = append(forbidden, harness.FenceClock)
	}
	// Stopped peers isolate a node too, in a run that need have no partition.
	if !excepted.Any(isolating) && !slices.Contains(except, nemesis.Spec{Kind: "partition"}) {
		forbidden = append(forbidden, harness.FenceIsolation)
	}
	return forbidden
}
