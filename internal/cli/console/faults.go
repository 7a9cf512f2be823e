package console

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// A fault is one that the runner has accepted.
type fault struct {
	// number counts the accepted faults from 0, as [harness.Step.Heals] does.
	number int
	entry  string // of a fault list
	spec   nemesis.Spec
	// start and end are on the world's clock. end is 0 while the fault is active.
	start, end int64
	// runningBefore has the nodes that were up when the fault began.
	runningBefore []int
}

type faultList []*fault

func (l faultList) active() faultList {
	return slices.DeleteFunc(slices.Clone(l), func(f *fault) bool { return f.end != 0 })
}

func (c *Console) isolate(ctx context.Context, args []string) error {
	// The partition of a single node would cut off its clients instead.
	if len(c.cluster.known()) == 1 {
		return errors.New("the cluster has only one node, so there is no other to cut it off from")
	}
	return c.inject(ctx, "partition", args)
}

func (c *Console) skew(ctx context.Context, args []string) error {
	if _, err := c.node(args[0]); err != nil {
		return fmt.Errorf("%w; the node comes first, as in: clock n1 -1h", err)
	}

	offset, err := time.ParseDuration(args[1])
	if err != nil {
		return errors.New("an offset needs a unit, which is ms, s, m or h, as in: clock n1 -1h")
	}
	return c.inject(ctx, "clock:jump:"+offset.String(), args[:1])
}

// inject plans the steps of a fault whose entry has been typed as words.
func (c *Console) inject(ctx context.Context, entry string, words []string) error {
	for _, word := range words {
		// The fault list would ignore a node that the cluster lacks.
		if _, err := strconv.Atoi(strings.TrimPrefix(word, "n")); err == nil {
			node, err := c.node(word)
			if err != nil && !strings.HasPrefix(word, "n") {
				return fmt.Errorf("%w; an amount needs a unit, as in 50ms or 10%%", err)
			}
			if err != nil {
				return err
			}
			word = nodeName(node)
		}
		if word != "node" { // as in "add node"
			entry += ":" + word
		}
	}

	f := &fault{number: len(c.faults), entry: entry, start: c.cluster.world.Now()}
	if specs, err := nemesis.Parse(entry); err == nil && len(specs) > 0 { // The runner reports an invalid entry.
		f.spec = specs[0]
	}
	if f.spec.Reconfigures() && len(c.faults.active()) > 0 {
		return errors.New("a membership change waits for every member: heal the active faults first")
	}
	if f.isKill("quick", "late") {
		return errors.New("you decide how long a node is down: use kill, sleep and restart")
	}

	f.runningBefore = c.cluster.running(ctx)
	for _, node := range xslices.Filter(c.cluster.known(), f.names) {
		// The fault could not take effect, and the runner would restart the node when it cleans up.
		if !slices.Contains(f.runningBefore, node) && c.hasCrashed(ctx, node) {
			return crashedError(node)
		}
	}

	c.pending = append(c.pending, step{
		Step: harness.Step{Kind: harness.StepInject, Fault: entry},
		done: func(_ context.Context, err error) error { return c.injected(f, err) },
	})
	return nil
}

func (c *Console) injected(f *fault, err error) error {
	if errors.As(err, new(experiment.RefusedStep)) {
		return fmt.Errorf("%s: %w", f.entry, err)
	}

	c.faults = append(c.faults, f)
	if err != nil {
		// Until a fault is healed, later faults on its nodes are refused.
		f.end = c.cluster.world.Now()
		report := func(context.Context, error) error { return fmt.Errorf("%s: %w", f.entry, err) }
		c.pending = append(c.pending, step{harness.Step{Kind: harness.StepHeal, Heals: f.number}, report})
		return nil
	}

	// A membership change or an action is not undone, so its healing only awaits and verifies its end.
	// The healing of a kill is the restart, which these variants ask for at once.
	if f.spec.Reconfigures() || f.spec.Kind == "action" || f.isKill("now", "loop") {
		c.planHealing(f, "completed")
		return nil
	}
	c.printf("%s is in force", f.entry)
	return nil
}

// heal ends the latest fault first, so that each is verified under the conditions of its beginning.
func (c *Console) heal(ctx context.Context, args []string) error {
	chosen := c.faults.active()
	where := "the cluster"
	if len(args) > 0 {
		node, err := c.node(args[0])
		if err != nil {
			return err
		}
		chosen = slices.DeleteFunc(chosen, func(f *fault) bool { return !f.names(node) })
		where = nodeName(node)
	}
	if len(chosen) == 0 {
		c.reportCrashes(ctx)
		return fmt.Errorf(`no active fault was injected into %s: "nodes" lists the faults, and "heal" ends all`, where)
	}

	crashed := c.crashedNodes(ctx)
	for _, f := range slices.Backward(chosen) {
		for _, node := range xslices.Filter(crashed, f.names) {
			if f.spec.Traits().Any(harness.Restarts) { // The runner does not ask why the node is down.
				c.printf("%s has exited although no fault stopped it, and the healing starts it again.", nodeName(node))
			} else {
				c.printf("%v.", crashedError(node))
			}
		}
		c.planHealing(f, "is healed")
	}
	return nil
}

func (f *fault) isKill(variants ...string) bool {
	return f.spec.Kind == "kill" && slices.ContainsFunc(variants, f.spec.Has)
}

func (f *fault) names(node int) bool {
	words := strings.FieldsFunc(f.entry, func(r rune) bool { return r == ':' || r == '-' })
	return slices.Contains(words, nodeName(node))
}

func (c *Console) planHealing(f *fault, outcome string) {
	done := func(ctx context.Context, err error) error {
		f.end = c.cluster.world.Now()
		if err != nil {
			err = fmt.Errorf("%s: %w", f.entry, err)
		} else {
			c.cluster.noteDeparture(ctx, f)
			c.printf("%s %s", f.entry, outcome)
		}

		// A change that was not verified may still have added its node.
		if f.spec.Reconfigures() && ctx.Err() == nil {
			err = errors.Join(err, c.cluster.discover(ctx))
			c.printNodes(ctx)
		}
		return err
	}
	c.pending = append(c.pending, step{harness.Step{Kind: harness.StepHeal, Heals: f.number}, done})
}
