package trial_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// lagging is a store whose replicas appear empty until 3.3 s, 3.4 s and 3.5 s.
type lagging struct{ harness.System }

func (s lagging) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	if w.Now() < int64(3300+100*node)*1e6 {
		return make([]harness.Replica, len(keys)), nil
	}
	return s.System.Inspect(ctx, w, node, keys)
}

// The complete run breaks no claim. Its fault phase begins with an outage, and its replicas settle late.
func TestInterruptBreaksNoClaim(t *testing.T) {
	const ms = time.Millisecond
	run := func(interruptAt time.Duration) *trial.Outcome {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		tst, o := test(t, "abd", "none")
		tst.System, tst.ReadBack = lagging{tst.System}, history.Read
		tst.Workload = workloads.Register(workloads.RegisterOptions{Keys: 40, Rate: 300})
		tst.Before, tst.During, tst.Recovery = 500*ms, 2000*ms, 500*ms
		tst.Faults = []harness.Episode{{For: 300 * ms, Fault: &nemesis.Kill{Targets: []int{0, 1}}}}
		o.Claims, o.Judge.Availability.Default = checkers.Claims(), 0.8
		start := o.Start
		o.Start = func(world context.Context) (harness.World, error) {
			w, err := start(world)
			require.NoError(t, err)
			w.Go(world, func(task context.Context) {
				if w.Sleep(task, interruptAt) == nil {
					interrupt()
				}
			})
			return w, nil
		}
		out, err := trial.Run(ctx, tst, o)
		if err != nil {
			require.ErrorIs(t, err, context.Canceled)
		}
		return out
	}
	whole := run(time.Hour)
	require.Empty(t, whole.Broken(), whole.Story())
	require.Nil(t, whole.Run.Account.Aborted)
	require.Equal(t, checkers.Held, whole.Result(checkers.Converges).Verdict)

	phases := map[string]bool{}
	for at := 50 * ms; ; at += 100 * ms {
		out := run(at)
		if out.Run.Account.Aborted == nil {
			break
		}
		phases[out.Run.Account.Aborted.Phase] = true
		for _, r := range out.Results {
			require.Equal(t, checkers.Unknown, r.Verdict, "%s, interrupted at %s: %s", r.Claim, at, r.Reason)
		}
	}
	require.Len(t, phases, 4)
}
