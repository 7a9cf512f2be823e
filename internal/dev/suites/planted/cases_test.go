//go:build nightly

package planted

import (
	"context"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

var survivalFile = flag.String("survival", "", "for a build with a planted bug: write its result to this `file`")

const (
	sampleEvery = 14  // of the store's bugs that a default hunt finds
	huntRuns    = 300 // a bug that needs more is left out
)

// harmless gives the simulated store three edits, which the variable EDIT selects.
var harmless = in("internal/simstore/simnode.go", `"fmt"`, `"fmt"; "os"`,
	"func (n *node) begin() {", `func (n *node) begin() {
		if os.Getenv("EDIT") == "greeting" { n.host.Send((n.host.ID()+1)%n.host.Nodes(), "hello") }`,
	"req any) {", `req any) {
		if os.Getenv("EDIT") == "message" { n.host.Send((n.host.ID()+1)%n.host.Nodes(), "statistics") }
		if os.Getenv("EDIT") == "file" { n.host.Disk().Append("access", []byte("request")) }`)

// survival counts the pairs of a regression case and a harmless edit.
type survival struct {
	Pairs      int
	StoredSeed int // the stored seed still fails
	Failing    int // it or a variation does
	Runs       int
}

func (s *survival) add(other survival) {
	s.Pairs += other.Pairs
	s.StoredSeed += other.StoredSeed
	s.Failing += other.Failing
	s.Runs += other.Runs
}

func TestCasesSurviveEdits(t *testing.T) {
	var total survival
	measure := func(name string, f func(*testing.T) survival) {
		t.Run(name, func(t *testing.T) {
			s := f(t)
			t.Logf("%+v", s)
			total.add(s)
		})
	}
	bugs := slices.DeleteFunc(catalogue(), func(r *row) bool {
		b, ok := r.by.(breaks)
		return !ok || b.flags != ""
	})
	for i := 0; i < len(bugs); i += sampleEvery {
		measure(bugs[i].name, bugs[i].survival)
	}
	for _, name := range []string{"buntdb-71", "buntdb-b6a7490"} {
		measure(name, func(t *testing.T) survival { return buntDBSurvival(t, name) })
	}
	if *survivalFile != "" {
		require.NoError(t, results.WriteJSON(*survivalFile, total))
		return
	}
	t.Logf("total: %+v", total)
	require.Less(t, total.StoredSeed, total.Pairs, "the edits must hide some failures from their stored seeds")
	require.GreaterOrEqual(t, 100*total.Failing, 95*total.Pairs)
}

// survival runs the present subtest again in a build that has the bug.
func (b bug) survival(t *testing.T) (s survival) {
	if *survivalFile != "" {
		return storeSurvival(t, b.by.(breaks))
	}
	dir := t.TempDir()
	edited := overlay(t, slices.Concat(b.edits, harmless))
	program := build(t, dir, edited, "./internal/dev/suites/planted", "test", "-c", "-vet=off", "-tags=nightly")
	file := filepath.Join(dir, "survival.json")
	r := run(t, dir, "", program, "-test.v", "-test.run", regexp.QuoteMeta(t.Name())+"$", "-survival", file)
	t.Logf("%.0f CPU s\n%s", r.cpu.Seconds(), r.stdout)
	require.Zero(t, r.status, r.stderr)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &s))
	return s
}

func storeSurvival(t *testing.T, b breaks) (s survival) {
	t.Setenv("EDIT", "")
	store := sut.Subject()
	c := hunt.Usual(store, experiment.Sim)
	c.Base.Setting, c.Base.Claims, c.Base.Promised = b.setting, []checkers.Claim{b.claim}, true
	c.Seeds, c.Jobs = huntRuns, 1
	report, err := hunt.Run(t.Context(), c)
	require.NoError(t, err)
	found := report.Total().Failures
	if len(found) == 0 {
		t.Skipf("not found in %d runs", huntRuns)
	}
	spec, err := found[0].Spec(store)
	require.NoError(t, err)
	known := saveCase(t, spec)
	for _, edit := range []string{"greeting", "message", "file"} {
		t.Setenv("EDIT", edit)
		s.add(recheck(t, known, store))
	}
	return s
}

// buntDBSurvival saves a published bug again, from its case in the track record, and edits the server.
func buntDBSurvival(t *testing.T, name string) (s survival) {
	files, err := filepath.Glob(filepath.Join(root, "bench/track-record/bugs", name, "recovers-*.json"))
	require.NoError(t, err)
	require.Len(t, files, 1)
	test, err := results.ReadTest(files[0])
	require.NoError(t, err)
	published := &campaign.Known{Test: test, Claims: test.Claims}
	failing, _, _ := search(t, published, buntDB(t, ""))
	require.NotNil(t, failing)
	known := saveCase(t, *failing)
	for _, edit := range []string{
		`os.WriteFile("/data/a.pid", []byte("1"), 0o644)`,
		`f, _ := os.Create("/data/version"); f.WriteString("1"); f.Sync()`,
	} {
		s.add(recheck(t, known, buntDB(t, edit)))
	}
	return s
}

// buntDB returns a subject whose server starts with further statements, which use package os.
func buntDB(t *testing.T, statements string) *subject.Subject {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join(root, "bench/engines"))))
	if statements != "" {
		source := strings.Join([]string{"package main", `import "os"`, "func init() {", statements, "}"}, "\n")
		require.NoError(t, os.WriteFile(filepath.Join(dir, "buntdb/edit.go"), []byte(source), 0o644))
	}
	of, err := subjectfile.Load(filepath.Join(dir, "buntdb.yaml"))
	require.NoError(t, err)
	return of
}

// saveCase shrinks a failure to the end, so that the case does not depend on the machine's speed.
func saveCase(t *testing.T, s experiment.Spec) *campaign.Known {
	o := campaign.SaveOptions{Claim: s.Claims[0]}
	o.Time = time.Hour
	saved, err := campaign.Save(t.Context(), s, o)
	require.NoError(t, err)
	dir := t.TempDir()
	_, err = campaign.WriteCase(dir, campaign.CaseOf(saved.Outcome))
	require.NoError(t, err)
	corpus, err := campaign.ReadCorpus(dir)
	require.NoError(t, err)
	rate := corpus[0].Test.Recurrence
	t.Logf("%d operations; %d of %d variations fail", saved.Ops, rate.Failed, rate.Runs)
	return &corpus[0]
}

func recheck(t *testing.T, known *campaign.Known, of *subject.Subject) survival {
	failing, runs, evidence := search(t, known, of)
	require.False(t, evidence.Sufficient(), "the bug is not fixed")
	s := survival{Pairs: 1, Runs: runs}
	if failing != nil {
		s.Failing = 1
		if runs == 1 {
			s.StoredSeed = 1
		}
	}
	return s
}

// search rechecks a case, and returns the run that broke its claim again, or nil.
func search(
	t *testing.T, known *campaign.Known, of *subject.Subject,
) (failing *experiment.Spec, runs int, evidence ledger.Recheck) {
	stored, err := known.Spec(of, hunt.Usual(of, known.Test.World).Base.Budget)
	require.NoError(t, err)
	evidence = known.Recheck(t.Context(), stored, func(ctx context.Context, s experiment.Spec) (ledger.Run, string) {
		out, err := experiment.Execute(ctx, s, experiment.Options{})
		require.NoError(t, err)
		runs++
		if out.Result(known.Claims[0]).Verdict == checkers.Broken {
			failing = &s
		}
		return campaign.Classify(ctx, &s, out, nil, nil), out.Hash
	})
	return failing, runs, evidence
}
