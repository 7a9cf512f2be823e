package campaign

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// OmitFaults enters the kinds of fault that a default list, such as "all", has lost in being fitted to a
// setting and a world. The spec has the faults that remain.
func OmitFaults(l *ledger.Ledger, s experiment.Spec, defaults string) {
	used, _ := s.FaultList() // an invalid list fails the first run
	s.Nemesis = defaults
	wanted, _ := s.FaultList()
	var optional, impossible []string
	for _, f := range wanted {
		alone := withFaults(s, []nemesis.Spec{f})
		switch {
		case slices.ContainsFunc(used, func(u nemesis.Spec) bool { return u.Kind == f.Kind }):
		case !alone.Unfit():
			optional = append(optional, f.Kind)
		case !f.Traits().Any(harness.Operates | harness.Upgrades): // these exist only if the subject defines them
			impossible = append(impossible, f.Kind)
		}
	}
	if optional != nil {
		l.Omit("the default faults in %s leave out %s", s.World, textfmt.List(slices.Compact(optional)))
	}
	if impossible != nil {
		l.Omit("%s: %s cannot be applied", ScopeOf(&s), textfmt.List(slices.Compact(impossible)))
	}
}

// Unchecked returns the promises that a run does not check because of its faults: those that the setting
// lists, and those that it makes under one of these faults alone. There are none if the user chose the claims.
func Unchecked(s experiment.Spec) []checkers.Claim {
	set, err := s.Subject.Setting(s.Setting)
	if err != nil || s.Claims != nil {
		return nil
	}
	calm := withFaults(s, nil)
	promised := countedClaims(&calm)
	var claims []checkers.Claim
	for _, p := range set.Promises {
		if slices.Contains(promised, p.Claim) {
			claims = append(claims, p.Claim)
		}
	}
	var l ledger.Ledger
	Require(&l, ScopeOf(&s), s, ledger.Default)
	for _, o := range l.Unmet() {
		claims = append(claims, o.Claim)
	}
	checked := countedClaims(&s)
	return checkers.SortClaims(slices.DeleteFunc(claims, func(c checkers.Claim) bool { return slices.Contains(checked, c) }))
}
