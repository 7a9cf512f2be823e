package experiment

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
)

// logPatterns returns the patterns of the setting, followed by those of the plan.
func (d *deployment) logPatterns() harness.LogPatterns {
	return harness.LogPatterns{Never: slices.Concat(d.setting.LogNever, d.given.LogNever),
		Expect: slices.Concat(d.setting.LogExpect, d.given.LogExpect)}
}

// watchedClaims returns the claims that the run checks because it has log patterns or invariants.
func (d *deployment) watchedClaims() (claims []checkers.Claim) {
	if len(d.logPatterns().Never) > 0 {
		claims = append(claims, checkers.NoForbiddenLog)
	}
	if len(d.setting.Invariants) > 0 {
		claims = append(claims, checkers.Invariants)
	}
	return claims
}

// Watched returns the claims that the spec's runs check, whether requested or not, because they have
// log patterns or invariants.
func (s *Spec) Watched() []checkers.Claim {
	set, err := s.setting()
	if err != nil {
		return nil
	}
	return (&deployment{given: *s, setting: set}).watchedClaims()
}

// checkWatched returns an error for an invalid pattern, and for a claim that has nothing to check.
func (d *deployment) checkWatched(claims []checkers.Claim) error {
	lacks := func(c checkers.Claim) bool {
		def, _ := checkers.Define(c) // a user's claim may have replaced the built-in one
		return def.Always != "" && slices.Contains(claims, c) && !slices.Contains(d.watchedClaims(), c)
	}
	switch {
	case lacks(checkers.NoForbiddenLog):
		return errors.New("the claim no-forbidden-log needs a pattern: add one to the setting, or use --log-never")
	case lacks(checkers.Invariants):
		return fmt.Errorf("the claim invariants cannot be checked, because the setting %s has none", d.setting.Name)
	}
	return d.logPatterns().Validate()
}

// patternList is a flag that can be repeated. As for grep, a line break also separates patterns,
// so Set accepts what String returns.
type patternList []string

func (l *patternList) String() string { return strings.Join(*l, "\n") }
func (*patternList) Type() string     { return "regexp" }

func (l *patternList) Set(text string) error {
	patterns := strings.Split(text, "\n")
	*l = slices.Concat(*l, patterns)
	return harness.LogPatterns{Never: patterns}.Validate()
}
