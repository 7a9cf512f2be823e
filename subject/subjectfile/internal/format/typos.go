package format

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// CheckVars returns an error if a setting sets a variable that is neither declared at the top level
// nor among those that templates use. Such a setting would test something other than it says.
func (d *Document) CheckVars(used []string) error {
	known := slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(used), maps.Keys(d.Vars)))))
	for _, set := range d.Settings {
		vars := child(d.overrides[set.Name], "vars")
		if vars == nil {
			continue
		}
		for _, p := range (&decoder{doc: d}).pairs(vars, 0) {
			if name := p.key.Value; !slices.Contains(known, name) {
				return d.At(p.key.Line,
					fmt.Errorf("setting %s sets the variable %q, "+
						"which no template uses and the top-level vars do not declare%s",
						set.Name, name, suggestion(name, known)))
			}
		}
	}
	return nil
}

func suggestion(name string, known []string) string {
	if meant := textfmt.Nearest(name, known); meant != "" {
		return ": did you mean " + meant + "?"
	}
	return ""
}

// checkOverrides reports the entries of a mapping that were probably meant to override one of the
// inherited names, but do not.
func (d *decoder) checkOverrides(given []pair, inherited []string, what string) {
	if d.values += len(given) * len(inherited) / 20; d.values > maxValues { // every pair is compared
		return
	}
	untouched := slices.DeleteFunc(slices.Clone(inherited), func(name string) bool {
		return slices.ContainsFunc(given, func(p pair) bool { return p.key.Value == name })
	})
	for _, p := range given {
		name := p.key.Value
		near := slices.IndexFunc(untouched, func(other string) bool { return misspells(name, other) })
		switch {
		case slices.Contains(inherited, name):
		case isNull(p.value) && d.inSetting:
			d.fail(p.key, "%s has no entry %q to remove%s", what, name, suggestion(name, untouched))
		case near >= 0 && !isNull(p.value) && what != "vars": // CheckVars knows which variables are used
			d.fail(p.key, "%q would be added to %s: did you mean to override %s? To keep both, list %[3]s here too",
				name, what, untouched[near])
		}
	}
}

// misspells reports whether two names differ only in case, or by one wrong, missing or swapped
// letter. Names of a series, such as db1 and db2 or zone-a and zone-b, do not count.
func misspells(a, b string) bool {
	x, y := []rune(strings.ToLower(a)), []rune(strings.ToLower(b))
	long := min(len(x), len(y)) > 3
	for len(x) > 0 && len(y) > 0 && x[0] == y[0] {
		x, y = x[1:], y[1:]
	}
	atEnd := len(x) == 1 && len(y) == 1
	for len(x) > 0 && len(y) > 0 && x[len(x)-1] == y[len(y)-1] {
		x, y = x[:len(x)-1], y[:len(y)-1]
	}
	switch {
	case strings.ContainsAny(string(x)+string(y), "0123456789"):
		return false
	case len(x) == 2 && len(y) == 2:
		return x[0] == y[1] && x[1] == y[0]
	}
	return len(x)+len(y) == 0 || long && !atEnd && len(x) <= 1 && len(y) <= 1
}

// falseSpace matches a character that looks like a space, or like nothing, where YAML needs a space.
// Text that is copied from a web page often has them.
var falseSpace = regexp.MustCompile(`(?m)(?:^ *-?|:)([\x{A0}\x{2000}-\x{200B}\x{202F}\x{205F}\x{3000}])`)

// findFalseSpace describes the first [falseSpace] in a text, and returns its line, or 0.
func findFalseSpace(text string) (line int, problem string) {
	m := falseSpace.FindStringSubmatchIndex(text)
	if m == nil {
		return 0, ""
	}
	r, _ := utf8.DecodeRuneInString(text[m[2]:])
	name := "a special space"
	if r == '\u00A0' || r == '\u202F' {
		name = "a no-break space"
	}
	line = 1 + strings.Count(text[:m[2]], "\n")
	return line, fmt.Sprintf("this line has %s (%U) where YAML needs an ordinary space: replace it", name, r)
}

// checkSpaces reports a key that has absorbed its value, because a false space follows the colon.
func (d *decoder) checkSpaces(key *yaml.Node) {
	if line, problem := findFalseSpace(key.Value); line > 0 {
		d.fail(key, "%s", problem)
	}
}
