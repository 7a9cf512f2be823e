package experiment

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
)

// ErrUnprepared means that a script requested a fault for which the cluster must be started differently, such as
// with a spare node or a faulty disk.
var ErrUnprepared = errors.New("the cluster was not started for the script's faults")

// Scripted returns the spec of a script whose steps are not known yet.
func Scripted(s Spec) Spec {
	s.Script, s.Nemesis, s.Schedule = []harness.Step{{Kind: harness.StepEnd}}, "", nil
	return s
}

// ExecuteScript executes a [Scripted] spec with the steps of a live script, which need not set Step.Episode. It
// returns the spec that replays those steps. After [ErrUnprepared], run the script again with that spec.
func ExecuteScript(ctx context.Context, s Spec, script harness.Script, o Options) (Spec, *trial.Outcome, error) {
	r, err := s.Resolve()
	if err != nil {
		return s, nil, err
	}
	o.player = newPlayer(r, &warmUp{run: r, script: script})
	out, err := r.Execute(ctx, o)
	if err == nil && o.Notice != nil {
		for _, notice := range o.player.notices() {
			o.Notice(notice)
		}
	}
	return o.player.played(), out, err
}

func (s *Spec) scripted() bool { return len(s.Script) > 0 }

// needsSteadyLoad reports whether a claim is about the share or the pace of operations, which a script chooses itself.
func needsSteadyLoad(c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	return d.Stillness != nil || c == checkers.Available || c == checkers.ServesBySide || c == checkers.BoundedStaleness
}

// scriptFault parses the fault of a step.
func (s *Spec) scriptFault(step *harness.Step) (nemesis.Spec, error) {
	alone, entry := *s, step.Fault
	alone.Nemesis = entry
	faults, err := alone.FaultList()
	suitsClient := strings.HasPrefix(entry, "link:delay") || strings.HasPrefix(entry, "link:reset")
	if err != nil && step.Client > 0 && !suitsClient { // The parser would list the faults of a cluster.
		err = notForOneClient(entry)
	}
	if err != nil {
		return nemesis.Spec{}, err
	}
	if len(faults) != 1 {
		return nemesis.Spec{}, fmt.Errorf("%q has %d faults: inject one at a time", entry, len(faults))
	}
	f := faults[0]
	// Earlier releases replaced a shape that one node cannot have, and their steps have no Call.
	if step.Call == 0 || (s.Nodes > 1 && step.Client == 0) {
		return nemesis.OnNodes(faults, s.Nodes)[0], nil
	}
	f, err = f.OnClientLinks()
	if err != nil || step.Client == 0 {
		return f, err
	}
	f, targeted := f.With(fmt.Sprintf("n%d", step.Node))
	if !targeted || !f.StrikesClients() {
		return f, notForOneClient(entry)
	}
	return f, nil
}

// addedByScript returns how many nodes the steps of a script add to the cluster.
func (s *Spec) addedByScript() int {
	return xslices.Count(s.Script, func(step harness.Step) bool {
		if step.Kind != harness.StepInject {
			return false
		}

		f, err := s.scriptFault(&step) // scriptSchedule reports the error
		return err == nil && f.Traits().Any(harness.AddsNode)
	})
}

func notForOneClient(fault string) error {
	return fmt.Errorf("one client cannot have %s: use partition, link:delay or link:reset, without a target", fault)
}

// onlyRelayed reports whether a script has a fault only for single clients. Their relays need nothing of the world.
func (s *Spec) onlyRelayed(f nemesis.Spec) (relayed bool) {
	for _, step := range s.Script {
		if step.Kind != harness.StepInject {
			continue
		}
		if injected, _ := s.scriptFault(&step); injected != f { // scriptSchedule reports the error
			continue
		}
		if step.Client == 0 {
			return false
		}
		relayed = true
	}
	return relayed
}

// newSequence returns the source of a script's faults.
func (d *deployment) newSequence() *nemesis.Sequence {
	cluster := d.world.clusterFor(d.deployed.System, &d.given, d.faults...)
	return cluster.Sequence(d.drawsVariant, d.given.Seed)
}

// scriptSchedule returns the episodes of the spec's steps.
func (d *deployment) scriptSchedule() (schedule []harness.Episode, err error) {
	sequence := d.newSequence()
	for _, step := range d.given.Script {
		if step.Kind == harness.StepHeal {
			sequence.Healed(step.Heals)
		}
		if step.Kind != harness.StepInject {
			continue
		}
		f, err := d.given.scriptFault(&step)
		if err != nil {
			return nil, err
		}
		e, err := sequence.Next(f)
		if err != nil {
			return nil, &faultError{f, err}
		}
		schedule = append(schedule, e)
	}
	return schedule, nil
}

// prepared returns the faults of a script that the subject learns before it starts. The others must not change
// its system, because they become known only during the run.
func (d *deployment) prepared() []nemesis.Spec {
	faults, _ := d.given.Plan.FaultList() // deploy reports the error
	var prepared []nemesis.Spec
	for _, f := range faults {
		shapesSystem := f.Reconfigures() || f.Traits().Any(harness.FailsDisk|harness.Upgrades)
		if shapesSystem && !slices.Contains(prepared, f.Told()) {
			prepared = append(prepared, f.Told())
		}
	}
	return prepared
}

// preparedFor reports whether the run's world and time bounds suit the faults of another run.
func (r *Run) preparedFor(other *Run) bool {
	configuresWorld := node.NeedsFaultyDisks
	if r.world.Simulated {
		configuresWorld = func(c harness.Capability) bool { return c == harness.CanDuplicate }
	}
	if other.spares() > r.spares() || (other.needs(configuresWorld) && !r.needs(configuresWorld)) {
		return false
	}
	both := nemesis.Lingering(slices.Concat(r.schedule, other.schedule))
	if !maps.Equal(both, nemesis.Lingering(r.schedule)) {
		return false
	}
	return xslices.Without(other.prepared(), r.prepared()...) == nil
}
