package experiment_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// plannedOutage is a system that fails the selected operations between two times. It stores no values.
type plannedOutage struct {
	fixedLeader
	from, to time.Duration
	selects  func(node int, key string, f history.F) bool
	hangs    bool
}

func (p plannedOutage) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return outageClient{p, w.(*sim.World), node}, nil
}

type outageClient struct {
	plannedOutage
	w    *sim.World
	node int
}

func (outageClient) Close() error { return nil }

func (c outageClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	now := time.Duration(c.w.Now())
	if now < c.from || now >= c.to || !c.selects(c.node, key, op.F) {
		_, err := c.w.Call(ctx, c.node, nil)
		return err
	}
	if c.hangs {
		return c.w.Sleep(ctx, time.Hour)
	}
	return harness.Definite(errors.New("unavailable"))
}

// spec returns a run whose fault phase lasts from 1 s to 6 s, and whose load is planned to end at 8 s.
func (p plannedOutage) spec(faults string) experiment.Spec {
	of := &subject.Subject{Name: "outage", Settings: []subject.Setting{{Name: "outage", System: p}}}
	s := experiment.Default(of, experiment.Sim)
	s.Setting = "outage"
	s.Nemesis = faults
	s.Nodes = 3
	s.Seed = 1
	s.Rate = 200
	s.Claims = []checkers.Claim{checkers.Recovers}
	s.RecoverWithin = 10 * time.Second
	s.SetDuration(8 * time.Second)
	return s
}

func TestOutageBreaksRecoversOnlyIfItReachesTheLimit(t *testing.T) {
	const kill = "kill:n1@0s-1s"
	everything := func(int, string, history.F) bool { return true }
	writesAtOneNode := func(node int, _ string, f history.F) bool { return node == 1 && f == history.Write }
	writesOfOneKey := func(_ int, key string, f history.F) bool { return key == "r5" && f == history.Write }
	firstKey := func(_ int, key string, _ history.F) bool { return key == "r0" }

	for name, c := range map[string]struct {
		faults      string
		selects     func(int, string, history.F) bool
		from        time.Duration
		short, long time.Duration // when it ends
	}{
		"before the recovery phase": {kill, everything, 2 * time.Second, 10 * time.Second, 15 * time.Second},
		"while a step waits":        {kill + "@then=serving", everything, 2 * time.Second, 10 * time.Second, 19 * time.Second},
		"in the last moments":       {kill, writesAtOneNode, 7900 * time.Millisecond, 15 * time.Second, time.Hour},
		"without faults":            {"none", writesAtOneNode, 7900 * time.Millisecond, 15 * time.Second, time.Hour},
		"of one key":                {kill, writesOfOneKey, 2 * time.Second, 10 * time.Second, time.Hour},
		"of a key that was left":    {kill, firstKey, 7 * time.Second, 15 * time.Second, time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			for to, want := range map[time.Duration]checkers.Verdict{c.short: checkers.Held, c.long: checkers.Broken} {
				for _, hangs := range []bool{false, true} {
					system := plannedOutage{from: c.from, to: to, selects: c.selects, hangs: hangs}
					got := outcomeOf(t, system.spec(c.faults)).Result(checkers.Recovers)
					require.Equal(t, want, got.Verdict, "until %v, hanging %v: %s", to, hangs, got.Reason)
				}
			}
		})
	}
}

func TestStepCountsOnlyWithAllItsWrites(t *testing.T) {
	slow := plannedOutage{}.spec("kill:n1@0s-1s@then=230-writes")
	slow.Rate = 40
	complete := outcomeOf(t, slow)
	require.Equal(t, checkers.Held, complete.Verdict, complete.Story())

	record := complete.Record()
	record.FullWaits = false
	earlier, err := experiment.FromRecord(record, []*subject.Subject{slow.Subject})
	require.NoError(t, err)
	require.Less(t, len(outcomeOf(t, earlier).Run.History.Ops), len(complete.Run.History.Ops))

	slow.Nemesis = "kill:n1@0s-1s@then=9000-writes"
	incomplete := outcomeOf(t, slow)
	require.Equal(t, checkers.Unknown, incomplete.Verdict)
	require.Contains(t, incomplete.Run.Account.MissedStep, "of 9000 writes")
}
