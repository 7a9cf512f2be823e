package program

import (
	"context"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/virtual"
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// sigterm is the number of SIGTERM on the simulated host.
const sigterm = 15

// killedMeanwhile is how a process ends that another fault takes during its grace period.
const killedMeanwhile = "was killed meanwhile"

// stop is the request that a process end.
type stop struct {
	lease time.Duration // for how long its node is down then
	how   string        // it has ended; "": it has not
}

// pending reports whether there is a request whose process has not ended.
func (s *stop) pending() bool { return s != nil && s.how == "" }

// end notes how the process has ended, if that is still open.
func (s *stop) end(how string) {
	if s.pending() {
		s.how = how
	}
}

// Terminate implements [harness.World]. The process ends also if ctx is done first.
func (w *World) Terminate(ctx context.Context, i int, grace, lease time.Duration) (harness.Ending, error) {
	n, err := w.leased(i, lease)
	if err != nil {
		return harness.Ending{}, err
	}
	if n.stop.pending() {
		return harness.Ending{}, fmt.Errorf("program: node %d is stopping already", i)
	}
	before := n.Felt().Signals
	if err := n.Signal(sigterm); err != nil {
		return harness.Ending{}, fmt.Errorf("program: node %d: %w", i, err)
	}
	s := &stop{lease: lease}
	n.stop = s
	w.lease(&n.down, grace, func() {
		n.Machine.Kill()
		w.stopped(i, "was killed after "+textfmt.Span(grace))
	})
	err = w.loop.Task(ctx, func(ctx context.Context, t *virtual.Task) error {
		c, err := t.Enter(ctx)
		if err != nil {
			return err
		}
		defer t.Leave(c)
		for s.pending() {
			if err := c.Err(); err != nil {
				return fmt.Errorf("program: node %d is still stopping: %w", i, err)
			}
			n.waiting = append(n.waiting, t)
			t.Park("a node to stop")
		}
		return nil
	})
	return harness.Ending{How: s.how, Signalled: n.Felt().Signals > before}, err
}

// stopped begins the lease of a node whose process was asked to end, and is gone.
func (w *World) stopped(i int, how string) {
	if s := w.nodes[i].stop; s.pending() {
		s.end(how)
		w.stayDown(i, s.lease)
	}
}
