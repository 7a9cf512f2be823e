package experiment

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/nemesis"
)

// Ability is whether a fault can be done to a setting in a world.
type Ability struct {
	Fault     nemesis.Spec // with its variant, if the kind has any
	Refusal   error        // nil: it can
	Mechanism string       // by which it is done, where the world has a choice
}

// Requirement says what the fault takes on a real kernel, see [docker.Requirement].
func (a Ability) Requirement() string { return docker.Requirement(a.Fault.Needs()) }

// Reason is the refusal without the name of the fault; "" if there is none.
func (a Ability) Reason() string {
	var named *faultError
	switch {
	case a.Refusal == nil:
		return ""
	case errors.As(a.Refusal, &named):
		return named.err.Error()
	}
	return a.Refusal.Error()
}

// faultError is why a fault cannot be done.
type faultError struct {
	fault nemesis.Spec
	err   error
}

func (e *faultError) Error() string { return fmt.Sprintf("the fault %s: %v", e.fault, e.err) }
func (e *faultError) Unwrap() error { return e.err }

// Abilities returns one for each variant of each kind of fault, whatever the spec's own faults are.
// In a real world the kernel is asked too, by starting the cluster; the error is why that failed.
func (s *Spec) Abilities(ctx context.Context) ([]Ability, error) {
	alone := *s
	alone.Nemesis = ""
	if err := alone.Validate(); err != nil {
		return nil, err
	}
	var all []Ability
	for _, k := range nemesis.Kinds() {
		variants := k.Variants
		if variants == nil {
			variants = []string{""}
		}
		for _, v := range variants {
			f := nemesis.Spec{Kind: k.Name, Variant: v}
			all = append(all, Ability{Fault: f, Refusal: s.refusal(f)})
		}
	}
	if Simulated(s.World) {
		return all, nil
	}
	for _, faultyDisks := range []bool{false, true} {
		if err := alone.probe(ctx, all, faultyDisks); err != nil {
			return nil, err
		}
	}
	return all, ctx.Err()
}

// probe asks a real cluster for the faults that need faulty disks, or for all others.
func (s *Spec) probe(ctx context.Context, all []Ability, faultyDisks bool) error {
	d, err := s.Deployed()
	if err != nil {
		return err
	}
	_, startTimeout := s.waits()
	w, err := docker.Start(ctx, docker.Config{System: d.System.(docker.System), Local: s.World == Local, Nodes: s.Nodes, FaultyDisks: faultyDisks, StartTimeout: startTimeout, Name: s.Setting})
	if err != nil && !faultyDisks {
		return err
	}
	for i, a := range all {
		switch needs := a.Fault.Needs(); {
		case a.Refusal != nil, needs == "", docker.NeedsFaultyDisks(needs) != faultyDisks:
		case err != nil:
			all[i].Refusal = err
		default:
			all[i].Refusal = w.Supports(needs)
			if faultyDisks && all[i].Refusal == nil {
				disk, err := w.ProbeDisk(ctx, 0)
				all[i].Mechanism, all[i].Refusal = disk.Mechanism, err
			}
		}
	}
	if err != nil {
		return nil // it starts on plain disks, so only these faults are lost
	}
	return w.Close(context.WithoutCancel(ctx))
}

// refusal is why the setting cannot feel a fault, or the world can never do it.
func (s *Spec) refusal(f nemesis.Spec) error {
	alone := *s
	f.When = nemesis.Timing{} // it may follow another entry
	alone.Nemesis = f.String()
	d, err := alone.Deployed()
	if err != nil {
		return err
	}
	if d.Unfit != nil {
		return fmt.Errorf("the setting %s cannot feel it", s.Setting)
	}
	return s.lacks(d.System, f)
}
