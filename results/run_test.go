package results

import (
	"bytes"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/results/internal/page"
	"github.com/assay-chaos/assay/results/rundir"
)

// store writes a whole run as a command would.
func store(t *testing.T, root string, run *Run) *Dir {
	t.Helper()
	d, err := Create(root, "run")
	require.NoError(t, err)
	require.NoError(t, d.WriteTest(run.Test))
	w, err := d.CreateHistory()
	require.NoError(t, err)
	require.NoError(t, history.Encode(w, run.History))
	require.NoError(t, w.Close())
	require.NoError(t, d.WriteReplicas(*run.Replicas))
	require.NoError(t, d.WriteVerdicts(*run.Verdicts))
	for _, node := range []int{10, 2} {
		require.NoError(t, d.WriteLog(node, []byte("started\n")))
	}
	name, err := d.WriteKeyPage(5, func(w io.Writer) error { _, err := io.WriteString(w, "<p>"); return err })
	require.NoError(t, err)
	require.Equal(t, "key-5.html", name)
	require.NoError(t, WritePage(d, run))
	return d
}

func TestRoundTrip(t *testing.T) {
	run := sample.Run(sample.Broken)
	run.Test.Seed = 1<<64 - 1 // more than a JSON number can hold
	run.Replicas.States[3] = nil
	run.Replicas.States[2][1] = harness.Replica{Elsewhere: true, Value: history.Nil}
	run.Replicas.States[1][2].Present = false
	run.Replicas.States[1][2].Value = history.Nil
	run.Verdicts.HistoryHash = "00ff"
	d := store(t, t.TempDir(), run)

	got, err := Load(d.Path())
	require.NoError(t, err)
	require.Equal(t, run.History.Hash(), got.History.Hash())
	run.Test.Schema, run.Verdicts.Schema = Schema, Schema
	require.Equal(t, run.Test, got.Test)
	require.Equal(t, run.Verdicts, got.Verdicts)
	require.Equal(t, run.Replicas, got.Replicas)
	require.Equal(t, []rundir.NumberedFile{{N: 2, File: "logs/node-2.log"}, {N: 10, File: "logs/node-10.log"}}, got.Logs)
	require.Equal(t, []rundir.NumberedFile{{N: 5, File: "key-5.html"}}, got.KeyPages)
	require.Equal(t, d.Path(), got.Path)

	written, err := os.ReadFile(d.PagePath())
	require.NoError(t, err)
	require.Contains(t, string(written), `href="logs/node-10.log"`)
	var again strings.Builder
	require.NoError(t, page.Page(&again, got))
	require.Equal(t, string(written), again.String(), "a page drawn from what was loaded is the same")

	left, err := filepath.Glob(filepath.Join(d.Path(), ".*"))
	require.NoError(t, err)
	require.Empty(t, left, "no temporary file stays")
}

// After kill -9 of the harness there is a test and the beginning of a history.
func TestLoadAfterACrash(t *testing.T) {
	d := store(t, t.TempDir(), sample.Run(sample.Broken))
	for _, name := range []string{"verdicts.json", "replicas.json", "index.html"} {
		require.NoError(t, os.Remove(filepath.Join(d.Path(), name)))
	}
	info, err := os.Stat(d.HistoryPath())
	require.NoError(t, err)
	require.NoError(t, os.Truncate(d.HistoryPath(), info.Size()/2))
	run, err := Load(d.Path())
	require.NoError(t, err)
	require.Nil(t, run.Verdicts)
	require.Nil(t, run.Replicas)
	require.Error(t, run.History.Cut)
	require.NotEmpty(t, run.History.Ops)
	require.Contains(t, Story(run), "NOT CHECKED")
	require.Contains(t, Story(run), "The history is truncated")
}

func TestLoadRefuses(t *testing.T) {
	_, err := Load(t.TempDir())
	require.ErrorContains(t, err, "not a run directory")
	for name, c := range map[string]struct{ file, content, want string }{
		"a newer schema":  {"test.json", `{"schema": 99}`, "has schema 99"},
		"no schema":       {"verdicts.json", `{}`, "has schema 0"},
		"damaged":         {"replicas.json", `{"schema": 1, "nodes": [[`, "damaged"},
		"unknown verdict": {"verdicts.json", `{"schema": 1, "verdict": "fine"}`, `"fine" is not a verdict`},
		"wrong type":      {"verdicts.json", `{"schema": 1, "verdict": "held", "results": 7}`, "damaged"},
		"no history file": {"history.assay", "what", "reading the history"},
	} {
		t.Run(name, func(t *testing.T) {
			d := store(t, t.TempDir(), sample.Run(sample.Held))
			require.NoError(t, os.WriteFile(filepath.Join(d.Path(), c.file), []byte(c.content), 0o644))
			_, err := Load(d.Path())
			require.ErrorContains(t, err, c.want)
			require.ErrorContains(t, err, c.file)
		})
	}
}

func TestCreateNeverReuses(t *testing.T) {
	root := filepath.Join(t.TempDir(), "deep", "runs")
	var mu sync.Mutex
	seen := map[string]bool{}
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			d, err := Create(root, "abd-7")
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				seen[filepath.Base(d.Path())] = true
			}
		})
	}
	wg.Wait()
	require.Len(t, seen, 8)
	require.True(t, seen["abd-7"] && seen["abd-7-2"] && seen["abd-7-8"])
	for _, name := range []string{"", ".", "..", "a/b", `a\b`, "/abs"} {
		_, err := Create(root, name)
		require.ErrorContains(t, err, "one plain file name", name)
	}

	d, err := Open(store(t, t.TempDir(), sample.Run(sample.Held)).Path())
	require.NoError(t, err)
	_, err = d.CreateHistory()
	require.ErrorIs(t, err, fs.ErrExist, "a history is never written over")
}

func TestErrorsSayWhatToDo(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, nil, 0o644))
	_, err := Create(filepath.Join(file, "runs"), "run")
	require.ErrorIs(t, err, syscall.ENOTDIR)
	require.ErrorContains(t, err, "--out")
	require.ErrorContains(t, err, file)

	// A picture that cannot be drawn leaves the older file as it was.
	d := store(t, t.TempDir(), sample.Run(sample.Held))
	before, err := os.ReadFile(d.PagePath())
	require.NoError(t, err)
	broken := errors.New("no")
	require.ErrorIs(t, d.WritePage(sample.Run(sample.Held), func(w io.Writer, _ *Run) error {
		_, _ = io.WriteString(w, "half")
		return broken
	}), broken)
	after, err := os.ReadFile(d.PagePath())
	require.NoError(t, err)
	require.Equal(t, string(before), string(after))
}

func TestReplayCommandIsQuoted(t *testing.T) {
	test := Test{Replay: []string{"assay", "run", "--name", "it's", "--out=/a b", "", "$x"}}
	require.Equal(t, `assay run --name 'it'\''s' '--out=/a b' '' '$x'`, test.ReplayCommand())
	require.False(t, strings.Contains((&Test{}).ReplayCommand(), "'"))
}

func TestVerdictsReadAllFields(t *testing.T) {
	d := store(t, t.TempDir(), sample.Run(sample.Held))
	want := Verdicts{Schema: Schema, Verdict: checkers.Broken, Error: "e", Results: []checkers.Result{
		{Claim: "own", Verdict: checkers.Broken, Reason: "r", Checked: 1, Violations: 2, Key: 3, Ops: []int{4, 5}}, {Verdict: checkers.Unknown}, {Verdict: checkers.Held}}}
	require.NoError(t, d.WriteVerdicts(want))
	got, err := Load(d.Path())
	require.NoError(t, err)
	require.Equal(t, &want, got.Verdicts)
}

// What stands in the run directory as the smallest violation is judged the same.
func TestCounterexampleFiles(t *testing.T) {
	run := sample.Run(sample.Broken)
	run.Verdicts.Results[0].Minimal = run.Verdicts.Results[0].Ops
	d := store(t, t.TempDir(), run)
	got, err := Load(d.Path())
	require.NoError(t, err)
	require.Equal(t, []string{"counterexample-linearizable.jsonl"}, got.Counterexamples)
	written, err := os.ReadFile(d.PagePath())
	require.NoError(t, err)
	require.Equal(t, 2, bytes.Count(written, []byte(`href="counterexample-linearizable.jsonl"`)))
	h, err := exchange.ImportFile(filepath.Join(d.Path(), "counterexample-linearizable.jsonl"))
	require.NoError(t, err)
	require.Len(t, h.Ops, len(run.Verdicts.Results[0].Ops))
	require.Equal(t, checkers.Broken, checkers.CheckModel(h, checkers.ModelRegister, checkers.Options{}, checkers.Budget{}).Verdict)

	// Names that no text can hold are kept in our own format.
	run.History.Keys[h0(run)] = "\xff"
	d = store(t, t.TempDir(), run)
	got, err = Load(d.Path())
	require.NoError(t, err)
	require.Equal(t, []string{"counterexample-linearizable.assay"}, got.Counterexamples)
	h, err = exchange.ImportFile(filepath.Join(d.Path(), got.Counterexamples[0]))
	require.NoError(t, err)
	require.Equal(t, []string{"\xff"}, h.Keys)
}

// h0 is the key of the first violation of a run.
func h0(run *Run) int32 { return run.Verdicts.Results[0].Key }

// What replicas held says nothing of another run.
func TestReplicasOfAnotherRun(t *testing.T) {
	run := sample.Run(sample.Broken)
	sum := run.History.Hash()
	run.Replicas.Of = hex.EncodeToString(sum[:])
	d := store(t, t.TempDir(), run)
	_, lost, err := rundir.LoadHistory(d.Path())
	require.NoError(t, err)
	require.NoError(t, lost.Replicas)

	run.Replicas.Of = "00ff"
	require.NoError(t, d.WriteReplicas(*run.Replicas))
	got, lost, err := rundir.LoadHistory(d.Path())
	require.NoError(t, err)
	require.ErrorContains(t, lost.Replicas, "it belongs to a different history")
	require.Nil(t, got.Replicas)
}

// The file of a claim has the operations that broke this claim.
func TestEachClaimHasItsOwnCounterexample(t *testing.T) {
	run := sample.Run(sample.Broken)
	for i := range run.Verdicts.Results {
		run.Verdicts.Results[i].Minimal = run.Verdicts.Results[i].Ops
	}
	d := store(t, t.TempDir(), run)
	for _, r := range Broken(run) {
		h, err := exchange.ImportFile(filepath.Join(d.Path(), "counterexample-"+string(r.Claim)+".jsonl"))
		require.NoError(t, err)
		require.Len(t, h.Ops, len(r.Minimal))
		require.Equal(t, run.History.Keys[r.Key], h.Keys[0])
	}
}
