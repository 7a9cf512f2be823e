package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Boot kills nodes, or cuts their power, during their first start. The world injects it and restarts
// the nodes; see [harness.BootFault]. Its methods only verify that.
type Boot struct {
	Targets []int
	Power   bool              `json:",omitempty"`
	Loss    harness.PowerLoss `json:",omitempty"`
	// Files, Step and Choice select the moment, as in [harness.BootInterruption].
	Files  harness.Files `json:",omitempty"`
	Step   int           `json:",omitempty"`
	Choice uint32

	lost *harness.DataLoss
}

const (
	// atBoot is the timing of a fault that interrupts the first start.
	atBoot    = "boot"
	mostSteps = 1_000_000
)

var bootStep = Count("step=N", 1, mostSteps)

// bootTraits returns the traits of a kill or a power loss at boot. It has no OnFiles, because it follows
// an action on a file by definition.
func bootTraits(power bool) harness.Traits {
	if power {
		return bootTraits(false) | harness.LosesUnsynced
	}
	return harness.Kills | harness.Brief | harness.AtBoot
}

// checkBoot rejects an entry that cannot be injected at boot, or that has options for it without that timing.
func (s Spec) checkBoot(entry string) error {
	d := s.draw()
	_, step := bootStep.In(d)
	_, down := quickDown.In(d)
	_, state := stateTarget.In(d)
	switch kills := builtin(s.Kind) == killKind.Name || builtin(s.Kind) == powerKind.Name; {
	case !s.When.Boot && kills && (step || d.files() != "" && s.Variant != powerReorder):
		return fmt.Errorf("%s: step= and files= select a moment of the first start: "+
			"use the timing @boot (otherwise only power:reorder has files=)", entry)
	case !s.When.Boot:
		return nil
	case s.crashesAtSite():
		return fmt.Errorf("%s: a fault at boot selects its moment with step= and files=: remove rare and site=", entry)
	case !kills, builtin(s.Kind) == killKind.Name && s.Variant != "" && !slices.Contains(sizes, s.Variant), down:
		return fmt.Errorf("%s: only a plain kill or a power loss can interrupt the first start, "+
			"and neither has a downtime: use kill@boot or power@boot", entry)
	case s.When.Times > 0:
		return fmt.Errorf("%s: a node has only one first start: remove the count", entry)
	case state || s.Has(leader) || s.Has(same):
		return fmt.Errorf("%s: the target is not known before the first start: use a size, a node or a role", entry)
	}
	return nil
}

// bootEpisodes draws the entries with the timing boot. They use a separate random stream, and target each
// node at most once.
func (c Cluster) bootEpisodes(seed uint64, specs []Spec) (episodes []harness.Episode, err error) {
	if len(specs) == 0 {
		return nil, nil
	}
	l := plan{cluster: c, nodes: c.Nodes}
	members := l.members(&planned{})
	free, limit := slices.Clone(members), LimitOf(specs)
	rng := rand.New(rand.NewPCG(seed, 0x626f6f74))
	for _, s := range specs {
		d, p := s.draw(), planned{}
		p.kind, _ = kindNamed(s.Kind) // it was parsed
		d.Rand, d.Members, d.Free, d.Size = rng, members, free, c.Nodes
		d.among = l.eligible(&p, d)
		b := &Boot{Targets: d.Targets("one"), Power: builtin(s.Kind) == powerKind.Name, Files: d.files(),
			Step: bootStep.Or(d, 0), Choice: rng.Uint32()}
		if slices.Contains(losses, s.Variant) {
			b.Loss = harness.PowerLoss(s.Variant)
		}
		free = allBut(free, b.Targets)
		switch {
		case b.Targets == nil:
			return nil, fmt.Errorf("%s cannot be scheduled: a different entry interrupts the first start of its nodes",
				s)
		case limit.caps() && c.Nodes-len(free) > limit.Nodes:
			return nil, fmt.Errorf("%s cannot be scheduled: more than %s would be faulty at a time (%s)",
				s, textfmt.Plural(limit.Nodes, "node"), limit.Word)
		}
		s.Limit = Limit{}
		episodes = append(episodes, harness.Episode{For: downOf(b), Fault: b, Traits: traitsOf(b), Entry: s.String()})
	}
	return episodes, nil
}

func isBoot(e harness.Episode) bool {
	_, ok := e.Fault.(*Boot)
	return ok
}

// Kind implements harness.Fault.
func (b *Boot) Kind() string {
	if b.Power {
		return powerKind.Name
	}
	return killKind.Name
}

// Variant returns Loss as a string.
func (b *Boot) Variant() string { return string(b.Loss) }

func (b *Boot) String() string {
	text := nodeList(b.Targets) + " at boot"
	if b.Loss != harness.LoseAny {
		text = b.Variant() + ": " + text
	}
	if b.Step > 0 {
		text += fmt.Sprintf(", step %d", b.Step)
	}
	return text + inFiles(b.Files)
}

// Nodes implements harness.Fault.
func (b *Boot) Nodes() []int { return b.Targets }

// Interruptions implements harness.BootFault.
func (b *Boot) Interruptions() (all []harness.BootInterruption) {
	for _, n := range b.Targets {
		all = append(all, harness.BootInterruption{
			Node: n, Power: b.Power, Loss: lossIn(b.Loss, b.Files), Files: b.Files, Step: b.Step, Choice: b.Choice,
		})
	}
	return all
}

func (b *Boot) checkWorld(w harness.World) error { return w.Supports(harness.CanInterruptBoot) }

// Apply records which files have lost data.
func (b *Boot) Apply(ctx context.Context, w harness.World, _ time.Duration) error {
	p := Power{Kill: Kill{Targets: b.Targets}}
	err := p.noteLostFiles(ctx, w)
	b.lost = p.lost
	return err
}

// DataLoss returns the files that lost data, or nil.
func (b *Boot) DataLoss() *harness.DataLoss { return b.lost }

// ProveApplied verifies that a first start was interrupted and, if Loss is set, that data of that type was
// lost. One node is enough: its interruption may change how the others start.
func (b *Boot) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	world, ok := w.(harness.BootInterrupter)
	if !ok {
		return "", harness.ErrNoBootFaults
	}
	var evidence []string
	interrupted := false
	for _, n := range b.Targets {
		if boot := world.InterruptedBoot(n); boot.Step > 0 {
			interrupted = true
			evidence = append(evidence,
				fmt.Sprintf("the first start of n%d ended after %s (step %d of %d)",
					n, boot.After, boot.Step, boot.Steps))
		} else {
			evidence = append(evidence,
				fmt.Sprintf("the first start of n%d was not interrupted (without faults it has %s that the fault "+
					"can follow)", n, textfmt.Plural(boot.Steps, "step")))
		}
	}
	if !interrupted {
		return "", errors.New(strings.Join(evidence, "; "))
	}
	if b.Power {
		now, err := feltBy(ctx, w, b.Targets)
		t := (&Power{Kill: Kill{felt: make([]harness.Felt, len(now))}}).toll(now)
		if err != nil || b.Loss != harness.LoseAny && !t.shows(b.Loss) {
			return "", cmp.Or(err, fmt.Errorf("the nodes have lost nothing that power:%s takes: %s", b.Loss, t))
		}
		evidence = append(evidence, t.String())
	}
	return strings.Join(evidence, "; "), nil
}

// ProveInForce repeats ProveApplied.
func (b *Boot) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	return b.ProveApplied(ctx, w)
}

// Heal does nothing: the world has restarted the nodes.
func (b *Boot) Heal(context.Context, harness.World) error { return nil }

// ProveHealed verifies that the interrupted nodes were started again. The claims check whether they serve.
func (b *Boot) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	world, ok := w.(harness.BootInterrupter)
	if !ok {
		return "", harness.ErrNoBootFaults
	}
	var restarted []int
	for _, n := range b.Targets {
		switch s, err := w.Status(ctx, n); {
		case err != nil:
			return "", err
		case world.InterruptedBoot(n).Step == 0:
		case s.Incarnation == world.InterruptedBoot(n).Incarnation:
			return "", fmt.Errorf("n%d was not started again", n)
		default:
			restarted = append(restarted, n)
		}
	}
	if restarted == nil {
		return "", errors.New("no node was interrupted")
	}
	return "new processes on " + nodeList(restarted), nil
}

// Validate returns an error if the fields of a stored fault are invalid.
func (b *Boot) Validate() error {
	if !b.Power && b.Loss != harness.LoseAny {
		return errors.New("a kill cannot have a Loss")
	}
	return errors.Join(validateLoss(b.Loss), b.Files.Validate(),
		rangecheck.Range[int]{Field: "Step", Most: mostSteps}.Check(b.Step))
}
