package supervisor

import (
	"context"
	"errors"
	"time"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/internal/realworld/proctree"
)

// stopTimeout bounds the wait for threads that are busy in the kernel.
const stopTimeout = 10 * time.Second

// A pauser is a freezer or, where there is none, SIGSTOP.
type pauser interface {
	Stop(context.Context) error
	Continue() error
}

func (c *container) pause() (err error) {
	switch {
	case c.process == nil:
		return backend.ErrNotRunning
	case c.state.Paused:
		return errors.New("the container is already paused")
	}
	if dir, ok := c.groups[unified]; ok {
		c.pauser = freezer(dir)
	} else if c.pauser, err = proctree.Find(c.state.PID); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	if err := c.pauser.Stop(ctx); err != nil {
		return errors.Join(err, c.pauser.Continue())
	}
	c.state.Paused = true
	c.emit(backend.Paused)
	return nil
}

func (c *container) resume() error {
	if !c.state.Paused {
		return errors.New("the container is not paused")
	}
	if err := c.pauser.Continue(); err != nil {
		return err
	}
	c.state.Paused = false
	c.emit(backend.Resumed)
	return nil
}
