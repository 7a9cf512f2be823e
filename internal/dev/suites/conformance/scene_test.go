package conformance

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
	"github.com/assay-chaos/assay/nemesis"
)

const (
	// patience bounds the wait for what must happen, and virtualPatience does so in virtual time.
	patience        = time.Minute
	virtualPatience = 10 * time.Second
	// quiet is how long it is watched that something does not happen.
	quiet = 200 * time.Millisecond
	// prompt is more than the fastest datagram or sync takes while all is healthy, and no more than
	// the least delay that a fault is drawn with.
	prompt = 20 * time.Millisecond
	// forever is a lease that outlasts every test.
	forever = time.Hour
)

// A scene is a cluster of witnesses under test. Its methods fail the test.
type scene struct {
	require.TestingT
	ctx      context.Context
	world    harness.World
	patience time.Duration
	members  []int
	limits   string // of each process, at the start
	bursts   int    // so far
}

// stage starts a cluster that can undergo some faults.
func (a arm) stage(t *testing.T, nodes int, seed uint64, episodes []harness.Episode) *scene {
	w := a.open(t, clusterFor(nodes, seed, episodes))
	require.NoError(t, nemesis.Check(w, episodes))
	s := &scene{TestingT: t, ctx: t.Context(), world: w, patience: patience, members: upTo(nodes)}
	if w.Cooperative() {
		s.patience = virtualPatience
	}
	s.limits = string(s.tell(0, witness.Request{Op: witness.Limits}).Data)
	return s
}

// within runs f as a task of the world.
func (s *scene) within(d time.Duration, f func(ctx context.Context) error) error {
	return s.world.Await(s.ctx, func(ctx context.Context) error {
		ctx, cancel := s.world.Timeout(ctx, d)
		defer cancel()
		return f(ctx)
	})
}

func (s *scene) pass(d time.Duration) { require.NoError(s, s.world.Sleep(s.ctx, d)) }

// now returns the true time.
func (s *scene) now() time.Time {
	if s.world.Cooperative() {
		return sim.Epoch.Add(time.Duration(s.world.Now()))
	}
	return time.Now()
}

// eventually waits until f has no objection.
func (s *scene) eventually(f func() error) {
	end := s.now().Add(s.patience)
	err := f()
	for pause := 5 * time.Millisecond; err != nil && s.now().Before(end); pause = min(2*pause, time.Second) {
		s.pass(pause)
		err = f()
	}
	require.NoError(s, err, "after %v", s.patience)
}

// objects reports whether f, given little patience, would fail the test.
func (s *scene) objects(f func()) (failed bool) {
	t, patience := s.TestingT, s.patience
	s.TestingT, s.patience = objector{}, 3*time.Second
	defer func() {
		s.TestingT, s.patience = t, patience
		r := recover()
		if _, failed = r.(objector); r != nil && !failed {
			panic(r)
		}
	}()
	f()
	return false
}

// objector stands in for a test that may fail.
type objector struct{}

func (objector) Errorf(string, ...any) {}
func (o objector) FailNow()            { panic(o) }

// unless returns an objection unless all is well.
func unless(well bool, format string, args ...any) error {
	if well {
		return nil
	}
	return fmt.Errorf(format, args...)
}

// between bounds a duration from below and, in virtual time, from above.
func (s *scene) between(least, got, most time.Duration) {
	require.GreaterOrEqual(s, got, least)
	if s.world.Cooperative() {
		require.LessOrEqual(s, got, most)
	}
}

// try makes a request that need not be answered.
func (s *scene) try(d time.Duration, node int, q witness.Request) (r witness.Reply, err error) {
	err = s.within(d, func(ctx context.Context) (err error) {
		r, err = ask(ctx, s.world, node, q)
		return err
	})
	return r, err
}

// ask makes a request that must be answered.
func (s *scene) ask(node int, q witness.Request) witness.Reply {
	r, err := s.try(s.patience, node, q)
	require.NoError(s, err, "n%d: %s %s", node, q.Op, q.Name)
	return r
}

// tell makes a request that must succeed.
func (s *scene) tell(node int, q witness.Request) witness.Reply {
	r := s.ask(node, q)
	require.Empty(s, r.Err, "n%d: %s %s", node, q.Op, q.Name)
	return r
}

// await waits until a node answers.
func (s *scene) await(node int) (r witness.Reply) {
	s.eventually(func() (err error) {
		r, err = s.try(time.Second, node, look)
		return err
	})
	return r
}

// lookAtAll waits until all members answer.
func (s *scene) lookAtAll() map[int]witness.Reply {
	all := map[int]witness.Reply{}
	for _, node := range s.members {
		all[node] = s.await(node)
	}
	return all
}

// requireSilent requires that these nodes do not answer, and that the other members do.
func (s *scene) requireSilent(nodes []int) {
	for _, node := range nodes {
		_, err := s.try(quiet, node, look)
		require.Error(s, err, "n%d answers", node)
	}
	for _, node := range without(s.members, nodes) {
		s.tell(node, look)
	}
}

func (s *scene) apply(f harness.Fault, lease time.Duration) error {
	return s.within(s.patience, func(ctx context.Context) error { return f.Apply(ctx, s.world, lease) })
}

func (s *scene) heal(f harness.Fault) {
	require.NoError(s, s.within(s.patience, func(ctx context.Context) error { return f.Heal(ctx, s.world) }), "heal %s %s", f.Kind(), f)
}

// under takes a fault through its five steps, and calls feel while it is in force.
func (s *scene) under(f harness.Fault, feel func()) {
	require.NoError(s, s.apply(f, forever))
	s.prove(f.ProveApplied)
	feel()
	s.prove(f.ProveInForce)
	s.heal(f)
	s.prove(f.ProveHealed)
}

func (s *scene) prove(proof func(context.Context, harness.World) (string, error)) {
	if _, ok := s.world.(inert); ok {
		return // the witnesses are to notice by themselves
	}
	require.NoError(s, s.within(s.patience, func(ctx context.Context) error {
		_, err := proof(ctx, s.world)
		return err
	}))
}

// requireHealthy requires that the witnesses feel no fault of any kind.
func (s *scene) requireHealthy() {
	s.lookAtAll()
	s.requireTrueClocks(s.members)
	s.requireGoodLinks(s.links())
	s.requireGoodDisks(s.members)
	for _, node := range s.members {
		s.tell(node, witness.Request{Op: witness.Open, N: 64})
		require.Equal(s, s.limits, string(s.tell(node, witness.Request{Op: witness.Limits}).Data), "the limits of n%d", node)
	}
	require.Empty(s, s.world.Losses())
}
