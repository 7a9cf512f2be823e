package experiment_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// Everything that a setting promises under the faults is judged, also where few speak of
// such a claim, and nothing else.
func TestEveryPromiseIsJudged(t *testing.T) {
	s := spec("only", "partition", 1)
	s.Promised = true
	s.Subject = &subject.Subject{Name: "kv", Settings: []subject.Setting{{
		Name: "only", System: sut.New(sut.Profiles()[0]), Promises: []subject.Promise{
			{Claim: checkers.MonotonicReads}, {Claim: checkers.Linearizable, Except: "clock"}, {Claim: checkers.Recovers},
		},
	}}}
	require.Equal(t, []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites, checkers.Recovers, checkers.MonotonicReads}, s.Claimed(), "durability follows from linearizable")
	require.Equal(t, s.Claimed(), s.Judged(), "in a matrix too")
	s.Nemesis = "clock"
	require.Equal(t, []checkers.Claim{checkers.Recovers, checkers.MonotonicReads}, s.Claimed())

	s.Subject.Settings[0].Deploy = func(subject.Deployment) subject.Deployed { return subject.Deployed{} }
	require.ErrorContains(t, s.Validate(), "must return a System and an Expect function")
}

func init() {
	w, err := workloads.ByName("register")
	if err != nil {
		panic(err)
	}
	w.Name, w.Kinds = "never-swaps", append(slices.Clone(w.Kinds), history.CAS)
	workloads.Define(w)
}

// A run without a fault that was asked for, or without a kind of operation that its
// workload should have, has tested too little.
func TestWhatIsMissingIsUnknown(t *testing.T) {
	s := spec("abd", "kill", 1)
	s.Schedule = []harness.Episode{}
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Unknown, out.Verdict)
	require.Contains(t, out.Result(checkers.Tested).Reason, "kill")

	s = spec("abd", "", 1)
	s.Workload = "never-swaps"
	out, err = experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Unknown, out.Verdict)
	require.Contains(t, out.Result(checkers.Tested).Reason, "cas")
}
