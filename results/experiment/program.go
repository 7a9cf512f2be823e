package experiment

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/subject"
	"github.com/assay-chaos/assay/results/trial"
)

// inWorld is the system as the runner sees it: in the world of programs its clients are a
// program too.
func (s *Spec) inWorld(system harness.System) harness.System {
	if p, ok := system.(program.System); ok && s.World == Program {
		return program.Clients(p)
	}
	return system
}

// ErrPrograms says that a stored run is of other programs than those that are built now.
var ErrPrograms = errors.New("it ran other programs than are built now, so nothing would happen in the same way")

// build builds the programs of a system, and refuses others than the spec asks for.
func (s *Spec) build(ctx context.Context, system harness.System, building func(string)) (results.Programs, error) {
	p, err := program.Build(ctx, system.(program.System), building)
	if err != nil {
		return results.Programs{}, err
	}
	built := results.Programs{Nodes: p.Nodes, Clients: p.Clients}
	for _, x := range []struct{ whose, was, is string }{
		{"nodes", s.Programs.Nodes, built.Nodes}, {"clients", s.Programs.Clients, built.Clients},
	} {
		if x.was != "" && x.was != x.is {
			return built, fmt.Errorf("%w: that of the %s was %.12s, and is %.12s", ErrPrograms, x.whose, x.was, x.is)
		}
	}
	return built, nil
}

// told is what the clients' program is told of the run. It is the same when the run is made
// again from its record, which has the names and numbers that a spec may leave out.
func (s *Spec) told() (subject.Choice, error) {
	d, err := s.Deployed()
	if err != nil {
		return subject.Choice{}, err
	}
	w, err := s.what()
	c := s.choice()
	c.Workload, c.N, c.R, c.W = w.Name, d.N, d.R, d.W
	return c, err
}

// program starts the world of programs.
func (s *Spec) program(ctx context.Context, system program.System, spares int, o Options, messages *collector) (harness.World, error) {
	told, err := s.told()
	if err != nil {
		return nil, err
	}
	w, err := program.Start(ctx, program.Config{
		System: system, Nodes: s.Nodes, Spares: spares, Seed: s.Seed, StartTimeout: s.StartTimeout,
		Args: o.Clients, Env: []string{told.Env()}, Record: o.record, Trace: messages.ofPrograms(),
	})
	if err == nil && o.started != nil {
		o.started(w)
	}
	return w, err
}

// Twice runs a spec of a simulated world twice. It returns what came of the first run, and what
// is the first thing that was different in the second, "" if nothing was: of whole programs a
// host call.
func Twice(ctx context.Context, s Spec, o Options) (out *trial.Outcome, different string, err error) {
	var worlds []*program.World
	o.started = func(w *program.World) { worlds = append(worlds, w) }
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
	if s.World != Program {
		return out, different, nil
	}
	call, parted := worlds[0].Parted(worlds[1])
	if !parted {
		return out, different, nil
	}
	o.record = &program.Record{From: call, To: call + 1}
	if _, err := Execute(ctx, s, o); err != nil || len(o.record.Calls) == 0 {
		return out, fmt.Sprintf("host call #%d", call), err
	}
	return out, "host call " + o.record.Calls[0], nil
}
