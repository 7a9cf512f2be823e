//go:build !wasip1

package program

import (
	"context"

	"github.com/assay-chaos/assay/harness"
	nodespec "github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// A client program (wasip1) does not register the world, so the linker can drop it.
func init() { linked.Program = registration{} }

// registration implements [linked.ProgramWorld].
type registration struct{}

func (registration) Accepts(s harness.System) bool {
	_, ok := s.(System)
	return ok
}

func (registration) WithImages(s harness.System) nodespec.System {
	system, ok := s.(System)
	if _, direct := s.(Direct); !ok || direct {
		return nil
	}
	return withImages{system}
}

func (registration) Supports(s harness.System, c harness.Capability) error { return Supports(s, c) }

func (registration) Build(ctx context.Context, c linked.ProgramConfig) (linked.Programs, error) {
	p, err := BuildFor(ctx, configOf(c))
	return linked.Programs{Nodes: p.Nodes, Clients: p.Clients}, err
}

func (registration) Start(ctx context.Context, c linked.ProgramConfig) (harness.World, error) {
	w, err := Start(ctx, configOf(c))
	if err != nil {
		return nil, err
	}
	return w, nil
}

func (registration) Bench(ctx context.Context, c linked.ProgramConfig) (crashpoint.Bench, error) {
	return startBench(ctx, configOf(c))
}

func (registration) Clients(s harness.System) harness.System { return Clients(s.(System)) }

func (registration) Invariants(s harness.System, all []harness.Invariant) []harness.Invariant {
	return Invariants(s.(System), all)
}

func (registration) Parted(a, b harness.World) (int, bool) { return a.(*World).Parted(b.(*World)) }

func (registration) SourceOf(file string) (string, bool) { return SourceOf(file) }

func configOf(c linked.ProgramConfig) Config {
	return Config{
		System: c.System.(System), Nodes: c.Nodes, Spares: c.Spares, Seed: c.Seed, StartTimeout: c.StartTimeout,
		Override: c.Override, Args: c.Args, Env: c.Env, BootFaults: c.BootFaults, Preempt: c.Preempt,
		Cached: Programs{Nodes: c.Cached.Nodes, Clients: c.Cached.Clients}, Building: c.Building,
		Logs: c.Logs, Record: c.Record, Trace: c.Trace, Cover: c.Cover, Calls: c.Calls, Snapshots: c.Snapshots,
		crashPoints: c.CrashPoints, files: c.Files, shuttingDown: c.ShuttingDown,
	}
}
