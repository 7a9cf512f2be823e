package runner

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
)

// diarist is a system whose clients note what they go through. Of every four writes one is
// refused and one is never answered; the others take some milliseconds.
type diarist struct {
	gossip
	world harness.World
	saw   map[history.Value]history.Op // by what was written, in the world's time
}

func (d *diarist) Open(context.Context, harness.World, int) (harness.Client, error) {
	return &memClient{s: &memSystem{invoke: d.invoke}}, nil
}

func (d *diarist) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

func (d *diarist) invoke(ctx context.Context, _ int, _ string, op *history.Op) (err error) {
	saw := history.Op{Call: d.world.Now()}
	switch op.Arg % 4 {
	case 0:
		saw.Outcome, err = history.Fail, harness.Definite(errors.New("refused"))
	case 1:
		saw.Outcome, err = history.Info, d.world.Sleep(ctx, time.Hour)
	default:
		saw.Outcome, err = history.OK, d.world.Sleep(ctx, time.Duration(1+op.Arg%7)*ms)
	}
	saw.Return = d.world.Now()
	d.saw[op.Arg] = saw
	return err
}

// failing is a world that hands over an error together with some completions, once.
type failing struct {
	harness.World
	err   error
	after int // so many completions
}

func (f *failing) Wait(ctx context.Context, until int64, buf []harness.Completion) ([]harness.Completion, error) {
	buf, err := f.World.Wait(ctx, until, buf)
	if f.after > 0 && len(buf) >= f.after {
		err = errors.Join(err, f.err)
	}
	f.after -= len(buf)
	return buf, err
}

// However a run ends, its history has each operation with the times and the outcome that its
// client saw.
func TestHistoryIsWhatClientsSaw(t *testing.T) {
	for _, end := range []error{nil, context.Canceled} {
		w, err := sim.New(sim.Config{System: gossip{}, Nodes: 3, Seed: 1})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, w.Close(context.Background())) })
		// So that the world's time is not the history's.
		require.NoError(t, w.Await(t.Context(), func(ctx context.Context) error { return w.Sleep(ctx, ms/2) }))

		d := &diarist{world: w, saw: map[history.Value]history.Op{}}
		test := newTest(d)
		test.Before, test.Workload.Generator = time.Second, gen.Unique(gen.Repeat(gen.Op{F: history.Write}))
		r, err := harness.Run(t.Context(), test, &failing{w, end, 20}, harness.Options{})
		require.ErrorIs(t, err, end)
		require.Greater(t, len(r.History.Ops), 20)
		for _, o := range r.History.Ops {
			saw := d.saw[o.Arg]
			require.NotEqual(t, history.Never, o.Return, "a completion is missing, of a run that ended with %v", end)
			require.Equal(t, saw.Call, r.Start+o.Call, "the call is not stamped when it was made")
			require.Equal(t, saw.Return, r.Start+o.Return, "the return is not stamped when it came")
			require.Equal(t, saw.Outcome, o.Outcome, "the outcome is not what the client knew")
		}
		require.Len(t, d.saw, len(r.History.Ops))
	}
}
