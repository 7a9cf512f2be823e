package coverage_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// add appends a function of some lines to a run. Its first line is executed as often as it is called.
func add(run *program.Cover, file, name string, lines int, calls uint64) {
	_, pkg := coverage.SplitVersion(path.Dir(file))
	if pkg == "example.org/kv" {
		pkg = "main"
	}

	first := program.Block{Function: pkg + "." + name, Package: pkg, File: file, Line: 1000 * len(run.Blocks)}
	first.EndLine = first.Line
	last := first
	last.Line += lines
	last.EndLine += lines
	run.Blocks = append(run.Blocks, first, last)
	run.Counts = append(run.Counts, calls, 0)
}

func server(snapshots uint64) *program.Cover {
	run := new(program.Cover)
	add(run, "example.org/kv/main.go", "main", 50, 1)
	add(run, "example.org/kv/main.go", "main.func1", 30, 0)
	add(run, "example.org/kv/kv.pb.go", "(*Request).Unmarshal", 500, 0)
	add(run, "example.org/kv/assay_failpoint.go", "failpoint", 40, 0)
	add(run, "example.org/kv/fsm.go", "(*fsm).Persist", 1, snapshots)
	add(run, "example.org/kv/fsm.go", "(*fsm).Restore", 10, 0)

	add(run, "example.org/raft@v1.0.0/raft.go", "takeSnapshot", 80, snapshots)
	for i, library := range []string{"codec", "log", "metrics", "raft"} {
		file := "example.org/" + library + "@v1.0.0/a.go"
		for used := range i + 1 {
			add(run, file, fmt.Sprint("used", used), 5, 1)
		}
	}
	add(run, "example.org/codec@v1.0.0/a.go", "decodeEverything", 900, 0)
	for i := range 7 {
		add(run, "example.org/log@v1.0.0/a.go", fmt.Sprint("f", i), i, 0)
	}
	return run
}

func TestReportNamesTheLargestFunctionsThatNeverRan(t *testing.T) {
	var code coverage.Code
	code.Add(server(0))

	profile := filepath.Join(t.TempDir(), coverage.ProfileFile)
	require.Equal(t, []string{
		"Never ran in local code, largest first: `(*fsm).Restore` and `(*fsm).Persist`.",
		"Never ran in example.org/raft@v1.0.0, largest first: `takeSnapshot`.",
		"Never ran in example.org/log@v1.0.0, largest first: `f6`, `f5`, `f4`, `f3`, `f2` and 2 more.",
		"To see the lines, run go tool cover -html=" + profile,
	}, code.Report(profile))
	require.FileExists(t, profile)

	lines := code.Report(filepath.Join(profile, "below a file"))
	require.Contains(t, lines[0], "Restore")
	require.Contains(t, lines[len(lines)-1], "The coverage cannot be saved")
}

func TestOneCallInAnyRunCounts(t *testing.T) {
	var added, merged coverage.Code
	for _, snapshots := range []uint64{0, 1, 0} {
		var stage coverage.Code
		stage.Add(server(snapshots))
		merged.Merge(&stage)
		added.Add(server(snapshots))
	}

	profile := filepath.Join(t.TempDir(), coverage.ProfileFile)
	lines := added.Report(profile)
	require.Equal(t, "Never ran in local code, largest first: `(*fsm).Restore`.", lines[0])
	require.NotContains(t, fmt.Sprint(lines), "takeSnapshot")
	require.Equal(t, lines, merged.Report(profile))
}

func TestProfileHasThePathsOfThisComputer(t *testing.T) {
	main := filepath.Join(t.TempDir(), "main.go")
	replaced := filepath.Join(t.TempDir(), "raft.go")
	paths := map[string]string{"example.org/kv/main.go": main, "example.org/raft@v1.0.0/raft.go": replaced}
	for _, file := range paths {
		require.NoError(t, os.WriteFile(file, nil, 0o644))
	}

	run := server(0)
	run.Path = func(block int) string { return paths[run.Blocks[block].File] }
	var shard, loaded, merged coverage.Code
	shard.Add(run)
	stored, err := json.Marshal(&shard)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(stored, &loaded))
	merged.Merge(&loaded)

	var here strings.Builder
	require.NoError(t, merged.WriteProfile(&here))
	require.Contains(t, here.String(), "\n"+main+":")
	require.Contains(t, here.String(), "\n"+replaced+":")
	require.NotContains(t, here.String(), "fsm.go", "a missing file would make the tool fail")

	require.NoError(t, os.Remove(main))
	var elsewhere strings.Builder
	require.NoError(t, merged.WriteProfile(&elsewhere))
	require.Contains(t, elsewhere.String(), "\nexample.org/kv/main.go:")
}

func TestPatternIsUntestedUntilSomeRunLogsIt(t *testing.T) {
	var l, later ledger.Ledger
	doubts := l.Doubts()
	coverage.ExpectLogs(&l, coverage.ExpectedIn(nil))
	coverage.ExpectLogs(&l, []coverage.Expected{
		{Pattern: "elected", Runs: 1}, {Pattern: "compacted"}, {Pattern: "snapshot"},
		{Pattern: "an assertion", Assertion: harness.AssertSometimes},
	})
	require.Equal(t, []string{"2 log patterns (`compacted` and `snapshot`)"}, l.Untested())

	coverage.ExpectLogs(&later, []coverage.Expected{{Pattern: "elected"}, {Pattern: "compacted", Runs: 1}})
	l.Merge(&later)
	require.Equal(t, []string{"`snapshot`, because no node logged a matching line (log-expect)"}, l.Omissions())
	require.Equal(t, doubts, l.Doubts())
}
