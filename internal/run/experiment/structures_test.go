package experiment_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

func TestStructuresHoldOverCompareAndSet(t *testing.T) {
	testsize.Long(t)
	for _, workload := range verdict.Structures() {
		for seed := range uint64(3) {
			for _, r := range execute1(t, of(t, workload, "all", seed)).Results {
				require.Equal(t, checkers.Held, r.Verdict, "%s, seed %d: %s: %s", workload, seed, r.Claim, r.Reason)
			}
		}
	}
}

// Over plain puts exactly those claims break that theory does not promise, each with a
// short story.
func TestStructuresBreakOverPuts(t *testing.T) {
	for _, workload := range verdict.Structures() {
		s := of(t, workload, "", 1)
		s.Setting, s.WriteOnce = "abd", 0 // the length of a counterexample depends on the history
		out := execute1(t, s)
		require.Equal(t, checkers.Broken, out.Result(checkers.Linearizable).Verdict, workload)
		s.Judging().Minimize(checkers.Input{History: out.Run.History}, out.Results, checkers.MinimizeOptions{})
		for _, r := range out.Results {
			x, err := s.Expect(r.Claim)
			require.NoError(t, err)
			require.Equal(t, x.Holds, r.Verdict == checkers.Held, "%s: %s: %s", workload, r.Claim, r.Reason)
			require.Equal(t, x.Holds, len(r.Minimal) == 0, "%s: %s", workload, r.Claim)
			require.LessOrEqual(t, len(r.Minimal), 10, "%s: %s", workload, r.Claim)
		}
	}
}

func TestEmulationIsStatedBelowTheVerdict(t *testing.T) {
	for setting, with := range map[string]string{"caspaxos": "compare-and-set", "abd": "put"} {
		s := spec(setting, "", 1)
		require.NotContains(t, execute1(t, s).Story(), "emulated")
		s.Workload = "queue"
		require.Contains(t, s.EmulationNote(), "get and "+with)
		require.Regexp(t, `^.*\n\nThe queue workload is emulated with get and `+with, execute1(t, s).Story())
	}
}

// stackBroker has clients that are no key-value store. Its queues return the newest element.
type stackBroker struct {
	sim.System
	queues map[string]history.List
	world  harness.World
}

func (b stackBroker) Open(_ context.Context, w harness.World, _ int) (harness.Client, error) {
	b.world = w
	return b, nil
}

func (stackBroker) Close() error { return nil }

func (b stackBroker) Invoke(ctx context.Context, key string, op *history.Op) error {
	if q := b.queues[key]; op.F == history.Enqueue {
		b.queues[key] = append(q, op.Arg)
	} else if len(q) > 0 {
		op.Out, b.queues[key] = q[len(q)-1], q[:len(q)-1]
	}
	return b.world.Sleep(ctx, time.Millisecond)
}

func TestNativeClientsPerformTheOperations(t *testing.T) {
	names := []string{"queue", "priority-queue", "multiset"}
	for i, want := range []checkers.Verdict{checkers.Broken, checkers.Broken, checkers.Held} {
		s := spec("only", "", 1)
		s.Workload = names[i]
		s.Subject = &subject.Subject{Name: "broker", Workloads: names, Settings: []subject.Setting{{
			Name: "only", Native: names, System: stackBroker{System: sut.New(sut.Profiles()[0]), queues: map[string]history.List{}},
		}}}
		x, err := s.Expect(checkers.Linearizable)
		require.NoError(t, err)
		require.True(t, x.Holds, "it needs no compare-and-set: %s", x.Reason)
		out := execute1(t, s)
		require.NotContains(t, out.Story(), "emulated")
		require.Equal(t, want, out.Result(checkers.Linearizable).Verdict, s.Workload)
		for _, c := range []checkers.Claim{checkers.NoLostElements, checkers.NoDuplicates, checkers.NoPhantoms} {
			require.Equal(t, checkers.Held, out.Result(c).Verdict, out.Result(c).Reason)
		}
	}
}
