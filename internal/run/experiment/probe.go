package experiment

import (
	"context"
	"errors"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/nemesis"
)

// Ability says whether a fault can be injected into a setting in a world.
type Ability struct {
	Fault     nemesis.Spec // with its variant, if the kind has any
	Refusal   error        // nil if the fault can be injected
	Mechanism string       // how it is injected, if the world has several mechanisms
}

// Requirement returns what the fault needs from a real kernel, or "" if no real kernel can inject it.
func (a Ability) Requirement() string { return node.Requirement(a.Fault.Needs()) }

// Reason returns the text of Refusal without the fault's name, or "".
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

// Abilities reports on every variant of every fault, regardless of the spec's own faults. In a
// real-time world it starts the cluster to probe the kernel, and returns an error if that fails.
func (s *Spec) Abilities(ctx context.Context) ([]Ability, error) {
	r, all, err := s.assumeAbilities()
	if err != nil || r.world.Simulated {
		return all, err
	}
	for _, faultyDisks := range []bool{false, true} {
		if err := r.probe(ctx, all, faultyDisks); err != nil {
			return nil, err
		}
	}
	return all, ctx.Err()
}

// AssumedAbilities is like [Spec.Abilities], but starts nothing: it assumes that the machine has all
// that the world needs.
func (s *Spec) AssumedAbilities() ([]Ability, error) {
	_, all, err := s.assumeAbilities()
	return all, err
}

// assumeAbilities also returns the run without faults.
func (s *Spec) assumeAbilities() (*Run, []Ability, error) {
	alone := *s
	alone.Nemesis = ""
	r, err := alone.Resolve()
	if err != nil {
		return nil, nil, err
	}
	var all []Ability
	for _, k := range nemesis.Kinds() {
		variants := k.Variants
		if k.Name == harness.ActionKind {
			for _, a := range nemesis.ClusterOf(r.deployed.System, s.Nodes).Routine() {
				variants = append(variants, a.Name)
			}
		}
		if variants == nil {
			variants = []string{""}
		}
		for _, v := range variants {
			f := nemesis.Spec{Kind: k.Name, Variant: v}
			all = append(all, Ability{Fault: f, Refusal: s.checkFaultAlone(f)})
		}
	}
	return r, all, nil
}

// probe asks a real cluster for the faults that need faulty disks, or for all others.
func (r *Run) probe(ctx context.Context, all []Ability, faultyDisks bool) error {
	config := r.processConfig()
	config.Spares, config.FaultyDisks = 0, faultyDisks
	w, err := r.world.processes().Start(ctx, config)
	if err != nil && !faultyDisks {
		return err
	}
	for i, a := range all {
		switch needs := a.Fault.Needs(); {
		case a.Refusal != nil, needs == "", node.NeedsFaultyDisks(needs) != faultyDisks:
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
		return nil // the cluster starts on plain disks, so only disk faults are unavailable
	}
	return w.Close(context.WithoutCancel(ctx))
}
