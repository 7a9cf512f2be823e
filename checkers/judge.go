package checkers

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/minimal"
	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/checkers/internal/txn"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// JudgeOptions holds the options of all checkers. The zero value selects the defaults.
type JudgeOptions struct {
	Linearizable Options
	Fresh        Options
	Durability   DurabilityOptions
	Availability AvailabilityOptions
	Recovery     RecoveryOptions
	Tested       TestedOptions
	// Values applies to the claims about values that have no field of their own.
	Values    Options
	Sessions  SessionOptions
	Staleness StalenessOptions
	Sides     SideOptions
	Progress  ProgressOptions
	Bank      BankOptions
	// Informational lists the claims whose results are marked [Result.Informational].
	Informational []Claim
	// Engine selects the checker of [Linearizable]. By default Porcupine cross-checks assay's algorithms;
	// see [CrossCheckOf] and [Disagreement].
	Engine Engine
	// SampleKeys restricts that cross-check to a small sample of the keys, which the history determines.
	SampleKeys bool
}

// Judge checks the claims of a run, each within the budget. The results start with [Tested], followed by
// the claims in order and, if the input has a run manifest, the remaining [AlwaysClaims] and those
// about its log patterns, invariants and assertions. If the run did not test enough,
// Held becomes Unknown. Broken stays Broken, because one counterexample is sufficient.
func Judge(in Input, claims []Claim, b Budget, opts JudgeOptions) []Result {
	claims = slices.DeleteFunc(slices.Clone(claims), func(c Claim) bool { return c == Tested })
	needs := func(c Claim) bool { return needsOverlap(in, c) && !slices.Contains(opts.Informational, c) }
	if opts.Tested.MinConcurrent == 0 && len(claims) > 0 && !slices.ContainsFunc(claims, needs) {
		opts.Tested.MinConcurrent = -1
	}
	tested := system.TestedWith(opts.Tested)(in, b)
	results := []Result{tested}
	claims = append(claims, ClaimsWhere(func(d Definition) bool {
		return d.checkedIn(in.Account) && !slices.Contains(claims, d.Claim)
	})...)
	met := sync.OnceValue(func() int { return system.Overlaps(in) })
	for _, r := range Check(in, claims, b, opts) {
		if r.Verdict == Held {
			r = weigh(in, r, met)
		}
		if r.Verdict == Held && tested.Verdict != Held {
			r.Verdict, r.Code = Unknown, Untested
			r.Reason = fmt.Sprintf("no violation was found (%s), but the run did not test enough: %s",
				r.Reason, tested.Reason)
		}
		results = append(results, r)
	}
	return results
}

// needsOverlap reports whether a claim is untested unless operations of different clients overlap.
// A fault can make a read stale without any overlap, so the orders of single objects are tested by
// several clients under faults at any rate.
func needsOverlap(in Input, c Claim) bool {
	d, _ := Define(c)
	underLoad := func(f history.Fault) bool { return f.End > 0 } // a fault at boot ends at time 0
	faults := in.History != nil && slices.ContainsFunc(in.History.Faults, underLoad) && in.Account != nil &&
		in.Account.Clients > 1
	return d.Concurrent && !(faults && (c == Linearizable || c == Sequential))
}

// Check checks the claims in order, each within the budget. Unlike [Judge], it does not require that the
// run tested enough, so it suits histories from other tools.
func Check(in Input, claims []Claim, b Budget, opts JudgeOptions) []Result {
	if hasExpiry(in) {
		return checkWithExpiry(in, claims, b, opts)
	}
	in = in.Shared()
	if in.History != nil {
		opts.Linearizable.Model = cmp.Or(opts.Linearizable.Model, in.History.Model)
	}
	var results []Result
	for _, c := range claims {
		check := opts.checker(c)
		if c == Linearizable && !isCustom(c) {
			check = opts.linearizable()
		}
		if check == nil {
			results = append(results, Result{
				Claim: c, Key: -1, Code: code.NotJudged,
				Reason: fmt.Sprintf("the claim %q has no checker: use one of %v", c, Claims()),
			})
			continue
		}
		if why := opts.beside(c); why != "" {
			if h := in.History; h != nil && h.Model != "" && h.Model != ModelWatch && openmodel.Named(h.Model) == nil {
				why = openmodel.Missing(h.Model).Error()
			}
			results = append(results, Result{Claim: c, Key: -1, Code: code.Unsuitable, Reason: why})
			continue
		}
		if d, _ := Define(c); !d.aboutSiblings() && SeveralValues(in.History) {
			why := fmt.Sprintf("the claim %s does not apply to keys with siblings", c)
			results = append(results, Result{Claim: c, Key: -1, Code: code.Unsuitable, Reason: why})
			continue
		}
		in, check := opts.understood(c, in), withinDeadline(c, check)
		if in.History != nil && in.History.Cut != nil {
			results = append(results, answered(in, unfinished(c, in, b, check)))
			continue
		}
		r := withdrawIfAborted(in, excuse(in, check(in, b)))
		if slices.Contains(claimsThatShowRemovals, c) && !isCustom(c) {
			r = weak.DoubtRejectedRemovals(in, r)
		}
		results = append(results, answered(in, withdrawIfCutShort(in, r)))
	}
	for i := range results {
		r := &results[i]
		if r.Claim == Linearizable && r.Verdict == Unknown && r.CrossCheck.Disagreed == 0 &&
			opts.Engine != PorcupineEngine {
			opts.settle(in, r, results, b)
		}
	}
	opts.requireDurability(in, results)
	for i := range results {
		ensureCode(&results[i])
		results[i].Informational = slices.Contains(opts.Informational, results[i].Claim)
	}
	return results
}

// claimsThatShowRemovals require the effect of acknowledged removals only, so a node that rejects them all would pass.
// The checker of [NoLostWrites] guards against that itself.
var claimsThatShowRemovals = []Claim{FreshReads, BoundedStaleness, ReadYourWrites, NoResurrections}

// ensureCode makes the code fit the verdict. A registered checker may set no code, or may change
// the verdict of another checker and leave its code.
func ensureCode(r *Result) {
	switch {
	case r.Verdict == Held:
		r.Code, r.Detail = "", ""
	case r.Verdict == Broken && (r.Code == "" || code.Unknowns[r.Code] != ""):
		r.Code = code.Violation
	case r.Verdict == Unknown && r.RanOut != "":
		r.Code = code.Budget
	case r.Verdict == Unknown && (r.Code == "" || code.Anomalies[r.Code] != ""):
		r.Code, r.Detail = code.Undecided, ""
	}
}

// answered prevents a claim about values from holding if no client ever received a value.
func answered(in Input, r Result) Result {
	served := func(o history.Op) bool { return o.Served() }
	looked := func(o history.Op) bool {
		return served(o) && !o.F.Inserts() && o.F != history.Send && o.F != history.Raise
	}
	switch d, _ := Define(r.Claim); {
	case r.Verdict != Held || d.Models == nil:
	case !slices.ContainsFunc(in.History.Ops, served):
		r.Verdict, r.Code, r.Reason = Unknown, code.NoEvidence, "no operation received a response"
	case r.Claim == Linearizable && !slices.ContainsFunc(in.History.Ops, looked):
		r.Verdict, r.Code = Unknown, code.NoEvidence
		r.Reason = "values were inserted, but no response shows what happened to them"
	}
	return r
}

// Overall returns the worst verdict of the non-informational results, or Unknown if there are none.
func Overall(results []Result) Verdict {
	worst, counted := Held, false
	for i := range results {
		if !results[i].Informational {
			worst, counted = Worst(worst, results[i].Verdict), true
		}
	}
	if !counted {
		return Unknown
	}
	return worst
}

// Minimize sets [Result.Minimal] of each broken result to a minimal violation. It leaves a result
// unchanged if the claim cannot be minimized or time runs out.
func (o JudgeOptions) Minimize(in Input, results []Result, opts MinimizeOptions) {
	for i := range results {
		r := &results[i]
		if r.Verdict == Broken && describesElement(in, r) {
			r.Minimal = elementSteps(in, r)
			continue
		}
		shown := *r
		shown.Claim = cmp.Or(r.By, r.Claim)
		check := o.checker(shown.Claim)
		if r.Verdict != Broken || check == nil || o.restsOnEnding(in, r) {
			continue
		}
		in := in
		if hasExpiry(in) && dependsOnValues(r.Claim) {
			in = withoutExpiringKeys(in)
		}
		if d, _ := Define(shown.Claim); d.evidence != nil {
			r.Minimal = d.evidence(in.History, r.Ops)
			continue
		}
		if r.Claim == Converges && system.UsesFinalReads(in) {
			r.Minimal = minimal.FinalReads(in.History, r.Key, r.Ops)
			continue
		}
		ofSessions := shown.Claim == ReadYourWrites || shown.Claim == MonotonicReads
		if ofSessions && weak.OfCounters(in.History, o.understanding(shown.Claim)) {
			r.Minimal = slices.Clone(r.Ops) // omitting an addition would change the bounds
			continue
		}
		if r.Rule != "" && SeveralValues(in.History) {
			r.Minimal = slices.Clone(r.Ops) // omitting a read would change what a write replaced
			continue
		}
		opts.Options = o.understanding(shown.Claim)
		if r.Isolation != nil {
			txn.Minimize(in.History, r, opts.Options, Budget{Time: cmp.Or(opts.Time, minimal.DefaultTime)})
			continue
		}
		switch m, err := minimal.Minimize(o.understood(shown.Claim, in), check, shown, opts); {
		case err == nil:
			r.Minimal = m.Ops
		case errors.Is(err, linear.ErrDisputed):
			r.Verdict, r.Code, r.Reason = Unknown, code.CheckerError, err.Error()
			r.CrossCheck = CrossCheck{Keys: 1, Disagreed: 1}
		}
	}
}
