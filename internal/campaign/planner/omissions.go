package planner

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// DefaultFaults returns the list from which a spec's faults are selected, or "" if the user named each of them.
// given means that the spec has the user's list. Otherwise it is the setting's, the spec's or the fallback.
func DefaultFaults(s *experiment.Spec, given bool, fallback string) string {
	set, err := s.Subject.Setting(s.Setting)
	switch {
	case !given && err == nil:
		return cmp.Or(set.Nemesis, s.Nemesis, fallback)
	case nemesis.IsAll(s.Nemesis):
		return s.Nemesis
	}
	return ""
}

// OmitFaults enters the kinds of fault that a default list, such as "all", has lost in being fitted to a
// setting and a world. The spec has the faults that remain.
func OmitFaults(l *ledger.Ledger, s experiment.Spec, defaults string) {
	used, _ := s.FaultList() // an invalid list fails the first run
	s.Nemesis = defaults
	wanted, _ := s.FaultList()
	var optional, impossible []string
	for _, f := range wanted {
		if slices.ContainsFunc(used, func(u nemesis.Spec) bool { return u.Kind == f.Kind }) {
			continue
		}
		alone := withFaults(s, []nemesis.Spec{f})
		switch why := experiment.CheckDefault(s, f); {
		case why != nil:
			l.Omit("%s: the default faults leave out %s, because %v", campaign.ScopeOf(&s), f.Kind, why)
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
		l.Omit("%s: %s cannot be applied", campaign.ScopeOf(&s), textfmt.List(slices.Compact(impossible)))
	}
}

// OmitUnnamedFaults enters that a spec has no faults because neither the user nor the setting named any. The list
// "none" is a deliberate choice, and needs no entry.
func OmitUnnamedFaults(l *ledger.Ledger, s experiment.Spec) {
	if s.Nemesis == "" && s.Schedule == nil {
		l.Omit("faults, because none was named (add --nemesis, such as partition,kill)")
	}
}

// OmitPromises enters the claims of a setting that neither a run of the spec nor an obligation in the ledger
// covers, because faults suspend them. There are none if the user chose the claims.
func OmitPromises(l *ledger.Ledger, s experiment.Spec) {
	calm := withFaults(s, nil)
	deployed, err := calm.Deployed()
	if err != nil || s.Claims != nil {
		return
	}
	claims := slices.Clone(deployed.Claimed)
	if len(claims) == 0 { // a Deploy function need not list them
		claims = countedClaims(&calm)
	}
	var alone ledger.Ledger // the promises under each fault by itself
	Require(&alone, campaign.ScopeOf(&s), s, ledger.Default)
	for _, o := range alone.Unmet() {
		claims = append(claims, o.Claim)
	}
	omitUncovered(l, s, claims, countedClaims(&s))
}

// OmitSuspended enters the promises of a spec's setting for which the ledger has no obligation, because each
// of the campaign's faults suspends them. There are none if the user chose the claims.
func OmitSuspended(l *ledger.Ledger, s experiment.Spec) {
	calm := withFaults(s, nil)
	calm.Promised = true
	if s.Claims == nil {
		omitUncovered(l, s, countedClaims(&calm), nil)
	}
}

// omitUncovered enters the claims that are neither covered nor in the ledger.
func omitUncovered(l *ledger.Ledger, s experiment.Spec, claims, covered []checkers.Claim) {
	for o := range l.Evidence {
		if o.Scope == campaign.ScopeOf(&s) {
			covered = append(covered, o.Claim)
		}
	}
	left := slices.DeleteFunc(checkers.SortClaims(claims), func(c checkers.Claim) bool {
		return slices.Contains(covered, c) || !s.CanJudge(c)
	})
	if len(left) > 0 {
		l.Omit("%s, which the setting %s does not promise under these faults in %s",
			checkers.ListClaims(left), s.Setting, s.World)
	}
}
