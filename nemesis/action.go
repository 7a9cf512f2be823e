package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Action performs an operator's action of the system on one node; see [harness.Operable].
type Action struct {
	Name string
	Node int
	// Restarts lists the nodes that the action may stop and start.
	Restarts []int `json:",omitempty"`

	running  []int // the nodes of Restarts that were running before the action
	evidence string
}

const actionTraits = harness.Operates | harness.Brief

var actionKind = Kind{
	Name:    harness.ActionKind,
	Doc:     "perform an operator action of the subject, as in action:compact (all includes it if there are any)",
	Options: []Option{OneTarget},
	Traits:  actionTraits,
	On:      Process,
	Draw: func(d Draw) harness.Fault {
		node := d.Pick(1)
		if d.action == nil || node == nil {
			return nil
		}
		a := &Action{Name: d.action.Name, Node: node[0]}
		if d.action.Restarts || d.action.AfterOutage {
			a.Restarts = slices.Clone(d.Members)
		}
		if !subset(a.Restarts, d.Free) {
			return nil
		}
		return a
	},
	New:  func() harness.Fault { return &Action{} },
	open: true,
}

// action returns the action of the given name, or the zero Action.
func (c Cluster) action(name string) harness.Action {
	return xslices.Find(harness.ActionsOf(c.System), func(a harness.Action) bool { return a.Name == name })
}

// targetOf returns the entry of an action with its default target.
func (c Cluster) targetOf(a harness.Action) (Spec, error) {
	s := Spec{Kind: harness.ActionKind, Variant: a.Name}
	if a.Target == "" {
		return s, nil
	}
	entry, err := c.canonicalEntry(s.String() + ":" + a.Target)
	if err == nil {
		s, err = parseSpec(entry)
	}
	if err != nil {
		return s, fmt.Errorf("the default target of the action %s: %w", a.Name, err)
	}
	return s, nil
}

// chooseAction decides which action an episode performs, and adds its default target to the options
// unless the entry has one. It reports false if there is no such action.
func (l *plan) chooseAction(p *planned, d *Draw) bool {
	a := l.cluster.action(d.Variant)
	if routine := l.cluster.Routine(); d.Variant == "" && len(routine) > 0 {
		a = routine[d.Rand.IntN(len(routine))]
	}
	if a.Name == "" {
		return false
	}
	p.restarts = a.Restarts || a.AfterOutage
	if d.action = &a; d.Target() != "" {
		return true
	}
	target, err := l.cluster.targetOf(a)
	p.options = strings.Split(target.Options, ":")
	d.options = p.options
	return err == nil
}

// Kind implements harness.Fault.
func (a *Action) Kind() string { return harness.ActionKind }

// Variant returns the name of the action.
func (a *Action) Variant() string { return a.Name }

func (a *Action) String() string { return a.Name + ": " + nodeList(a.Nodes()) }

// Nodes implements harness.Fault.
func (a *Action) Nodes() []int { return []int{a.Node} }

// MayRestart implements harness.Procedure.
func (a *Action) MayRestart() []int { return a.Restarts }

// Apply performs the action.
func (a *Action) Apply(ctx context.Context, w harness.World, _ time.Duration) (err error) {
	a.running = nil
	for _, n := range a.Restarts {
		s, err := w.Status(ctx, n)
		if err != nil {
			return err
		}
		if s.Up {
			a.running = append(a.running, n)
		}
	}
	a.evidence, err = harness.Act(ctx, w, a.Name, a.Node)
	return err
}

// ProveApplied returns what the system reported.
func (a *Action) ProveApplied(context.Context, harness.World) (string, error) { return a.evidence, nil }

// ProveInForce returns the same evidence: the action is complete when Apply returns.
func (a *Action) ProveInForce(context.Context, harness.World) (string, error) { return a.evidence, nil }

// Heal starts the nodes that the action has stopped and not started again.
func (a *Action) Heal(ctx context.Context, w harness.World) error {
	return each(ctx, w, a.running, func(ctx context.Context, _, n int) error {
		if s, err := w.Status(ctx, n); err != nil || s.Up {
			return err
		}
		return w.Start(ctx, n)
	})
}

// ProveHealed verifies that the nodes which the action may have restarted are running.
func (a *Action) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	if a.running == nil {
		return "an action is not undone", nil
	}
	return proved(each(ctx, w, a.running, func(ctx context.Context, _, n int) error {
		s, err := w.Status(ctx, n)
		if err == nil && !s.Up {
			err = errors.New("is down")
		}
		return err
	}), "processes run on "+nodeList(a.running))
}

// Validate returns an error if the fields of a stored fault are invalid.
func (a *Action) Validate() error { return textfmt.CheckName("an action", a.Name) }

// checkWorld returns an error if the system lacks the action.
func (a *Action) checkWorld(w harness.World) error {
	return Cluster{System: w.System()}.CheckNames(SpecOf(a))
}
