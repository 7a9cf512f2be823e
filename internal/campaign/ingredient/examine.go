package ingredient

import (
	"slices"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A Trial executes the nth variation of a run; 0 is the run itself. It returns the run if it had the failure.
// Otherwise, counts reports whether it could have had it.
type Trial func(s experiment.Spec, n int) (failed *experiment.Spec, counts bool)

// significance is low because a nightly run makes many comparisons, and each mistake announces a failure.
const significance = 0.003

// Known is a failure that may explain a run, or zero. Its ingredients get only a brief attempt.
type Known struct {
	Profile
	// Accepted means that a second bug that is mistaken for this failure would go unreported. An ingredient that makes
	// the run fail clearly more often then counts as needed.
	Accepted bool
}

// Examine removes the ingredients of a failing run one at a time, with at most so many variations for each. It returns
// the profile, and a failing run with only its ingredients.
func Examine(s experiment.Spec, known Known, most int, try Trial) (p Profile, plainest experiment.Spec) {
	s.Schedule, _ = s.Faults() // the run is valid
	x := examination{base: s, most: most, try: try}
	for _, name := range known.Needs {
		x.unmask(name)
	}
	for _, name := range Of(&s) {
		switch {
		case !slices.Contains(Of(&x.base), name):
		case known.Has(name), includedIn(p.Needs, name):
			p.Maybe = append(p.Maybe, name)
		case known.Accepted && x.amplifies(name), x.needs(name):
			p.Needs = append(p.Needs, name)
		default:
			p.Maybe = append(p.Maybe, name)
		}
	}
	left := Of(&x.base)
	return Profile{xslices.Intersect(p.Needs, left), xslices.Intersect(p.Maybe, left)}, x.base
}

// includedIn reports whether an ingredient cannot be removed without one that is needed.
func includedIn(needs []string, name string) bool {
	return slices.Contains(chain, name) && xslices.Intersect(needs, chain) != nil
}

// examination is the plainest failing run so far, and the rate of its variations.
type examination struct {
	base         experiment.Spec
	failed, runs int
	most         int
	try          Trial
}

// unmask removes what a known failure needs, if the run still fails then. That failure would otherwise keep every
// variation failing, and hide a second one.
func (x *examination) unmask(name string) {
	plain, ok := Without(x.base, name)
	if name == Network { // The other faults that make nodes unreachable are the suspects.
		plain = withSchedule(x.base, slices.DeleteFunc(slices.Clone(x.base.Schedule), onlyNetwork))
		ok = CutsNetwork(&x.base) && plain.Validate() == nil
	}
	const attempts = 2
	for n := 0; ok && n < attempts; n++ {
		if failed, _ := x.try(plain, n); failed != nil {
			x.base = *failed
			return
		}
	}
}

// amplifies reports whether the base fails over twice as often with an ingredient as without it.
func (x *examination) amplifies(name string) bool {
	plain, ok := Without(x.base, name)
	var with, lacking int
	for n := 1; ok && n <= x.most; n++ {
		failed, counts := x.try(plain, n)
		if !counts {
			return false
		}
		if failed != nil {
			lacking++
		}
		if failed, _ := x.try(x.base, n); failed != nil {
			with++
		}
		doubled := 2*lacking < with
		if doubled && confidence.AsFew(lacking, n, with, n) < significance {
			return true
		}
		if lacking >= with && n >= x.most/4 {
			return false
		}
	}
	return false
}

// needs reports whether the base fails clearly less often without an ingredient. A run that fails without it becomes
// the base.
func (x *examination) needs(name string) bool {
	plain, ok := Without(x.base, name)
	for n := 0; ok && n < x.most; n++ {
		failed, counts := x.try(plain, n)
		if failed != nil {
			x.base = *failed
			x.failed, x.runs = 0, 0
			return false
		}
		if !counts {
			return false
		}
		if x.runs < n {
			x.runs++
			if failed, _ := x.try(x.base, x.runs); failed != nil {
				x.failed++
			}
		}
		if confidence.AsFew(0, n+1, x.failed, x.runs) < significance {
			return true
		}
		if tooRare := x.failed == 0 && n >= x.most/4; tooRare {
			return false
		}
	}
	return false
}
