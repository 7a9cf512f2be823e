package console

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/replylog"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/relay"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/subject"
)

// stoppedWorld is a world whose nodes are all down.
type stoppedWorld struct{ harness.World }

func (stoppedWorld) Now() int64      { return 1 }
func (stoppedWorld) Addr(int) string { return "" }

func (stoppedWorld) Crashes(context.Context) ([]harness.Crash, error) { return nil, nil }

func (stoppedWorld) Status(context.Context, int) (harness.Status, error) {
	return harness.Status{}, nil
}

// newConsole returns a console with the nodes n0 and n1.
func newConsole(t testing.TB) (*Console, *strings.Builder) {
	r, err := relay.Start(stoppedWorld{}, 0, func() string { return "" })
	require.NoError(t, err)
	t.Cleanup(r.Stop)

	out := new(strings.Builder)
	c := &Console{Config: Config{Out: out, Spec: experiment.Spec{Subject: &subject.Subject{Name: "kv"}}}}
	c.cluster = &cluster{world: stoppedWorld{}, relays: map[int]*relay.Relay{0: r, 1: r}}
	c.ObserveCrashes(func(ctx context.Context) ([]harness.Crash, error) { return c.cluster.world.Crashes(ctx) })
	return c, out
}

func TestWordsBecomeFaults(t *testing.T) {
	for line, want := range map[string]string{
		"isolate 1":             "partition:n1",
		"partition:n0":          "partition:n0",
		"CRASH n1":              "kill:n1",
		"skew n1 -1h":           "clock:jump:-1h0m0s:n1",
		"add node":              "join",
		"remove node 1":         "leave:n1",
		"link delay 50ms n0-n1": "link:delay:50ms:n0-n1",
	} {
		c, _ := newConsole(t)
		require.NoError(t, c.perform(t.Context(), line))
		require.Equal(t, want, c.pending[0].Fault, line)
	}
}

func TestAMistakeChangesNothing(t *testing.T) {
	for line, want := range map[string]string{
		"pit n0 k v":                 "did you mean put?",
		"partiton n0":                "did you mean partition?",
		"put n0 k":                   "usage: put NODE KEY VALUE",
		"get n0 k more":              "usage: get NODE KEY",
		"get n2 k":                   "the nodes are n0, n1",
		"kill 2":                     "the nodes are n0, n1",
		"clock n0 1":                 "needs a unit",
		"heal":                       "no active fault was injected into the cluster",
		"heal n1":                    "no active fault was injected into n1",
		`put n0 "my key v`:           "a quote is not closed",
		`put n0 k "my value`:         "a quote is not closed",
		"clock -1h n1":               "the node comes first",
		"link delay 50":              "an amount needs a unit",
		"kill late n1":               "use kill, sleep and restart",
		`put n0 "" v`:                "a word is empty",
		"delete n0 k":                "cannot delete",
		"check eventual-consistency": "did you mean converges?",
	} {
		c, _ := newConsole(t)
		require.ErrorContains(t, c.perform(t.Context(), line), want, line)
		require.Empty(t, c.pending, line)
		require.Empty(t, c.journal, line)
	}
}

func TestAKillWithARestartEndsByItself(t *testing.T) {
	for line, active := range map[string]int{"kill now n1": 0, "kill n1 now": 0, "kill loop n1": 0, "kill n1": 1} {
		c, _ := newConsole(t)
		require.NoError(t, c.perform(t.Context(), line))
		for len(c.pending) > 0 {
			c.finishStep(t.Context(), nil)
		}
		require.Len(t, c.faults.active(), active, line)
	}
}

func TestAFailedFaultIsHealed(t *testing.T) {
	c, out := newConsole(t)
	require.NoError(t, c.perform(t.Context(), "kill n1"))

	c.finishStep(t.Context(), errors.New("it cannot begin"))
	require.Equal(t, harness.StepHeal, c.pending[0].Kind)

	c.finishStep(t.Context(), nil)
	require.Equal(t, "error: kill:n1: it cannot begin\n", out.String())
	require.Empty(t, c.faults.active())
}

func TestAMembershipChangeDoesNotWaitForAHealing(t *testing.T) {
	c, _ := newConsole(t)
	c.faults = faultList{{entry: "partition:n1"}}
	require.ErrorContains(t, c.perform(t.Context(), "join"), "heal the active faults first")
	require.Empty(t, c.pending)
}

func TestRequestsOfOtherClients(t *testing.T) {
	const (
		head     = " HTTP/1.1\r\nHost: n0\r\n"
		redisGet = "*2\r\n$3\r\nget\r\n$1\r\nk\r\n"
		flushAll = "*1\r\n$8\r\nflushall\r\n"
	)
	keys := []string{"k", "café"}

	for request, want := range map[string][]string{
		"GET /v1/kv/k" + head + "\r\n": nil,
		redisGet:                       nil,

		"DELETE /v1/kv/caf%c3%a9?w=3" + head + "\r\n":           {"café"},
		"PUT /v1/kv/café" + head + "Content-Length: 1\r\n\r\nk": {"café"},

		"DELETE /v1/kv/c?recurse" + head + "\r\n":                     keys,
		"POST /v3/kv/deleterange" + head + "\r\n":                     keys,
		"GET /v1/kv/k" + head + "\r\nDELETE /v1/kv/k" + head + "\r\n": keys,
		flushAll:            keys,
		redisGet + flushAll: keys,
	} {
		var others otherClients
		require.False(t, others.mayHaveChanged("k", true), "without other clients, a foreign value is the store's fault")

		others.observe([]byte(request))
		changed := xslices.Filter(keys, func(key string) bool { return others.mayHaveChanged(key, false) })
		require.ElementsMatch(t, want, changed, request)
		require.True(t, others.mayHaveChanged("k", true), "some stores take writes as GET requests")
	}
}

func FuzzObserve(f *testing.F) {
	f.Add([]byte("PUT /v1/kv/k?w=1 HTTP/1.1\r\nContent-Length: 1\r\n\r\na"))
	f.Add([]byte("*1\r\n$4\r\nPING\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		var others otherClients
		others.observe(data)
		require.True(t, others.mayHaveChanged("k", true))
	})
}

func TestOperationsBeforeAnotherClientAreChecked(t *testing.T) {
	all := journal{
		{f: "write", key: "k", input: "a"},
		{f: "read", key: "k", output: "b", shared: true},
		{f: "read", key: "j"},
		{f: "read", key: "k"},
	}

	own, shared := all.split()
	require.Equal(t, journal{all[0], all[2]}, own)
	require.Equal(t, journal{all[1], all[3]}, shared)
	require.True(t, all.isForeign(all[1]))
	require.False(t, all.isForeign(all[3]))
}

func TestOperationsThatASettingCannotTake(t *testing.T) {
	c, _ := newConsole(t)
	c.cluster.roles = []harness.Role{{Name: "sentinel", Nodes: []int{1}, NoClients: true}}
	require.ErrorContains(t, c.perform(t.Context(), "get n1 k"), "the role sentinel")

	c.Spec = experiment.Spec{Subject: simstore.Subject()}
	c.Spec.Setting = "causal-siblings"
	require.ErrorContains(t, c.perform(t.Context(), "get n0 k"), "several values")
	require.Empty(t, c.journal)
}

func TestAnUnknownOutcomeEndsItsSession(t *testing.T) {
	lines, err := journal{
		{f: "write", key: "k", input: "a", err: errors.New("timeout"), start: 1e9, end: 2e9},
		{f: "write", key: "k", input: "b", err: harness.Definite(errors.New("down")), start: 3e9, end: 4e9},
		{f: "read", key: "k", output: "a", start: 5e9, end: 6e9},
	}.history(nil)
	require.NoError(t, err)

	h, err := new(exchange.Importer).Import(strings.NewReader(string(lines)), "typed")
	require.NoError(t, err)
	require.Equal(t, []history.Outcome{history.Info, history.Fail, history.OK},
		[]history.Outcome{h.Ops[0].Outcome, h.Ops[1].Outcome, h.Ops[2].Outcome})
	require.NotEqual(t, h.Ops[0].Process, h.Ops[1].Process)
	require.Equal(t, h.Ops[0].Arg, h.Ops[2].Out)
}

// runningWorld is a world whose nodes are all up, and whose clock jumps by an hour whenever it is read.
type runningWorld struct {
	harness.World
	now int64
}

func (w *runningWorld) Now() int64 {
	w.now += int64(time.Hour)
	return w.now
}

func (*runningWorld) Crashes(context.Context) ([]harness.Crash, error) { return nil, nil }

func (*runningWorld) Status(context.Context, int) (harness.Status, error) {
	return harness.Status{Up: true}, nil
}

func (*runningWorld) Timeout(ctx context.Context, _ time.Duration) (context.Context, context.CancelFunc) {
	return context.WithCancel(ctx)
}

// fixedReplicas is a system whose nodes each hold one text for every key. A node without an entry is no replica.
type fixedReplicas struct {
	harness.System
	texts []string
}

func (s fixedReplicas) Inspect(ctx context.Context, _ harness.World, node int, _ []string) ([]harness.Replica, error) {
	if node >= len(s.texts) {
		return []harness.Replica{{Elsewhere: true}}, nil
	}

	var r harness.Replica
	kv.Held(&r, s.texts[node])
	if s.texts[node] != "hidden" {
		replylog.NoteStored(ctx, s.texts[node])
	}
	return []harness.Replica{r}, nil
}

func TestConvergence(t *testing.T) {
	for name, test := range map[string]struct {
		replicas []string
		roles    []harness.Role
		want     checkers.Verdict
	}{
		"equal":       {[]string{"a", "a"}, nil, checkers.Held},
		"different":   {[]string{"a", "b"}, nil, checkers.Broken},
		"missing":     {[]string{"7", ""}, nil, checkers.Broken},
		"one replica": {[]string{"a"}, nil, checkers.Unknown},
		"unreadable":  {[]string{"hidden", "hidden"}, nil, checkers.Unknown},
		"no data":     {[]string{"a", "b"}, []harness.Role{{Nodes: []int{1}, NoClients: true}}, checkers.Unknown},
	} {
		c := consoleWith(t, fixedReplicas{texts: test.replicas})
		c.cluster.roles = test.roles
		c.journal = journal{{f: "write", key: "k"}}

		verdict, reason := c.checkConvergence(t.Context())
		require.Equal(t, test.want, verdict, "%s: %s", name, reason)
	}
}

// withoutNode2 is a world in which only that node is down.
type withoutNode2 struct{ harness.World }

func (w withoutNode2) Status(_ context.Context, node int) (harness.Status, error) {
	return harness.Status{Up: node != 2}, nil
}

func TestConvergenceNeedsEveryMember(t *testing.T) {
	c := consoleWith(t, fixedReplicas{texts: []string{"a", "a", "b"}})
	c.cluster.world = withoutNode2{c.cluster.world}
	c.cluster.relays[2] = c.cluster.relays[0]
	c.journal = journal{{f: "write", key: "k"}}

	verdict, reason := c.checkConvergence(t.Context())
	require.Equal(t, checkers.Unknown, verdict, reason)
	require.Contains(t, reason, "n2 is down")

	c.cluster.departed = []int{2}
	verdict, reason = c.checkConvergence(t.Context())
	require.Equal(t, checkers.Held, verdict, reason)
}

// stoppingWorld is a world in which the given nodes are down until they are started.
type stoppingWorld struct {
	harness.World
	down    []int
	crashes []harness.Crash
}

func (w *stoppingWorld) Nodes() int  { return 2 }
func (w *stoppingWorld) Spares() int { return 0 }

func (w *stoppingWorld) Start(_ context.Context, node int) error {
	w.down = xslices.Without(w.down, node)
	return nil
}

func (w *stoppingWorld) Status(_ context.Context, node int) (harness.Status, error) {
	return harness.Status{Up: !slices.Contains(w.down, node)}, nil
}

func (w *stoppingWorld) Crashes(context.Context) ([]harness.Crash, error) { return w.crashes, nil }

// consoleAfter returns a console whose node n1 is down after some crashes.
func consoleAfter(t *testing.T, crashes ...harness.Crash) (*Console, *stoppingWorld) {
	c := consoleWith(t, nil)
	w := &stoppingWorld{World: c.cluster.world, down: []int{1}, crashes: crashes}
	c.cluster.world = w
	return c, w
}

func TestCrashedNodeIsReportedAndRestarted(t *testing.T) {
	crash := []harness.Crash{{Node: 1, At: 10}}
	diskError := []harness.Crash{{Node: 1, At: 10, DiskError: "EIO"}}
	both, other := []int{0, 1}, []int{0}

	for name, tc := range map[string]struct {
		crashes []harness.Crash
		fault   fault
		crashed bool
	}{
		"during a partition":        {crash, fault{entry: "partition:n1", start: 5, runningBefore: both}, true},
		"before a partition":        {crash, fault{entry: "partition", start: 15, runningBefore: other}, true},
		"restarted and then killed": {crash, fault{entry: "kill", start: 15, runningBefore: both}, false},
		"only killed":               {nil, fault{entry: "kill:n1", start: 5, runningBefore: both}, false},
		"after an unverified leave": {nil, fault{entry: "leave:n1", start: 5, end: 20, runningBefore: both}, false},
		"during a disk error":       {diskError, fault{entry: "disk:eio", start: 5, runningBefore: both}, false},
	} {
		c, w := consoleAfter(t, tc.crashes...)
		c.faults = faultList{&tc.fault}

		require.NoError(t, c.perform(t.Context(), "check"))
		require.Equal(t, tc.crashed, strings.Contains(c.Out.(*strings.Builder).String(), "n1 has exited"), name)

		_ = c.perform(t.Context(), "restart n1") // A fault that names no node is ended by heal.
		require.Equal(t, tc.crashed, len(w.down) == 0, name)
	}

	require.ErrorContains(t, consoleWith(t, nil).perform(t.Context(), "restart n1"), "n1 is running")
}

func TestCrashedNodeGetsNoFault(t *testing.T) {
	c, _ := consoleAfter(t, harness.Crash{Node: 1})
	require.ErrorContains(t, c.perform(t.Context(), "kill n1"), `"restart n1" starts it again`)
	require.Empty(t, c.pending)

	require.NoError(t, c.perform(t.Context(), "kill n0"))
}

func TestScriptWithACrashDoesNotHold(t *testing.T) {
	for want, crash := range map[checkers.Verdict]harness.Crash{
		checkers.Unknown: {Node: 1, How: "exited with status 2"},
		checkers.Held:    {Node: 1, DiskError: "EIO"},
	} {
		c, _ := consoleAfter(t, crash)
		c.Echo = true
		c.greeted = true
		c.verdict = checkers.Held
		c.lines = readLines(t.Context(), strings.NewReader("restart n1"))

		_, err := c.Next(t.Context(), harness.StepResult{})
		require.ErrorIs(t, err, errEnd)

		verdict, err := c.conclude(t.Context(), true)
		require.NoError(t, err)
		require.Equal(t, want, verdict, c.Out)
	}
}

// forgetfulWorld has lost its record of crashes.
type forgetfulWorld struct{ stoppedWorld }

func (*forgetfulWorld) Crashes(context.Context) ([]harness.Crash, error) {
	return nil, errors.New("the engine has stopped")
}

func TestScriptWithoutARecordOfCrashesDoesNotHold(t *testing.T) {
	c, _ := newConsole(t)
	c.cluster.world = new(forgetfulWorld)
	c.Echo = true
	c.verdict = checkers.Held

	require.ErrorIs(t, c.end(t.Context(), errEnd), errEnd)

	verdict, err := c.conclude(t.Context(), true)
	require.NoError(t, err)
	require.Equal(t, checkers.Unknown, verdict)
	require.Contains(t, c.Out.(*strings.Builder).String(), "crashes cannot be detected: the engine has stopped")
}

func TestCheckNoCrash(t *testing.T) {
	crash := harness.Crash{Node: 1, How: "exited with status 2"}
	for want, crashes := range map[string][]harness.Crash{
		"no-crash is held": {{Node: 1, DiskError: "EIO"}},
		"no-crash is broken: n1 exited with status 2, and n1 exited with status 2": {crash, crash},
	} {
		c, _ := consoleAfter(t, crashes...)
		require.NoError(t, c.perform(t.Context(), "check no-crash"))
		require.Contains(t, c.Out.(*strings.Builder).String(), want)
	}
}

// lateWorld records a crash only after it was first asked for one. Its clock stands still.
type lateWorld struct {
	stoppedWorld
	asked bool
}

func (w *lateWorld) Crashes(context.Context) (crashes []harness.Crash, _ error) {
	if w.asked {
		crashes = []harness.Crash{{Node: 1}}
	}
	w.asked = true
	return crashes, nil
}

func TestCrashThatTheLastOperationCausesIsAwaited(t *testing.T) {
	c, _ := newConsole(t)
	c.cluster.world = new(lateWorld)
	c.journal = journal{{f: "write", key: "k", err: errors.New("EOF")}}

	verdict, reason := c.checkCrashes(t.Context())
	require.Equal(t, checkers.Broken, verdict, reason)
}

func TestCrashDuringAMembershipChangeIsNoDeparture(t *testing.T) {
	for _, test := range []struct {
		line           string
		crashes        []harness.Crash
		down, departed []int
	}{
		{"leave n0", nil, []int{0}, []int{0}},
		{"leave n0", []harness.Crash{{Node: 1, At: history.Never}}, []int{0, 1}, []int{0}},
		{"leave n0", nil, []int{0, 1}, nil},
		{"join", nil, []int{1}, nil},
	} {
		c, w := consoleAfter(t)
		w.down = nil
		require.NoError(t, c.perform(t.Context(), test.line))

		w.down = test.down
		w.crashes = test.crashes
		for len(c.pending) > 0 {
			c.finishStep(t.Context(), nil)
		}
		require.Equal(t, test.departed, c.cluster.departed, "%s with %v down", test.line, test.down)
	}
}

// consoleWith returns a console whose nodes are running.
func consoleWith(t *testing.T, system harness.System) *Console {
	c, _ := newConsole(t)
	c.Spec = experiment.Default(simstore.Subject(), experiment.Sim)
	c.cluster.world = new(runningWorld)
	c.cluster.system = system
	return c
}

// inspectFunc is a system whose nodes hold what a function returns for a key.
type inspectFunc struct {
	harness.System
	texts func(key string) []string
}

func (s inspectFunc) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	return fixedReplicas{texts: s.texts(keys[0])}.Inspect(ctx, w, node, keys)
}

func TestConvergenceAfterAnotherClient(t *testing.T) {
	request := func(line string) []byte { return []byte(line + " HTTP/1.1\r\nHost: n0\r\n\r\n") }

	for name, test := range map[string]struct {
		request string
		goesOn  bool
		want    checkers.Verdict
	}{
		"read":           {"GET /v1/kv/differs", false, checkers.Held},
		"replicated":     {"PUT /v1/kv/agrees", false, checkers.Held},
		"not replicated": {"PUT /v1/kv/differs", false, checkers.Broken},
		"unknown key":    {"POST /set", false, checkers.Unknown},
		"still writing":  {"PUT /v1/kv/differs", true, checkers.Unknown},
	} {
		var c *Console
		c = consoleWith(t, inspectFunc{texts: func(key string) []string {
			if test.goesOn {
				c.cluster.others.observe(request(test.request))
			}
			if key == "differs" {
				return []string{"a", "b"}
			}
			return []string{"a", "a"}
		}})
		c.journal = journal{{f: "write", key: "typed"}}
		c.cluster.others.observe(request(test.request))

		verdict, reason := c.checkConvergence(t.Context())
		require.Equal(t, test.want, verdict, "%s: %s", name, reason)
	}
}

func TestKeysAndValuesKeepTheirText(t *testing.T) {
	for line, want := range map[string][2]string{
		`put n0 "my key" v`:          {"my key", "v"},
		`put  n0  k  "a  b"`:         {"k", "a  b"},
		`put n0 it's a  'b' c`:       {"it's", "a  'b' c"},
		`put n0 'a"b' {"x": "y\n" }`: {`a"b`, `{"x": "y\n" }`},
	} {
		c, _ := newConsole(t)
		require.NoError(t, c.perform(t.Context(), line))
		require.Equal(t, want, [2]string{c.journal[0].key, c.journal[0].input})
	}
}

func TestAnInterruptedScriptDoesNotPass(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	c, _ := newConsole(t)
	c.verdict = checkers.Held
	_, err := c.conclude(ctx, false)
	require.NoError(t, err, "a person may end with Ctrl-C")

	c.Echo = true
	_, err = c.conclude(ctx, false)
	require.ErrorIs(t, err, context.Canceled)

	c.verdict = checkers.Broken
	verdict, err := c.conclude(ctx, false)
	require.NoError(t, err)
	require.Equal(t, checkers.Broken, verdict)
}

func TestASingleNodeCannotBeIsolated(t *testing.T) {
	c, _ := newConsole(t)
	delete(c.cluster.relays, 1)
	require.ErrorContains(t, c.perform(t.Context(), "isolate n0"), "only one node")
}

func FuzzPerform(f *testing.F) {
	for _, k := range commands() {
		f.Add(k.name() + " n0 k \x1b[2J")
		f.Add(k.name())
	}

	c, out := newConsole(f)
	f.Fuzz(func(t *testing.T, line string) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel() // It ends a sleep.

		out.Reset()
		c.complain(c.perform(ctx, line))
		require.NotContains(t, out.String(), "\x1b")
	})
}
