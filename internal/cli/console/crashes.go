package console

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
	"github.com/assay-chaos/assay/internal/base/logquote"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// This file handles nodes that have exited without a typed fault, which the runner therefore cannot heal.

// readyInterval is the pause between two checks of a starting node.
const readyInterval = 100 * time.Millisecond

// ObserveCrashes implements [harness.CrashObserver].
func (c *Console) ObserveCrashes(list func(context.Context) ([]harness.Crash, error)) {
	c.cluster.listCrashes = list
}

// crashes returns the record so far. A world that has lost it cannot tell a crash from any other stop.
func (c *cluster) crashes(ctx context.Context) []harness.Crash {
	all, _ := c.listCrashes(ctx)
	return all
}

// hasCrashed reports whether a member is down because its process has exited, and no healing will start it.
func (c *Console) hasCrashed(ctx context.Context, node int) bool {
	if c.cluster.hasLeft(node) || c.cluster.isUp(ctx, node) {
		return false
	}

	// A node that was running when a later fault began has been restarted after the crash.
	outdated := func(crash harness.Crash) bool {
		return slices.ContainsFunc(c.faults, func(f *fault) bool {
			return f.start > crash.At && slices.Contains(f.runningBefore, node)
		})
	}
	return slices.ContainsFunc(c.cluster.crashes(ctx), func(crash harness.Crash) bool {
		awaitsHealing := crash.Excused() && len(c.faults.active()) > 0
		return crash.Node == node && !awaitsHealing && !outdated(crash)
	})
}

// crashedNodes returns the nodes for which [Console.hasCrashed] is true.
func (c *Console) crashedNodes(ctx context.Context) []int {
	return xslices.Filter(c.cluster.known(), func(node int) bool { return c.hasCrashed(ctx, node) && ctx.Err() == nil })
}

// crashedError is the advice on a node for which [Console.hasCrashed] is true.
func crashedError(node int) error {
	return fmt.Errorf(`%s has exited although no fault stopped it: "restart %[1]s" starts it again`, nodeName(node))
}

// reportCrashes keeps a crash from passing unnoticed beside claims that hold.
func (c *Console) reportCrashes(ctx context.Context) {
	for _, node := range c.crashedNodes(ctx) {
		c.printf("%v.", crashedError(node))
	}
}

// crashGrace bounds the time from the failure of an operation until the world has recorded a crash that caused it.
const crashGrace = time.Second

// checkCrashes judges the claim no-crash on the whole session, including the nodes that run again.
func (c *Console) checkCrashes(ctx context.Context) (checkers.Verdict, string) {
	var deadline int64
	for _, op := range c.journal {
		if op.err != nil {
			deadline = op.end + int64(crashGrace)
		}
	}

	for {
		crashes, err := c.cluster.listCrashes(ctx)
		if err != nil {
			return checkers.Unknown, "crashes cannot be detected: " + err.Error()
		}

		unexcused := xslices.Filter(crashes, func(crash harness.Crash) bool { return !crash.Excused() })
		if len(unexcused) > 0 {
			return checkers.Broken, describeCrashes(unexcused)
		}

		if c.cluster.world.Now() < deadline && ctxwait.Sleep(ctx, readyInterval) {
			continue
		}

		if len(crashes) > 0 {
			return checkers.Held, "the faults explain every exit: " + describeCrashes(crashes)
		}
		return checkers.Held, "no process has exited without a fault that explains it"
	}
}

func describeCrashes(crashes []harness.Crash) string {
	describe := func(crash harness.Crash) string {
		return nodeName(crash.Node) + " " + crash.How + logquote.Clause(crash.Log)
	}
	return textfmt.Clip(strings.Join(xslices.Map(crashes, describe), ", and "), 400)
}

func (c *Console) restart(ctx context.Context, args []string) error {
	node, err := c.node(args[0])
	if err != nil {
		return err
	}
	if c.cluster.isUp(ctx, node) && len(c.faults.active()) == 0 {
		return fmt.Errorf("%s is running: to restart it, type \"kill now %[1]s\"", nodeName(node))
	}
	if !c.hasCrashed(ctx, node) {
		return c.heal(ctx, args)
	}

	if err := c.cluster.start(ctx, node); err != nil {
		return fmt.Errorf("restart %s: %w", nodeName(node), err)
	}
	c.printf("%s is running again", nodeName(node))
	return nil
}

// start starts a node's process, and waits until the node is ready.
func (c *cluster) start(ctx context.Context, node int) error {
	ctx, cancel := c.world.Timeout(ctx, harness.DefaultStartTimeout)
	defer cancel()

	if err := c.world.Start(ctx, node); err != nil {
		return err
	}
	checker, ok := c.world.(harness.ReadyChecker)
	if !ok {
		return nil
	}

	for {
		err := checker.Ready(ctx, node)
		switch {
		case err == nil, errors.Is(err, errors.ErrUnsupported):
			return nil
		case !ctxwait.Sleep(ctx, readyInterval):
			return fmt.Errorf("it is not ready: %w", err)
		case !c.isUp(ctx, node):
			return errors.New("it has exited again")
		}
	}
}
