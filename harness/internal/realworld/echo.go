//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// turns are the pauses and resumptions that the engine has made of a node for this process.
//
// Docker notes a pause twice: when it has asked its runtime for it, and when the runtime's event
// arrives. If the node was resumed in between, the engine takes it for paused once more, tells of
// that, and refuses to pause it, until the next event puts it right. A resumption echoes likewise.
// So the engine is not believed where it goes back to a turn that is less than eventsTimeout old.
type turns struct {
	mu                  sync.Mutex
	paused              bool // by the last one
	pausedAt, resumedAt time.Time
}

// echoPoll is how often the engine is asked whether an echo is over.
const echoPoll = 5 * time.Millisecond

// note takes a turn that has just been made.
func (t *turns) note(paused bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.paused = paused; paused {
		t.pausedAt = time.Now()
	} else {
		t.resumedAt = time.Now()
	}
}

// last reports whether the last turn was a pause.
func (t *turns) last() (paused bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.paused
}

// echo reports whether a pause, or a resumption, may still have echoed at some time.
func (t *turns) echo(paused bool, at time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if paused {
		return at.Sub(t.pausedAt) < eventsTimeout
	}
	return at.Sub(t.resumedAt) < eventsTimeout
}

// turn has the engine pause a node, or resume it.
func (w *World) turn(ctx context.Context, n *member, paused bool) error {
	ask := w.runtime.Resume
	if paused {
		ask = w.runtime.Pause
	}
	for {
		asked := time.Now()
		err := ask(ctx, n.id())
		if err == nil {
			n.turns.note(paused)
			return nil
		}
		if n.turns.last() == paused || !n.turns.echo(paused, asked) {
			return err
		}
		if s, stateErr := w.state(ctx, n); stateErr != nil || !s.Running || w.Sleep(ctx, echoPoll) != nil {
			return err
		}
	}
}

// state is what the engine says of a node's container, but for what may be an echo. It does not
// wait for that to end: if it is none, the node's work shows it.
func (w *World) state(ctx context.Context, n *member) (backend.State, error) {
	asked := time.Now()
	c, err := w.runtime.Inspect(ctx, n.id())
	if err != nil {
		return c, err
	}
	if c.Running && n.turns.echo(c.Paused, asked) {
		c.Paused = n.turns.last()
	}
	return c, nil
}

// wasEcho reports whether a pause or a resumption that nobody here had asked for, and of which the
// engine told at some time, was an echo: one may have come then, and the engine takes it back.
func (w *World) wasEcho(n *member, paused bool, told time.Time) bool {
	n.mu.Lock() // the echo of a turn may overtake the engine's answer
	may := n.turns.echo(paused, told)
	n.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
	defer cancel()
	for may {
		asked := time.Now()
		c, err := w.runtime.Inspect(ctx, n.id())
		if err != nil {
			return errors.Is(err, backend.ErrNotFound) // a removal has an event of its own
		}
		if !c.Running || c.Paused != paused || n.turns.last() == paused {
			return true
		}
		may = n.turns.echo(paused, asked) && w.Sleep(ctx, echoPoll) == nil
	}
	return false
}
