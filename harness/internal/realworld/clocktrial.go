//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/internal/base/parallel"
)

// clockTrial caches the result of [clocks.tryClocks].
type clockTrial struct {
	mu   sync.Mutex
	done bool
	err  error

	passed atomic.Bool // atomic, because mu must not be acquired under a node's lock
}

// trialTime bounds the trial of all clocks.
const trialTime = 30 * time.Second

// clockable returns an error if the architecture does not support clock faults.
func (ck *clocks) clockable() error {
	if ck.traits.Arch != "amd64" && ck.traits.Arch != "arm64" {
		return fmt.Errorf("clock faults are not tested: they require amd64 or arm64, but the engine runs %s",
			ck.traits.Arch)
	}
	return nil
}

// tryClocks sets every running node's clock to the true time with the mechanism of a fault, which detects
// an unsupported program or kernel before the first operation. It runs once, and only if the test has
// clock faults.
func (ck *clocks) tryClocks() error {
	t := &ck.trial
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.done {
		return t.err
	}
	ctx, cancel := context.WithTimeout(context.Background(), trialTime)
	defer cancel()
	errs := parallel.All(ck.cfg.Nodes, func(i int) error { return ck.tryClockOf(ctx, i) })
	// One error suffices, because the nodes usually run the same program.
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		t.err = fmt.Errorf("clock faults are not tested: the clock of node %d cannot be changed from outside: %w",
			i, errs[i])
	}
	t.done = ctx.Err() == nil
	t.passed.Store(t.err == nil)
	return t.err
}

func (ck *clocks) tryClockOf(ctx context.Context, number int) error {
	n, unlock, err := ck.lock(number)
	if err != nil {
		return err
	}
	defer unlock()
	if ck.of(n).until > ck.exec.Now() {
		return nil // it is changed already
	}
	if err := ck.setTrueTime(ctx, n, trialTime); err != nil {
		return err
	}
	return ck.restoreClock(ctx, n)
}
