package harness

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/logquote"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

const (
	readyPoll = 50 * time.Millisecond
	// firstReadyAttempt bounds the first readiness check. Each check that times out doubles the
	// bound, so a lost connection is abandoned early and a slow check still gets its time.
	firstReadyAttempt = time.Second
)

// readiness tracks which restarted nodes have become ready. The tasks of the faults share it.
type readiness struct {
	*env
	roster   *roster
	activity *faultActivity
	crashes  *crashLog

	checker  ReadyChecker // nil: the run does not wait for readiness
	timedOut atomic.Bool  // the run has given up waiting for a node

	mu        sync.Mutex
	confirmed map[int]uint64 // by node: the incarnation that was ready
	rejoins   []Rejoin
	waiting   []int // a node for each rejoin that has begun and is not recorded yet
}

func (y *readiness) confirm(node int, incarnation uint64) {
	y.mu.Lock()
	defer y.mu.Unlock()
	y.confirmed[node] = incarnation
}

func (y *readiness) isConfirmed(node int, incarnation uint64) bool {
	y.mu.Lock()
	defer y.mu.Unlock()
	was, ok := y.confirmed[node]
	return ok && was == incarnation
}

// begin notes that the run waits for a node, until its rejoin is recorded.
func (y *readiness) begin(node int) {
	y.mu.Lock()
	defer y.mu.Unlock()
	y.waiting = append(y.waiting, node)
}

func (y *readiness) record(j Rejoin) {
	y.mu.Lock()
	defer y.mu.Unlock()
	y.rejoins = append(y.rejoins, j)
	if i := slices.Index(y.waiting, j.Node); i >= 0 {
		y.waiting = slices.Delete(y.waiting, i, i+1)
	}
}

// awaited returns the nodes that the run is waiting for, in order.
func (y *readiness) awaited() []int {
	y.mu.Lock()
	defer y.mu.Unlock()
	return slices.Compact(slices.Sorted(slices.Values(y.waiting)))
}

// all returns the rejoins in the order in which they ended.
func (y *readiness) all() []Rejoin {
	y.mu.Lock()
	defer y.mu.Unlock()
	return slices.Clone(y.rejoins)
}

// awaitCluster waits until all nodes are ready for the first time, if the test asks for readiness
// and the system has a check.
func (y *readiness) awaitCluster(ctx context.Context) error {
	checker, ok := y.world.(ReadyChecker)
	if !ok || y.test.StartTimeout == 0 {
		return nil
	}
	return y.world.Await(ctx, func(ctx context.Context) error {
		// Check one node first: starting a task per node would change the schedule of a simulation that has no
		// readiness check.
		if errors.Is(y.askReady(ctx, checker, 0, firstReadyAttempt), errors.ErrUnsupported) {
			return nil
		}
		y.checker, y.confirmed = checker, map[int]uint64{}
		return y.world.All(ctx, y.world.Nodes(), func(ctx context.Context, node int) error {
			if err := y.awaitReady(ctx, node, y.now()); err != nil {
				return notReady{node, err}
			}
			return nil
		})
	})
}

// askReady checks a node once. The error is errNoAnswer if the limit ended the check.
func (y *readiness) askReady(ctx context.Context, checker ReadyChecker, node int, limit time.Duration) error {
	ctx, cancel := y.world.Timeout(ctx, limit)
	defer cancel()
	y.steps.Add(1)
	err := guard("System.Ready", func() error { return checker.Ready(ctx, node) })
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("%w within %s: %w", errNoAnswer, textfmt.Span(limit), err)
	}
	return err
}

var (
	errNoAnswer = errors.New("no answer")
	errStopped  = errors.New("stopped before it was ready")
)

// awaitReady polls a node, started at the time from, until it is ready or has no process. The start timeout runs only
// while no fault is active, because a fault may prevent the node from becoming ready.
func (y *readiness) awaitReady(ctx context.Context, node int, from int64) error {
	limit, healed := firstReadyAttempt, y.activity.lastHealed.Load()
	for {
		status, err := y.status(ctx, node)
		if err == nil && !status.Up || !slices.Contains(y.roster.members(), node) {
			return errStopped
		}
		if latest := y.activity.lastHealed.Load(); latest != healed {
			limit, healed, from = firstReadyAttempt, latest, max(from, latest)
		}
		left := y.test.StartTimeout - time.Duration(y.now()-from)
		if err == nil {
			err = y.askReady(ctx, y.checker, node, min(limit, max(left, firstReadyAttempt)))
		}
		switch {
		case err == nil:
			y.confirm(node, status.Incarnation)
			return nil
		case errors.Is(err, errNoAnswer):
			limit = min(2*limit, y.test.StartTimeout)
		}
		calm := y.activity.inForce.Load() == 0 && y.activity.lastHealed.Load() == healed
		if calm && time.Duration(y.now()-from) >= y.test.StartTimeout && ctx.Err() == nil {
			y.timedOut.Store(true)
			return fmt.Errorf("%w within %s (--start-timeout): %w", errStartTimeout, textfmt.Span(y.test.StartTimeout), err)
		}
		if calm && ctx.Err() == nil {
			if crashed := y.checkPeers(ctx, time.Duration(y.now()-from)); crashed != nil {
				y.timedOut.Store(true)
				return fmt.Errorf("%w: %w", crashed, err)
			}
		}
		if stop := errors.Join(y.lost(), y.world.Sleep(ctx, readyPoll)); stop != nil {
			return fmt.Errorf("was not ready when the run ended: %w", stop)
		}
	}
}

// errStartTimeout begins the error for a node that has used up [Test.StartTimeout].
var errStartTimeout = errors.New("was not ready")

// mayRestart reports whether nodes may have a new process after a fault. A membership change waits for its new nodes by
// itself.
func mayRestart(f Fault) bool {
	_, changes := f.(Reconfiguration)
	return !changes && !onLinks(f)
}

// awaitRejoin waits for those nodes of a healed fault whose current process is not yet known to be ready. It reports
// whether there were any. The healing lasted from healing to healed. rebuilt returns when the latest total outage ended.
func (y *readiness) awaitRejoin(
	ctx context.Context, nodes []int, id int, down, healing, healed int64, rebuilt func() int64,
) bool {
	if y.checker == nil || nodes == nil {
		return false
	}
	var waited atomic.Bool
	_ = y.world.All(ctx, len(nodes), func(ctx context.Context, i int) error {
		j := Rejoin{Node: nodes[i], Fault: id, From: down, To: history.Never}
		// A node that is down has crashed, or another fault holds it and waits for it later.
		if s, err := y.status(ctx, j.Node); err != nil || !s.Up || y.isConfirmed(j.Node, s.Incarnation) {
			return nil
		}
		waited.Store(true)
		y.begin(j.Node)
		err := y.awaitReady(ctx, j.Node, max(healed, rebuilt()))
		if err == nil || errors.Is(err, errStopped) && !y.crashes.crashedForGood(ctx, j.Node, healed) {
			j.To = y.now()
		}
		if err != nil {
			j.Error = y.errorText(err)
			j.TimedOut = errors.Is(err, errStartTimeout)
		}
		if err != nil && !errors.Is(err, errStopped) && ctx.Err() == nil { // a crash has its own quotation
			j.Error += logquote.Clause(y.logSince(ctx, j.Node, healing))
		}
		y.record(j)
		return nil
	})
	return waited.Load()
}

// logSince returns what a node has logged since a time, without stamps. It returns "" if the world cannot tell,
// because an earlier process may have logged an unrelated error.
func (y *readiness) logSince(ctx context.Context, node int, since int64) string {
	logger, ok := y.world.(TimedLogger)
	if !ok {
		return ""
	}
	log, _ := logger.TimedLog(ctx, node) // the error of the node is complete without a quotation

	var recent strings.Builder
	var at int64
	for line := range bytes.Lines(log) {
		stamp, text, _ := logline.Cut(line)
		at = max(at, stamp)
		if at-y.start >= since {
			recent.Write(text)
		}
	}
	return y.secrets.Text(recent.String())
}

// timeoutWarnings returns a line for each node that exceeded the start timeout.
func (y *readiness) timeoutWarnings() (lines []string) {
	if !y.timedOut.Load() {
		return nil
	}
	for _, j := range y.all() {
		if j.To == history.Never {
			line := fmt.Sprintf("no further fault was injected, because the restarted node %d %s", j.Node, j.Error)
			lines = xslices.AppendNew(lines, line) // Several faults may have waited for one node.
		}
	}
	return lines
}

// crashPatience is how long a node may take to become ready once another has crashed for good. It may
// be waiting for a quorum that will never return.
const crashPatience = 15 * time.Second

// checkPeers returns an error if the wait for a node should end because of another node's crash. If
// damaged files excuse that crash, the run may still hold, so the node gets the time for recovery.
// Only a run with [Options.Violated] shortens the wait.
func (y *readiness) checkPeers(ctx context.Context, waited time.Duration) error {
	if y.opts.Violated == nil || waited < crashPatience {
		return nil
	}
	crashes, _ := y.crashes.all(ctx) // the run manifest reports the error
	for _, c := range crashes {
		final := !c.Excused() || c.Damaged && waited >= y.test.RecoverWithin
		if !final || !slices.Contains(y.roster.members(), c.Node) {
			continue
		}
		if s, err := y.status(ctx, c.Node); err == nil && !s.Up {
			return fmt.Errorf("was not ready within %s, and node %d has crashed for good",
				textfmt.Span(waited.Round(time.Second)), c.Node)
		}
	}
	return nil
}
