package pictures

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/store/theory"
	"github.com/assay-chaos/assay/workloads"
)

// stall is a pause under a name that no other package knows.
type stall struct {
	nemesis.Pause
	Declared bool
}

func (s *stall) Kind() string { return "stall" }

func (s *stall) Variant() string {
	if s.Declared {
		return "declared"
	}
	return "undeclared"
}

func init() {
	nemesis.Register(nemesis.Kind{
		Name: "stall", Variants: []string{"declared", "undeclared"}, Needs: harness.CanPause, On: nemesis.Process, Stops: true,
		VariantTraits: map[string]harness.Traits{"declared": harness.Pauses},
		Draw: func(d nemesis.Draw) harness.Fault {
			return &stall{nemesis.Pause{Targets: d.Pick(1)}, d.Variant == "declared"}
		},
		New: func() harness.Fault { return &stall{} },
	})
}

// runStored runs the reference store under a schedule that was stored and read back, and returns the run
// with its account as it is read from a file.
func runStored(t *testing.T, specs []nemesis.Spec) *rundir.Run {
	drawn, err := nemesis.Schedule(1, specs, 3, time.Second)
	require.NoError(t, err)
	stored, err := nemesis.Encode(drawn)
	require.NoError(t, err)
	faults, err := nemesis.Decode(stored)
	require.NoError(t, err)
	require.Equal(t, drawn[0].Traits, faults[0].Traits)

	profile, err := simstore.ProfileByName("abd")
	require.NoError(t, err)
	system := simstore.New(profile)
	w, err := sim.New(sim.Config{System: system, Nodes: 3, Seed: 1})
	require.NoError(t, err)
	r, err := harness.Run(t.Context(), harness.Test{
		Name: t.Name(), Seed: 1, System: system, Workload: workloads.Register(workloads.RegisterOptions{Keys: 2, Rate: 100}),
		Faults: faults, Clients: 3, OpTimeout: 200 * time.Millisecond, Before: 200 * time.Millisecond, During: time.Second,
	}, w, harness.Options{})
	require.NoError(t, err)
	require.NoError(t, w.Close(context.WithoutCancel(t.Context())))

	run := &rundir.Run{History: r.History}
	account, err := json.Marshal(r.Account)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(account, &run.Account))
	return run
}

func TestTraitsOfARegisteredKindTakeEffect(t *testing.T) {
	abd := theory.Setting{N: 3, R: 2, W: 2, Logical: true, WriteBack: true, Fsync: true}

	declared := []nemesis.Spec{{Kind: "stall", Variant: "declared"}}
	run := runStored(t, declared)
	require.Equal(t, "down", DrawReach(run).Rows[0].Bars[0].Class)
	require.Equal(t, pattern(harness.Pauses), pattern(run.Account.Traits(&run.History.Faults[0])))
	require.True(t, theory.Expect(abd, checkers.Linearizable, theory.FaultsOf(declared)).Holds)

	undeclared := []nemesis.Spec{{Kind: "stall", Variant: "undeclared"}}
	require.Nil(t, DrawReach(runStored(t, undeclared)))
	require.False(t, theory.Expect(abd, checkers.Linearizable, theory.FaultsOf(undeclared)).Holds)
}
