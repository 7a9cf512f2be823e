package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Pause freezes processes without their knowledge, as a long garbage collection, a VM migration or
// an overloaded machine does.
type Pause struct {
	Targets []int
	// Signal selects SIGSTOP instead of the cgroup freezer.
	Signal bool `json:",omitempty"`

	since int64            // when the processes were first observed paused
	still []harness.Status // their latest status
}

// pauseWatch is how long a paused process is observed for progress.
const pauseWatch = 50 * time.Millisecond

// sigstop is the variant that pauses by a signal.
const sigstop = "sigstop"

var pauseKind = Kind{
	Name:         "pause",
	Doc:          "pause the nodes' processes and resume them later",
	Variants:     append(slices.Clone(sizes), sigstop, atFailpoints),
	OnlyNamed:    []string{sigstop, atFailpoints},
	Options:      []Option{Target, siteOption.For(atFailpoints), sleepOption.For(atFailpoints)},
	Needs:        harness.CanPause,
	VariantNeeds: map[string]harness.Capability{sigstop: harness.CanSuspend, atFailpoints: harness.CanDelayFailpoints},
	Traits:       harness.Pauses,
	On:           Process,
	Stops:        true,
	InAll:        true,
	Draw: func(d Draw) harness.Fault {
		if d.Variant == atFailpoints {
			return drawDelay(d)
		}
		if t := d.Targets("one", "one", "minority", "majority"); t != nil {
			return &Pause{Targets: t, Signal: d.Variant == sigstop}
		}
		return nil
	},
	New:       func() harness.Fault { return &Pause{} },
	move:      mover(func(f *Pause, nodes []int) { f.Targets = nodes }),
	conflicts: delayConflicts,
}

// Kind implements harness.Fault.
func (p *Pause) Kind() string { return pauseKind.Name }

// Variant returns "sigstop" if Signal is set, and "" otherwise.
func (p *Pause) Variant() string {
	if p.Signal {
		return sigstop
	}
	return ""
}

func (p *Pause) String() string {
	if p.Signal {
		return sigstop + ": " + nodeList(p.Targets)
	}
	return nodeList(p.Targets)
}

// Nodes implements harness.Fault.
func (p *Pause) Nodes() []int { return p.Targets }

// Apply implements harness.Fault.
func (p *Pause) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	pause := w.Pause
	if p.Signal {
		pause = w.Suspend
	}
	return each(ctx, w, p.Targets, func(ctx context.Context, i, n int) error { return pause(ctx, n, lease) })
}

// ProveApplied verifies that the processes make no progress.
func (p *Pause) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	still := make([]harness.Status, len(p.Targets))
	err := each(ctx, w, p.Targets, func(ctx context.Context, i, n int) (err error) {
		still[i], err = paused(ctx, w, n)
		return err
	})
	if err != nil {
		return "", err
	}
	p.since, p.still = w.Now(), still
	if err := w.Sleep(ctx, pauseWatch); err != nil {
		return "", err
	}
	return p.ProveInForce(ctx, w)
}

// ProveInForce verifies that the processes have made no progress since they were paused.
func (p *Pause) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	if p.still == nil {
		return "", errors.New("they were never seen standing still")
	}
	err := each(ctx, w, p.Targets, func(ctx context.Context, i, n int) error {
		s, err := paused(ctx, w, n)
		switch was := p.still[i]; {
		case err != nil:
			return err
		case s.Incarnation != was.Incarnation:
			return errors.New("is another process than the one that was paused")
		case ranBetween(was, s):
			return fmt.Errorf("went on working while paused (%d to %d)", was.Work, s.Work)
		}
		p.still[i] = s
		return nil
	})
	return proved(err, fmt.Sprintf("%s did nothing for %s", nodeList(p.Targets),
		textfmt.Span(time.Duration(w.Now()-p.since))))
}

// ranBetween reports whether a process executed its own code between two observations.
func ranBetween(was, is harness.Status) bool {
	if was.UserWork == 0 || is.UserWork == 0 {
		return is.Work != was.Work
	}
	return is.UserWork > was.UserWork // it decreases when a child that was exiting disappears
}

// paused returns the status of a process, or an error if it is not paused.
func paused(ctx context.Context, w harness.World, node int) (harness.Status, error) {
	s, err := w.Status(ctx, node)
	if err == nil && !(s.Up && s.Paused) {
		err = fmt.Errorf("is not paused (up %t, paused %t)", s.Up, s.Paused)
	}
	return s, err
}

// Heal implements harness.Fault.
func (p *Pause) Heal(ctx context.Context, w harness.World) error {
	return each(ctx, w, p.Targets, func(ctx context.Context, i, n int) error { return w.Resume(ctx, n) })
}

// ProveHealed verifies that the processes make progress again.
func (p *Pause) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	err := each(ctx, w, p.Targets, func(ctx context.Context, i, n int) error {
		for {
			s, err := w.Status(ctx, n)
			if err == nil && (!s.Up || s.Paused) {
				err = errors.New("is still paused")
			}
			if err != nil || p.still == nil || s.Work != p.still[i].Work {
				return err
			}
			if err := w.Sleep(ctx, feltPoll); err != nil {
				return fmt.Errorf("is not paused any more, and does nothing: %w", err)
			}
		}
	})
	return proved(err, nodeList(p.Targets)+" run again")
}
