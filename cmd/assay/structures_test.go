package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

// endsWith runs a command line that has to end with a status, and returns all that it printed.
func endsWith(t *testing.T, dir string, status int, line string) string {
	t.Helper()
	stdout, stderr, code := assay(t, dir, strings.Fields(line)...)
	require.Equal(t, status, code, "%s\n%s%s", line, stdout, stderr)
	return stdout + stderr
}

// withForm returns a directory in which h.edn is a copy of a sample history.
func withForm(t *testing.T, name string) string {
	dir := t.TempDir()
	text, err := os.ReadFile("../../harness/history/testdata/forms/" + name)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "h.edn"), text, 0o644))
	return dir
}

func TestKeptFilesOfAQueueAreNoMultiset(t *testing.T) {
	testsize.Long(t)
	dir := withForm(t, "drain-reordered.edn")
	endsWith(t, dir, results.ExitBroken, "check --model queue --out kept h.edn")
	for _, file := range []string{"counterexample-linearizable.jsonl", "history.assay"} {
		endsWith(t, dir, results.ExitBroken, "check kept/h.edn/"+file)
		endsWith(t, dir, results.ExitBroken, "check --claims linearizable kept/h.edn/"+file)
		endsWith(t, dir, results.ExitHeld, "check --model multiset kept/h.edn/"+file)
	}
	require.Contains(t, endsWith(t, dir, results.ExitHeld, "check --claims linearizable h.edn"), "use --model queue")
}

func TestASemaphoreHasThePermitsOfItsRun(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	const run = " sim-caspaxos-3-2-2-semaphore-none-1"
	endsWith(t, dir, results.ExitHeld, "run -q --workload semaphore --duration 2s --seed 1 --out .")
	endsWith(t, dir, results.ExitHeld, "check --model semaphore"+run)
	endsWith(t, dir, results.ExitHeld, "check --out kept"+run+"/history.assay")
	endsWith(t, dir, results.ExitHeld, "check kept/history.assay")
	endsWith(t, dir, results.ExitBroken, "check --permits 1"+run)
	endsWith(t, dir, results.ExitFailed, "check --permits 0"+run)
}

func TestAllClaimsOfTransactionsAreTheLevels(t *testing.T) {
	dir := withForm(t, "list-append.edn")
	for _, flags := range []string{"", "--model txn"} {
		require.Regexp(t, `(?s) snapshot-isolation +held.* serializable +broken`, endsWith(t, dir, results.ExitBroken, "check --claims all h.edn "+flags))
	}
}

func TestAWitnessDoesNotReplaceItsHistory(t *testing.T) {
	dir := withForm(t, "drain-reordered.edn")
	require.Contains(t, endsWith(t, dir, results.ExitFailed, "check --witness=./h.edn h.edn"), "would overwrite")
	endsWith(t, dir, results.ExitHeld, "check --witness=order.jsonl h.edn")
}

func TestStructuresStopOnAViolation(t *testing.T) {
	testsize.Long(t)
	const stopped = "The load stopped at the first violation"
	for _, w := range verdict.Structures() {
		dir, run := t.TempDir(), "run -q --stop-on-violation --duration 2s --seed 1 --out . --workload "+w
		require.Contains(t, endsWith(t, dir, results.ExitBroken, run+" --setting one-one"), stopped)
		require.Contains(t, endsWith(t, dir, results.ExitBroken, "replay sim-one-one-3-1-1-"+w+"-none-1"), "the same history")
		require.NotContains(t, endsWith(t, dir, results.ExitHeld, run+" --nemesis kill"), stopped)
	}
}

func TestACounterexampleKeepsItsClaimAndAssumptions(t *testing.T) {
	dir := withForm(t, "elle-stale-register.edn")
	endsWith(t, dir, results.ExitBroken, "check --claims serializable --assume linearizable-keys --out kept h.edn")
	require.Contains(t, endsWith(t, dir, results.ExitBroken, "check kept/h.edn/counterexample-serializable.jsonl"), " serializable: No valid version order: cyclic-versions")
}

func TestVerdictsOfLongClaimsStandInOneColumn(t *testing.T) {
	out := endsWith(t, withForm(t, "list-append.edn"), results.ExitHeld, "check --claims read-committed,parallel-snapshot-isolation h.edn")
	lines := strings.Split(out, "\n")
	require.Equal(t, strings.Index(lines[1], "held"), strings.Index(lines[2], "held"), out)
}
