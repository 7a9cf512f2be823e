package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/hunt/internal/view"
)

// CodeOf returns the code that a hunt has executed.
func CodeOf(r *Report) *coverage.Code { return &r.coverage }

// PackageCoverage counts the lines of one package that have compiled code.
type PackageCoverage struct {
	// Module is the path and version of its module. It is empty for code from a directory, such as
	// the main module.
	Module   string `json:"module,omitempty"`
	Package  string `json:"package"`
	Lines    int    `json:"lines"`
	Executed int    `json:"executed"`
}

// Coverage returns the coverage of the nodes' packages, without the standard library, by name. It is
// nil unless the nodes are programs.
func (r *Report) Coverage() (all []PackageCoverage) {
	byDir := map[string]PackageCoverage{}
	for file, lines := range r.coverage.Files {
		p := byDir[path.Dir(file)]
		p.Module, p.Package = coverage.SplitVersion(path.Dir(file))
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
	own, _ := coverage.SplitVersion(r.coverage.Main)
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
	rows = append(rows, modules[own].row(""))
	delete(modules, own)
	slices.SortStableFunc(packages, func(a, b PackageCoverage) int { return b.Lines - a.Lines })
	prefix, _, _ := strings.Cut(own, "@")
	for _, p := range packages[:min(len(packages), shownPackages)] {
		p.Package = strings.TrimPrefix(p.Package, prefix+"/")
		rows = append(rows, p.row("  "))
	}
	others := slices.SortedFunc(maps.Values(modules), func(a, b PackageCoverage) int {
		return cmp.Or(b.Executed-a.Executed, cmp.Compare(a.Package, b.Package))
	})
	for _, m := range others[:min(len(others), shownModules)] {
		rows = append(rows, m.row(""))
	}
	return rows
}
