package experiment

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// ErrPrograms means that the programs have changed since a run was stored.
var ErrPrograms = errors.New("the programs have changed since the run, so it cannot be repeated")

// changedProgram is [ErrPrograms] for one program, with its hashes.
type changedProgram struct{ whose, was, is string }

func (c changedProgram) Error() string {
	return fmt.Sprintf("the %s program has changed since the run (hash %.12s, was %.12s)", c.whose, c.is, c.was)
}

func (changedProgram) Unwrap() error { return ErrPrograms }

// build builds the system's programs. It returns ErrPrograms if the spec requires other ones.
func (r *Run) build(ctx context.Context, o *Options) (results.Programs, error) {
	defer budgetclock.Build(fmt.Sprintln("programs", r.spec.Subject.Name, r.spec.Setting, o.Cover != nil))()
	p, err := linked.Program.Build(ctx, linked.ProgramConfig{Cluster: r.cluster(), Args: o.Clients,
		Building: o.Building, Cover: o.Cover, Calls: o.Calls, Cached: r.cachedPrograms()})
	if err != nil {
		return results.Programs{}, err
	}
	built := results.Programs{Nodes: p.Nodes, Clients: p.Clients}
	for _, x := range []changedProgram{
		{"server's", r.spec.Programs.Nodes, built.Nodes}, {"clients'", r.spec.Programs.Clients, built.Clients},
	} {
		// An earlier release may have needed a client program where this one has none.
		if x.was != "" && x.is != "" && x.was != x.is {
			return built, x
		}
	}
	return built, nil
}

// cachedPrograms returns the programs to run without building, or zero.
func (r *Run) cachedPrograms() linked.Programs {
	if !r.spec.CachedPrograms {
		return linked.Programs{}
	}
	return linked.Programs{Nodes: r.spec.Programs.Nodes, Clients: r.spec.Programs.Clients}
}

// clientsChoice returns what the clients' program learns about the run. It has the values that a
// spec may omit, so that it is the same when the run is repeated from its record.
func (d *deployment) clientsChoice() subject.Choice {
	c := d.choice()
	c.Workload, c.N, c.R, c.W = d.workload.Name, d.deployed.N, d.deployed.R, d.deployed.W
	return c
}

// Twice executes a simulated spec twice. It returns the first outcome and a description of the
// first difference, or "". In the program world it compares every host call.
func Twice(ctx context.Context, s Spec, o Options) (out *trial.Outcome, different string, err error) {
	var worlds []harness.World
	o.started = func(w harness.World) { worlds = append(worlds, w) }
	out, err = Execute(ctx, s, o)
	if err != nil {
		return nil, "", err
	}
	o.Dir = nil
	again, err := Execute(ctx, s, o)
	if err != nil {
		return nil, "", err
	}
	if out.Hash != again.Hash {
		different = "the history"
	}
	if len(worlds) == 0 {
		return out, different, nil
	}
	call, parted := linked.Program.Parted(worlds[0], worlds[1])
	if !parted {
		return out, different, nil
	}
	o.record = &instrument.Record{From: call, To: call + 1}
	if _, err := Execute(ctx, s, o); err != nil || len(o.record.Calls) == 0 {
		return out, fmt.Sprintf("host call #%d", call), err
	}
	return out, "host call " + o.record.Calls[0], nil
}
