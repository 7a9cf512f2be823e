package runner

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// damagedWorld tells of crashes and losses.
type damagedWorld struct {
	*memWorld
	crashes []harness.Crash
	lost    func() []harness.Loss
}

func (w *damagedWorld) Crashes(context.Context) ([]harness.Crash, error) { return w.crashes, nil }

func (w *damagedWorld) Losses() []harness.Loss {
	if w.lost == nil {
		return nil
	}
	return w.lost()
}

// unwrap lets a system of the world in memory run in a damaged one.
type unwrap struct{ *memSystem }

func (s unwrap) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	return s.memSystem.Open(ctx, w.(*damagedWorld).memWorld, node)
}

func (s unwrap) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	return s.memSystem.Inspect(ctx, w.(*damagedWorld).memWorld, node, keys)
}

// The account says what was asked for, with times on the history's clock.
func TestAccount(t *testing.T) {
	test := newTest(unwrap{&memSystem{}})
	test.During = 50 * ms
	test.Faults = []harness.Episode{{At: 5 * ms, For: time.Hour, Fault: kill(1)}}
	w := &damagedWorld{memWorld: newMemWorld(t, 3)}
	crashed := w.Now() + int64(time.Second)
	w.crashes = []harness.Crash{{Node: 2, At: crashed, How: "exited"}}
	r, err := harness.Run(t.Context(), test, w, harness.Options{})
	require.NoError(t, err)
	a := r.Account
	require.Equal(t, 3, a.Nodes)
	require.Equal(t, []int{0, 1, 2}, a.Members)
	require.Equal(t, test.Clients, a.Clients)
	require.Equal(t, len(r.History.Ops), a.Invoked)
	require.Equal(t, []harness.PlannedPhase{{Name: history.PhaseBefore, For: test.Before}, {Name: history.PhaseFaults, For: test.During}}, a.Phases)
	require.Equal(t, []harness.PlannedFault{{ID: &r.History.Faults[0].ID, Kind: "kill", Detail: "node 0", Nodes: []int{0}, At: 5 * ms, For: test.During - 5*ms}}, a.Planned)
	require.Equal(t, crashed-r.Start, a.Crashes[0].At)
	require.False(t, a.Interrupted)
}

// sleepyWorld wakes the harness 10 s after the time that was due, once.
type sleepyWorld struct {
	*memWorld
	slept int64
}

func (w *sleepyWorld) Now() int64 { return w.memWorld.Now() + w.slept }

func (w *sleepyWorld) Wait(ctx context.Context, until int64, buf []harness.Completion) ([]harness.Completion, error) {
	buf, err := w.memWorld.Wait(ctx, until-w.slept, buf)
	for i := range buf {
		buf[i].At += w.slept
	}
	if w.slept == 0 && w.Now() > int64(50*ms) {
		w.slept = until + int64(10*time.Second) - w.Now()
	}
	return buf, err
}

// A harness that stood still, in a laptop that was shut, has seen nothing meanwhile.
func TestHarnessThatStoodStill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &sleepyWorld{memWorld: newMemWorld(t, 3)}
		test := newTest(&memSystem{open: func(node int) (harness.Client, error) { return &memClient{&memSystem{}, w.memWorld, node}, nil },
			inspect: func(int, []string) ([]harness.Replica, error) { return nil, errors.ErrUnsupported }})
		r, err := harness.Run(t.Context(), test, w, harness.Options{})
		require.NoError(t, err)
		require.Len(t, r.Account.Losses, 1)
		require.Equal(t, "the harness itself stalled for 10 s", r.Account.Losses[0].What)
		require.False(t, r.Account.Losses[0].Fatal)
	})
}

// busyWorld tells the harness of completions 5 ms after they came.
type busyWorld struct{ *memWorld }

func (w busyWorld) Wait(ctx context.Context, until int64, buf []harness.Completion) ([]harness.Completion, error) {
	buf, err := w.memWorld.Wait(ctx, until, buf)
	time.Sleep(5 * ms)
	return buf, err
}

// An operation has ended when its client has the answer, however late the harness comes to
// hear of it: what seems to last longer can be explained by more orders.
func TestOperationsEndWithTheirAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := busyWorld{newMemWorld(t, 3)}
		test := newTest(&memSystem{open: func(node int) (harness.Client, error) { return &memClient{&memSystem{}, w.memWorld, node}, nil },
			inspect: func(int, []string) ([]harness.Replica, error) { return nil, errors.ErrUnsupported }})
		r, err := harness.Run(t.Context(), test, w, harness.Options{})
		require.NoError(t, err)
		require.NotEmpty(t, r.History.Ops)
		for _, o := range r.History.Ops {
			require.Equal(t, o.Call, o.Return, "it takes no time")
		}
	})
}

// A world may be lost when the clients have stopped already.
func TestWorldLostWhileSettling(t *testing.T) {
	var mu sync.Mutex
	settling := false
	s := &memSystem{inspect: func(node int, keys []string) ([]harness.Replica, error) {
		mu.Lock()
		defer mu.Unlock()
		settling = true
		return nil, errors.New("nobody there")
	}}
	w := &damagedWorld{memWorld: newMemWorld(t, 3), lost: func() []harness.Loss {
		mu.Lock()
		defer mu.Unlock()
		if !settling {
			return nil
		}
		return []harness.Loss{{What: "the engine is gone", Fatal: true}}
	}}
	test := newTest(unwrap{s})
	test.Settle = time.Minute
	r, err := harness.Run(t.Context(), test, w, harness.Options{})
	require.ErrorIs(t, err, harness.ErrWorldLost)
	require.ErrorContains(t, err, "the engine is gone")
	require.True(t, r.Account.Interrupted)
}

// Nodes that never come up because they end by themselves are told of, not only that
// no client could connect.
func TestNodesThatRefuseToStart(t *testing.T) {
	w := &damagedWorld{memWorld: newMemWorld(t, 3), crashes: []harness.Crash{{Node: 1, How: "refused to start"}}}
	w.setDown(1, true)
	r, err := harness.Run(t.Context(), newTest(unwrap{&memSystem{}}), w, harness.Options{OpenTimeout: 60 * ms})
	require.ErrorContains(t, err, "node 1 is down")
	require.Equal(t, "refused to start", r.Account.Crashes[0].How)
	require.Empty(t, r.History.Ops)

	w = &damagedWorld{memWorld: newMemWorld(t, 3)}
	w.setDown(1, true)
	r, err = harness.Run(t.Context(), newTest(unwrap{&memSystem{}}), w, harness.Options{OpenTimeout: 60 * ms})
	require.Error(t, err)
	require.Nil(t, r)
}

// Fewer clients than nodes go round.
func TestFewClientsAskEveryNode(t *testing.T) {
	for _, clients := range []int{1, 2, 4} {
		test := newTest(&memSystem{})
		test.Clients = clients
		r, err := harness.Run(t.Context(), test, newMemWorld(t, 5), harness.Options{})
		require.NoError(t, err)
		requireSane(t, r.History)
		asked := map[int16]bool{}
		for _, o := range r.History.Ops {
			asked[o.Node] = true
		}
		require.Len(t, asked, 5, "%d clients", clients)
	}
}

// Replicas that cannot be looked at are read through clients, and a weak store is
// asked more than once: here only one replica has what was written, and only every
// seventh read asks it.
func TestFinalReads(t *testing.T) {
	var mu sync.Mutex
	one, asked := map[string]history.Value{}, map[string]int{}
	s := &memSystem{
		invoke: func(_ context.Context, _ int, key string, op *history.Op) error {
			mu.Lock()
			defer mu.Unlock()
			if op.F == history.Write {
				one[key] = op.Arg
			} else if asked[key]++; asked[key]%7 == 0 {
				op.Out = one[key]
			}
			return nil
		},
		inspect: func(int, []string) ([]harness.Replica, error) { return nil, errors.ErrUnsupported },
	}
	r, err := harness.Run(t.Context(), newTest(s), newMemWorld(t, 3), harness.Options{})
	require.NoError(t, err)
	require.Nil(t, r.Replicas)
	require.GreaterOrEqual(t, len(r.FinalReads), 3)
	require.Len(t, one, 2)
	for key, name := range newTest(s).Workload.Keys {
		shown := false
		for _, row := range r.FinalReads {
			shown = shown || row[key].Present && row[key].Value == one[name]
		}
		require.True(t, shown, name)
	}

	r, err = harness.Run(t.Context(), newTest(&memSystem{}), newMemWorld(t, 3), harness.Options{})
	require.NoError(t, err)
	require.NotNil(t, r.Replicas)
	require.Len(t, r.FinalReads, 3, "keys are read back although the replicas were read")
}

// blindWorld cannot tell of crashes.
type blindWorld struct{ *damagedWorld }

func (blindWorld) Crashes(context.Context) ([]harness.Crash, error) {
	return nil, errors.New("no engine")
}

// A world that cannot tell of crashes is not one without any.
func TestCrashesThatNobodyWatched(t *testing.T) {
	w := newMemWorld(t, 2)
	s := &memSystem{open: func(node int) (harness.Client, error) { return &memClient{&memSystem{}, w, node}, nil },
		inspect: func(int, []string) ([]harness.Replica, error) { return nil, errors.ErrUnsupported }}
	r, err := harness.Run(t.Context(), newTest(s), blindWorld{&damagedWorld{memWorld: w}}, harness.Options{})
	require.NoError(t, err)
	require.Equal(t, "no engine", r.Account.Unwatched)
}
