package experiment_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// tracedRun runs a test that breaks a claim, and returns its directory with the trace.
func tracedRun(t *testing.T, s experiment.Spec) (path string, trace *results.Trace) {
	t.Helper()
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
	require.NoError(t, err)
	require.Equal(t, checkers.Broken, out.Verdict)
	run, err := results.Load(dir.Path())
	require.NoError(t, err)
	require.NotNil(t, run.Trace)
	return dir.Path(), run.Trace
}

// The picture in docs/tutorials/quorums.md must match its run. go test -update redraws it.
func TestPictureInTutorial(t *testing.T) {
	s := spec("majority-lww", "clock", 3)
	s.SetDuration(10 * time.Second)
	path, _ := tracedRun(t, s)
	picture, err := os.ReadFile(filepath.Join(path, "story.svg"))
	require.NoError(t, err)
	sample.Golden(t, "../../../../docs/story.svg", string(picture))
}

// A store that forgets what it acknowledged does so when it is killed, long after the write.
func TestTraceReachesToTheLoss(t *testing.T) {
	s := spec("abd-nofsync", "kill:all", 1)
	s.Claims = []checkers.Claim{checkers.NoLostWrites}
	_, trace := tracedRun(t, s)
	before, after := map[int]string{}, map[int]string{}
	holds := before
	for _, e := range trace.Events {
		switch e.Kind {
		case "crash":
			holds = after
		case "held":
			holds[e.Node] = e.Version
		}
	}
	require.Len(t, before, 3)
	require.NotEmpty(t, after)
	for node, version := range after {
		require.Less(t, version, before[node])
	}
}

// Nodes and messages tell the version of siblings alike, so that one can be followed from node to node.
func TestSiblingsHaveVersionVectors(t *testing.T) {
	s := spec("causal-siblings", "partition", 1)
	s.Claims = []checkers.Claim{checkers.Linearizable}
	_, trace := tracedRun(t, s)
	var kinds []string
	for _, e := range trace.Events {
		if e.Version != "" {
			require.Regexp(t, `^(n\d:\d{1,4} ?)+$`, e.Version)
			kinds = append(kinds, e.Kind)
		}
	}
	require.Subset(t, kinds, []string{"held", "send"})
}

// altered is the reference store with something changed about its systems.
func altered(change func(sim.System) sim.System) *subject.Subject {
	s := sut.Subject()
	for i := range s.Settings {
		deploy := s.Settings[i].Deploy
		s.Settings[i].Deploy = func(d subject.Deployment) subject.Deployed {
			out := deploy(d)
			out.System = change(out.System.(sim.System))
			return out
		}
	}
	return s
}

// A bank's reads ask for many keys, and some subjects do not say which: what an operation led
// to is known of both.
func TestEveryViolationIsTraced(t *testing.T) {
	bank := spec("abd-nofsync", "kill", 1)
	bank.Workload = "bank"
	own := spec("majority-lww", "clock", 3)
	type silent struct{ sim.System } // it says nothing of its messages
	own.Subject = altered(func(s sim.System) sim.System { return silent{s} })
	for name, s := range map[string]experiment.Spec{"bank": bank, "silent": own} {
		t.Run(name, func(t *testing.T) {
			_, trace := tracedRun(t, s)
			kinds := map[string]int{}
			for _, e := range trace.Events {
				if len(e.Ops) > 0 {
					kinds[e.Kind]++
				}
			}
			for _, kind := range []string{"ask", "request", "send", "deliver", "reply", "answer"} {
				require.NotZero(t, kinds[kind], kind)
			}
		})
	}
}
