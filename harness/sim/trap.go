package sim

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

var _ harness.MomentKiller = (*World)(nil)

// A trap waits for one of some machines to come to a moment.
type trap struct {
	moment harness.Moment
	task   *virtual.Task
	caught int // the node; -1: none yet
	// Until choosy, half of the moments are let go: or it would always be the first message of a
	// request's first round that gets out.
	choosy int64
	// The machine that has sent last, and its work by then: a step is one unit of that.
	sender *machine
	step   uint64
}

// KillAt implements [harness.MomentKiller]. A node that is caught sending finishes its step, but
// no further message or reply leaves it.
func (w *World) KillAt(ctx context.Context, nodes []int, at harness.Moment, patience, lease time.Duration) (int, error) {
	if at != harness.WhileSyncing && at != harness.WhileSending {
		return -1, fmt.Errorf("sim: unknown kill moment %q", at)
	}
	p := &trap{moment: at, caught: -1, choosy: w.loop.After(patience / 4)}
	err := w.loop.Task(ctx, func(ctx context.Context, t *virtual.Task) error {
		p.task = t
		if err := w.lurk(ctx, p, nodes, patience); err != nil {
			return err
		}
		var err error
		for _, n := range nodes {
			err = errors.Join(err, w.Kill(ctx, n, lease))
		}
		return err
	})
	return p.caught, err
}

// lurk sets a trap until it has caught a node, or patience is over.
func (w *World) lurk(ctx context.Context, p *trap, nodes []int, patience time.Duration) error {
	for _, n := range nodes {
		m, err := w.machine(n)
		if err != nil {
			return err
		}
		m.trap = p
		defer func() { m.trap = nil }()
	}
	limited, cancel := w.Timeout(ctx, patience)
	defer cancel()
	c, err := p.task.Enter(limited)
	if err != nil {
		return err
	}
	defer p.task.Leave(c)
	for p.caught < 0 && c.Err() == nil {
		p.task.Park("a node to be " + string(p.moment))
	}
	return ctx.Err()
}

// passes tells the machine's trap, if it has one, of a moment.
func (m *machine) passes(at harness.Moment) {
	if p := m.trap; p != nil && p.moment == at && p.caught < 0 && (m.w.Now() >= p.choosy || m.w.life.Moments.Toss()) {
		p.caught = m.id
		m.w.loop.Wake(p.task)
	}
}

// sending tells the trap that a message is about to leave.
func (m *machine) sending() {
	if p := m.trap; p != nil {
		if p.sender == m && p.step == m.work {
			m.passes(harness.WhileSending)
		}
		p.sender, p.step = m, m.work
	}
}

// muted reports whether the process was caught between two messages.
func (m *machine) muted() bool {
	return m.trap != nil && m.trap.caught == m.id && m.trap.moment == harness.WhileSending
}
