package main

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// BenchmarkBranches counts the lines of the raft library at which the plan of a default test executes a branch, and
// lists the others in the functions that it calls. Unlike a count of bugs, this cannot be fitted to a benchmark.
func BenchmarkBranches(b *testing.B) {
	of := *subject
	of.Settings = []assay.Setting{{Name: "index", System: withCommand{System{Reads: "index"}}, Survives: assay.Minority}}
	s, defaults := campaign.Defaults(&of, experiment.Program)
	s.Setting, s.Nemesis, s.Promised, s.Seed = "index", "partition,kill,power,pause", true, 1
	ordinary, all := branches{}, branches{}
	request := planner.Request{Spec: s, AnyFault: true}
	request.Runs, request.Rounds = defaults.Runs, 1
	request.Execute = func(ctx context.Context, run planner.Run) planner.Result {
		cover := new(program.Cover)
		out, err := experiment.Execute(ctx, run.Spec, experiment.Options{Cover: cover})
		all.add(cover)
		if run.Entry == nil {
			ordinary.add(cover)
		}
		return run.Classify(ctx, out, err)
	}
	request.Each = func(planner.Result) bool { return true }
	for b.Loop() {
		series := planner.Series{Ledger: new(ledger.Ledger), Pool: campaign.Pool{Jobs: 1}}
		series.Add(request)
		series.Run(b.Context())
		require.Empty(b, series.Ledger.Failures)
	}
	b.ReportMetric(ordinary.executed(), "by-ordinary-runs")
	b.ReportMetric(all.executed(), "by-all-runs")
	b.Log(all.missed())
}

// branches records whether a branch was executed, by function and line.
type branches map[string]map[int]bool

func (all branches) add(cover *program.Cover) {
	for i, block := range cover.Blocks {
		if block.Package != "go.etcd.io/raft/v3" {
			continue
		}
		function := path.Base(block.File) + " " + strings.TrimPrefix(block.Function, block.Package+".")
		if all[function] == nil {
			all[function] = map[int]bool{}
		}
		all[function][block.Line] = all[function][block.Line] || cover.Counts[i] > 0
	}
}

func (all branches) executed() (count float64) {
	for function, lines := range all {
		count += float64(len(lines) - len(all.missedIn(function)))
	}
	return count
}

func (all branches) missedIn(function string) []int {
	lines := all[function]
	return slices.DeleteFunc(slices.Sorted(maps.Keys(lines)), func(line int) bool { return lines[line] })
}

func (all branches) missed() (text string) {
	for _, function := range slices.Sorted(maps.Keys(all)) {
		if lines := all.missedIn(function); len(lines) > 0 && len(lines) < len(all[function]) {
			text += fmt.Sprintln(function, lines)
		}
	}
	return text
}
