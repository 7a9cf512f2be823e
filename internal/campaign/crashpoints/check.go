package crashpoints

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/logquote"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

// result is the outcome of starting a node on a state.
type result struct {
	served, refused bool
	suspicion       *suspicion
}

// A suspicion is a failure of a node on the bench.
type suspicion struct {
	suspected
	what string // a clause
}

// suspected is the failure that a whole run has to confirm.
type suspected struct {
	failure.Kind
	later bool // it needs more writes and a power loss, and so another kind of run
}

func suspect(claim checkers.Claim, detail, what string) *suspicion {
	return &suspicion{suspected{Kind: failure.Kind{Claim: claim, Detail: detail}}, what}
}

func (s *suspicion) Error() string { return s.what }

// bench starts the nodes of one source.
type bench struct {
	crashpoint.Bench
	source *source
	world  harness.World
	test   harness.Test
}

func (s *step) closeBench(ctx context.Context) {
	if s.bench != nil {
		_ = s.bench.world.Close(ctx) // a simulated world closes without an error
		s.bench = nil
	}
}

// check starts the node of a state, and queues the states of its recovery.
func (s *step) check(ctx context.Context, c *candidate) (result, error) {
	recovery := &crashpoint.Recording{Groups: &s.groups, Context: c.source.Context + " recovery", To: recoveryWindow}
	if c.first == nil && !c.Damaged {
		recovery.Faults = c.source.Faults
		recovery.Corrupt = false
	}
	r, err := s.onBench(ctx, c, func(ctx context.Context, n *node) error { return s.examine(ctx, n, c, recovery) })
	if err == nil && ctx.Err() == nil && r.suspicion == nil && !r.refused {
		s.enqueue(c.source, recovery, c.State)
	}
	return r, err
}

// failsIntact reports whether the node of a suspect state fails alone in the same way on an intact disk.
func (s *step) failsIntact(ctx context.Context, c *candidate, why *suspicion) (bool, error) {
	from := c.source
	if from.intact[c.Node] == nil || why.later || why.Claim == checkers.NoLostWrites {
		return false, nil
	}
	if symptom, known := from.baseline[c.Node]; known {
		return symptom == why.suspected, nil
	}
	r, err := s.onBench(ctx, &candidate{State: from.intact[c.Node], source: from}, examineIntact)
	var symptom suspected
	if r.suspicion != nil {
		symptom = r.suspicion.suspected
	}
	from.baseline[c.Node] = symptom
	return symptom == why.suspected, err
}

// onBench restores a state, and classifies the error of a test of its node.
func (s *step) onBench(
	ctx context.Context, c *candidate, examine func(context.Context, *node) error,
) (r result, err error) {
	if s.bench == nil || s.bench.source != c.source {
		s.closeBench(ctx)
		b, test, err := c.source.run.Bench(ctx, s.Options)
		if err != nil {
			return r, fmt.Errorf("starting the clients for crash points: %w", err)
		}
		s.bench = &bench{b, c.source, b.Cluster(), test}
		s.spent++
	}
	n := &node{bench: s.bench, id: c.Node}
	err = n.world.Await(ctx, func(ctx context.Context) error {
		defer n.disconnect()
		if err := n.Restore(ctx, c.State); err != nil {
			return err
		}
		return examine(ctx, n)
	})
	if s.spent += n.starts; ctx.Err() != nil {
		return r, nil
	}
	var exit *exited
	switch {
	case err == nil:
		r.served = n.verified > 0
	case errors.As(err, &exit) && c.Damaged && !harness.Unintended([]byte(exit.Log)):
		r.refused = true
	case exit != nil:
		r.suspicion = suspect(checkers.NoCrash, failure.OfCrash(exit.Crash).Detail, exit.Error())
	case !errors.As(err, &r.suspicion):
		return r, fmt.Errorf("checking the crash point %s: %w", describe(c), err)
	}
	if r.suspicion != nil {
		r.suspicion.what = redact.New(c.source.Spec.Subject.Secrets).Text(r.suspicion.what)
		r.suspicion.later = n.starts > 1
	}
	return r, nil
}

const (
	// recoveryWindow bounds the time after a start in which a crash counts as one during recovery.
	recoveryWindow = 5 * time.Second
	// loneTime is how long a node of a larger cluster must run without its peers.
	loneTime = 3 * time.Second
	// followUps is how many recoveries of one kind are followed by writes and a power loss.
	followUps = 2
	// newWrites is the number of those writes.
	newWrites = 4
)

// examine returns a [*suspicion] or an [*exited] if the node fails.
func (s *step) examine(ctx context.Context, n *node, c *candidate, recovery *crashpoint.Recording) error {
	n.Record(recovery)
	defer n.Record(nil)
	if err := n.start(ctx); err != nil {
		return err
	}
	if c.source.Spec.Nodes > 1 {
		return n.idle(ctx, loneTime)
	}
	if err := n.awaitReady(ctx); err != nil || !c.source.checksData(c.entries()) {
		return cmp.Or(err, n.idle(ctx, time.Second))
	}
	expected := c.source.writes.at(c.origin().At)
	if err := n.verify(ctx, expected); err != nil {
		return err
	}
	n.Record(nil)
	kind := fmt.Sprint(c.source.Context, c.Effect, slices.Sorted(maps.Keys(recovery.Sites)))
	s.recoveries[kind]++
	if s.recoveries[kind] > followUps || !slices.Contains(c.source.Faults.Losses, harness.LoseUnsynced) ||
		!c.source.checksData(append(c.entries(), laterLoss)) {
		return nil
	}
	return n.followUp(ctx, expected)
}

// examineIntact is examine for a state without data to verify.
func examineIntact(ctx context.Context, n *node) error {
	if err := n.start(ctx); err != nil {
		return err
	}
	if n.source.Spec.Nodes > 1 {
		return n.idle(ctx, loneTime)
	}
	if err := n.awaitReady(ctx); err != nil || n.source.writes == nil {
		return cmp.Or(err, n.idle(ctx, time.Second))
	}
	return n.invoke(ctx, n.test.Workload.Keys[0], &history.Op{F: history.Read})
}

// checksData reports whether the node must return what it had acknowledged, after some faults.
func (s *source) checksData(entries []string) bool {
	return s.writes != nil && s.Promises(entries, checkers.NoLostWrites, checkers.Linearizable)
}

// followUp writes new keys, cuts the power, and reads all keys again. A recovery may leave files that only the
// next one cannot read.
func (n *node) followUp(ctx context.Context, expected []expectation) error {
	for i := range history.Value(newWrites) {
		e := expectation{key: fmt.Sprint(n.test.Workload.Keys[0], "-", i), allowed: []history.Value{i + 1}}
		if err := n.invoke(ctx, e.key, &history.Op{F: history.Write, Arg: i + 1}); err != nil {
			return err
		}
		expected = append(expected, e)
	}
	if err := n.world.LosePower(ctx, []int{n.id}, harness.LoseUnsynced, time.Hour); err != nil {
		return err
	}
	n.disconnect()
	if err := n.start(ctx); err != nil {
		return err
	}
	if err := n.awaitReady(ctx); err != nil {
		return err
	}
	return n.verify(ctx, expected)
}

// node is the node that is being checked.
type node struct {
	*bench
	id       int
	client   harness.Client // nil: there is no connection
	starts   int
	verified int   // keys
	since    int64 // its latest start
}

// exited is the error of a node whose process has ended.
type exited struct{ harness.Crash }

func (e *exited) Error() string { return "the node " + e.How + ": " + logquote.End(e.Log, e.Fatal) }

func (n *node) start(ctx context.Context) error {
	n.starts++
	n.since = n.world.Now()
	if err := n.world.Start(ctx, n.id); err != nil {
		return cmp.Or(n.idle(ctx, time.Millisecond), err)
	}
	return nil
}

// idle waits, and then returns an error if the process has ended.
func (n *node) idle(ctx context.Context, d time.Duration) error {
	if err := n.world.Sleep(ctx, d); err != nil {
		return err
	}
	crashes, err := n.world.Crashes(ctx)
	if last := len(crashes) - 1; last >= 0 && crashes[last].At >= n.since {
		return &exited{crashes[last]}
	}
	return err
}

// retry calls try until it succeeds, the process ends, or a time has passed.
func (n *node) retry(ctx context.Context, what string, within time.Duration, try func(context.Context) error) error {
	if n.source.impatient {
		within = min(within, recoveryWindow)
	}
	end := n.world.Now() + int64(within)
	for pause := 10 * time.Millisecond; ; pause = min(2*pause, 5*time.Second) {
		limited, cancel := n.world.Timeout(ctx, max(n.test.OpTimeout, pause))
		refusal := try(limited)
		cancel()
		if refusal == nil {
			return nil
		}
		if err := n.idle(ctx, pause); err != nil {
			return err
		}
		if n.world.Now() > end {
			what = "the node " + what
			return suspect(checkers.Recovers, what, fmt.Sprintf("%s within %s: %v", what, textfmt.Span(within), refusal))
		}
	}
}

func (n *node) awaitReady(ctx context.Context) error {
	return n.retry(ctx, "was not ready", n.test.StartTimeout, func(ctx context.Context) error {
		if err := n.world.(harness.ReadyChecker).Ready(ctx, n.id); !errors.Is(err, errors.ErrUnsupported) {
			return err
		}
		return nil
	})
}

// invoke repeats an idempotent operation until it succeeds.
func (n *node) invoke(ctx context.Context, key string, op *history.Op) error {
	return n.retry(ctx, "did not serve a "+op.F.String(), n.test.RecoverWithin, func(ctx context.Context) (err error) {
		if n.client == nil {
			if n.client, err = n.test.System.Open(ctx, n.world, n.id); err != nil {
				n.client = nil
				return err
			}
		}
		op.Out, op.Node = history.Nil, int16(n.id)
		err = n.client.Invoke(harness.WithDataType(ctx, n.test.Workload.Type), key, op)
		if op.F == history.Read && errors.Is(err, harness.ErrGarbled) {
			op.Out, err = history.Garbage, nil
		}
		if err != nil {
			n.disconnect()
		}
		return err
	})
}

func (n *node) disconnect() {
	if n.client != nil {
		_ = n.client.Close() // the connection is of no further use
		n.client = nil
	}
}

// verify reads keys. A node may serve before it has replayed its log, so a wrong value is read again.
func (n *node) verify(ctx context.Context, expected []expectation) error {
	for _, e := range expected {
		op := history.Op{F: history.Read, Key: e.index}
		for pause := 100 * time.Millisecond; ; pause *= 2 {
			if err := n.invoke(ctx, e.key, &op); err != nil {
				return err
			}
			if slices.Contains(e.allowed, op.Out) {
				n.verified++
				break
			}
			if pause > n.test.Settle {
				return suspect(checkers.NoLostWrites, "",
					fmt.Sprintf("the key %s had the value %v instead of %v", e.key, op.Out, e.allowed[0]))
			}
			if err := n.idle(ctx, pause); err != nil {
				return err
			}
		}
	}
	return nil
}
