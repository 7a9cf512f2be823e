package experiment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/run/clientcheck"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/subject"
)

// clientUse identifies the runs that share one client check.
type clientUse struct {
	subject                 *subject.Subject
	world, setting, release string
	plan                    clientcheck.Plan
}

// clientLog has the results of a campaign's client checks. It is safe for concurrent use.
type clientLog struct{ results sync.Map }

func (l *clientLog) of(use clientUse) *clientResult {
	result, _ := l.results.LoadOrStore(use, new(clientResult))
	return result.(*clientResult)
}

type clientResult struct {
	mu      sync.Mutex
	done    bool
	mistake error

	connectionLimit atomic.Int64                  // see clientcheck.Check
	warmUp          atomic.Int64                  // likewise
	crash           atomic.Pointer[harness.Crash] // the first in a separate world of the check
}

// once calls check unless it has been completed before, and returns the client's mistake, if any. It ignores other
// errors, which the run itself encounters and reports.
func (c *clientResult) once(ctx context.Context, check func() error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.done {
		return c.mistake
	}
	err := check()
	if ctx.Err() != nil {
		return nil
	}
	c.done = true
	if errors.Is(err, clientcheck.ErrClient) {
		c.mistake = err
	}
	return c.mistake
}

// known returns the mistake that an earlier check has found, or nil.
func (c *clientResult) known() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mistake
}

// clientPlan returns the operations to check, if the workload has any that can be checked safely.
func (r *Run) clientPlan() (plan clientcheck.Plan, ok bool) {
	w, err := r.makeWorkload()
	if err != nil || r.workload.NeedsWatch {
		return plan, false
	}
	if r.workload.NeedsTxn {
		return clientcheck.TxnPlan(w.Generator, r.spec.Clients)
	}
	if layered := w.Over(nil) != nil; layered {
		return clientcheck.LayeredPlan(r.emulation() == rundir.EmulatedWithCAS), true
	}

	plan, ok = clientcheck.NativePlan(r.workload.Kinds, w.Type)
	switch of := r.spec.Subject; {
	case plan.Change == history.Write && of.Deletes && of.ExplicitDeletes && !of.OptionalDeletes:
		plan.Removal = history.Delete
	case w.Type == harness.TypeSet && r.setting.SetRemovals:
		plan.Removal = history.Remove
	case w.Type == harness.TypeCounter:
		plan.AddsOne = r.setting.Amounts == subject.AmountsOne
	}
	return plan, ok
}

// clientResult returns the result of the check that the run shares, and its plan. It returns nil if there is no check.
func (r *Run) clientResult() (*clientResult, clientcheck.Plan) {
	s := &r.spec
	if s.clientChecks == nil || r.world.StateMachines || r.lacksClients() {
		return nil, clientcheck.Plan{}
	}
	plan, ok := r.clientPlan()
	if !ok {
		return nil, plan
	}
	return s.clientChecks.of(clientUse{s.Subject, s.World, s.Setting, s.Release, plan}), plan
}

// connectionLimit returns a function that yields the run's limit of connections: the stored one, or else the one that
// the client check has found so far.
func (r *Run) connectionLimit() func() int {
	result, _ := r.clientResult()
	return func() int {
		if r.spec.ConnectionLimit > 0 || result == nil {
			return r.spec.ConnectionLimit
		}
		return int(result.connectionLimit.Load())
	}
}

// exceeds reports whether the run may need more connections to one node than a limit, of which 0 is none. Redirects
// can lead all clients to that node, and the other nodes may use the same port.
func (r *Run) exceeds(limit int) bool {
	const observers = 4 // the checks of readiness, of the leader, of the replicas and of invariants
	return limit > 0 && r.spec.Clients+r.spec.Nodes+observers > limit
}

// warmUp returns how long the run waits before its load: the stored time, or else the one that the client check has found.
func (r *Run) warmUp() time.Duration {
	result, _ := r.clientResult()
	if r.spec.WarmUp > 0 || result == nil {
		return r.spec.WarmUp
	}
	return time.Duration(result.warmUp.Load())
}

// afterWarmUp delays a preflight, which may be nil. A store may report that it is ready before it has a leader, and the
// first faults of a short run would then find no data.
func afterWarmUp(wait time.Duration, preflight harness.Preflight) harness.Preflight {
	if wait == 0 {
		return preflight
	}

	return func(ctx context.Context, w harness.World, nodes []int) error {
		if err := w.Sleep(ctx, wait); err != nil || preflight == nil {
			return err
		}
		return preflight(ctx, w, nodes)
	}
}

// checkClient checks the client once per campaign. A real run does so on its own cluster, with the returned function.
// Programs are checked at once in a separate world, because any request would change the history of a seed.
func (r *Run) checkClient(ctx context.Context, test *harness.Test, o *Options) (harness.Preflight, error) {
	s := &r.spec
	result, plan := r.clientResult()
	if result == nil || o.Calls != nil {
		return nil, nil
	}
	check := &clientcheck.Check{Plan: plan, System: r.deployed.System, Keys: test.Workload.Keys, OpTimeout: s.OpTimeout}
	check.MustServe = slices.Contains(r.claims, checkers.Recovers) && r.deployed.Expect(checkers.Recovers).Holds
	check.ServeWithin = s.RecoverWithin + s.Duration()
	check.Compares = slices.Contains(r.claims, checkers.Converges) || r.setting.Default().Expect(checkers.Converges).Holds

	once := func(ctx context.Context, run func() error) error {
		err := result.once(ctx, func() error {
			err := run()
			result.connectionLimit.Store(int64(check.ConnectionLimit))
			result.warmUp.Store(int64(check.WarmUp))
			return s.withLine(err)
		})
		if err == nil && ctx.Err() == nil && check.Doubt != nil && o.Logf != nil {
			o.Logf("%v", check.Doubt)
		}
		return err
	}
	if r.world.Compiled {
		check.System, check.Disposable = linked.Program.Clients(check.System), true
		return nil, once(ctx, func() error { return r.checkSeparately(ctx, check, result, o) })
	}
	return func(ctx context.Context, w harness.World, nodes []int) error {
		err := once(ctx, func() error {
			if err := check.Run(ctx, w, nodes); err != nil {
				return err
			}
			return check.Finish(ctx)
		})
		return cmp.Or(err, check.Doubt)
	}, result.known()
}

// withLine puts the line of a wrong request in the subject file before its error.
func (s *Spec) withLine(err error) error {
	if request, ok := errors.AsType[*clientcheck.RequestError](err); ok {
		if place := s.Subject.LineOf(s.Setting, request.Key); place != "" {
			return fmt.Errorf("%s: %w", place, err)
		}
	}
	return err
}

// checkSeparately starts the run's programs without faults, and performs only the check.
func (r *Run) checkSeparately(ctx context.Context, check *clientcheck.Check, result *clientResult, o *Options) error {
	healthy := *r
	healthy.schedule = nil
	test, err := healthy.harnessTest()
	if err != nil {
		return err
	}
	start := startOptions{Options: Options{Clients: o.Clients}}
	if o.Cover != nil { // selects the programs that are already built
		start.Cover = new(instrument.Cover)
	}
	_, err = trial.Run(ctx, test, trial.Options{
		Start: func(ctx context.Context) (harness.World, error) { return r.world.start(&healthy, ctx, start) },
		Preflight: func(ctx context.Context, w harness.World, nodes []int) error {
			err := check.Run(ctx, w, nodes)
			if crashes, _ := w.Crashes(ctx); len(crashes) > 0 { // A simulator always knows them.
				result.crash.Store(&crashes[0])
			}
			if err == nil {
				err = check.Finish(ctx)
			}
			return cmp.Or(err, errors.New("the run ends after the client check"))
		},
	})
	return err
}

// crashedInCheck returns an error if the client check has crashed a node. No run may send the same requests, so only one
// that has a violation of its own can stand in for that report.
func (r *Run) crashedInCheck(out *trial.Outcome) error {
	result, _ := r.clientResult()
	if result == nil || out.Verdict == checkers.Broken {
		return nil
	}

	c := result.crash.Load()
	if c == nil {
		return nil
	}
	return fmt.Errorf("node %d %s while assay checked the client and counted the connections that it serves, "+
		"without any fault; its log ends with:\n%s", c.Node, c.How, c.Log)
}

// misdirected returns an error if dead nodes answered in a run without a violation. An unknown verdict would not be
// enough, because a campaign would accept the runs in which no such node was killed.
func (r *Run) misdirected(ctx context.Context, out *trial.Outcome, o *Options) error {
	answers := out.Run.Account.DeadAnswers
	if len(answers) == 0 || out.Verdict == checkers.Broken {
		return nil
	}
	inspected := slices.ContainsFunc(answers, func(d harness.DeadAnswer) bool { return d.Inspections > 0 })
	if !inspected {
		if reached, err := r.reaches(ctx, answers[0].Node, o); reached {
			return err // The client is correct, and this run is only undecided.
		}
	}
	return cmp.Or(ctx.Err(), fmt.Errorf("%w: %v", clientcheck.ErrClient, answers[0]))
}

// reaches reports whether the clients use a node in a separate run that has many keys and stops only that node.
// A client that routes by key appears to ignore a node that owns none of the few keys in use.
// It returns an error if that run breaks a promise.
func (r *Run) reaches(ctx context.Context, node int, o *Options) (bool, error) {
	const keysPerNode = 10
	s := r.spec
	if s.scripted() || o.player != nil {
		return false, nil
	}
	kind := "pause"
	if slices.ContainsFunc(r.faults, func(f nemesis.Spec) bool { return f.Traits().Any(harness.Kills) }) {
		kind = "kill"
	}
	s.Nemesis = fmt.Sprintf("%s:n%d@0s-%v", kind, node, s.During/2)
	s.Schedule = nil
	s.Keys = max(s.Keys, keysPerNode*s.Nodes)
	s.ColdKeys = false
	s.Skew = 0
	probe, err := s.Resolve()
	if err != nil {
		return false, nil
	}
	out, err := probe.executeOnce(ctx, Options{Clients: o.Clients, Counted: o.Counted || o.Cover != nil})
	if err != nil || len(out.Run.Account.DeadAnswers) > 0 {
		return false, nil
	}

	for _, result := range out.Results {
		if result.Verdict == checkers.Broken && probe.deployed.Expect(result.Claim).Holds {
			return true, fmt.Errorf("a check of the client with --keys %d --nemesis %s broke %s: %s",
				s.Keys, s.Nemesis, result.Claim, result.Reason)
		}
	}
	return true, nil
}
