//go:build !wasip1

package docker

import (
	"context"
	"time"

	"github.com/docker/docker/api/types/container"
)

// Docker notes a pause twice: when it has asked its runtime for it, and when the runtime's event
// arrives. If the node was resumed in between, the engine takes it for paused once more, tells of
// that, and refuses to pause it, until the next event puts it right. A resumption echoes likewise.
// So for a while after either, the engine is not believed where it contradicts it.
const (
	echoes   = time.Second
	echoPoll = 5 * time.Millisecond
)

// turn is a pause or a resumption that the engine has made for this process.
type turn struct {
	paused bool
	at     time.Time
}

// echoing reports whether an echo may make the engine say that the node is paused, or is not.
func (n *node) echoing(paused bool) bool {
	t := n.turn.Load()
	return t != nil && t.paused != paused && time.Since(t.at) < echoes
}

// turn has the engine pause a node, or resume it.
func (w *World) turn(ctx context.Context, n *node, paused bool) error {
	ask := w.engine.ContainerUnpause
	if paused {
		ask = w.engine.ContainerPause
	}
	for {
		echoing := n.echoing(paused)
		err := ask(ctx, n.id())
		if err == nil {
			n.turn.Store(&turn{paused, time.Now()})
		}
		if err == nil || !echoing || w.Sleep(ctx, echoPoll) != nil {
			return err
		}
	}
}

// state is what the engine says of a node's container, when that is no echo.
func (w *World) state(ctx context.Context, n *node) (*container.State, error) {
	for {
		c, err := w.engine.ContainerInspect(ctx, n.id())
		if err != nil {
			return nil, err
		}
		if !c.State.Running || !n.echoing(c.State.Paused) {
			return c.State, nil
		}
		if err := w.Sleep(ctx, echoPoll); err != nil {
			return nil, err
		}
	}
}

// wasEcho reports whether the engine takes back an event which nobody here had asked for, and which
// came so soon after a turn that it may be its echo.
func (w *World) wasEcho(n *node) bool {
	ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
	defer cancel()
	s, err := w.state(ctx, n)
	return err == nil && (!s.Running || s.Paused == n.turn.Load().paused || n.turned())
}

// turned reports whether a turn was made so lately that it may still echo.
func (n *node) turned() bool { return n.echoing(true) || n.echoing(false) }
