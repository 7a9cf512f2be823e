//go:build chaos

package experiment_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/realtime"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// The reference store in containers, under real faults. An engine is needed:
// without one these tests fail, and say how to get one.

func TestMain(m *testing.M) {
	realtime.Overlap()
	m.Run()
}

// TestABDHoldsInContainers: what is promised holds under everything at once.
func TestABDHoldsInContainers(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	out := execute(t, "abd", "partition,kill,pause,clock", 15*time.Second)
	requireHeld(t, out)
	kinds := map[string]bool{}
	for _, f := range out.Run.History.Faults {
		kinds[f.Kind] = true
	}
	require.Len(t, kinds, 4, "every kind of fault was injected")
}

// diskless has no directory that a faulty disk could be put under: only a trial shows that.
type diskless struct{ docker.System }

func (s diskless) Container(node int, peers []docker.Peer) docker.Container {
	c := s.System.Container(node, peers)
	c.DataDir = ""
	return c
}

func TestAbilitiesAreTriedInContainers(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.Engine(t)
	s := experiment.Default(sut.Subject(), experiment.Docker)
	s.Setting = "abd"
	d, err := s.Deployed()
	require.NoError(t, err)
	s.Subject = &subject.Subject{Name: "diskless", Settings: []subject.Setting{{Name: s.Setting, System: diskless{d.System.(docker.System)}}}}
	all, err := s.Abilities(t.Context())
	require.NoError(t, err)
	refusals := map[string]error{}
	for _, a := range all {
		refusals[a.Fault.String()] = a.Refusal
	}
	require.Subset(t, refusals, map[string]error{"partition:ring": nil, "link:delay": nil, "clock:jump": nil})
	require.ErrorContains(t, refusals["power:all"], "set the key data")
	require.ErrorContains(t, refusals["disk:bitflip"], "set the key data")
}

// TestABDOutlastsPowerInContainers: a store that syncs loses nothing. One that does not is in
// examples/primarybackup.
func TestABDOutlastsPowerInContainers(t *testing.T) {
	t.Parallel()
	out := execute(t, "abd", "power:all", 8*time.Second)
	requireHeld(t, out)
	require.NotEmpty(t, out.Run.History.Faults)
}

// TestLastWriterWinsIsBrokenByClocksInContainers: what is not promised breaks,
// so the test above could have failed.
//
// The clock jumps past the end of the run, so any write that the node stamps outranks all later ones for good. After a
// jump of seconds, it would depend on the timing of the run whether a lost write is still missing at the end.
func TestLastWriterWinsIsBrokenByClocksInContainers(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	out := execute(t, "majority-lww", "clock:jump:1h:n0@0s-6s", 10*time.Second)
	require.Equal(t, checkers.Broken, out.Verdict)
	for _, r := range out.Results {
		switch r.Claim {
		case checkers.Linearizable, checkers.FreshReads, checkers.NoLostWrites:
			require.Equal(t, checkers.Broken, r.Verdict, "%s: %s", r.Claim, r.Reason)
		default:
			requireHeld(t, out, r.Claim)
		}
	}
}

// TestReplacedWithAnEmptyDiskInContainers: under load and a partition a node dies with
// its disk, and another takes its place. Nothing that was acknowledged is lost.
func TestReplacedWithAnEmptyDiskInContainers(t *testing.T) {
	t.Parallel()
	out := execute(t, "abd", "replace:lost,partition", 12*time.Second)
	requireHeld(t, out)
	kinds := map[string]bool{}
	for _, f := range out.Run.History.Faults {
		kinds[f.Kind] = true
	}
	require.True(t, kinds["replace"] && kinds["partition"])
	require.Len(t, out.Run.Members, 3)
	require.Greater(t, out.Run.Members[2], 2, "a new node is among them")
	requireHeld(t, out, checkers.NoLostWrites, checkers.Linearizable)
}

// TestBankInContainers: a workload with a layer of its own runs there too, and its
// money is all there.
func TestBankInContainers(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	s := experiment.Default(sut.Subject(), experiment.Docker)
	s.Setting, s.Workload, s.Nemesis, s.Seed = "caspaxos", "bank", "partition,kill", 1
	s.SetDuration(12 * time.Second)
	out := executeSpec(t, s)
	requireHeld(t, out)
	require.Greater(t, out.Result(checkers.Conserved).Checked, 100)
}

// TestLockInContainers: the clocks that leases are taken by are those of the nodes.
func TestLockInContainers(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	s := experiment.Default(sut.Subject(), experiment.Docker)
	s.Setting, s.Workload, s.Nemesis, s.Seed = "caspaxos", "lock-fenced", "", 1
	s.SetDuration(8 * time.Second)
	requireHeld(t, executeSpec(t, s))
}

func execute(t *testing.T, setting, faults string, length time.Duration) *trial.Outcome {
	t.Helper()
	s := experiment.Default(sut.Subject(), experiment.Docker)
	s.Setting, s.Nemesis, s.Seed = setting, faults, 1
	s.SetDuration(length)
	return executeSpec(t, s)
}

func executeSpec(t *testing.T, s experiment.Spec) *trial.Outcome {
	t.Helper()
	need.Engine(t)
	require.NoError(t, s.Validate())
	dir, err := results.Create(t.TempDir(), s.Name())
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	out, err := experiment.Execute(ctx, s, experiment.Options{Dir: dir, Logf: t.Logf})
	require.NoError(t, err)
	t.Log("\n" + out.Story())
	return out
}
