package checkers

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
)

// implies reports whether the registry derives one claim from another, in any number of steps.
func implies(stronger, weaker Claim) bool {
	d, _ := Define(stronger)
	return slices.ContainsFunc(d.Implies, func(c Claim) bool { return c == weaker || implies(c, weaker) })
}

// settle marks an undecided linearizability result as broken if an implied claim is broken. It uses the
// results in judged, and checks the other implied claims if they are cheap.
func (o JudgeOptions) settle(in Input, r *Result, judged []Result, b Budget) {
	if in.History == nil || view.Malformed(in.History) != "" || SeveralValues(in.History) {
		return
	}
	all := o.Linearizable
	o.Fresh, o.Values, o.Sessions.Options = all, all, all
	linearizable, _ := Define(Linearizable)
	for _, c := range linearizable.Implies {
		if c == NoDuplicates && (all.Model == ModelSet || all.Model == "") {
			continue // a read that lists an element twice still returns the same set
		}
		var weaker Result
		if i := slices.IndexFunc(judged, func(r Result) bool { return r.Claim == c }); i >= 0 {
			weaker = judged[i]
		} else if c != Sequential && o.beside(c) == "" {
			weaker = withinDeadline(c, o.checker(c))(o.understood(c, in), b)
			weaker = withdrawIfCutShort(in, weaker)
		}
		if weaker.Verdict != Broken {
			continue
		}
		r.Verdict, r.By, r.Checked, r.Violations = Broken, c, weaker.Checked, weaker.Violations
		r.Key, r.Ops, r.RanOut = weaker.Key, slices.Clone(weaker.Ops), ""
		r.Code, r.Reason = weaker.Code, fmt.Sprintf("linearizability implies %s, which is broken: %s", c, weaker.Reason)
		return
	}
}
