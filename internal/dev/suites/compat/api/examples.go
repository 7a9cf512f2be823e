package api

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// exampleErrors type-checks the examples of a release, with their tests, against
// the working tree. Uses of libraries that assay does not depend on are not checked.
func exampleErrors(old, now *tree) (checked int, errs []error) {
	t := old.variant()
	t.base = now
	for _, name := range slices.Sorted(maps.Keys(t.sources)) {
		if !isExample(name) {
			continue
		}
		p := t.sources[name]
		for _, u := range []*unit{t.unit(name), t.check(name+"_test", p.Dir, p.XTestGoFiles)} {
			checked += len(u.files)
			errs = append(errs, withoutMissingLibraries(u.errors)...)
		}
	}
	return checked, errs
}

// consequence matches the errors that a missing library causes. An error about
// assay names a package, and so does not match.
var consequence = regexp.MustCompile(`undefined: \w+$|\(type \*?\w+ has no field or method|missing type in composite`)

// withoutMissingLibraries drops the errors that are due to third-party imports
// which the working tree does not provide.
func withoutMissingLibraries(errs []error) []error {
	rest := slices.DeleteFunc(slices.Clone(errs), func(err error) bool {
		_, name, ok := strings.Cut(err.Error(), "could not import ")
		return ok && !strings.HasPrefix(name, module)
	})
	if len(rest) == len(errs) {
		return errs
	}
	return slices.DeleteFunc(rest, func(err error) bool { return consequence.MatchString(err.Error()) })
}

var tutorialFile = regexp.MustCompile("(?s)```go file=(\\S+)\n(.*?)```")

// tutorialErrors type-checks the Go files in a release's tutorial against the working tree.
func tutorialErrors(old, now *tree) (lines int, errs []error) {
	const page = "docs/tutorials/your-server.md"
	text, err := os.ReadFile(filepath.Join(old.dir, page))
	if err != nil {
		return fragmentErrors(old) // Earlier releases have no whole files.
	}
	for _, m := range tutorialFile.FindAllStringSubmatch(string(text), -1) {
		t := old.variant()
		t.base, t.edit = now, func(_, _ string) string { return m[2] }
		lines += strings.Count(m[2], "\n")
		errs = append(errs, t.check(m[1], old.dir, []string{page}).errors...)
	}
	return lines, errs
}

// fragmentErrors checks that every line of Go in a release's tutorial is a line
// of its examples, so that exampleErrors covers the tutorial's fragments.
func fragmentErrors(old *tree) (checked int, errs []error) {
	code := func(line string) string {
		line, _, _ = strings.Cut(line, " // ")
		return strings.Join(strings.Fields(line), " ")
	}
	have := map[string]bool{}
	for name, p := range old.sources {
		if !isExample(name) {
			continue
		}
		for _, file := range slices.Concat(p.GoFiles, p.TestGoFiles, p.XTestGoFiles) {
			text, err := os.ReadFile(filepath.Join(p.Dir, file))
			if err != nil {
				return 0, []error{err}
			}
			for line := range strings.Lines(string(text)) {
				have[code(line)] = true
			}
		}
	}
	text, err := os.ReadFile(filepath.Join(old.dir, "docs", "your-store.md"))
	if err != nil {
		return 0, []error{err}
	}
	inside := false
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "```") {
			inside = line == "```go\n"
		} else if inside && !strings.Contains(line, "…") {
			if checked++; !have[code(line)] {
				errs = append(errs, fmt.Errorf("no example has the tutorial's line %q", line))
			}
		}
	}
	return checked, errs
}
