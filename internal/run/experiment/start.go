package experiment

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/nemesis"
)

// startOptions is what starting a world needs beside the run.
type startOptions struct {
	Options
	staleness *checkers.PBS     // receives the world's delays; may be nil
	messages  *collector        // may be nil
	logs      *harness.LogWatch // may be nil
}

func (r *Run) spares() int { return nemesis.Spares(r.spec.Nodes, r.schedule) }

// needs reports whether a fault of the schedule needs a capability that matches.
func (r *Run) needs(match func(harness.Capability) bool) bool {
	return slices.ContainsFunc(r.schedule, func(e harness.Episode) bool {
		_, atSite := e.Fault.(*nemesis.SiteCrash) // SpecOf omits the option site=.
		return match(nemesis.SpecOf(e.Fault).Needs()) || (atSite && match(harness.CanAimAtSites))
	})
}

func (r *Run) startSim(_ context.Context, o startOptions) (harness.World, error) {
	config := r.spec.simConfig()
	config.System, config.Spares, config.Reach = r.deployed.System.(sim.System), r.spares(), o.Reach
	config.Net.MayDuplicate = r.needs(func(c harness.Capability) bool { return c == harness.CanDuplicate })
	config.Logs, config.BootFaults = o.logs, harness.BootInterruptions(r.schedule)
	if o.messages != nil {
		config.Trace = o.messages.take
	} else if o.Messages != nil {
		config.Trace = simMessages(o.Messages, config.System)
	}
	w, err := sim.New(config)
	if err != nil {
		return nil, err
	}
	if o.messages != nil {
		o.messages.world = w
	}
	if m := o.staleness; m != nil && r.spec.Nodes > 1 {
		const quantiles = 1000
		m.Write, m.Client, m.Disk = w.Delays(quantiles)
		m.Ack, m.Read, m.Response, m.Source = m.Write, m.Write, m.Write, "the simulator's delays"
	}
	return w, nil
}

// simConfig returns the simulator's size, seed and delays.
func (s *Spec) simConfig() sim.Config {
	c := sim.Config{Nodes: s.Nodes, Seed: s.Seed, MaxAwait: time.Hour + s.StartTimeout + 3*max(s.Settle, 0)}
	c.Net.Backlog = s.Backlog
	scaled := func(l sim.Latency) sim.Latency {
		if s.PlainDelays {
			l = sim.Latency{Median: l.Median}
		}
		return l.Faster(max(1, s.Faster))
	}
	c.Net.Latency, c.Net.Client, c.Disk.Sync = scaled(sim.DefaultLatency), scaled(sim.DefaultClient), scaled(sim.DefaultSync)
	if s.TailDelay > 0 {
		c.Net.Latency.P99 = s.TailDelay
	}
	return c
}

func (r *Run) cluster() linked.Cluster {
	return linked.Cluster{System: r.deployed.System, Nodes: r.spec.Nodes, Spares: r.spares(), Seed: r.spec.Seed,
		StartTimeout: r.spec.StartTimeout, Override: r.spec.override()}
}

func (r *Run) startPrograms(ctx context.Context, o startOptions) (harness.World, error) {
	shuttingDown := harness.ShuttingDown
	if r.spec.shortWaits { // The stored run did not restart a node that exited later.
		shuttingDown = harness.GivingUp
	}

	w, err := linked.Program.Start(ctx, linked.ProgramConfig{
		Cluster: r.cluster(), Cached: r.cachedPrograms(), Args: o.Clients, Env: []string{r.clientsChoice().Env()},
		Logs: o.logs, BootFaults: harness.BootInterruptions(r.schedule), Preempt: r.spec.Preempt,
		Record: o.record, Trace: o.programTrace(), Snapshots: o.Snapshots, Cover: o.Cover, Calls: o.Calls,
		CrashPoints: o.CrashPoints, Files: o.Files, ShuttingDown: shuttingDown,
	})
	if err == nil && o.started != nil {
		o.started(w)
	}
	return w, err
}

func (r *Run) startProcesses(ctx context.Context, o startOptions) (harness.World, error) {
	config := r.processConfig()
	config.FaultyDisks = r.spec.CountSites || r.needs(node.NeedsFaultyDisks)
	config.Logf = o.Logf
	return r.world.processes().Start(ctx, config)
}

// processConfig describes the cluster in a world of real processes.
func (r *Run) processConfig() linked.RealConfig {
	sizes := quorum.Sizes{N: r.deployed.N, R: r.deployed.R, W: r.deployed.W}
	cluster := r.cluster()
	cluster.System = processSystem(cluster.System)
	return linked.RealConfig{Cluster: cluster, Name: sizes.FileName(r.spec.Setting)}
}
