package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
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
	faults   []nemesis.Spec    // distinct
	inWorld  []harness.Episode // those that the world injects, rather than a relay
	own      *ownClients
	coverage coverage
	wait     harness.Step // the latest StepWait

	interactive Interactive // the script, if a person types its steps
}

func newPlayer(r *Run, script harness.Script) *player {
	return &player{run: r, script: script, sequence: r.newSequence(), own: new(ownClients)}
}

// concurrentOperations is how many operations a script can have pending, besides one at each node.
const concurrentOperations = 100

// direct makes the player the script of a trial.
func (p *player) direct(test *harness.Test, o *trial.Options) {
	test.Script, test.Faults, test.NoClients = p, nil, p.run.lacksClients()
	stored, isStored := p.script.(*storedScript)
	if !isStored || slices.ContainsFunc(stored.steps, func(s harness.Step) bool { return s.Call > 0 }) {
		test.ScriptClients = concurrentOperations
	}
	o.Revise = p.revise
	start := o.Start
	o.Start = func(ctx context.Context) (harness.World, error) {
		w, err := start(ctx)
		p.world = w
		if err == nil && p.interactive != nil {
			p.interactive.Attach(w, p.run.deployed.System)
		}
		return w, err
	}
}

// ObserveCrashes implements [harness.CrashObserver].
func (p *player) ObserveCrashes(list func(context.Context) ([]harness.Crash, error)) {
	if p.interactive != nil {
		p.interactive.ObserveCrashes(list)
	}
}

// Next implements [harness.Script].
func (p *player) Next(ctx context.Context, previous harness.StepResult) (harness.Step, error) {
	if p.coverage.changesFaults(previous.Call) {
		if err := p.followNodes(); err != nil {
			return harness.Step{}, err
		}
	}
	if previous.Call > 0 { // A replay needs only the waits that returned a result.
		p.steps = append(p.steps, p.wait)
		p.coverage.ended(previous.Call)
	}
	for {
		step, err := p.ask(ctx, previous)
		if err != nil {
			return step, err
		}
		step.At = max(step.At, previous.At)
		previous = harness.StepResult{At: previous.At}
		previous.Addr, previous.Err = p.accept(&step)
		if previous.Err != nil && p.interactive != nil {
			previous.Err = RefusedStep{previous.Err}
		}
		answered := previous.Err != nil || step.Kind == harness.StepConnect
		if !answered || errors.Is(previous.Err, ErrUnprepared) {
			return step, previous.Err
		}
	}
}

// ask returns the script's next step. If no client of ours can be active, it counts the requests meanwhile.
func (p *player) ask(ctx context.Context, previous harness.StepResult) (harness.Step, error) {
	if !p.run.world.Simulated && p.coverage.idle() {
		defer p.own.watch(ctx, p.world)()
	}
	return p.script.Next(ctx, previous)
}

// accept records a step, unless it returns an error. addr is the result of a StepConnect.
func (p *player) accept(step *harness.Step) (addr string, err error) {
	switch step.Kind {
	case harness.StepWait:
		p.wait = *step
		return "", nil
	case harness.StepInject:
		err = p.acceptFault(step)
	case harness.StepHeal:
		p.sequence.Healed(step.Heals)
	case harness.StepOperation:
		err = p.run.checkOperation(step.F)
	case harness.StepStartLoad:
		if p.run.lacksClients() {
			err = errNoClients
		}
	case harness.StepConnect:
		addr, err = p.own.connect(p.world, step)
	case harness.StepEnd:
		step.Own = nil
		if !p.run.world.Simulated && !p.coverage.operated {
			step.Own = &harness.OwnTraffic{Requests: p.own.requests()}
		}
	}
	if err != nil {
		return "", err
	}
	p.coverage.note(step, p.own.requests())
	if step.Kind != harness.StepInject { // acceptFault has recorded it
		p.steps = append(p.steps, *step)
	}
	return addr, nil
}

// acceptFault validates the run with one more fault, and sets the step's episode.
func (p *player) acceptFault(step *harness.Step) error {
	f, err := p.run.spec.scriptFault(step)
	if err != nil {
		return err
	}
	extended := *p
	extended.steps = append(extended.steps, *step)
	extended.faults = xslices.AppendNew(extended.faults, f)
	spec := extended.played()
	run, err := spec.Resolve()
	if err != nil {
		return err
	}
	if !p.run.preparedFor(run) {
		if p.interactive != nil {
			return p.run.refuseUnprepared(run)
		}
		*p = extended
		return ErrUnprepared
	}
	if step.Client == 0 {
		extended.inWorld = append(extended.inWorld, run.schedule[len(run.schedule)-1])
	}
	if err := nemesis.Check(p.world, extended.inWorld); err != nil {
		return err
	}
	*p = extended
	p.own.noteFault(step, f)
	episode, err := p.sequence.Next(f)
	step.Episode = &episode
	if 0 < step.Client && step.Client <= len(p.own.relays) {
		step.Via = p.own.relays[step.Client-1]
	}
	if err == nil && (step.Via != nil || p.run.lacksClients()) {
		nemesis.ForOwnClients(episode)
	}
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
	case r.lacksClients():
		return errNoClients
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
