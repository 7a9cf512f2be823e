package experiment_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

const forever = 1000 * time.Hour

// slowness describes a correct register store that is slow in the ways of real systems.
type slowness struct {
	start    time.Duration // from the first boot until a node is ready
	rejoin   time.Duration // from a restart until the node is ready
	election time.Duration // from any restart until any node serves; Ready does not show it
	readOnly time.Duration // from any restart until a transaction that writes can commit
	relapse  time.Duration // from a restart until that node stops serving for good
	hangs    bool          // calls that cannot be served yet time out, and are not refused
	needsAll bool          // a node is ready only while it reaches all others
	unready  bool          // a restarted node serves, but never reports that it is ready
	lag      time.Duration // from the last write until the replica of node 2 has it
	// A connection is dead for good after its node has restarted, or after so many calls.
	diesAtRestart bool
	diesAfter     int
}

// slowStore is the state of one run.
type slowStore struct {
	slowness
	world     *sim.World
	restarted map[int]int64
	data      map[string]history.Value
	lists     map[string]history.List
	written   int64
}

type echoNode struct{ sim.Host }

func (n echoNode) Request(id uint64, _ any) {
	n.Send((n.ID()+1)%n.Nodes(), 0) // traffic for partitions to drop
	n.Send((n.ID()+2)%n.Nodes(), 0)
	n.Reply(id, nil)
}
func (echoNode) Receive(int, any) {}
func (echoNode) Wake()            {}
func (echoNode) Synced(uint64)    {}

func (*slowStore) Name() string { return "slow" }

func (s *slowStore) Boot(h sim.Host) (sim.Node, error) {
	if s.world != nil {
		s.restarted[h.ID()] = s.world.Now()
	}
	return echoNode{h}, nil
}

func (s *slowStore) started(node int) error {
	at, again := s.restarted[node]
	if now := s.world.Now(); now < int64(s.start) || again && now < at+int64(s.rejoin) {
		return harness.Definite(errors.New("starting"))
	}
	return nil
}

func (s *slowStore) Serves(ctx context.Context, w *sim.World, node int) error {
	if s.world = w; s.needsAll {
		reached, err := w.Probe(ctx, []harness.Link{{From: 0, To: 1}, {From: 1, To: 2}, {From: 2, To: 0}})
		if err != nil || slices.Contains(reached, false) {
			return errors.New("no quorum")
		}
	}
	if _, again := s.restarted[node]; again && s.unready {
		return errors.New("unready")
	}
	return s.started(node)
}

func (s *slowStore) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	s.world = w.(*sim.World)
	return &slowClient{slowStore: s, node: node, epoch: s.restarted[node]}, nil
}

func (s *slowStore) Inspect(_ context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	row := make([]harness.Replica, len(keys))
	for i, key := range keys {
		if node != 2 || w.Now() >= s.written+int64(s.lag) {
			row[i].Value, row[i].Present = s.data[key]
		}
	}
	return row, nil
}

type slowClient struct {
	*slowStore
	node, calls int
	epoch       int64
}

func (*slowClient) Close() error { return nil }

// reach takes a call to the node, and returns nil if the node serves it.
func (c *slowClient) reach(ctx context.Context) error {
	if c.calls++; c.diesAtRestart && c.epoch != c.restarted[c.node] || c.diesAfter > 0 && c.calls > c.diesAfter {
		return harness.Definite(errors.New("no connection"))
	}
	if _, err := c.world.Call(ctx, c.node, nil); err != nil {
		return harness.Definite(err)
	}
	if err := c.outage(ctx, c.election); err != nil {
		return err
	}
	if at, again := c.restarted[c.node]; again && c.relapse > 0 && c.world.Now() > at+int64(c.relapse) {
		return c.outage(ctx, forever)
	}
	return c.started(c.node)
}

// outage fails a call for some time after any restart.
func (c *slowClient) outage(ctx context.Context, length time.Duration) error {
	for _, at := range c.restarted {
		switch {
		case c.world.Now() >= at+int64(length):
		case c.hangs:
			return c.world.Sleep(ctx, time.Hour)
		default:
			return harness.Definite(errors.New("no leader"))
		}
	}
	return nil
}

func (c *slowClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	if err := c.reach(ctx); err != nil {
		return err
	}
	if op.F == history.Write {
		c.data[key], c.written = op.Arg, c.world.Now()
	} else {
		op.Out = cmp.Or(c.data[key], history.Nil)
	}
	return nil
}

func (c *slowClient) Transact(ctx context.Context, txn []harness.Mop) error {
	if err := c.reach(ctx); err != nil {
		return err
	}
	if slices.ContainsFunc(txn, func(m harness.Mop) bool { return m.F == history.Append }) {
		if err := c.outage(ctx, c.readOnly); err != nil {
			return err
		}
	}
	for i, m := range txn {
		if m.F == history.Append {
			c.lists[m.Key] = append(c.lists[m.Key], m.Value)
		} else {
			txn[i].List = slices.Clone(c.lists[m.Key])
		}
	}
	return nil
}

func (how slowness) subject() *subject.Subject {
	return &subject.Subject{Name: "slow", Workloads: []string{"register", "txn-append"}, Settings: []subject.Setting{{
		Name: "only",
		Deploy: func(d subject.Deployment) subject.Deployed {
			plain := subject.Setting{
				System:   &slowStore{slowness: how, restarted: map[int]int64{}, data: map[string]history.Value{}, lists: map[string]history.List{}},
				Survives: func(int) int { return 1 },
				Promises: []subject.Promise{{Claim: checkers.Recovers}, {Claim: checkers.Converges}},
			}
			return plain.In(d)
		},
	}}}
}

// spec is a run of 8 s, of which 2 s are left for recovery.
func (how slowness) spec(t *testing.T, flags string) experiment.Spec {
	s := experiment.Default(how.subject(), experiment.Sim)
	s.Setting, s.Seed, s.Rate = "only", 1, 300
	s.SetDuration(8 * time.Second)
	require.NoError(t, flagsOf(&s).Parse(strings.Fields(flags)))
	return s
}

func (how slowness) run(t *testing.T, flags string) *trial.Outcome {
	out, err := experiment.Execute(t.Context(), how.spec(t, flags), experiment.Options{})
	require.NoError(t, err)
	return out
}

func phaseLength(out *trial.Outcome, i int) time.Duration {
	p := out.Run.History.Phases[i]
	return time.Duration(p.End - p.Start)
}

const lateKill = "--nemesis kill:one@4s-5s "

func TestRecoveryWaitsForAnElection(t *testing.T) {
	for _, hangs := range []bool{false, true} {
		how := slowness{election: 20 * time.Second, hangs: hangs}
		out := how.run(t, lateKill)
		require.Equal(t, checkers.Held, out.Verdict, out.Story())
		require.InDelta(t, 22, phaseLength(out, 2).Seconds(), 1.5, "the phase ends soon after the system serves")

		r := how.run(t, lateKill+"--recover-within 10s").Result(checkers.Recovers)
		require.Equal(t, checkers.Broken, r.Verdict, r.Reason)
		require.Contains(t, r.Reason, "within 10 s after healing")

		r = how.run(t, lateKill+"--recover-within 10s --max-ops 1650").Result(checkers.Recovers)
		require.Equal(t, checkers.Unknown, r.Verdict, "the clients stopped before the bound: %s", r.Reason)
	}
	require.InDelta(t, 2, phaseLength(slowness{}.run(t, lateKill), 2).Seconds(), 0.01, "nothing waits for a fast system")
}

func TestRecoveryWaitsForACommit(t *testing.T) {
	const flags = lateKill + "--workload txn-append --claims recovers "
	for _, hangs := range []bool{false, true} {
		out := slowness{readOnly: 20 * time.Second, hangs: hangs}.run(t, flags)
		require.Equal(t, checkers.Held, out.Verdict, out.Story())
		require.Less(t, phaseLength(out, 2), 25*time.Second, "the phase ends soon after the first commit")

		for _, load := range []string{"", "--rate 5"} {
			r := slowness{readOnly: forever, hangs: hangs}.run(t, flags+load).Result(checkers.Recovers)
			require.Equal(t, checkers.Broken, r.Verdict, r.Reason)
			require.Contains(t, r.Reason, "no writing txn at any node")
		}
	}
}

func TestARelapseBreaksRecovers(t *testing.T) {
	out := slowness{relapse: time.Second}.run(t, lateKill)
	require.Equal(t, checkers.Broken, out.Result(checkers.Recovers).Verdict, out.Story())
}

func TestTotalStallBreaksRecovers(t *testing.T) {
	for _, flags := range []string{"", "--clients 2", "--move-every 10", "--op-timeout 30s", "--rate 5"} {
		for _, hangs := range []bool{false, true} {
			out := slowness{election: forever, hangs: hangs}.run(t, "--nemesis kill:one@1s-2s "+flags)
			require.Equal(t, checkers.Broken, out.Result(checkers.Recovers).Verdict, "%s\n%s", flags, out.Story())
			require.GreaterOrEqual(t, phaseLength(out, 2), harness.DefaultRecoverWithin)
			require.Less(t, len(out.Run.History.Ops), 8*300+30*int(phaseLength(out, 2).Seconds()), "a long wait adds few operations")
		}
	}
}

func TestHuntsOfSlowSystems(t *testing.T) {
	testsize.Long(t)
	for how, want := range map[slowness]int{
		{election: 6 * time.Second, rejoin: time.Second}: results.ExitHeld,
		{election: forever, hangs: true}:                 results.ExitBroken,
		{rejoin: forever}:                                results.ExitBroken,
	} {
		c := hunt.Usual(how.subject(), experiment.Sim)
		c.Base.Setting, c.Base.Nemesis, c.Seeds = "only", "kill", 10
		r, err := hunt.Run(t.Context(), c)
		require.NoError(t, err)
		require.Equal(t, want, r.ExitStatus(), "%+v: %+v", how, r.Total())
		for _, f := range r.Total().Failures {
			require.Equal(t, checkers.Recovers, f.Claim)
			require.Equal(t, harness.DefaultRecoverWithin, f.Test.RecoverWithin, "the failure can be run again")
		}
	}
}

func TestShrunkRunKeepsTheBound(t *testing.T) {
	s := slowness{election: forever}.spec(t, lateKill+"--recover-within 4s --rate 50")
	small, err := experiment.Shrink(t.Context(), s, checkers.Recovers, experiment.ShrinkOptions{Time: time.Minute, Seeds: 1})
	require.NoError(t, err)
	out, err := small.Run(t.Context(), experiment.Options{})
	require.NoError(t, err)
	h := out.Run.History
	require.Greater(t, time.Duration(h.Ops[len(h.Ops)-1].Return-h.Phases[2].Start), 3600*time.Millisecond)
}

func TestDeadConnectionsAreReplaced(t *testing.T) {
	for _, how := range []slowness{{diesAtRestart: true}, {diesAfter: 200}} {
		for _, workload := range []string{"register", "txn-append"} {
			r := how.run(t, lateKill+"--workload "+workload).Result(checkers.Recovers)
			require.Equal(t, checkers.Held, r.Verdict, "%+v, %s: %s", how, workload, r.Reason)
		}
	}
}

func TestFaultsWaitForReadiness(t *testing.T) {
	const rejoin = 90 * time.Second // longer than the bound of recovers
	for _, faults := range []string{"kill:one@3x", "kill@3x,pause,survivable", "kill:one@2x,partition@after=kill,faulty=1"} {
		out := slowness{rejoin: rejoin}.run(t, "--nemesis "+faults)
		require.Equal(t, checkers.Held, out.Verdict, out.Story())
		require.Len(t, out.Severity().Faulty, 1, faults)
		a, h := out.Run.Account, out.Run.History
		require.Len(t, h.Faults, len(a.Planned), "every planned fault happens")
		require.GreaterOrEqual(t, len(a.Rejoins), 2)
		for _, j := range a.Rejoins {
			require.InDelta(t, rejoin, j.To-j.From, float64(100*time.Millisecond))
			require.LessOrEqual(t, j.To, h.Phases[2].Start, "recovery begins when no node is faulty")
			for _, f := range h.Faults {
				require.False(t, j.From <= f.Start && f.Start < j.To, "%s began while node %d was not ready", f.Kind, j.Node)
			}
		}
	}
}

// A fault that is meant to hit a node that catches up does not wait, and the run says so.
func TestRejoiningNodeCountsAsFaulty(t *testing.T) {
	most := 0
	for _, seed := range []string{"1", "2", "3", "4"} {
		flags := "--nemesis kill:one@1x,pause:one@after=kill --seed " + seed
		require.Len(t, slowness{}.run(t, flags).Severity().Faulty, 1)
		most = max(most, len(slowness{rejoin: 3 * time.Second}.run(t, flags).Severity().Faulty))
	}
	require.Equal(t, 2, most)
}

func TestReadinessThatNeedsAnotherFaultHealed(t *testing.T) {
	out := slowness{needsAll: true}.run(t, "--nemesis partition:majority@0s-4s,kill:one@500ms-1s,pause:one@2s-3s --start-timeout 1s")
	require.Equal(t, checkers.Held, out.Verdict, out.Story())
	faults := out.Run.History.Faults
	require.Len(t, faults, 3)
	require.Greater(t, out.Run.Account.Rejoins[0].To, faults[0].End, "the timeout does not run during the partition")
	require.Greater(t, faults[2].Start, out.Run.Account.Rejoins[0].To)
}

func TestNodeThatNeverBecomesReady(t *testing.T) {
	out := slowness{rejoin: forever}.run(t, "--nemesis kill:one@3x,survivable --start-timeout 20s --recover-within 5s")
	r := out.Result(checkers.Recovers)
	require.Equal(t, checkers.Broken, r.Verdict, out.Story())
	require.Contains(t, r.Reason, "was not ready within 20 s (--start-timeout)")
	require.Len(t, out.Run.History.Faults, 1, "a second fault would exceed the budget")
	require.Less(t, time.Duration(out.Run.History.End()), 30*time.Second)
}

func TestNodeThatServesButNeverReportsReady(t *testing.T) {
	r := slowness{unready: true}.run(t, "--nemesis kill:one@3x --start-timeout 5s").Result(checkers.Recovers)
	require.Equal(t, checkers.Unknown, r.Verdict, r.Reason)
	require.True(t, r.Unexplained, "no campaign may hold")
	require.Contains(t, r.Reason, "was not ready within 5 s (--start-timeout)")
}

func TestSlowFirstStart(t *testing.T) {
	how := slowness{start: 2 * time.Minute}
	require.Equal(t, checkers.Held, how.run(t, lateKill).Verdict)
	_, err := experiment.Execute(t.Context(), how.spec(t, lateKill+"--start-timeout 1m"), experiment.Options{})
	require.ErrorContains(t, err, "(--start-timeout): starting")
}

func TestConvergenceGetsTheRecoveryBound(t *testing.T) {
	how := slowness{lag: 20 * time.Second}
	out := how.run(t, "")
	require.Equal(t, checkers.Held, out.Result(checkers.Converges).Verdict)
	require.Less(t, out.Run.Settled, 25*time.Second)
	require.Equal(t, checkers.Broken, how.run(t, "--settle 5s").Result(checkers.Converges).Verdict)
}

func TestTimeBoundsAreStored(t *testing.T) {
	how := slowness{election: 3 * time.Second, rejoin: time.Second, diesAtRestart: true}
	s := how.spec(t, lateKill)
	s.Subject.Settings[0].RecoverWithin, s.Subject.Settings[0].StartTimeout = 7*time.Second, 9*time.Second
	require.NotContains(t, strings.Join(s.Command(), " "), "--recover-within", "the setting implies it")
	s.StartTimeout = 11 * time.Second
	require.Contains(t, strings.Join(s.Command(), " "), "--start-timeout 11s")
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)

	text, err := json.Marshal(out.Record())
	require.NoError(t, err)
	var stored results.Test
	require.NoError(t, json.Unmarshal(text, &stored))
	require.Equal(t, []time.Duration{7 * time.Second, 11 * time.Second, 7 * time.Second}, []time.Duration{stored.RecoverWithin, stored.StartTimeout, stored.Settle})
	execute := func(s experiment.Spec, err error) *trial.Outcome {
		require.NoError(t, err)
		again, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		return again
	}
	of := []*subject.Subject{how.subject()}
	require.Equal(t, out.Hash, execute(experiment.FromRecord(stored, of)).Hash)

	stored.RecoverWithin, stored.StartTimeout = 0, 0 // as an earlier version stored it
	old := execute(experiment.FromRecord(stored, of))
	require.Empty(t, old.Run.Account.Rejoins)
	require.InDelta(t, 2, phaseLength(old, 2).Seconds(), 0.01)
	require.Equal(t, checkers.Unknown, old.Result(checkers.Recovers).Verdict)
	require.Zero(t, old.Record().RecoverWithin)
	require.Equal(t, checkers.Held, execute(experiment.FromFailure(stored, of[0])).Verdict, "a regression case gets the present bounds")
}
