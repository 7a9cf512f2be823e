package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// A procedure is a call of Reconfigure, Setup or Act, which may stop and start nodes. Only the host
// can do that, and only the host sends requests. The guest therefore answers with a control, and the
// host sends the result as the procedure's next request.

// control is a call of the host's world.
type control struct {
	Do      controlVerb   `json:"do"`
	Node    int           `json:"node,omitempty"`
	Variant string        `json:"variant,omitempty"`
	Grace   time.Duration `json:"grace,omitempty"`
	Lease   time.Duration `json:"lease,omitempty"`
}

type controlVerb string

const (
	start        controlVerb = "Start"
	startVariant controlVerb = "StartVariant"
	kill         controlVerb = "Kill"
	terminate    controlVerb = "Terminate"
	status       controlVerb = "Status"
	syncDisks    controlVerb = "SyncDisks"
)

// result is what a control returned besides its error.
type result struct {
	Ending harness.Ending `json:"ending,omitzero"`
	Status harness.Status `json:"status,omitzero"`
}

// procedure runs a procedure in the clients' program, and performs its controls on w.
func (s *System) procedure(ctx context.Context, w harness.World, m *request) (string, error) {
	m.Session = int(s.sessions.Add(1))
	for {
		a, err := s.call(ctx, m)
		if a == nil {
			return "", err
		}
		if a.Start != nil {
			a.Control = &control{Do: start, Node: *a.Start}
		}
		if err != nil || a.Control == nil {
			return a.Text, err
		}
		r, err := a.Control.perform(ctx, w)
		m = &request{Do: controlled, Session: m.Session, Result: &r, Err: failureOf(err)}
	}
}

func (c *control) perform(ctx context.Context, w harness.World) (r result, err error) {
	err = fmt.Errorf("the world has no method %s: %w", c.Do, errors.ErrUnsupported)
	switch c.Do {
	case start:
		err = w.Start(ctx, c.Node)
	case kill:
		err = w.Kill(ctx, c.Node, c.Lease)
	case terminate:
		r.Ending, err = w.Terminate(ctx, c.Node, c.Grace, c.Lease)
	case status:
		r.Status, err = w.Status(ctx, c.Node)
	case startVariant:
		if w, ok := w.(harness.VariantStarter); ok {
			err = w.StartVariant(ctx, c.Node, c.Variant)
		}
	case syncDisks:
		if w, ok := w.(harness.DiskSyncer); ok {
			err = w.SyncDisks(ctx)
		}
	}
	return r, err
}

// procedure calls the system's method, and answers the latest request with its result.
func (g *guest) procedure(s *session, j *job) {
	defer g.forget(j.Session, s)
	g.do(s.ctx, j, func(ctx context.Context, j *job, a *answer) (err error) {
		ctx = context.WithValue(ctx, procedureKey{}, &procedure{g, s, j, ctx.Done(), make(chan struct{}, 1)})
		if s, ok := g.system.(harness.Reconfigurable); ok && j.Do == reconfigure {
			return s.Reconfigure(ctx, g.world, j.Node, *j.Change)
		}
		if s, ok := g.system.(harness.Preparer); ok && j.Do == setup {
			return s.Setup(ctx, g.world)
		}
		if s, ok := g.system.(harness.Operable); ok && j.Do == act {
			a.Text, err = s.Act(ctx, g.world, j.Key, j.Node)
			return err
		}
		return g.lacks(j)
	})
}

// procedure is the context value through which a running procedure sends controls.
type procedure struct {
	guest   *guest
	session *session
	job     *job
	ended   <-chan struct{} // closed when the procedure's time is over
	busy    chan struct{}   // full while a control is with the host
}

type procedureKey struct{}

// send has the host perform a control. The concurrent controls of a procedure run one at a time.
func (c control) send(ctx context.Context) (result, error) {
	p, ok := ctx.Value(procedureKey{}).(*procedure)
	if !ok {
		return result{}, fmt.Errorf("in the simulator, a system can use World.%s only in Setup, "+
			"Act or Reconfigure, with that method's context: %w", c.Do, errors.ErrUnsupported)
	}
	select {
	case p.busy <- struct{}{}:
	case <-ctx.Done():
		return result{}, ctx.Err()
	}
	defer func() { <-p.busy }()
	if err := ctx.Err(); err != nil {
		return result{}, err
	}
	p.guest.answer(p.job, &answer{Control: &c})
	// The host waits for no answer until its next request, so that request must be received even if
	// ctx, which may be shorter than the procedure's, ends first.
	select {
	case next := <-p.session.jobs:
		p.job.number = next.number
		return *next.Result, next.Err.error()
	case <-p.ended:
		return result{}, cmp.Or(ctx.Err(), context.Canceled)
	}
}

// Controls has the methods of [harness.World] that the host performs for the clients' program. They
// work only with the context of a Setup, Act or Reconfigure.
type Controls struct{}

// Start is [harness.World.Start].
func (Controls) Start(ctx context.Context, node int) error {
	_, err := control{Do: start, Node: node}.send(ctx)
	return err
}

// StartVariant is the method of [harness.VariantStarter].
func (Controls) StartVariant(ctx context.Context, node int, variant string) error {
	_, err := control{Do: startVariant, Node: node, Variant: variant}.send(ctx)
	return err
}

// Kill is [harness.World.Kill].
func (Controls) Kill(ctx context.Context, node int, lease time.Duration) error {
	_, err := control{Do: kill, Node: node, Lease: lease}.send(ctx)
	return err
}

// Terminate is [harness.World.Terminate].
func (Controls) Terminate(ctx context.Context, node int, grace, lease time.Duration) (harness.Ending, error) {
	r, err := control{Do: terminate, Node: node, Grace: grace, Lease: lease}.send(ctx)
	return r.Ending, err
}

// Status is [harness.World.Status].
func (Controls) Status(ctx context.Context, node int) (harness.Status, error) {
	r, err := control{Do: status, Node: node}.send(ctx)
	return r.Status, err
}

// SyncDisks implements [harness.DiskSyncer].
func (Controls) SyncDisks(ctx context.Context) error {
	_, err := control{Do: syncDisks}.send(ctx)
	return err
}

// ErrNoCommands is the error of RunCommand on both sides of the line.
var ErrNoCommands = fmt.Errorf("commands cannot run inside a node in the simulator, "+
	"where a machine runs one program: send the node a request instead, or use the docker or local world: %w",
	errors.ErrUnsupported)
