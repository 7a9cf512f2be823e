package subject

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/base/yamlline"
	"github.com/assay-chaos/assay/workloads"
)

// The values of [Setting.Amounts].
const (
	AmountsOne      = "one"
	AmountsPositive = "positive"
	AmountsAny      = "any"
)

func (p *Promise) types() []string {
	return strings.FieldsFunc(p.Types, func(r rune) bool { return r == ',' || r == ' ' })
}

// covers reports whether a promise is about the data type of a workload, which may be nil. A workload that emulates its
// type also tests the store's registers.
func (set *Setting) covers(p *Promise, w *workloads.Workload) bool {
	if p.Types == "" || w == nil || slices.Contains(p.types(), string(w.DataType())) {
		return true
	}

	emulated := !slices.Contains(set.Native, w.Name) && w.UseOf(set.CAS) != workloads.UsePlain
	return emulated && slices.Contains(p.types(), "register")
}

// overlaps reports whether two promises say something about the same claim on the same data type.
func (p *Promise) overlaps(other *Promise) bool {
	shared := func(name string) bool { return slices.Contains(other.types(), name) }
	return p.Claim == other.Claim && (p.Types == "" || other.Types == "" || slices.ContainsFunc(p.types(), shared))
}

// checkTypes validates what a setting says about data types.
func (s *Subject) checkTypes(set *Setting) error {
	if !slices.Contains([]string{"", AmountsOne, AmountsPositive, AmountsAny}, set.Amounts) {
		return fmt.Errorf("its Amounts is %q: use one, positive or any", set.Amounts)
	}

	var known []string
	for _, w := range s.Offers() {
		known = xslices.AppendNew(known, string(w.DataType()))
	}
	for _, p := range set.Promises {
		for _, name := range p.types() {
			if !slices.Contains(known, name) {
				return fmt.Errorf("its promise of %s: %w", p.Claim, textfmt.Unknown("data type", name, known))
			}

			checks := func(w workloads.Workload) bool { return string(w.DataType()) == name && w.CanJudge(p.Claim) }
			if !slices.ContainsFunc(s.Offers(), checks) {
				return fmt.Errorf("it promises %s for the type %s, on which that claim has no meaning", p.Claim, name)
			}
		}
	}
	return nil
}

// LineOf returns the place of a setting's key in the subject file, such as "assay.yaml:12", or "" if that is unknown.
// The key is a path with dots.
func (s *Subject) LineOf(setting, key string) string {
	line := yamlline.Deepest(s.Files[s.File], "settings."+setting+"."+key, key)
	if line == 0 {
		return ""
	}
	return fmt.Sprintf("%s:%d", s.Path, line)
}
