package roles

import (
	"context"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// stateful is a store whose leader is node 0, and whose donor is its last data node. No node is ever lagging.
type stateful struct{ store }

func (stateful) Leader(context.Context, harness.World, int) (int, error) { return 0, nil }
func (stateful) States() []string                                        { return []string{"donor", "lagging"} }

func (stateful) InState(_ context.Context, w harness.World, node int, state string) (bool, error) {
	return state == "donor" && node == min(2, w.Nodes()-1), nil
}

// requireReplays checks that the stored schedule, and the stored fault list alone, repeat a run.
func requireReplays(t *testing.T, of *subject.Subject, out *trial.Outcome) {
	t.Helper()
	record := out.Record()
	_, err := nemesis.Parse(record.Plan.Nemesis)
	require.NoError(t, err)
	s, err := experiment.FromRecord(record, []*subject.Subject{of})
	require.NoError(t, err)
	require.Equal(t, out.Hash, execute(t, s).Hash)
	require.True(t, s.Told(), "the printed command draws the same schedule")
}

func TestTargets(t *testing.T) {
	for faults, want := range map[string][][]int{
		"kill:n1":                         {{1}},
		"kill:sentinel":                   {{3}, {4}},
		"kill:sentinel:all":               {{3, 4}},
		"power:majority:replica":          {{1, 2}},
		"pause:follower":                  {{1}, {2}},
		"pause:follower:sentinel":         {{3}, {4}},
		"pause:donor,kill:same@1x":        {{2}},
		"disk:slow":                       {{0}, {1}, {2}, {0, 1}, {0, 2}, {1, 2}, {0, 1, 2}},
		"partition:clients:primary":       {{0}},
		"partition:clients:all":           {{0, 1, 2}},
		"link:delay:clients:role=primary": {{0}},
	} {
		s := specOf(stateful{}, 5, faults)
		out := requireHeld(t, s)
		for _, f := range out.Run.History.Faults {
			require.Contains(t, want, f.Nodes, faults)
		}
		requireReplays(t, s.Subject, out)
	}
}

func TestAPartitionCountsWithinARole(t *testing.T) {
	for faults, want := range map[string]string{
		"partition:sentinel:all":     "isolated: n3 n4 | n0 n1 n2",
		"partition:replica:majority": "isolated: n1 n2 | n0 n3 n4",
		"partition:one-way:n3":       "one-way: n3 is not heard by n0 n1 n2 n4",
	} {
		s := specOf(store{}, 5, faults)
		schedule, err := s.Faults()
		require.NoError(t, err)
		require.Equal(t, want, schedule[0].Fault.String())
	}
}

func TestAStateIsRecordedWithItsNode(t *testing.T) {
	run := requireHeld(t, specOf(stateful{}, 5, "kill:donor@1x")).Run
	require.Equal(t, "n2; donor n2", run.History.Faults[0].Detail)
	require.Equal(t, "donor", run.Account.Planned[0].State)

	tested := execute(t, specOf(stateful{}, 5, "kill:lagging@1x")).Result(checkers.Tested)
	require.Equal(t, checkers.Unknown, tested.Verdict)
	require.Contains(t, tested.Reason, "no node was in that state")
}

func TestInvalidTargets(t *testing.T) {
	for faults, want := range map[string]string{
		"kill:sentinal":              "did you mean sentinel?",
		"pause:donr":                 "did you mean donor?",
		"kill:role=sentinal":         "did you mean sentinel?",
		"kill:state=dnor":            "did you mean donor?",
		"kill:n5":                    "there is no node n5",
		"kill:n0:sentinel":           "two targets",
		"kill:leader:replica":        "two targets",
		"pause:follower:all":         "cannot have a size",
		"partition:clients:sentinel": "serves no clients",
		"kill:quick:5zz":             "unknown option of kill:quick",
	} {
		s := specOf(stateful{}, 5, faults)
		require.ErrorContains(t, s.Validate(), want, faults)
	}
	s := specOf(store{}, 5, "pause:follower")
	require.ErrorContains(t, s.Validate(), "does not report its leader")
	s = specOf(stateful{}, 1, "kill:sentinel")
	require.ErrorContains(t, s.Validate(), `unknown role "sentinel"`)
	_, err := nemesis.Parse("kill:sentinel")
	require.Error(t, err)
}

func TestBareNamesInEveryList(t *testing.T) {
	s := specOf(stateful{}, 5, "")
	set := &s.Subject.Settings[0]
	set.Unfelt, set.Promises = "clock:sentinel", []subject.Promise{{Claim: checkers.Recovers, Except: "kill:primary"}}
	require.NoError(t, s.Subject.Validate())
	for faults, promised := range map[string]bool{"kill:sentinel": true, "kill:primary": false, "kill": false} {
		s.Nemesis = faults
		require.Equal(t, promised, slices.Contains(s.Claimed(), checkers.Recovers), faults)
	}
	require.Equal(t, "clock:role=primary,clock:role=replica,pause", s.Felt("clock,pause"))

	list, err := set.Cluster(0).ListOf("every 2s kill sentinel all\nat 1s for 1s pause donor")
	require.NoError(t, err)
	_, err = (&results.Plan{Nemesis: list}).FaultList()
	require.NoError(t, err)
	_, err = matrix.ParseMixesOf(s.Subject, "none,kill:sentinel+pause:donor")
	require.NoError(t, err)

	set.Unfelt = "clock:role=sentinal"
	require.ErrorContains(t, s.Subject.Validate(), "did you mean sentinel?")
}
