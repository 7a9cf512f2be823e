package realworld

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

func newLosses() (l *losses, now *atomic.Int64, closed *atomic.Bool) {
	now, closed = new(atomic.Int64), new(atomic.Bool)
	return &losses{now: now.Load, closed: closed}, now, closed
}

func TestLosses(t *testing.T) {
	l, now, _ := newLosses()
	require.NoError(t, l.err())
	now.Store(1)
	l.add(false, "an agent was lost")
	forget := l.add(false, "another was")
	forget("")
	require.NoError(t, l.err(), "one can go on without an agent")
	now.Store(2)
	explain := l.add(true, "a holder was lost")
	explain("a holder was killed")
	l.add(true, "what follows from it")
	require.Equal(t, []harness.Loss{{At: 1, What: "an agent was lost"}, {At: 2, What: "a holder was killed", Fatal: true}}, l.all())
	require.ErrorIs(t, l.err(), harness.ErrWorldLost)
	require.ErrorContains(t, l.err(), "a holder was killed")

	l, _, closed := newLosses()
	closed.Store(true)
	l.add(true, "removed")
	require.Empty(t, l.all(), "a world that closes loses nothing")
}

// TestStandstill lets every caller be the first who runs again.
func TestStandstill(t *testing.T) {
	for name, look := range map[string]func(*losses){
		"its own watch":      func(l *losses) { l.mu.Lock(); l.lookLocked(); l.mu.Unlock() },
		"an operation":       func(l *losses) { _ = l.err() },
		"the runner":         func(l *losses) { l.all() },
		"what followed from": func(l *losses) { l.add(true, "the reaper was lost") },
	} {
		t.Run(name, func(t *testing.T) {
			l, now, _ := newLosses()
			now.Store(int64(time.Minute))
			l.awake.Store(now.Load())
			now.Add(int64(standstill))
			require.Empty(t, l.all(), "a busy machine")
			now.Add(int64(time.Second))
			look(l)
			require.Len(t, l.all(), 1)
			require.Equal(t, "the harness stalled for 4 s (it was stopped, or got no CPU time), so that interval was not observed", l.all()[0].What)
			require.ErrorIs(t, l.err(), harness.ErrWorldLost)
		})
	}
}

// TestWatcher tells apart who did what. "+" asks for an act, "!" is one that the engine
// tells of.
func TestWatcher(t *testing.T) {
	const own, crash = "", "crash"
	for name, steps := range map[string][]struct{ step, want string }{
		"killed and started": {{"+started", ""}, {"!started", own}, {"+signalled", ""}, {"!signalled", own}, {"!exited", own}, {"+started", ""}, {"!started", own}},
		"events come late":   {{"+started", ""}, {"+signalled", ""}, {"+started", ""}, {"!started", own}, {"!signalled", own}, {"!exited", own}, {"!started", own}},
		"changes nothing":    {{"+started", ""}, {"!started", own}, {"+started", ""}, {"+resumed", ""}, {"+signalled", ""}, {"!signalled", own}, {"!exited", own}, {"!started", "started"}},
		"killed while paused": {
			{"+started", ""}, {"!started", own}, {"+paused", ""}, {"!paused", own}, {"+signalled", ""}, {"!resumed", own}, {"!signalled", own}, {"!exited", own},
			{"+started", ""}, {"!started", own}, {"+paused", ""}, {"!paused", own}, {"+signalled", ""}, {"!signalled", own}, {"!resumed", own}, {"!exited", own},
		},
		"wiped":              {{"+started", ""}, {"!started", own}, {"+signalled", ""}, {"!signalled", own}, {"!exited", own}, {"+removed", ""}, {"!removed", own}},
		"ends by itself":     {{"+started", ""}, {"!started", own}, {"!exited", crash}, {"+started", ""}, {"!started", own}, {"!exited", crash}},
		"killed by another":  {{"+started", ""}, {"!started", own}, {"!signalled", "killed"}, {"!exited", own}, {"!started", "started"}, {"!exited", crash}},
		"paused by another":  {{"+started", ""}, {"!started", own}, {"!paused", "paused"}, {"!resumed", "resumed"}},
		"resumed by another": {{"+started", ""}, {"!started", own}, {"+paused", ""}, {"!paused", own}, {"!resumed", "resumed"}, {"!paused", "paused"}},
		"removed by another": {{"+started", ""}, {"!started", own}, {"!signalled", "killed"}, {"!exited", own}, {"!removed", "removed"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := watcher{byNode: map[int]*asked{}}
			var last int64 // when a process ended last
			for i, s := range steps {
				act := backend.Action(s.step[1:])
				if s.step[0] == '+' {
					w.expect(3, act)
					continue
				}
				now := int64(i + 1)
				other, crashed := w.see(3, act, 0, now)
				got := own
				if other != nil {
					got = other.what
				}
				if crashed != nil {
					got += crash
					require.Equal(t, []int64{last, now}, []int64{crashed.since, crashed.until}, "all of this process's log, and no other's")
				}
				if act == backend.Exited {
					last = now
				}
				require.Equal(t, s.want, got, "step %d: %s", i, s.step)
			}
		})
	}
}

// TestAgentsAreHeldUp lets the engine tell what others do to agents without ending them.
func TestAgentsAreHeldUp(t *testing.T) {
	for _, c := range []struct {
		run, role string
		act       backend.Action
		signal    linuxsig.Signal
		want      []harness.Loss
	}{
		{"a", agent.RoleHost, backend.Paused, 0, []harness.Loss{{What: "the agent that cuts links between nodes was paused externally (docker pause)"}}},
		{"a", agent.RoleHost, backend.Resumed, 0, []harness.Loss{{What: "the agent that cuts links between nodes was resumed externally (docker unpause)"}}},
		{"a", agent.RoleHost, backend.Signalled, 19, []harness.Loss{{What: "the agent that cuts links between nodes was stopped externally (docker kill --signal STOP)"}}},
		{"a", agent.RoleClock, backend.Paused, 0, []harness.Loss{{What: "the agent that sets the clock of node 1 was paused externally (docker pause)"}}},
		{"a", agent.RoleHolder, backend.Paused, 0, []harness.Loss{{What: "the agent that holds the address of node 1 was paused externally (docker pause)", Fatal: true}}},
		{"a", agent.RoleReaper, backend.Paused, 0, []harness.Loss{{What: "the reaper (the agent that removes the cluster if the harness dies) was paused externally (docker pause)", Fatal: true}}},
		{"a", agent.RoleHolder, backend.Signalled, 9, nil}, // its end is told by whoever minds it
		{"a", agent.RoleHolder, backend.Started, 0, nil},
		{"another", agent.RoleHolder, backend.Paused, 0, nil},
	} {
		l, _, _ := newLosses()
		ev := &events{cluster: &cluster{run: "a"}, losses: l}
		ev.see(backend.Event{Action: c.act, Signal: c.signal, Labels: map[string]string{
			agent.LabelRun: c.run, agent.LabelRole: c.role, agent.LabelNode: "1",
		}})
		require.Equal(t, c.want, l.all(), "%s %s %d", c.role, c.act, c.signal)
	}
}

func TestEndOfLog(t *testing.T) {
	words, text := endOfLog(strings.Repeat("serving\n", 1000) + "disk full\n")
	require.Empty(t, words)
	require.Len(t, text, crashLog)
	require.True(t, strings.HasSuffix(text, "disk full\n"))

	for _, last := range []string{"panic: no tree", "SIGABRT: abort"} {
		words, text = endOfLog(strings.Repeat("serving\n", 1000) + last + "\n" + strings.Repeat("goroutine 7 [running]\n", 1000))
		require.Equal(t, last, words)
		require.Len(t, text, crashLog)
		require.Contains(t, text, "serving\n"+last+"\ngoroutine 7", "not only what all the others did")
	}
}
