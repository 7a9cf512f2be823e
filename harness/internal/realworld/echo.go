//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// turns records the pauses and resumptions of a node that this process requested.
//
// Docker records a pause twice: when it requests it, and when its runtime's event arrives. If the node was
// resumed in between, Docker reports it as paused again, and rejects pauses until the next event. This is
// called an echo, and resumptions have one too. A reported state that repeats a turn less than
// eventsTimeout old is therefore not trusted.
type turns struct {
	mu                  sync.Mutex
	paused              bool // by the last one
	pausedAt, resumedAt time.Time
}

// echoPoll is how often the engine is asked whether an echo is over.
const echoPoll = 5 * time.Millisecond

// note records a completed turn.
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

// echo reports whether an echo of a pause, or of a resumption, was possible at the given time.
func (t *turns) echo(paused bool, at time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if paused {
		return at.Sub(t.pausedAt) < eventsTimeout
	}
	return at.Sub(t.resumedAt) < eventsTimeout
}

// turn has the engine pause a node, or resume it.
func (ps *processes) turn(ctx context.Context, n *member, paused bool) error {
	ask := ps.runtime.Resume
	if paused {
		ask = ps.runtime.Pause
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
		if s, stateErr := ps.state(ctx, n); stateErr != nil || !s.Running || ps.exec.Sleep(ctx, echoPoll) != nil {
			return err
		}
	}
}

// wasEcho reports whether an unrequested pause or resumption, reported at told, was an echo: one was
// possible then, and the engine has reverted it.
func (ev *events) wasEcho(n *member, paused bool, told time.Time) bool {
	n.mu.Lock() // the echo of a turn may overtake the engine's answer
	may := n.turns.echo(paused, told)
	n.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), tellTimeout)
	defer cancel()
	for may {
		asked := time.Now()
		c, err := ev.runtime.Inspect(ctx, n.id())
		if err != nil {
			return errors.Is(err, backend.ErrNotFound) // a removal has an event of its own
		}
		if !c.Running || c.Paused != paused || n.turns.last() == paused {
			return true
		}
		may = n.turns.echo(paused, asked) && ev.exec.Sleep(ctx, echoPoll) == nil
	}
	return false
}
