package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// player stands between a script and the runner. It rejects the steps that the run cannot perform, draws the
// faults, and records the other steps.
type player struct {
	run      *Run
	script   harness.Script
	world    harness.World // nil until it has started
	sequence *nemesis.Sequence
	steps    []harness.Step
	faults   []nemesis.Spec // distinct
}

func newPlayer(r *Run, script harness.Script) *player {
	return &player{run: r, script: script, sequence: r.newSequence()}
}

// direct makes the player the script of a trial.
func (p *player) direct(test *harness.Test, o *trial.Options) {
	test.Script, test.Faults = p, nil
	o.Revise = p.revise
	start := o.Start
	o.Start = func(ctx context.Context) (harness.World, error) {
		w, err := start(ctx)
		p.world = w
		return w, err
	}
}

// Next implements [harness.Script].
func (p *player) Next(ctx context.Context, previous harness.StepResult) (harness.Step, error) {
	for {
		step, err := p.script.Next(ctx, previous)
		if err != nil {
			return step, err
		}
		err = p.accept(&step)
		if err == nil || errors.Is(err, ErrUnprepared) {
			return step, err
		}
		previous = harness.StepResult{At: previous.At, Err: err}
	}
}

func (p *player) accept(step *harness.Step) error {
	switch step.Kind {
	case harness.StepInject:
		return p.acceptFault(step)
	case harness.StepHeal:
		p.sequence.Healed(step.Heals)
	case harness.StepOperation:
		if err := p.run.checkOperation(step.F); err != nil {
			return err
		}
	}
	p.steps = append(p.steps, *step)
	return nil
}

// acceptFault validates the run with one more fault, and sets the step's episode.
func (p *player) acceptFault(step *harness.Step) error {
	f, err := p.run.spec.scriptFault(step.Fault)
	if err != nil {
		return err
	}
	extended := *p
	extended.steps = append(extended.steps, *step)
	if !slices.Contains(extended.faults, f) {
		extended.faults = append(extended.faults, f)
	}
	spec := extended.played()
	run, err := spec.Resolve()
	if err != nil {
		return err
	}
	if !p.run.preparedFor(run) {
		*p = extended
		return ErrUnprepared
	}
	if err := nemesis.Check(p.world, run.schedule); err != nil {
		return err
	}
	*p = extended
	episode, err := p.sequence.Next(f)
	step.Episode = &episode
	return err
}

// played returns the spec that replays the steps so far.
func (p *player) played() Spec {
	s := p.run.given
	if len(p.steps) > 0 {
		s.Script, s.Nemesis = slices.Clip(p.steps), nemesis.List(p.faults)
	}
	return s
}

// revise replaces what was derived from the faults before the script had chosen them.
func (p *player) revise(test *harness.Test, record *results.Test, o *trial.Options) error {
	spec := p.played()
	run, err := spec.Resolve()
	if err != nil {
		return err
	}
	staleness := o.Judge.Staleness.Model // it has the world's delays
	o.Claims, o.Judge = run.Claims(), run.judgeOptions()
	o.Judge.Staleness.Model = staleness
	o.Suspensions = run.suspensions
	test.Faults = run.schedule
	record.Plan.Nemesis = spec.Nemesis
	record.Script, record.Theory = spec.Script, run.theory()
	*record = record.Synced()
	return nil
}

// checkOperation returns an error if a script cannot use a function.
func (r *Run) checkOperation(f history.F) error {
	switch {
	case !hasRegisters(&r.workload):
		return fmt.Errorf("single operations need the workload register or cas-register, not %s", r.workload.Name)
	case f == history.CAS && !r.deployed.CAS:
		return fmt.Errorf("the setting %s has no compare-and-set", r.setting.Name)
	case f == history.Delete && !r.spec.Subject.Deletes:
		return fmt.Errorf("the clients of %s cannot delete keys", r.spec.Subject.Name)
	}
	return nil
}

// storedScript replays recorded steps.
type storedScript struct{ steps []harness.Step }

// Next implements [harness.Script].
func (s *storedScript) Next(_ context.Context, previous harness.StepResult) (harness.Step, error) {
	if len(s.steps) == 0 {
		return harness.Step{}, errors.New("the stored script has no last step")
	}
	step := s.steps[0]
	if previous.Err != nil && !step.Failed {
		return step, fmt.Errorf("a step of the stored script failed: %w", previous.Err)
	}
	s.steps = s.steps[1:]
	return step, nil
}
