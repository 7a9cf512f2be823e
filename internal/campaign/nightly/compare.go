package nightly

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// Load reads the summary of a night from its directory.
func Load(dir string) (*Summary, error) {
	text, err := results.ReadFile(filepath.Join(dir, summaryFile))
	if err != nil {
		return nil, fmt.Errorf("nightly: %s is not the directory of a nightly run: %w", dir, err)
	}
	s := new(Summary)
	if err := formats.Nightly.DecodeJSON(filepath.Join(dir, summaryFile), text, s); err != nil {
		return nil, fmt.Errorf("nightly: %w", err)
	}
	if slices.ContainsFunc(s.Stages, func(st *Stage) bool { return st == nil || slices.Contains(st.Cells, nil) }) {
		return nil, fmt.Errorf("nightly: %s is damaged: a stage or a cell is null", filepath.Join(dir, summaryFile))
	}
	return s, nil
}

// Compare shows how two nightly runs differ in failures, verdicts and availability. It does not mark
// what depends on seeds or on the machine's speed, such as how many runs hit a failure.
func Compare(a, b *Summary) *results.Comparison {
	pairs := pairCells(a, b)
	parts := []results.ComparisonPart{
		compareTotals(a, b), compareCells(pairs), compareFailures(a, b), compareAvailability(pairs),
	}
	if gaps := listGaps(a, b); len(gaps.Rows) > 0 {
		parts = append(parts, gaps)
	}
	return &results.Comparison{Title: "Two nightly runs", Names: [2]string{a.Path, b.Path}, Parts: parts}
}

// listGaps gives the reasons for an unknown verdict that belong to no cell, such as runs that were not made.
func listGaps(a, b *Summary) results.ComparisonPart {
	part := results.ComparisonPart{Heading: "Unknown", Columns: []string{"nightly run", "why"}}
	sides := [...]string{"first", "second"}
	for i, s := range []*Summary{a, b} {
		for _, why := range s.Doubts {
			part.Rows = append(part.Rows, results.ComparisonRow{Cells: []string{sides[i], why}})
		}
	}
	return part
}

func compareTotals(a, b *Summary) results.ComparisonPart {
	count := func(name string, first, second int) results.ComparisonRow {
		return results.ComparisonRow{Cells: []string{name, textfmt.Count(first), textfmt.Count(second)}}
	}
	x, y := a.total(), b.total()
	rows := []results.ComparisonRow{
		{Cells: []string{"date", a.Date, b.Date}},
		{Cells: []string{"verdict", a.Word(), b.Word()}, Changed: a.Word() != b.Word()},
		count("runs", x.Runs, y.Runs), count("operations", x.Ops, y.Ops), count("checks", x.Promises, y.Promises),
		count("broken", x.Broken, y.Broken), count("unknown", x.Unknown, y.Unknown), count("failed", x.Failed, y.Failed),
	}
	return results.ComparisonPart{Heading: "Total", Columns: []string{"what", "first", "second"}, Rows: rows}
}

// compareFailures lists the distinct failures, and marks those that only one nightly run has.
func compareFailures(a, b *Summary) results.ComparisonPart {
	part := results.ComparisonPart{Heading: "Failures", Columns: []string{"setting", "first", "second", "why"}}
	first, second := a.distinct(), b.distinct()
	runs := func(f *Failure) string {
		if f == nil {
			return "not seen"
		}
		return textfmt.Plural(f.Runs, "run")
	}
	add := func(x, y *Failure) {
		f := cmp.Or(y, x)
		cells := []string{scopeOf(f.Test.Plan).cluster(), runs(x), runs(y), textfmt.Clip(f.Reason, 120)}
		part.Rows = append(part.Rows, results.ComparisonRow{Cells: cells, Changed: x == nil || y == nil})
	}
	for _, f := range second {
		add(counterpart(first, &f), &f)
	}
	for _, f := range first {
		if counterpart(second, &f) == nil {
			add(&f, nil)
		}
	}
	return orElse(part, "none")
}

// compareCells lists the cells whose verdict changed, and the settings and worlds that only one side ran.
func compareCells(pairs []cellPair) results.ComparisonPart {
	part := results.ComparisonPart{
		Heading: "Settings that changed", Columns: []string{"setting", "first", "second", "why"},
	}
	add := func(name string, p cellPair) {
		cells := []string{name, p.first.word(), p.second.word(), textfmt.Clip(cmp.Or(p.second.Why, p.first.Why), 120)}
		part.Rows = append(part.Rows, results.ComparisonRow{Cells: cells, Changed: true})
	}
	settings := sumBy(pairs, func(p cellPair) string { return p.Setting })
	worlds := sumBy(pairs, func(p cellPair) string { return p.stage })
	delete(worlds, huntStage)
	for _, p := range pairs {
		// Chance decides which cells a bug appears in, so a setting that fails on both sides has not changed.
		whole := settings[p.Setting]
		failing := whole.first.Broken+whole.first.Failed > 0 && whole.second.Broken+whole.second.Failed > 0
		if p.ranBoth() && p.first.word() != p.second.word() && !failing {
			add(p.name(), p)
		}
	}
	for _, sums := range []map[string]cellPair{worlds, settings} {
		for _, name := range slices.Sorted(maps.Keys(sums)) {
			if !sums[name].ranBoth() {
				add(name, sums[name])
			}
		}
	}
	return orElse(part, "none")
}

// orElse gives an empty table one row with a text.
func orElse(part results.ComparisonPart, text string) results.ComparisonPart {
	if len(part.Rows) == 0 {
		cells := make([]string, len(part.Columns))
		cells[0] = text
		part.Rows = []results.ComparisonRow{{Cells: cells}}
	}
	return part
}

type cellKey struct {
	stage string
	Scope
}

func (k cellKey) name() string { return k.stage + ": " + k.label() }

// cellPair is a cell in two nightly runs. A side has no runs if it lacks the cell.
type cellPair struct {
	cellKey
	first, second Cell
}

func (p cellPair) ranBoth() bool { return p.first.Runs > 0 && p.second.Runs > 0 }

func pairCells(a, b *Summary) (pairs []cellPair) {
	first, second := a.cells(), b.cells()
	all := maps.Clone(first)
	maps.Copy(all, second)
	for key := range all {
		pairs = append(pairs, cellPair{key, first[key], second[key]})
	}
	slices.SortFunc(pairs, func(p, q cellPair) int { return strings.Compare(p.name(), q.name()) })
	return pairs
}

func sumBy(pairs []cellPair, key func(cellPair) string) map[string]cellPair {
	sums := map[string]cellPair{}
	for _, p := range pairs {
		sum := sums[key(p)]
		sum.first.merge(&p.first)
		sum.second.merge(&p.second)
		sums[key(p)] = sum
	}
	return sums
}

// cells returns the cells of fresh runs. The matrix adds seeds to the simulator's cells, so it is
// merged with them.
func (s *Summary) cells() map[cellKey]Cell {
	all, simulator := map[cellKey]Cell{}, experiment.Sim
	for _, st := range s.Stages {
		stage := st.Name
		switch stage {
		case knownStage:
			continue
		case experiment.Program:
			simulator = stage
		case matrixStage:
			stage = simulator
		}
		for _, c := range st.Cells {
			if key := (cellKey{stage, c.scope()}); c.Runs > 0 {
				sum := all[key]
				sum.merge(c)
				all[key] = sum
			}
		}
	}
	return all
}
