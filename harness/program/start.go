package program

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	nodespec "github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

// startPoll is how often a start checks whether an Init or another node's start is complete.
const startPoll = 10 * time.Millisecond

var _ harness.VariantStarter = (*World)(nil)

// Start implements [harness.World]. On an empty disk it first runs the node's Init.
func (w *World) Start(ctx context.Context, i int) error {
	n, err := w.node(i)
	if err != nil {
		return err
	}
	if n.initialized || len(w.container(i).Init) == 0 {
		return w.life.Start(ctx, i)
	}
	_ = w.life.Start(ctx, i) // Init may have ended already; the loop finds any real failure
	// An exit is reported shortly after the process is gone, so one poll without a process is not a failure.
	for down := 0; !n.initialized; {
		if err := w.Sleep(ctx, startPoll); err != nil {
			return fmt.Errorf("program: init of node %d did not finish: %w", i, err)
		}
		if !n.Status().Up && !n.initialized {
			if down++; down > 1 {
				return fmt.Errorf("program: node %d %s", i, cmp.Or(n.life.Crash().How, "was stopped during init"))
			}
		}
	}
	return w.life.Start(ctx, i)
}

// HasVariant implements [harness.VariantStarter].
func (w *World) HasVariant(i int, variant string) bool {
	if i < 0 || i >= len(w.nodes) {
		return false
	}
	_, ok := w.container(i).Variants[variant]
	return ok
}

// StartVariant implements [harness.VariantStarter].
func (w *World) StartVariant(ctx context.Context, i int, variant string) error {
	n, err := w.node(i)
	switch {
	case err != nil:
		return err
	case w.container(i).VariantsFor(variant, false, false) == nil:
		return fmt.Errorf("program: node %d has no variant %q (its variants are %q)",
			i, variant, slices.Sorted(maps.Keys(w.container(i).Variants)))
	case n.Status().Up:
		return fmt.Errorf("program: node %d cannot start with the variant %q while it is running: stop it first", i, variant)
	}
	n.requested = variant
	defer func() { n.requested = "" }()
	return w.Start(ctx, i)
}

// initCommand returns a container's Init, beginning with the name of the program.
func initCommand(c nodespec.Container) []string {
	if len(c.Entrypoint) > 0 && c.Init[0] == c.Entrypoint[0] {
		return c.Init
	}
	return slices.Concat(entrypoint(c)[:1], c.Init)
}

// initialize runs the node's program with the arguments of Init on an empty disk. When that succeeds,
// the server starts, unless a fault keeps the node down. A failure is a crash of the node.
func (n *node) initialize(c nodespec.Container) error {
	if err := n.Reinstall(); err != nil { // an earlier attempt may have been interrupted
		return err
	}
	generation, signals := n.generation, n.Felt().Signals
	return n.run(c, initCommand(c), func(e machine.Exit) {
		switch {
		case e.Status != 0 || n.Felt().Signals != signals:
			e.How += " in init"
			n.exited(e)
		case n.generation == generation:
			if err := n.Reinstall(c.DataDirs()...); err != nil {
				n.w.loop.Fail(err)
				return
			}
			n.SyncDisk()
			n.initialized = true
			n.life.Restart()
		}
	})
}

// PowerOff implements [lifecycle.Machine].
func (n *node) PowerOff(loss harness.PowerLoss) {
	n.generation++
	n.Machine.PowerOff(loss)
}

// Wipe implements [lifecycle.Machine]. The next start is a first start again, of the same version.
func (n *node) Wipe() {
	n.generation++
	n.initialized, n.started = false, false
	n.Machine.Wipe()
}
