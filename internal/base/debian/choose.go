package debian

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// state says where a package is. The most convenient comes first.
type state int

const (
	installed state = iota
	unpacked
	remote
)

// pkg is one version of a package.
type pkg struct {
	name, version string
	state         state
}

func (p pkg) String() string { return p.name + "=" + p.version }

var (
	validPattern = regexp.MustCompile(`^[a-z0-9][a-z0-9+.-]+(\*[a-z0-9+.-]*)?$`)
	validName    = regexp.MustCompile(`^[a-z0-9][a-z0-9+.-]+$`)
	validVersion = regexp.MustCompile(`^[0-9][A-Za-z0-9.+:~-]*$`)
	epoch        = regexp.MustCompile(`^[0-9]+:`)
	digits       = regexp.MustCompile(`[0-9]+`)
)

// CheckNames returns an error unless the names are valid for [Files].
func CheckNames(names []string) error {
	if len(names) == 0 {
		return errors.New("no Debian package is named")
	}
	for _, name := range names {
		if !validPattern.MatchString(name) {
			return fmt.Errorf("%q is not the name of a Debian package: use lower-case letters, digits, +.- and at most one *", name)
		}
	}
	return nil
}

// parseTable reads lines of the form "NAME | VERSION | MORE", and keeps those whose MORE is accepted.
func parseTable(text string, s state, accept func(more string) bool) (all []pkg) {
	for line := range strings.Lines(text) {
		cells := strings.SplitN(line, "|", 3)
		if len(cells) != 3 || !accept(strings.TrimSpace(cells[2])) {
			continue
		}
		p := pkg{strings.TrimSpace(cells[0]), strings.TrimSpace(cells[1]), s}
		if validName.MatchString(p.name) && validVersion.MatchString(p.version) {
			all = append(all, p)
		}
	}
	return all
}

// matcher returns an expression for the lines that match a package pattern, in which * stands for a number.
func matcher(pattern string) *regexp.Regexp {
	return regexp.MustCompile("(?m)^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, "[0-9.]+") + "$")
}

// selects reports whether wanted is a version or its first components. It may omit the epoch.
func selects(wanted, version string) bool {
	if !strings.Contains(wanted, ":") {
		version = epoch.ReplaceAllString(version, "")
	}
	rest, ok := strings.CutPrefix(version, wanted)
	return ok && (rest == "" || strings.ContainsAny(rest[:1], ".-+~"))
}

// sortKey orders versions as dpkg does, except for the rank of punctuation other than ~.
func sortKey(version string) string {
	if !epoch.MatchString(version) {
		version = "0:" + version
	}
	padded := digits.ReplaceAllStringFunc(version, func(n string) string { return fmt.Sprintf("%020s", n) })
	return strings.ReplaceAll(padded, "~", "\x00") + "\x01"
}

// choose returns a package for each name; see [Files].
func choose(known []pkg, names []string, wanted string) (chosen []pkg, err error) {
	known = slices.SortedFunc(slices.Values(known), func(a, b pkg) int {
		return cmp.Or(
			cmp.Compare(min(a.state, unpacked), min(b.state, unpacked)),
			cmp.Compare(sortKey(b.version), sortKey(a.version)),
			cmp.Compare(a.state, b.state),
		)
	})
	for _, name := range names {
		names := matcher(name)
		versions := slices.DeleteFunc(slices.Clone(known), func(p pkg) bool { return !names.MatchString(p.name) })
		i := slices.IndexFunc(versions, func(p pkg) bool {
			return chosen == nil && selects(wanted, p.version) || chosen != nil && p.version == wanted
		})
		if i < 0 {
			return nil, unavailable(name, wanted, versions)
		}
		chosen, wanted = append(chosen, versions[i]), versions[i].version
	}
	return chosen, nil
}

func unavailable(name, wanted string, versions []pkg) error {
	if len(versions) == 0 {
		return fmt.Errorf("the package %s is not installed, and apt does not know it: check its name, or run apt-get update", name)
	}
	var list []string
	for i, p := range versions {
		switch {
		case slices.ContainsFunc(versions[:i], func(q pkg) bool { return q.version == p.version }):
		case p.state == installed:
			list = append(list, p.version+" (installed)")
		default:
			list = append(list, p.version)
		}
	}
	return fmt.Errorf("the package %s has no version %s here, only %s; for others, "+
		"add a source to apt and run apt-get update", name, wanted, textfmt.List(list))
}
