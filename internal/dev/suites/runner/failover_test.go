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
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// primaries is a system in which n0 or n1 leads. An isolated leader keeps naming itself and serving its connections,
// and n2 does not learn of its successor.
type primaries struct {
	memSystem
	timeout time.Duration // after which the other node takes over

	mu       sync.Mutex
	leader   int
	isolated time.Time // zero unless the leader is isolated
}

func (s *primaries) Leader(_ context.Context, _ harness.World, node int) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isolated.IsZero() && time.Since(s.isolated) >= s.timeout {
		return []int{0, 1, -1}[node], nil
	}
	return s.leader, nil
}

func (s *primaries) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	leader, err := s.Leader(ctx, w, node)
	if leader < 0 {
		return nil, errors.New("no leader")
	}
	return primaryClient(leader), err
}

func (s *primaries) Inspect(_ context.Context, _ harness.World, _ int, keys []string) ([]harness.Replica, error) {
	return make([]harness.Replica, len(keys)), nil
}

type primaryClient int

func (primaryClient) Close() error { return nil }

func (c primaryClient) Invoke(_ context.Context, _ string, op *history.Op) error {
	op.ServedBy(int(c))
	return nil
}

// isolation returns an episode of one second on the leader.
func (s *primaries) isolation(at time.Duration, untilFailover bool) harness.Episode {
	toggle := func(context.Context, harness.World) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		switch {
		case s.isolated.IsZero():
			s.isolated = time.Now()
			return nil
		case time.Since(s.isolated) >= s.timeout:
			s.leader = 1 - s.leader
		}
		s.isolated = time.Time{}
		return nil
	}
	f := &fault{kind: "partition", apply: toggle, heal: toggle}
	return harness.Episode{At: at, For: time.Second, Fault: f, Traits: harness.Partitions, UntilFailover: untilFailover,
		Aim: &harness.Aim{ID: at.String(), Faults: []harness.Fault{f, f}}}
}

type ledWorld struct {
	*memWorld
	system *primaries
}

func (w ledWorld) System() harness.System { return w.system }

// The clock is that of synctest, so the times do not depend on the machine.
func TestFaultsLastUntilFailover(t *testing.T) {
	for name, c := range map[string]struct {
		timeout           time.Duration
		explicit, noLoad  bool
		lengths           []float64 // in seconds
		changes, failover int
		gaveUp            bool
	}{
		"slow":            {timeout: 8 * time.Second, lengths: []float64{9.5, 4, 9.5}, changes: 2, failover: 8},
		"fast":            {timeout: 50 * ms, lengths: []float64{1, 1, 1}, changes: 2},
		"never":           {timeout: time.Hour, lengths: []float64{30, 1, 1}, gaveUp: true},
		"explicit length": {timeout: 8 * time.Second, explicit: true, lengths: []float64{1, 1, 1}},
		"no writes":       {timeout: 8 * time.Second, noLoad: true, lengths: []float64{18, 1, 18}, changes: 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &primaries{timeout: c.timeout}
				test := newTest(s)
				if test.Workload.Generator = gen.Rate(100, mix()); c.noLoad {
					test.Workload.Generator = gen.Limit(1, mix())
				}
				test.During, test.Recovery, test.FailoverWithin = 9*time.Second, time.Second, 30*time.Second
				test.Faults = []harness.Episode{
					s.isolation(0, !c.explicit),
					{At: 3 * time.Second, For: time.Second, Fault: &fault{kind: "pause"}, FailoverFactor: 0.5},
					s.isolation(6*time.Second, !c.explicit),
				}
				r, err := harness.Run(t.Context(), test, ledWorld{newMemWorld(t, 3), s}, harness.Options{})
				require.NoError(t, err)
				h := r.History
				require.Len(t, h.Faults, 3)
				next := []int64{h.Faults[1].Start, h.Faults[2].Start, h.Phases[2].Start}
				for i, f := range h.Faults {
					length := time.Duration(f.End - f.Start)
					require.InEpsilon(t, c.lengths[i], length.Seconds(), 0.1, "fault %d", i)
					require.Equal(t, length-time.Second, r.Account.Planned[i].Extended)
					require.Greater(t, test.Faults[i].Fault.(*fault).lease, length)
					require.InDelta(t, 2, time.Duration(next[i]-f.End).Seconds(), 0.1, "the gap after fault %d", i)
				}
				l := r.Account.Leadership
				require.Equal(t, 2, l.Targeted)
				require.Equal(t, c.changes, l.Changes)
				require.Equal(t, c.failover, int(l.Failover.Seconds()))
				require.Equal(t, c.gaveUp, l.GaveUp)
			})
		})
	}
}
