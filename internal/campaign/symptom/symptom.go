// Package symptom defines when two failing runs count as one failure, for nightly runs and for the triage page.
package symptom

import (
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
)

// Symptom is what failures are grouped by.
type Symptom struct {
	Setting string
	// Claims are the broken claims, the most serious first. There are none if the run itself failed.
	Claims []checkers.Claim
	// Detail distinguishes failures of one claim, such as two panics. It is often empty.
	Detail string
}

// variable matches the words of an error that differ between runs.
var variable = regexp.MustCompile(`\S*\d\S*`)

// Of returns the symptom of a run from its violations, ordered by [BySeverity], or else from its error message.
func Of(setting string, broken []checkers.Result, runError string) Symptom {
	s := Symptom{Setting: setting}
	for _, r := range broken {
		s.Claims = append(s.Claims, r.Claim)
	}
	if len(broken) == 0 {
		line, _, _ := strings.Cut(runError, "\n")
		s.Detail = variable.ReplaceAllString(line, "#")
	} else if d, _ := checkers.Define(broken[0].Claim); d.Told {
		s.Detail = broken[0].Detail
	}
	return s
}

// Same reports whether two failures count as one. A crash, an assertion or an error is identified by
// its detail, in any setting. Other failures are the same if they have the same setting, and one of
// them also broke the other's most serious claim. Earlier releases recorded no details.
func (a Symptom) Same(b Symptom) bool {
	switch {
	case len(a.Claims) == 0 || len(b.Claims) == 0:
		return len(a.Claims) == len(b.Claims) && a.Detail == b.Detail
	case a.Detail != "" && b.Detail != "":
		return a.Claims[0] == b.Claims[0] && a.Detail == b.Detail
	}
	covers := func(x, y Symptom) bool { return x.Detail == "" && slices.Contains(x.Claims, y.Claims[0]) }
	return a.Setting == b.Setting && (covers(a, b) || covers(b, a))
}

// BySeverity orders causes before their consequences. Crashes and failed assertions come first,
// because they identify a bug most precisely.
func BySeverity(a, b checkers.Result) int {
	rank := func(c checkers.Claim) int {
		d, _ := checkers.Define(c)
		if d.Told {
			return -1
		}
		return d.Symptom
	}
	return rank(a.Claim) - rank(b.Claim)
}
