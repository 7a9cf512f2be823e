package api

import (
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

var cache = flag.String("cache", "", "directory for the releases and their programs (default: in the user's cache directory)")

// trees returns the working tree, followed by the releases.
var trees = sync.OnceValues(func() ([]*tree, error) {
	root, err := filepath.Abs("../../../../..")
	if err != nil {
		return nil, err
	}
	if *cache == "" {
		dir, err := os.UserCacheDir()
		if err != nil {
			return nil, err
		}
		*cache = filepath.Join(dir, "assay-releases")
	}
	dirs := []string{root}
	for _, r := range releases {
		dir, err := r.checkout(root, *cache)
		if err != nil {
			return nil, err
		}
		dirs = append(dirs, dir)
	}
	all := make([]*tree, len(dirs))
	for i, dir := range dirs {
		if all[i], err = scan(dir); err != nil {
			return nil, err
		}
	}
	if err := shareImports(all...); err != nil {
		return nil, err
	}
	for _, u := range all[0].product() {
		if len(u.errors) > 0 {
			return nil, fmt.Errorf("the working tree does not compile: %v", u.errors)
		}
	}
	return all, nil
})

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func eachRelease(t *testing.T, test func(t *testing.T, r release, old, now *tree)) {
	all, err := trees()
	must(t, err)
	for i, r := range releases {
		t.Run(r.commit, func(t *testing.T) { test(t, r, all[i+1], all[0]) })
	}
}

// built is set once this process has built the programs of the working tree.
var built bool

// binaries returns the directories with the programs of a release and of the working tree.
func binaries(t *testing.T, r release, old, now *tree) (oldBin, nowBin string) {
	oldBin, nowBin = filepath.Join(*cache, r.commit+"-bin"), filepath.Join(*cache, fmt.Sprintf("bin-%x", crc32.ChecksumIEEE([]byte(now.dir))))
	must(t, buildPrograms(old, oldBin, true, unoptimized))
	must(t, buildPrograms(now, nowBin, built))
	built = true
	return oldBin, nowBin
}

// accepted returns the names in the first column of the tables under a release's heading in the
// upgrade page. A name that begins with a dot or colon replaces the last part of
// the name before it.
func accepted(t *testing.T, r release, now *tree) map[string]bool {
	names := map[string]bool{}
	if r.upgrade == "" {
		return names
	}
	text, err := os.ReadFile(filepath.Join(now.dir, upgradePage))
	must(t, err)
	_, section, _ := strings.Cut(string(text), "# "+r.upgrade+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, cell := range regexp.MustCompile(`(?m)^\|[^|]*`).FindAllString(section, -1) {
		last := ""
		for _, m := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(cell, -1) {
			name := m[1]
			if i := strings.LastIndexAny(last, ".:"); i >= 0 && strings.ContainsAny(name[:1], ".:") {
				name = last[:i] + name
			}
			names[name], last = true, name
		}
	}
	return names
}

// allBreaks returns the breaks that can be found in the source code.
func allBreaks(old, now *tree) breaks {
	b := apidiffBreaks(old, now)
	// Types have moved since every release. sourceBreaks decides which uses of them changed.
	maps.DeleteFunc(b, func(_, what string) bool { return strings.HasPrefix(what, "changed from") })
	maps.Copy(b, sourceBreaks(old, now))
	maps.Copy(b, entryBreaks(old, now))
	maps.Copy(b, jsonBreaks(old, now))
	return b
}

func report(t *testing.T, b breaks, accepted map[string]bool) {
	t.Helper()
	for _, name := range slices.Sorted(maps.Keys(b)) {
		if !accepted[name] {
			t.Errorf("%s: %s", name, b[name])
		}
	}
}

func TestNamesRoutesAndFields(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release, old, now *tree) {
		b, listed := allBreaks(old, now), accepted(t, r, now)
		t.Logf("%d packages, %d routes and test flags, %d JSON objects, %d listed breaks", len(old.public()), len(entryPoints(old)), len(jsonObjects(old)), len(listed))
		report(t, b, listed)
		for name := range listed {
			if b[name] == "" {
				t.Errorf("%s lists %s, which is not broken", upgradePage, name)
			}
		}
	})
}

func TestExamplesAndTutorial(t *testing.T) {
	eachRelease(t, func(t *testing.T, _ release, old, now *tree) {
		files, errs := exampleErrors(old, now)
		lines, more := tutorialErrors(old, now)
		t.Logf("%d files, %d lines of the tutorial", files, lines)
		if files == 0 || lines == 0 {
			t.Error("nothing was checked")
		}
		for _, err := range append(errs, more...) {
			t.Error(err)
		}
	})
}

func TestCommands(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release, old, now *tree) {
		oldBin, nowBin := binaries(t, r, old, now)
		b := breaks{}
		for _, p := range programs {
			n, err := commandBreaks(b, filepath.Join(oldBin, path.Base(p)), filepath.Join(nowBin, path.Base(p)))
			must(t, err)
			t.Logf("%s: %d commands and flags", p, n)
			if n == 0 {
				t.Errorf("found no flag in the help of %s", p)
			}
		}
		report(t, b, nil)
	})
}

// The checks find what is removed from a copy of the working tree.
func TestRemovalsAreFound(t *testing.T) {
	all, err := trees()
	must(t, err)
	edits := strings.NewReplacer(
		"func NewTLS(", "func newTLS(",
		"	Describe results.Test", "",
		"	Keys    int `json:\"keys\"`", "	Keys int `json:\"key_count\"`",
		"case path == httpapi.PathHealth:", "case false:",
		`"GET /file/{path...}"`, `"GET /files/{path...}"`,
		`"assay.runs"`, `"assay.count"`,
		"type Budget struct {", "type Budget struct { _ []int;",
	)
	now := all[0].variant()
	now.edit = func(_, text string) string { return edits.Replace(text) }
	for i, want := range [][]string{
		{"client.NewTLS", "trial.Options.Describe", "results.Test:keys", "route /healthz of node", "route GET /file/{path...} of serve", "checkers.Budget"},
		{"client.NewTLS", "rundir.Plan:keys", "route /healthz of node", "-assay.runs", "verdict.Budget"},
	} {
		b, listed := allBreaks(all[i+1], now), accepted(t, releases[i], now)
		for _, name := range want {
			if b[name] == "" || listed[name] {
				t.Errorf("%s: the removal of %s was not reported", releases[i].commit, name)
			}
		}
	}
	if _, errs := exampleErrors(all[1], now); len(errs) == 0 {
		t.Error("the example compiles without trial.Options.Describe")
	}
}

// Programs use the members of types that they cannot name.
func TestHiddenTypesAreFollowed(t *testing.T) {
	const public = `package api
import "` + module + `/internal/inner"
type Report struct{ Field *inner.A }
func Result() map[string][]inner.B { return nil }
func Parameter(func(inner.C)) {}
var Stream chan struct{ Item inner.List[inner.D] }
func Open() inner.Handle { return inner.Handle{} }
func Close(inner.Ticket) {}
`
	const inner = `package inner
type A struct{ Next *A; base }
type base struct{ Promoted int }
func (A) Deeper() Deep { return Deep{} }
type Deep struct{ Count int }
type B struct{}
func (*B) Rows() []string { return nil }
type C interface{ Take() }
type List[T any] []T
type D struct{ Name string }
type Handle struct{ id int }
type Ticket = Handle
type Unreachable struct{ Gone int }
`
	treeOf := func(edits ...string) *tree {
		dir := t.TempDir()
		for name, text := range map[string]string{"api": public, "internal/inner": inner} {
			must(t, os.MkdirAll(filepath.Join(dir, name), 0o755))
			must(t, os.WriteFile(filepath.Join(dir, name, "a.go"), []byte(strings.NewReplacer(edits...).Replace(text)), 0o644))
		}

		tree, err := scan(dir)
		must(t, err)
		for _, u := range tree.product() {
			must(t, errors.Join(u.errors...))
		}
		return tree
	}

	for _, c := range []struct{ old, now, want string }{
		{"Count int", "Count string", "inner.Deep.Count"},
		{"Promoted int", "", "inner.A.Promoted"},
		{"Rows()", "Rows(string)", "inner.B.Rows"},
		{"Take()", "Take(); Give()", "inner.C.Give"},
		{"interface{ Take() }", "struct{}\nfunc (C) Take() {}", "inner.C"},
		{"Name string", "", "inner.D.Name"},
		{"id int", "id []int", "inner.Handle"},
		{"Ticket = Handle", "Ticket Handle", "api.Open"},
		{"Gone int", "", ""},
		{"Handle", "Renamed", ""},
		{"Count int", "Count, More int", ""},
	} {
		found := slices.Sorted(maps.Keys(sourceBreaks(treeOf(), treeOf(c.old, c.now))))
		if got := strings.Join(found, " "); got != c.want {
			t.Errorf("replacing %q with %q broke %q, want %q", c.old, c.now, got, c.want)
		}
	}
}

// The first release lacks commands and flags of the working tree.
func TestRemovedCommandsAreFound(t *testing.T) {
	all, err := trees()
	must(t, err)
	first, now := binaries(t, releases[0], all[1], all[0])
	b := breaks{}
	_, err = commandBreaks(b, filepath.Join(now, "assay"), filepath.Join(first, "assay"))
	must(t, err)
	for _, name := range []string{"assay hunt", "assay run --setting"} {
		if b[name] == "" {
			t.Errorf("the removal of %s was not reported", name)
		}
	}
}

func TestMissingReleaseFails(t *testing.T) {
	if _, err := (release{commit: "0000000"}).checkout(".", t.TempDir()); err == nil || !strings.Contains(err.Error(), "not in the git history") {
		t.Errorf("got %v", err)
	}
}
