package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

const testdata = "../../harness/history/testdata/"

// Of every broken outside history check tells the smallest violation, keeps it
// as a file that it judges the same, and draws a page.
func TestCheckTellsTheSmallestViolation(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	data, err := filepath.Abs(testdata)
	require.NoError(t, err)
	for file, c := range map[string]struct {
		flags string
		tells string
		ops   int
	}{
		"etcd/etcd_000.log":            {"--model cas-register --failed-cas observed", "client 11 read 2, although 1 had been acknowledged some time earlier", 3},
		"etcd/etcd_001.log":            {"--model cas-register --failed-cas observed", "no order of these operations explains their results", 8},
		"etcd/etcd_099.log":            {"--model cas-register --failed-cas observed", "step 4 saw what step 1 wrote, which step 3 replaced after step 2 had seen it", 4},
		"knossos/bad/bad-analysis.edn": {"--model cas-register --initial 0 --nil-read any", "client 22 read 3, which no operation had written", 1},
		"kv/c10-bad.txt":               {"--model kv", "although \"x 7 6 y\" had been appended", 5},
	} {
		args := append([]string{"check", "--out", "kept"}, strings.Fields(c.flags)...)
		source := filepath.Join(data, file)
		stdout, stderr, code := assay(t, dir, append(args, "-v", source)...)
		require.Equal(t, results.ExitBroken, code, stderr)
		require.True(t, strings.HasPrefix(stdout, source+": broken\n"), stdout)
		require.Contains(t, stdout, c.tells)

		stdout, _, code = assay(t, dir, append(args, "--json", source)...)
		require.Equal(t, results.ExitBroken, code)
		var got struct {
			Verdict, Path string
			Minimal       []int
			Story         []struct {
				Op   int
				Text string
			}
		}
		require.NoError(t, json.Unmarshal([]byte(stdout), &got))
		require.Equal(t, "broken", got.Verdict)
		require.Len(t, got.Minimal, c.ops)
		require.Len(t, got.Story, c.ops)
		require.FileExists(t, filepath.Join(dir, got.Path, "index.html"))

		small := filepath.Join(dir, got.Path, "counterexample-linearizable.jsonl")
		h, err := exchange.ImportFile(small)
		require.NoError(t, err)
		require.Len(t, h.Ops, c.ops)
		again := append([]string{"check"}, strings.Fields(c.flags)...)
		stdout, _, code = assay(t, dir, append(again, small)...)
		require.Equal(t, results.ExitBroken, code)
		require.Equal(t, small+": broken\n", stdout)
		// What was kept is a history too.
		stdout, _, _ = assay(t, dir, append(again, got.Path)...)
		require.Equal(t, got.Path+": broken\n", stdout)
	}
	stdout, _, code := assay(t, dir, "check", "--model", "cas-register", "--failed-cas", "observed", "--out", "kept", "--json", filepath.Join(data, "etcd/etcd_002.log"))
	require.Equal(t, results.ExitHeld, code)
	require.NotContains(t, stdout, "minimal")
}

// The counterexamples of a run are judged as the run was, for every claim that
// operations alone can break.
func TestCounterexamplesOfARunAreJudgedTheSame(t *testing.T) {
	dir := t.TempDir()
	_, stderr, code := assay(t, dir, "run", "-q", "--setting", "majority-lww", "--nemesis", "clock", "--seed", "3", "--duration", "6s", "--out", "runs")
	require.Equal(t, results.ExitBroken, code, stderr)
	run := filepath.Join("runs", "sim-majority-lww-3-2-2-clock-3")
	for _, claim := range []string{"linearizable", "no-stale-read"} {
		stdout, _, code := assay(t, dir, "check", "--model", "register", "--claims", claim, filepath.Join(run, "counterexample-"+claim+".jsonl"))
		require.Equal(t, results.ExitBroken, code, stdout)
	}
	// What is about replicas needs the directory, which has them.
	stdout, stderr, code := assay(t, dir, "check", "--model", "register", "--claims", "no-lost-write,converges", "-v", run)
	require.Equal(t, results.ExitBroken, code, stderr)
	require.Contains(t, stdout, "no-lost-write       broken ")
	require.Contains(t, stdout, "converges           held ")
	require.Contains(t, stdout, "At the end node 0 held ")

	_, stderr, code = assay(t, dir, "check", "--model", "register", "--claims", "perfect", run)
	require.Equal(t, results.ExitFailed, code)
	require.Contains(t, stderr, `unknown claim "perfect"`)
}

func TestShrinkCommand(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	run := []string{"run", "--setting", "majority-lww", "--nemesis", "clock,kill", "--seed", "3", "--duration", "6s", "--out", "runs"}
	stdout, stderr, code := assay(t, dir, append(run, "--shrink")...)
	require.Equal(t, results.ExitBroken, code, stderr)
	require.Regexp(t, `operations?, from \d+ to \d+ faults?, from 6 s to \S+ m?s`, stderr)
	const whole, small = "runs/sim-majority-lww-3-2-2-clock+kill-3", "runs/sim-majority-lww-3-2-2-clock-3-small"
	require.True(t, strings.HasSuffix(stdout, "assay replay "+small+"\n"), stdout)
	stdout, _, code = assay(t, dir, "replay", small)
	require.Equal(t, results.ExitBroken, code)
	require.Contains(t, stdout, "the same history")

	stdout, stderr, code = assay(t, dir, "shrink", whole, "--claim", "no-lost-write", "--json", "--out", "small")
	require.Equal(t, results.ExitBroken, code)
	require.Empty(t, stderr)
	var got struct {
		Path    string
		Results []struct{ Claim, Verdict string }
	}
	require.NoError(t, json.Unmarshal([]byte(stdout), &got))
	require.Contains(t, got.Results, struct{ Claim, Verdict string }{"no-lost-write", "broken"})

	_, _, code = assay(t, dir, "run", "-q", "--setting", "abd", "--seed", "1", "--duration", "3s", "--out", "runs")
	require.Equal(t, results.ExitHeld, code)
	for says, args := range map[string][]string{
		"no claim is broken":           {"runs/sim-abd-3-2-2-none-1"},
		"linearizable is held":         {"--claim", "linearizable", "runs/sim-abd-3-2-2-none-1"},
		`"no-phantom" was not checked`: {"--claim", "no-phantom", "runs/sim-abd-3-2-2-none-1"},
		"is not a run directory":       {"runs"},
		"recovers is held in that run": {"--claim", "recovers", whole},
	} {
		_, stderr, code = assay(t, dir, append([]string{"shrink"}, args...)...)
		require.Equal(t, results.ExitFailed, code)
		require.Contains(t, stderr, says)
	}
}

func TestConvert(t *testing.T) {
	testsize.Long(t)
	dir := t.TempDir()
	data, err := filepath.Abs(testdata)
	require.NoError(t, err)
	same := func(a, b string) {
		t.Helper()
		x, err := exchange.ImportFile(a)
		require.NoError(t, err)
		y, err := exchange.ImportFile(b)
		require.NoError(t, err)
		require.Equal(t, x.Ops, y.Ops)
		require.Equal(t, x.Keys, y.Keys)
		require.Equal(t, x.Texts, y.Texts)
	}
	for _, file := range []string{"etcd/etcd_000.log", "knossos/good/multi-register.edn", "kv/c10-ok.txt"} {
		source, last := filepath.Join(data, file), filepath.Join(data, file)
		for _, to := range []string{"a.edn", "b.jsonl", "c.assay", "d.edn", "e.ndjson"} {
			stdout, stderr, code := assay(t, dir, "convert", "--force", last, to)
			require.Zero(t, code, stderr)
			require.Contains(t, stdout, to+" has ")
			last = filepath.Join(dir, to)
			same(source, last)
		}
	}
	_, stderr, code := assay(t, dir, "convert", "a.edn", "b.jsonl")
	require.Equal(t, results.ExitFailed, code)
	require.Contains(t, stderr, "b.jsonl already exists")
	stdout, _, code := assay(t, dir, "convert", "--to", "edn", "b.jsonl", "-")
	require.Zero(t, code)
	want, err := os.ReadFile(filepath.Join(dir, "d.edn"))
	require.NoError(t, err)
	require.Equal(t, string(want), stdout)

	// A run has more than EDN can say.
	_, _, code = assay(t, dir, "run", "-q", "--setting", "abd", "--nemesis", "kill", "--seed", "1", "--duration", "3s", "--out", "runs")
	require.Equal(t, results.ExitHeld, code)
	_, stderr, code = assay(t, dir, "convert", "runs/sim-abd-3-2-2-kill-1", "run.edn")
	require.Zero(t, code)
	require.Contains(t, stderr, "edn cannot express the 3 phases, nor the evidence for the 2 faults, nor that")
	_, stderr, code = assay(t, dir, "convert", "runs/sim-abd-3-2-2-kill-1", "run.jsonl")
	require.Zero(t, code)
	require.Empty(t, stderr)

	require.NoError(t, os.WriteFile(filepath.Join(dir, "bad.edn"), []byte("{:process 0"), 0o644))
	for says, args := range map[string][]string{
		"has no known extension":                  {"a.edn", "out"},
		"unknown format \"xml\"":                  {"--to", "xml", "a.edn", "out"},
		"cannot be exported as a Jepsen text log": {"a.edn", "out.log"},
		"bad.edn:1: ":                             {"bad.edn", "out.jsonl"},
		"missing.edn":                             {"missing.edn", "out.jsonl"},
		"a.edn:1: ":                               {"--from", "jsonl", "a.edn", "out.jsonl"},
		"no/such/out.jsonl":                       {"a.edn", "no/such/out.jsonl"},
	} {
		_, stderr, code := assay(t, dir, append([]string{"convert"}, args...)...)
		require.Equal(t, results.ExitFailed, code, args)
		require.Contains(t, stderr, says)
		require.NoFileExists(t, filepath.Join(dir, "out.jsonl"))
	}
}
