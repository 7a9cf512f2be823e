//go:build !wasip1

package realworld

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
	"github.com/assay-chaos/assay/internal/base/logquote"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/logline"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// readiness asks the system whether its nodes are ready.
type readiness struct {
	*cluster
	logs *logs

	world harness.World // only passed to the system
}

const (
	// readyPoll is the time between two checks during a node's first second. After that it is a
	// twentieth of the time so far, up to slowestPoll.
	readyPoll   = 5 * time.Millisecond
	slowestPoll = 250 * time.Millisecond
	// aliveness is the interval between checks that the node is still running, which are more expensive.
	aliveness = 100 * time.Millisecond
	// firstAttempt is the timeout of the first readiness check, and doubles whenever it expires. A
	// connection that hangs during start-up is thus abandoned early, while a slow node gets enough time.
	firstAttempt = time.Second
	// firstNotice is how long a node may take before a notice says why it is not ready.
	firstNotice = 10 * time.Second
)

// nextNotice returns when to report a node that is still not ready, given the time of the last
// notice, or 0.
func nextNotice(last time.Duration) time.Duration { return max(firstNotice, 2*last) }

// awaitReady polls a node until it is ready. An error includes the node's last answer.
func (rd *readiness) awaitReady(ctx context.Context, n *member) error {
	var said error    // the last real answer
	var advice string // the driver's, on that answer
	began := time.Now()
	limit, silent, asked := firstAttempt, 0, began
	notice := nextNotice(0)
	for {
		var entry replylog.Entry
		err := rd.askReady(replylog.With(ctx, &entry), n, limit)
		if err == nil {
			return nil
		}
		if errors.Is(err, errSilent) {
			silent, limit = silent+1, 2*limit
		} else if ctx.Err() == nil {
			said, silent = err, 0
			advice = entry.Explain()
		}
		dead := false
		if time.Since(asked) >= aliveness {
			s, _, statusErr := rd.inspect(ctx, n)
			dead, asked = statusErr == nil && !s.Up, time.Now()
		}
		if dead || ctx.Err() != nil {
			return fmt.Errorf("%w%s", rd.notReady(ctx, n, dead, said, silent), advice)
		}
		if waited := time.Since(began); waited >= notice {
			rd.cfg.Logf("node %d is not ready after %s, of at most %s (--start-timeout); %s%s", n.number,
				textfmt.Span(waited.Round(time.Second)), textfmt.Span(rd.cfg.StartTimeout), lastAnswer(said,
					silent), cmp.Or(advice, n.portHint()))
			notice = nextNotice(waited)
		}
		ctxwait.Sleep(ctx, pollInterval(time.Since(began)))
	}
}

func pollInterval(waited time.Duration) time.Duration {
	if waited < time.Second {
		return readyPoll
	}
	return min(waited/20, slowestPoll)
}

// errSilent means that one readiness check timed out.
var errSilent = errors.New("no answer")

// askReady checks readiness once. It returns after limit even if the system ignores its context.
func (rd *readiness) askReady(ctx context.Context, n *member, limit time.Duration) error {
	ctx, cancel := context.WithTimeoutCause(ctx, limit, errSilent)
	defer cancel()

	_, err := ctxwait.Run(ctx, func() (any, error) {
		if system, ok := rd.cfg.declared().(harness.NodeReadier); ok {
			return nil, system.NodeReady(ctx, rd.world, n.number)
		}
		return nil, rd.cfg.System.Ready(ctx, n.first())
	})
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

func (rd *readiness) notReady(ctx context.Context, n *member, dead bool, said error, silent int) error {
	why := context.Cause(ctx)
	if dead {
		why = harness.ErrExited
	}
	last := lastAnswer(said, silent)
	if !dead {
		last += n.portHint() + rd.routeHint(context.WithoutCancel(ctx), n)
	}
	logs, _ := rd.logs.Log(context.WithoutCancel(ctx), n.number)
	fatal := logquote.Clause(rd.processLog(context.WithoutCancel(ctx), n))
	return fmt.Errorf("node %d is not ready: %w (%s)%s; the end of its log: %s",
		n.number, why, last, fatal, lastBytes([]byte(logquote.Fold(string(logs))), 2000))
}

// processLog returns what a node's latest process has logged, or "" if that cannot be read. The node's log also
// has the output of its Init, and that of an adopted container has its earlier processes.
func (rd *readiness) processLog(ctx context.Context, n *member) string {
	s, err := rd.runtime.Inspect(ctx, n.id())
	if err != nil {
		return ""
	}

	// An engine records the start after the process has begun to run.
	since := max(0, s.Started.Add(-time.Second).UnixNano())
	log, _ := rd.runtime.ReadLog(ctx, n.id(), backend.LogPart{Since: since, Lines: crashLines})
	return string(logline.Strip(log))
}

func lastAnswer(said error, silent int) string {
	switch {
	case said == nil:
		return "it never answered"
	case silent > 0:
		return fmt.Sprintf("last answer: %v; the next %d attempts got no answer", said, silent)
	}
	return fmt.Sprintf("last answer: %v", said)
}

// portHint names the node's own port, because errors have only the address that forwards to it.
func (n *member) portHint() string {
	return fmt.Sprintf("; %s is the node's port %d: if the server listens on another, set the key ports",
		n.first(), n.run.Ports[0])
}

var _ harness.ReadyChecker = (*World)(nil)

// Ready implements [harness.ReadyChecker].
func (rd *readiness) Ready(ctx context.Context, number int) error {
	n, err := rd.node(number)
	if err != nil {
		return err
	}
	return rd.askReady(ctx, n, rd.cfg.StartTimeout)
}

// routeHint names the route as a possible cause when a running node was never reached.
func (rd *readiness) routeHint(ctx context.Context, n *member) string {
	if rd.bridge.Direct || rd.bridge.Remedy == "" {
		return ""
	}
	conn, err := (&net.Dialer{Timeout: firstAttempt}).DialContext(ctx, "tcp", n.first())
	if err == nil {
		conn.Close()
		return ""
	}
	return fmt.Sprintf("; its published port %s accepts no connections: %s", n.first(), rd.bridge.Remedy)
}

// healthTimeout bounds one health check, as it does by default in Compose.
const healthTimeout = 30 * time.Second

// healthy reports whether an initial node passes the system's health check.
func (rd *readiness) healthy(ctx context.Context, number int) bool {
	system, checks := rd.cfg.declared().(node.HealthChecker)
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	return checks && number < rd.cfg.Nodes && system.NodeHealthy(ctx, rd.world, number) == nil
}
