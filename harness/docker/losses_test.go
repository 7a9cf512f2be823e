package docker

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/docker/docker/api/types/events"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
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
		"killed and started": {{"+start", ""}, {"!start", own}, {"+kill", ""}, {"!kill", own}, {"!die", own}, {"+start", ""}, {"!start", own}},
		"events come late":   {{"+start", ""}, {"+kill", ""}, {"+start", ""}, {"!start", own}, {"!kill", own}, {"!die", own}, {"!start", own}},
		"changes nothing":    {{"+start", ""}, {"!start", own}, {"+start", ""}, {"+unpause", ""}, {"+kill", ""}, {"!kill", own}, {"!die", own}, {"!start", "started"}},
		"killed while paused": {
			{"+start", ""}, {"!start", own}, {"+pause", ""}, {"!pause", own}, {"+kill", ""}, {"!unpause", own}, {"!kill", own}, {"!die", own},
			{"+start", ""}, {"!start", own}, {"+pause", ""}, {"!pause", own}, {"+kill", ""}, {"!kill", own}, {"!unpause", own}, {"!die", own},
		},
		"wiped":              {{"+start", ""}, {"!start", own}, {"+kill", ""}, {"!kill", own}, {"!die", own}, {"+destroy", ""}, {"!destroy", own}},
		"ends by itself":     {{"+start", ""}, {"!start", own}, {"!oom", own}, {"!die", crash}, {"+start", ""}, {"!start", own}, {"!die", crash}},
		"killed by another":  {{"+start", ""}, {"!start", own}, {"!kill", "killed"}, {"!die", own}, {"!start", "started"}, {"!die", crash}},
		"paused by another":  {{"+start", ""}, {"!start", own}, {"!pause", "paused"}, {"!unpause", "resumed"}},
		"resumed by another": {{"+start", ""}, {"!start", own}, {"+pause", ""}, {"!pause", own}, {"!unpause", "resumed"}, {"!pause", "paused"}},
		"removed by another": {{"+start", ""}, {"!start", own}, {"!kill", "killed"}, {"!die", own}, {"!destroy", "removed"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := watcher{nodes: map[int]*asked{}}
			var last int64 // when a process ended last
			for i, s := range steps {
				act := events.Action(s.step[1:])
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
				if act == events.ActionDie {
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
		act       events.Action
		signal    string
		want      []harness.Loss
	}{
		{"a", agent.RoleHost, events.ActionPause, "", []harness.Loss{{What: "the agent that cuts links between nodes was paused externally (docker pause)"}}},
		{"a", agent.RoleHost, events.ActionUnPause, "", []harness.Loss{{What: "the agent that cuts links between nodes was resumed externally (docker unpause)"}}},
		{"a", agent.RoleHost, events.ActionKill, "19", []harness.Loss{{What: "the agent that cuts links between nodes was stopped externally (docker kill --signal STOP)"}}},
		{"a", agent.RoleClock, events.ActionPause, "", []harness.Loss{{What: "the agent that sets the clock of node 1 was paused externally (docker pause)"}}},
		{"a", agent.RoleHolder, events.ActionPause, "", []harness.Loss{{What: "the agent that holds the address of node 1 was paused externally (docker pause)", Fatal: true}}},
		{"a", agent.RoleReaper, events.ActionPause, "", []harness.Loss{{What: "the reaper (the agent that removes the cluster if the harness dies) was paused externally (docker pause)", Fatal: true}}},
		{"a", agent.RoleHolder, events.ActionKill, "9", nil}, // its end is told by whoever minds it
		{"a", agent.RoleHolder, events.ActionStart, "", nil},
		{"another", agent.RoleHolder, events.ActionPause, "", nil},
	} {
		w := &World{run: "a"}
		l, _, closed := newLosses()
		w.losses.now, w.losses.closed = l.now, closed
		w.see(events.Message{Type: events.ContainerEventType, Action: c.act, Actor: events.Actor{Attributes: map[string]string{
			agent.LabelRun: c.run, agent.LabelRole: c.role, agent.LabelNode: "1", "signal": c.signal,
		}}})
		require.Equal(t, c.want, w.losses.all(), "%s %s %s", c.role, c.act, c.signal)
	}
}

func TestSortOut(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	at := func(kind, run, role, state string, age time.Duration) object {
		return object{kind: kind, name: run + "-" + role, labels: map[string]string{agent.LabelRun: run, agent.LabelRole: role}, state: state, created: now.Add(-age)}
	}
	dead, alive := sortOut([]object{
		at("network", "a", "network", "", time.Hour),
		at("container", "a", agent.RoleHolder, "exited", time.Hour),
		at("container", "a", roleNode, "running", time.Minute), // a node does not know that its harness is dead
		at("volume", "a", roleNode, "", time.Hour),

		at("network", "alive", "network", "", 24*time.Hour),
		at("container", "alive", agent.RoleReaper, "running", 24*time.Hour),
		at("container", "alive", roleNode, "exited", 24*time.Hour),

		at("container", "unguarded", agent.RoleHolder, "running", time.Hour),
		at("container", "begins", agent.RoleReaper, "created", 20*time.Second),
		at("container", "never began", agent.RoleReaper, "created", 2*time.Minute),
		at("network", "just ended", "network", "", 2*time.Second),
		at("volume", "remnant", roleNode, "", 3*time.Hour),
	}, now)
	require.Equal(t, 4, alive)
	require.Equal(t, []Leftover{
		{Run: "remnant", Name: "remnant-node", Volumes: 1, Age: 3 * time.Hour},
		{Run: "never began", Name: "never began-reaper", Containers: 1, Age: 2 * time.Minute},
		{Run: "a", Name: "a-network", Containers: 2, Networks: 1, Volumes: 1, Age: time.Minute},
	}, dead)
	require.Equal(t, "run a (a-network, 60 s old): 2 containers, 1 network, 1 volume", dead[2].String())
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
