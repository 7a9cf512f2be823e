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
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// JudgeOptions are the options of all checkers.
type JudgeOptions struct {
	Linearizable Options
	Fresh        Options
	Durability   DurabilityOptions
	Availability AvailabilityOptions
	Recovery     RecoveryOptions
	Tested       TestedOptions
	// Values is for the claims about values beside those above.
	Values    Options
	Sessions  SessionOptions
	Staleness StalenessOptions
	Sides     SideOptions
	Progress  ProgressOptions
	Bank      BankOptions
	// Informational lists the claims whose results are marked [Result.Informational].
	Informational []Claim
}

// Judge answers the claims, Tested always first and then the others as they
// are given, each within the budget. The other AlwaysClaims are judged of every run that has
// an account, last if they are not among them. A claim that would be Held by a run that
// did not test anything is Unknown; one that is Broken stays Broken, since a
// counterexample needs no minimum.
func Judge(in Input, claims []Claim, b Budget, opts JudgeOptions) []Result {
	claims = slices.DeleteFunc(slices.Clone(claims), func(c Claim) bool { return c == Tested })
	needs := func(c Claim) bool { return needsOverlap(in, c) && !slices.Contains(opts.Informational, c) }
	if opts.Tested.MinConcurrent == 0 && len(claims) > 0 && !slices.ContainsFunc(claims, needs) {
		opts.Tested.MinConcurrent = -1
	}
	tested := system.TestedWith(opts.Tested)(in, b)
	results := []Result{tested}
	if in.Account != nil {
		claims = append(claims, slices.DeleteFunc(AlwaysClaims()[1:], func(c Claim) bool { return slices.Contains(claims, c) })...)
	}
	met := sync.OnceValue(func() int { return system.Overlaps(in) })
	for _, r := range Check(in, claims, b, opts) {
		if r.Verdict == Held {
			r = weigh(in, r, met)
		}
		if r.Verdict == Held && tested.Verdict != Held {
			r.Verdict, r.Code = Unknown, Untested
			r.Reason = fmt.Sprintf("nothing speaks against it (%s), but the run did not test enough: %s", r.Reason, tested.Reason)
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
	faults := in.History != nil && len(in.History.Faults) > 0 && in.Account != nil && in.Account.Clients > 1
	return d.Concurrent && !(faults && (c == Linearizable || c == Sequential))
}

// Check answers the claims in the order in which they are given, each within the
// budget, without asking whether a run tested anything: right for histories of
// other tools.
func Check(in Input, claims []Claim, b Budget, opts JudgeOptions) []Result {
	in = in.Shared()
	if in.History != nil {
		opts.Linearizable.Model = cmp.Or(opts.Linearizable.Model, in.History.Model)
	}
	var results []Result
	for _, c := range claims {
		check := opts.checker(c)
		if check == nil {
			results = append(results, Result{Claim: c, Key: -1, Code: code.NotJudged, Reason: fmt.Sprintf("there is no checker for the claim %q; there are %v", c, Claims())})
			continue
		}
		if why := opts.beside(c); why != "" {
			if h := in.History; h != nil && h.Model != "" && openmodel.Named(h.Model) == nil {
				why = openmodel.Missing(h.Model).Error()
			}
			results = append(results, Result{Claim: c, Key: -1, Code: code.Unsuitable, Reason: why})
			continue
		}
		in, check := opts.understood(c, in), withinDeadline(c, check)
		if in.History != nil && in.History.Cut != nil {
			results = append(results, answered(in, unfinished(c, in, b, check)))
			continue
		}
		results = append(results, answered(in, excuse(in, check(in, b))))
	}
	for i := range results {
		r := &results[i]
		if r.Claim == Linearizable && r.Verdict == Unknown {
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

// answered lets no claim about values hold where nobody was ever told one.
func answered(in Input, r Result) Result {
	served := func(o history.Op) bool { return system.Served(&o) }
	looked := func(o history.Op) bool {
		return served(o) && !o.F.Inserts() && o.F != history.Send && o.F != history.Raise
	}
	switch d, _ := Define(r.Claim); {
	case r.Verdict != Held || d.Models == nil:
	case !slices.ContainsFunc(in.History.Ops, served):
		r.Verdict, r.Code, r.Reason = Unknown, code.NoEvidence, "no operation was ever answered"
	case r.Claim == Linearizable && !slices.ContainsFunc(in.History.Ops, looked):
		r.Verdict, r.Code, r.Reason = Unknown, code.NoEvidence, "values went in, but no answer tells what became of them"
	}
	return r
}

// Overall is the worst verdict of the results that are not informational; Unknown for none.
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

// Minimize finds the smallest part of each broken result and notes its
// operations in the result. A result whose claim has none stays as it is, and so
// does one for which none is found in time.
func (o JudgeOptions) Minimize(in Input, results []Result, opts MinimizeOptions) {
	for i := range results {
		r := &results[i]
		shown := *r
		shown.Claim = cmp.Or(r.By, r.Claim)
		check := o.checker(shown.Claim)
		if r.Verdict != Broken || check == nil || o.restsOnEnding(in, r) {
			continue
		}
		if d, _ := Define(shown.Claim); d.evidence != nil {
			r.Minimal = d.evidence(in.History, r.Ops)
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
		}
	}
}
