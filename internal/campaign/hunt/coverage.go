package hunt

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/hunt/internal/view"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// coverage says which lines of the nodes' code were executed.
type coverage struct {
	// Main is the directory of the main package, as in Files.
	Main string `json:"main"`
	// Files is keyed by the names of a build with -trimpath, and then by line.
	Files map[string]map[int]bool `json:"files"`

	blocks   *instrument.Block // the first block of the programs to which executed refers
	executed []bool
}

// add includes a run.
func (c *coverage) add(run *instrument.Cover) {
	if run == nil || len(run.Blocks) == 0 {
		return
	}
	fresh := c.blocks == nil || *c.blocks != run.Blocks[0] || len(c.executed) != len(run.Blocks)
	if fresh {
		c.blocks, c.executed = &run.Blocks[0], make([]bool, len(run.Blocks))
	}
	for i, n := range run.Counts {
		if b := &run.Blocks[i]; fresh || n > 0 && !c.executed[i] {
			c.executed[i] = n > 0
			c.mark(b.File, b.Line, n > 0)
			c.mark(b.File, b.EndLine, n > 0)
			if b.Function == "main.main" {
				c.Main = path.Dir(b.File)
			}
		}
	}
}

func (c *coverage) mark(file string, line int, executed bool) {
	file, ok := linked.Program.SourceOf(file)
	if !ok {
		return
	}
	if c.Files == nil {
		c.Files = map[string]map[int]bool{}
	}
	if c.Files[file] == nil {
		c.Files[file] = map[int]bool{}
	}
	c.Files[file][line] = c.Files[file][line] || executed
}

// merge includes another shard.
func (c *coverage) merge(other *coverage) {
	c.Main = cmp.Or(c.Main, other.Main)
	for file, lines := range other.Files {
		for line, executed := range lines {
			c.mark(file, line, executed)
		}
	}
}

// PackageCoverage counts the lines of one package that have compiled code.
type PackageCoverage struct {
	// Module is the path and version of its module. It is empty for code from a directory, such as
	// the main module.
	Module   string `json:"module,omitempty"`
	Package  string `json:"package"`
	Lines    int    `json:"lines"`
	Executed int    `json:"executed"`
}

// splitVersion splits a name such as example.org/kv@v1.0.0/log into the module with its version, and
// the name without a version.
func splitVersion(name string) (mod, plain string) {
	modulePath, rest, versioned := strings.Cut(name, "@")
	if !versioned {
		return "", name
	}
	version, inModule, _ := strings.Cut(rest, "/")
	return modulePath + "@" + version, path.Join(modulePath, inModule)
}

// Coverage returns the coverage of the nodes' packages, without the standard library, by name. It is
// nil unless the nodes are programs.
func (r *Report) Coverage() (all []PackageCoverage) {
	byDir := map[string]PackageCoverage{}
	for file, lines := range r.coverage.Files {
		p := byDir[path.Dir(file)]
		p.Module, p.Package = splitVersion(path.Dir(file))
		for _, executed := range lines {
			if p.Lines++; executed {
				p.Executed++
			}
		}
		byDir[path.Dir(file)] = p
	}
	return slices.SortedFunc(maps.Values(byDir), func(a, b PackageCoverage) int {
		return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Module, b.Module))
	})
}

func (p PackageCoverage) row(indent string) []string {
	return []string{indent + p.Package, textfmt.Count(p.Lines), fmt.Sprint(100*p.Executed/max(p.Lines, 1), " %")}
}

// describeCoverage adds the code that the hunt did and did not reach.
func (r *Report) describeCoverage(v *view.Hunt) {
	if r.coverage.Files == nil {
		return
	}
	v.Code, v.Packages = r.coverageTable(), view.Table{{"package", "lines", "executed"}}
	unused := view.Gap{Title: "Packages of which no line was executed", Noun: "package"}
	for _, p := range r.Coverage() {
		if v.Packages = append(v.Packages, p.row("")); p.Executed == 0 {
			unused.Items = append(unused.Items, p.Package)
		}
	}
	v.Gaps = append(v.Gaps, unused)
}

// The rows of the coverage table.
const shownPackages, shownModules = 10, 6

// coverageTable lists the largest packages of the server's module, and the other modules of which most was executed.
func (r *Report) coverageTable() [][]string {
	own, _ := splitVersion(r.coverage.Main)
	var packages []PackageCoverage
	modules := map[string]PackageCoverage{}
	for _, p := range r.Coverage() {
		m := modules[p.Module]
		modules[p.Module] = PackageCoverage{Package: cmp.Or(p.Module, "local code"),
			Lines: m.Lines + p.Lines, Executed: m.Executed + p.Executed}
		if p.Module == own {
			packages = append(packages, p)
		}
	}
	rows := [][]string{{"code", "lines", "executed"}}
	add := func(indent string, p PackageCoverage) { rows = append(rows, p.row(indent)) }
	add("", modules[own])
	delete(modules, own)
	slices.SortStableFunc(packages, func(a, b PackageCoverage) int { return b.Lines - a.Lines })
	prefix, _, _ := strings.Cut(own, "@")
	for _, p := range packages[:min(len(packages), shownPackages)] {
		p.Package = strings.TrimPrefix(p.Package, prefix+"/")
		add("  ", p)
	}
	others := slices.SortedFunc(maps.Values(modules), func(a, b PackageCoverage) int {
		return cmp.Or(b.Executed-a.Executed, cmp.Compare(a.Package, b.Package))
	})
	for _, m := range others[:min(len(others), shownModules)] {
		add("", m)
	}
	return rows
}

// writeProfile writes the coverage for go tool cover, with one statement per line. A file of a versioned
// module is named by its path in the module cache, because the current module may require another
// version. Files that only a build overlay has are omitted.
func (c *coverage) writeProfile(to io.Writer) error {
	cache, _ := exec.Command("go", "env", "GOMODCACHE").Output() // without Go, only local code can be shown
	w := bufio.NewWriter(to)
	fmt.Fprintln(w, "mode: set")
	for _, file := range slices.Sorted(maps.Keys(c.Files)) {
		name := file
		if mod, plain := splitVersion(file); mod != "" {
			var ok bool
			if name, ok = cachedFile(strings.TrimSpace(string(cache)), mod, file); !ok {
				if !strings.HasSuffix(mod, "@v0.0.0") { // the conventional version of a module that is replaced by a directory
					continue
				}
				name = plain
			}
		}
		for _, line := range slices.Sorted(maps.Keys(c.Files[file])) {
			count := 0
			if c.Files[file][line] {
				count = 1
			}
			fmt.Fprintf(w, "%s:%d.1,%d.999 1 %d\n", name, line, line, count)
		}
	}
	return w.Flush()
}

// cachedFile returns the path of a module's file in the module cache.
func cachedFile(cache, mod, file string) (string, bool) {
	modulePath, version, _ := strings.Cut(mod, "@")
	escaped, err := module.EscapePath(modulePath)
	if err != nil || cache == "" {
		return "", false
	}
	name := filepath.Join(cache, filepath.FromSlash(escaped+"@"+version+strings.TrimPrefix(file, mod)))
	_, err = os.Stat(name)
	return name, err == nil
}
