package txn

import (
	"cmp"
	"math"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// answer judges one claim.
func (a *analysis) answer(c verdict.Claim) verdict.Result {
	l := levels[c]
	r := verdict.Result{Claim: c, Key: -1}
	kind, undecided := code.Unsuitable, a.decide(l)
	if undecided == "" {
		kind, undecided = code.NoEvidence, a.vacuous()
	}
	if undecided != "" && !a.refutes(l) {
		if a.limits.passed != nil && *a.limits.passed != "" {
			kind, r.RanOut = code.Budget, *a.limits.passed
		} else if undecided == outOfWork {
			kind = code.Budget
		}
		r.Code, r.Reason = kind, undecided
		if kind == code.Budget && a.ambiguous && l.form == plain {
			r.Reason += "; with repeated values, the session- and strict- forms of a level are far faster to check"
		}
		return r
	}
	forbidden := l.implied()
	for t := range a.implicated.n {
		if *a.implicated.at(t)&forbidden != 0 {
			r.Violations++
		}
	}
	r.Checked, r.Rate = a.judged, verdict.RateOf(r.Violations, a.judged, "transaction")
	r.Isolation = &verdict.Isolation{Assumed: a.assumed(), Exact: undecided == "" && a.exact(l)}
	if a.refutes(l) {
		r.Verdict, r.Isolation.Anomalies = verdict.Broken, a.anomalies(l)
		describeBroken(&r)
		a.addStrongest(&r)
		return r
	}
	r.Verdict = verdict.Held
	r.Reason = textfmt.Plural(a.judged, "transaction") + " on " + textfmt.Plural(a.usedKeys, "written key")
	if !a.whole.anySeen() {
		r.Reason += ", every read empty"
	}
	if !r.Isolation.Exact {
		r.Verdict, r.Code = verdict.Unknown, code.Undecided
		r.Reason = "no anomaly was found in " + r.Reason + ", but one may exist " + a.blindSpot()
	}
	a.addStrongest(&r)
	return r
}

// addStrongest names the strongest levels that are not refuted. If values repeat, only a search refutes a level, so it
// gives each candidate a short one.
func (a *analysis) addStrongest(r *verdict.Result) {
	const work = 500
	given := a.limits
	a.limits.Work = work
	unsearched := func(c verdict.Claim) bool { return a.ambiguous && a.attributed&levels[c].bit() == 0 }
	for a.txns.n <= 4*work && a.failed == "" && !a.tooHard {
		candidates := a.strongest()
		i := slices.IndexFunc(candidates, unsearched)
		if i < 0 {
			break
		}
		a.tooHard = a.attribute(levels[candidates[i]]) != ""
	}
	a.limits = given
	r.Isolation.Strongest = a.strongest()
	r.Reason += standing(r.Isolation)
	if slices.ContainsFunc(r.Isolation.Strongest, unsearched) {
		r.Reason += " (values repeat, so a stronger level may still be broken if you request it)"
	}
}

// blindSpot says where a violation of a level that is not exact can be.
func (a *analysis) blindSpot() string {
	if a.registers && a.declared != 0 {
		return "in the write orders that --assume implies: omit it to decide this level"
	}
	return "among reads that conflict in too many ways: use a shorter run"
}

// describeBroken sets Ops, the code and Reason from the anomalies.
func describeBroken(r *verdict.Result) {
	first := r.Isolation.Anomalies[0]
	r.Ops = slices.Clone(first.Ops)
	r.Code, r.Detail = classify(first)
	r.Reason = string(first.Name) + ": " + first.Evidence + "; " + r.Rate.String()
	var others []verdict.AnomalyName
	for _, x := range r.Isolation.Anomalies[1:] {
		others = append(others, x.Name)
	}
	if others != nil {
		r.Reason += "; also " + list(others)
	}
}

// standing is how every reason ends.
func standing(i *verdict.Isolation) (s string) {
	if i.Assumed != nil {
		s = "; assuming " + list(i.Assumed)
	}
	if i.Strongest == nil {
		return s + "; every level is refuted"
	}
	return s + "; strongest not refuted: " + list(i.Strongest)
}

func list[S ~string](names []S) string {
	return textfmt.List(xslices.Strings(names))
}

// anomalies returns the smallest example of each anomaly that breaks a level, the smallest first.
func (a *analysis) anomalies(l level) (all []verdict.Anomaly) {
	a.recoverCycles()
	found := slices.DeleteFunc(slices.Clone(a.findings), func(f *finding) bool { return !l.implies(f.level) })
	if l.tier > causal && slices.ContainsFunc(found, func(f *finding) bool { return !f.indirect && !f.ofVisibility }) {
		found = slices.DeleteFunc(found, func(f *finding) bool { return f.ofVisibility })
	}
	if slices.ContainsFunc(found, func(f *finding) bool { return !f.indirect }) {
		found = slices.DeleteFunc(found, func(f *finding) bool { return f.indirect })
	}
	size := func(f *finding) int {
		switch f.name {
		case verdict.DirtyUpdate: // after the G1a that shows it
			return 1
		case verdict.NoVersionOrder: // the hardest to follow
			return math.MaxInt
		}
		return len(f.cycle)
	}
	slices.SortStableFunc(found, func(f, g *finding) int { return cmp.Compare(size(f), size(g)) })
	for _, f := range found {
		if !slices.ContainsFunc(all, func(x verdict.Anomaly) bool { return x.Name == f.name }) {
			all = append(all, a.tell(f))
		}
	}
	return all
}

// strongest returns the maximal levels among those that nothing found refutes. It leaves out read
// atomic and causal consistency where they were not examined.
func (a *analysis) strongest() (claims []verdict.Claim) {
	stands := func(l level) bool { return !a.refutes(l) && (!l.tier.hasVisibility() || a.keepsVisibility(l)) }
	reached := plain // the weakest form that all higher tiers fail
	for t, c := range slices.Backward(tierClaims[:]) {
		from := reached
		for reached < forms && stands(level{tier(t), reached}) {
			reached++
		}
		if reached > from {
			claims = append(claims, (reached - 1).of(c))
		}
	}
	return claims
}

func (a *analysis) assumed() (all []verdict.Assumption) {
	for _, name := range verdict.Assumptions() {
		x := verdict.Assumption(name)
		if a.registers && ((x == verdict.UniqueValues && !a.ambiguous) || slices.Contains(a.opts.Assume, x)) {
			all = append(all, x)
		}
	}
	return all
}

// exact reports whether every violation of a level is found; see the package comment.
func (a *analysis) exact(l level) bool {
	switch {
	case a.proved&l.bit() != 0:
		return true
	case a.registers && (l.tier > causal || a.declared != 0):
		return false
	case l.tier.hasVisibility():
		return a.keepsVisibility(l)
	case l.tier == readUncommitted:
		return !a.dropped
	case l.tier == parallelSnapshot || l.tier == snapshot:
		return !a.unordered
	}
	return true
}
