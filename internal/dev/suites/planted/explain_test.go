package planted

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	recorded "github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// A locatedBug is a bug of a server in the program world whose faulty functions are known.
type locatedBug struct {
	name    string
	dir     string // of the command that tests the server, from the module's root
	planted string // the name of its edits in the catalogue, if the server needs any
	flags   string // of assay run
	seed    int    // the first to try
	runs    int    // of assay explain
	faulty  []string
}

const (
	lightLoad = " --duration 5s --rate 100 --keys 2 --claims linearizable"
	onePower  = "--nodes 1 --nemesis power" + lightLoad
	raftCuts  = " --nemesis partition:one,partition:majority" + lightLoad
	nodePower = "--world program --setting abd " + onePower
)

var located = []locatedBug{
	{"tutorial", "internal/dev/suites/planted/testdata/tutorial", "", onePower, 1, 100, []string{"main.main.func2"}},
	{"pb-power", "examples/primarybackup", "", onePower, 1, 100, []string{"main.(*server).store"}},
	{"pb-failover", "examples/primarybackup", "", "--nemesis partition" + lightLoad, 1, 100, []string{"main.(*server).primary", "main.(*server).handle"}},
	{"raft-leader", "examples/raft", "", "--setting leader" + raftCuts, 2, 100, []string{"main.(*server).get"}},
	{"raft-lease", "examples/raft", "", "--setting lease" + raftCuts, 3, 100, []string{"raft/v3.sendMsgReadIndexResponse"}},
	{"node-nosync", "cmd/assay", "the log is not synced", nodePower, 1, 60, []string{"engine.(*Engine).syncLoop", "engine.(*Engine).syncLoop.func1"}},
	{"node-durable", "cmd/assay", "written counts as durable", nodePower, 1, 60, []string{"engine.(*Engine).Apply"}},
	{"node-nowait", "cmd/assay", "the node does not wait for its engine", nodePower, 1, 60, []string{"node.(*loop).tell"}},
	{"etcd-3.5.4", "bench/etcd", "", "--subject alone --setting v3.5.4 " + onePower, 4, 60, []string{"etcdserver.(*raftNode).start.func1"}},
}

// BenchmarkExplain finds a failing run for each bug and explains it. It reports whether the window
// overlaps the fault that triggered the bug, and the position of the first faulty function among the
// call sites and the ranking, or 0 if none is listed. The results depend only on the sources, so use -benchtime 1x.
func BenchmarkExplain(b *testing.B) {
	for _, bug := range located {
		b.Run(bug.name, func(b *testing.B) {
			dir, edits := filepath.Join(root, bug.dir), bug.overlay(b)
			program := filepath.Join(b.TempDir(), "program")
			built := run(b, dir, "", "go", "build", "-buildvcs=false", "-ldflags=-w", "-o", program, ".")
			require.Zero(b, built.status, built.stderr)
			assay := func(args ...string) ran { return run(b, dir, edits, program, args...) }
			failed := bug.find(b, assay)

			var explained ran
			for b.Loop() {
				explained = assay("explain", "--json", "--runs", fmt.Sprint(bug.runs), failed.Path)
			}
			var e rundir.Explanation
			require.NoError(b, json.Unmarshal([]byte(explained.stdout), &e), explained.stderr)
			bug.report(b, failed, &e)
			b.ReportMetric(explained.cpu.Seconds(), "cpu-s")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// overlay returns the file that plants the bug, or "". Only the simulated programs need it.
func (bug *locatedBug) overlay(t testing.TB) string {
	if bug.planted == "" {
		return ""
	}
	all := catalogue()
	i := slices.IndexFunc(all, func(r *row) bool { return r.name == bug.planted })
	require.GreaterOrEqual(t, i, 0, "the catalogue has no bug %q", bug.planted)
	return overlay(t, all[i].edits)
}

// find returns the first failing run.
func (bug *locatedBug) find(t testing.TB, assay func(...string) ran) *results.Run {
	const seeds = 100
	for seed := bug.seed; seed < bug.seed+seeds; seed++ {
		out := t.TempDir()
		r := assay(append(strings.Fields("run -q "+bug.flags), "--seed", fmt.Sprint(seed), "--out", out)...)
		require.NotEqual(t, results.ExitFailed, r.status, r.stderr)
		if r.status == results.ExitBroken {
			dirs, _ := filepath.Glob(filepath.Join(out, "*"))
			require.Len(t, dirs, 1)
			failed, err := results.Load(dirs[0])
			require.NoError(t, err)
			return failed
		}
	}
	t.Fatalf("none of %d seeds fails", seeds)
	return nil
}

func (bug *locatedBug) report(b *testing.B, failed *results.Run, e *rundir.Explanation) {
	fault, window, hit := trigger(b, failed), "no window", 0.0
	if w := e.Window; w != nil {
		if window = fmt.Sprintf("window %v to %v", w.From, w.To); int64(w.From) <= fault.End && fault.Start <= int64(w.To) {
			hit = 1
		}
	}
	shown := shownFunctions(e)
	i := slices.IndexFunc(shown, func(functions []string) bool {
		return slices.ContainsFunc(functions, func(f string) bool {
			return slices.ContainsFunc(bug.faulty, func(name string) bool { return strings.HasSuffix(f, name) })
		})
	})
	b.Logf("seed %d, %s from %v to %v; %s", failed.Test.Seed, fault.Kind,
		time.Duration(fault.Start).Round(time.Millisecond), time.Duration(fault.End).Round(time.Millisecond), window)
	b.ReportMetric(hit, "trigger-in-window")
	b.ReportMetric(float64(i+1), "position")
}

// shownFunctions returns the functions of each distinct call site of an explanation, and then each ranked function.
func shownFunctions(e *rundir.Explanation) (shown [][]string) {
	for i := 0; e.Life != nil && i < len(e.Life.Steps); i++ {
		var site []string
		for _, f := range e.Life.Steps[i].Stack.CallSite() {
			site = append(site, f.Function)
		}
		if site != nil && !slices.ContainsFunc(shown, func(s []string) bool { return slices.Equal(s, site) }) {
			shown = append(shown, site)
		}
	}
	for i := 0; e.Ranking != nil && i < len(e.Ranking.Functions); i++ {
		shown = append(shown, []string{e.Ranking.Functions[i].Function})
	}
	return shown
}

// trigger returns the fault that caused a run's violation: for a lost write the first that ended after
// the write, and otherwise the last that began before the counterexample ended.
func trigger(t testing.TB, failed *results.Run) *recorded.Fault {
	h, r := failed.History, results.Broken(failed)[0]
	var last int64
	for _, s := range results.Steps(failed, r) {
		last = max(last, h.Ops[s.Op].Call)
	}
	i := slices.IndexFunc(h.Faults, func(f recorded.Fault) bool { return f.End > last })
	if r.Lost == 0 {
		i = len(slices.DeleteFunc(slices.Clone(h.Faults), func(f recorded.Fault) bool { return f.Start > last })) - 1
	}
	require.GreaterOrEqual(t, i, 0, "no fault precedes the violation")
	return &h.Faults[i]
}
