package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
)

// Kill kills processes and restarts them on the same disks.
type Kill struct {
	Targets []int
	// Grace is the time between SIGTERM and SIGKILL. Zero means SIGKILL only.
	Grace time.Duration `json:",omitempty"`
	// Restart is the variant, if any, that determined the length of the episode.
	Restart string `json:",omitempty"`
	// Lives lists how long each process of a kill loop runs before it is killed.
	Lives []time.Duration `json:",omitempty"`
	// Moment is the activity during which a target is killed. Empty means immediately.
	Moment harness.Moment `json:",omitempty"`

	down       time.Duration // the downtime that was drawn; 0 means the whole episode
	gone, back int64         // when the last kill and the restart were done
	lived      [][]string    // the measured Lives, by target
	caught     int           // the target that was at the Moment; -1: none

	before []uint64         // incarnations before the kill, to verify the restart
	felt   []harness.Felt   // counters before the kill; nil if the world has none
	ended  []harness.Ending // how each process has ended after SIGTERM
}

const (
	// killStop is the variant with a grace period.
	killStop = "stop"
	// stopGrace is the default grace period. It is shorter than those of Docker and systemd, because a fault
	// phase lasts only seconds.
	stopGrace = 2 * time.Second
)

const (
	killTraits      = harness.Kills | harness.Restarts
	briefKillTraits = killTraits | harness.Brief
)

// graceOption is the time between SIGTERM and SIGKILL.
var graceOption = Duration("grace=TIME", time.Millisecond, 10*time.Second)

// plainKills are the variants that can interrupt a first start.
var plainKills = append([]string{""}, sizes...)

// siteKills are the variants that can be aimed at a site.
var siteKills = append([]string{rare}, plainKills...)

var killKind = Kind{
	Name:      "kill",
	synonym:   "crash",
	Doc:       "kill nodes (stop: send SIGTERM first) and restart them on the same disk",
	Variants:  slices.Concat(sizes, []string{killStop}, restartVariants, moments, []string{rare}),
	OnlyNamed: slices.Concat([]string{killStop}, restartVariants, moments, []string{rare}),
	Options: []Option{Target, quickDown.For(slices.Concat([]string{restartQuick}, moments, siteKills)...),
		graceOption.For(killStop), loopTimes.For(restartLoop), loopLife.For(restartLoop),
		filesOption.For(plainKills...), bootStep.For(plainKills...),
		siteOption.For(siteKills...), lagOption.For(siteKills...), againOption.For(siteKills...)},
	Needs: harness.CanKill,
	VariantNeeds: map[string]harness.Capability{
		killStop: harness.CanTerminate, killSyncing: harness.CanChooseMoment, killSending: harness.CanChooseMoment,
		rare: harness.CanAimAtSites,
	},
	Traits: killTraits,
	VariantTraits: map[string]harness.Traits{
		restartNow: briefKillTraits, restartQuick: briefKillTraits, restartLoop: briefKillTraits,
		killSyncing: killTraits | harness.OnSyncs,
	},
	On:    Process,
	Stops: true,
	InAll: true,
	Draw: func(d Draw) harness.Fault {
		if d.aimsAtSites() {
			return drawSiteCrash(d, false, harness.LoseAny)
		}
		var grace time.Duration
		if d.Variant == killStop {
			grace = graceOption.Or(d, stopGrace)
		}
		if t := d.Targets(restarts...); t != nil {
			return (&Kill{Targets: t, Grace: grace}).drawRestart(d).drawMoment(d)
		}
		return nil
	},
	New:       func() harness.Fault { return &Kill{} },
	move:      mover(func(f *Kill, nodes []int) { f.Targets = nodes }),
	conflicts: killConflicts,
}

// restarts are the sizes from which a restart is drawn. One node is the most likely, because that leaves a
// majority.
var restarts = []string{"one", "one", "minority", "majority", "all"}

// Kind implements harness.Fault.
func (k *Kill) Kind() string { return killKind.Name }

// Variant returns "stop" if Grace is set, and otherwise Restart or Moment. It never returns a size.
func (k *Kill) Variant() string {
	if k.Grace > 0 {
		return killStop
	}
	return k.Restart + string(k.Moment)
}

func (k *Kill) String() string {
	if v := k.Variant(); v != "" {
		return v + ": " + nodeList(k.Targets)
	}
	return nodeList(k.Targets)
}

// Nodes implements harness.Fault.
func (k *Kill) Nodes() []int { return k.Targets }

// Apply implements harness.Fault.
func (k *Kill) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	if err := k.note(ctx, w); err != nil {
		return err
	}
	if k.Grace > 0 {
		k.ended = make([]harness.Ending, len(k.Targets))
		return each(ctx, w, k.Targets, func(ctx context.Context, i, n int) (err error) {
			k.ended[i], err = w.Terminate(ctx, n, k.Grace, lease)
			return err
		})
	}
	k.lived = make([][]string, len(k.Targets))
	defer func() { k.gone = w.Now() }()
	if k.Moment != "" {
		return k.applyAtMoment(ctx, w, lease)
	}
	return each(ctx, w, k.Targets, func(ctx context.Context, i, n int) error {
		if err := w.Kill(ctx, n, lease); err != nil {
			return err
		}
		return k.loop(ctx, w, i, lease)
	})
}

// note records the state of the processes before they are killed.
func (k *Kill) note(ctx context.Context, w harness.World) (err error) {
	if k.felt, err = feltBy(ctx, w, k.Targets); err != nil {
		return err
	}
	k.before = make([]uint64, len(k.Targets))
	return each(ctx, w, k.Targets, func(ctx context.Context, i, n int) error {
		s, err := w.Status(ctx, n)
		if err == nil && !s.Up && !k.spares(ctx, w, n) {
			err = errors.New("was down already")
		}
		k.before[i] = s.Incarnation
		return err
	})
}

// spares reports whether the fault may skip a target that has exited because of damaged files. At least one
// other target must remain.
func (k *Kill) spares(ctx context.Context, w harness.World, node int) bool {
	return refuses(ctx, w, node) && slices.ContainsFunc(k.Targets, func(n int) bool { return !refuses(ctx, w, n) })
}

// ProveApplied verifies that the processes have exited.
func (k *Kill) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	err := each(ctx, w, k.Targets, func(ctx context.Context, i, n int) error {
		s, err := w.Status(ctx, n)
		switch {
		case err != nil:
			return err
		case s.Up:
			return errors.New("its process still runs")
		case k.before != nil && s.Incarnation != k.before[i]:
			return errors.New("has had another process since it was killed")
		}
		return nil
	})
	if err != nil {
		return "", err
	}
	signalled, err := k.signalled()
	met, missed := k.met()
	return proved(errors.Join(err, missed), "no process on "+nodeList(k.Targets)+signalled+met+k.looped())
}

// signalled verifies that each process received SIGTERM, if it was sent.
func (k *Kill) signalled() (evidence string, err error) {
	for i, e := range k.ended {
		signal := cmp.Or(e.Signal, "SIGTERM")
		if !e.Signalled {
			return "", fmt.Errorf("n%d: %s never reached its process, which %s", k.Targets[i], signal, e.How)
		}
		evidence += fmt.Sprintf("; n%d got %s and %s", k.Targets[i], signal, e.How)
	}
	return evidence, nil
}

// ProveInForce verifies that no process has started since.
func (k *Kill) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	return k.ProveApplied(ctx, w)
}

// Heal implements harness.Fault.
func (k *Kill) Heal(ctx context.Context, w harness.World) error {
	defer func() { k.back = w.Now() }()
	return each(ctx, w, k.Targets, func(ctx context.Context, i, n int) error {
		if err := w.Start(ctx, n); err != nil && !refuses(ctx, w, n) {
			return err
		}
		return nil
	})
}

// ProveHealed verifies that new processes are running and that no written data was lost.
func (k *Kill) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	evidence, now, err := k.restarted(ctx, w)
	// Only a world that can lose writes counts them.
	if err != nil || now == nil || w.Supports(harness.CanLosePower) != nil {
		return evidence, err
	}
	for i, n := range k.Targets {
		if lost := now[i].Lost - k.felt[i].Lost; lost > 0 {
			return "", fmt.Errorf("n%d: %d writes of the killed process were lost, as in a power loss", n, lost)
		}
	}
	return evidence + "; nothing that was written is gone", nil
}

// restarted verifies that the targets run new processes. It returns their current counters, or nil if these
// cannot be compared with the earlier ones.
func (k *Kill) restarted(ctx context.Context, w harness.World) (evidence string, now []harness.Felt, err error) {
	refused := make([]string, len(k.Targets))
	err = each(ctx, w, k.Targets, func(ctx context.Context, i, n int) error {
		s, err := w.Status(ctx, n)
		switch {
		case err != nil:
			return err
		case !s.Up && k.before != nil && s.Incarnation != k.before[i] && refuses(ctx, w, n):
			refused[i] = fmt.Sprintf("; that of n%d has ended over its damaged files", n)
		case !s.Up:
			return errors.New("is still down")
		case k.before == nil:
			return errors.New("was never killed")
		case s.Incarnation == k.before[i]:
			return fmt.Errorf("still runs its original process (incarnation %d), so it was never killed", s.Incarnation)
		}
		return nil
	})
	evidence, err = proved(err, "new processes on "+nodeList(k.Targets)+k.downtime()+strings.Join(refused, ""))
	if err != nil || k.felt == nil {
		return evidence, nil, err
	}
	now, err = feltBy(ctx, w, k.Targets)
	return evidence, now, err
}

// Validate returns an error if the fields of a stored fault are invalid.
func (k *Kill) Validate() error {
	return errors.Join(rangecheck.Range[time.Duration]{Field: "Grace", Most: time.Hour}.Check(k.Grace),
		k.validateRestart(), k.validateMoment())
}
