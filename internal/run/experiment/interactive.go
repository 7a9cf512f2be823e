package experiment

import (
	"context"
	"errors"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/nemesis"
)

// An Interactive script takes its steps from a person, so it cannot start again on another cluster.
type Interactive interface {
	harness.Script
	harness.CrashObserver
	// Attach receives the world as soon as it has started.
	Attach(harness.World, harness.System)
}

// A RefusedStep is the error of an interactive script's step that has not reached the runner, and has changed nothing.
type RefusedStep struct{ error }

func (e RefusedStep) Unwrap() error { return e.error }

// spareNodes is how many nodes a person can add.
const spareNodes = 2

// refuseUnprepared returns the error that takes the place of [ErrUnprepared], given the run with the refused fault.
func (r *Run) refuseUnprepared(wanted *Run) error {
	const remedy = "use assay run or a script"
	if wanted.spares() > r.spares() {
		return errors.New("this cluster has no further spare node: " + remedy)
	}
	if slices.ContainsFunc(xslices.Without(wanted.prepared(), r.prepared()...), isReplacement) {
		return errors.New("this cluster cannot replace a node in one step: type join and then leave, or " + remedy)
	}
	return errors.New("this fault needs a cluster that was started for it, such as one with faulty disks: " + remedy)
}

func isReplacement(f nemesis.Spec) bool { return f.Kind == "replace" }

// ExecuteInteractive executes a spec with the steps of a script, until that returns an error. The cluster is prepared
// for membership changes if the subject has them.
func ExecuteInteractive(ctx context.Context, s Spec, script Interactive, o Options) error {
	s = Scripted(s)
	r, err := s.Resolve()
	if err != nil {
		return err
	}

	join := harness.Step{Kind: harness.StepInject, Fault: "join"}
	leave := harness.Step{Kind: harness.StepInject, Fault: "leave"}
	s.Script = slices.Concat(slices.Repeat([]harness.Step{join}, spareNodes), []harness.Step{leave}, s.Script)
	s.Nemesis = "join,leave"
	if growing, err := s.Resolve(); err == nil {
		r = growing
	}

	o.player = newPlayer(r, &warmUp{run: r, script: script})
	o.player.interactive = script
	_, err = r.Execute(ctx, o)
	return err
}
