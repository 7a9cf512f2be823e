package experiment

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/trial"
)

// Options of one execution.
type Options struct {
	// Dir takes what the run leaves behind; nil to keep nothing.
	Dir *results.Dir
	// Progress is called now and then while the clients run.
	Progress func(harness.Snapshot)
	// Again is told now and then how much, of 1, is done of the second run that the diagram of
	// messages needs.
	Again func(done float64)
	// Logf takes what the user should know, such as a slow image build.
	Logf func(format string, args ...any)
	// Building is told every few seconds how far the build of programs for the simulator is.
	Building func(doing string)
	// Clients are the arguments of the program that has the system's clients, in the world of
	// programs.
	Clients []string
	// Replay are the words of the command that runs it again, where those of
	// the spec do not say it all.
	Replay []string
	// Reach asks for trial.Outcome.Reached. The run is the same with and without.
	Reach bool
	// Small: see rundir.Test.
	Small bool
	// Known is what came of the same spec before, if that was simulated: the run is then not
	// judged again, but its messages are noted.
	Known *trial.Outcome

	// In the world of programs: see program.Config, and who gets the world.
	record  *program.Record
	started func(*program.World)

	// Self are the arguments that make the running program a node of the reference store.
	//
	// Deprecated: Pass them to sut.Subject.
	Self []string
}

// Execute runs a spec in its world and judges it; see [trial.Run].
func Execute(ctx context.Context, s Spec, o Options) (*trial.Outcome, error) {
	if err := s.Validate(); err != nil {
		return nil, err
	}
	d, err := s.Deployed()
	if err != nil {
		return nil, err
	}
	o.runSelf(d.System)
	s = s.Resolved()
	given := s
	// The schedule and the claims are settled once: much of what follows asks for them.
	if s.Schedule, err = s.Faults(); err != nil {
		return nil, err
	}
	if o.Replay == nil {
		o.Replay = s.Command()
	}
	unasked := s.Claims == nil
	s.Claims, s.informational = s.Claimed(), s.Informational()
	test, err := s.test(s.inWorld(d.System))
	if err != nil {
		return nil, err
	}
	record := s.record(&d, &test)
	if s.World == Program {
		if record.Programs, err = s.build(ctx, d.System, o.Building); err != nil {
			return nil, err
		}
	}
	record.Replay, record.Small = o.Replay, o.Small
	judge := s.Judging()
	messages := s.collector(o.Known, &d, &test)
	out, err := trial.Run(ctx, test, trial.Options{
		Start: func(ctx context.Context) (harness.World, error) {
			return s.start(ctx, d.System, test.Faults, o, judge.Staleness.Model, messages)
		},
		Claims:   record.Claims,
		Unasked:  unasked,
		Judge:    judge,
		Budget:   s.Budget,
		Dir:      o.Dir,
		Record:   &record,
		Progress: o.Progress,
		Sample:   s.sample(o),
		Known:    o.Known,
		Reach:    o.Reach,
		Trace:    messages.noted(),

		StopOnViolation: s.StopOnViolation,
	})
	if err != nil || o.Dir == nil || o.Known != nil || !Simulated(s.World) {
		return out, err
	}
	if r, _ := out.Shown(); r == nil {
		return out, nil
	}
	second := Options{Known: out, Clients: o.Clients}
	if o.Again != nil {
		second.Progress = func(s harness.Snapshot) { o.Again(min(1, s.Elapsed.Seconds()/s.Total.Seconds())) }
	}
	again, err := Execute(ctx, given, second)
	if err != nil {
		return out, fmt.Errorf("running it again for the diagram of its messages: %w", err)
	}
	return out, out.AddTrace(o.Dir, again)
}

// samples is how many times the replicas are looked at while the clients run.
const samples = 200

// sample is how often that is. Where it costs nothing and changes nothing it is
// done for everybody who will look at the run; in containers it would load the
// nodes.
func (s *Spec) sample(o Options) time.Duration {
	if s.World != Sim || o.Dir == nil {
		return 0
	}
	return s.Duration() / samples
}

// start makes the world, and tells a model of it the delays that it knows; the
// model may be nil, and so may be who notes the messages.
func (s *Spec) start(ctx context.Context, system harness.System, faults []harness.Episode, o Options, model *checkers.PBS, messages *collector) (harness.World, error) {
	spares := nemesis.Spares(s.Nodes, faults)
	switch s.World {
	case Program:
		return s.program(ctx, system.(program.System), spares, o, messages)
	case Docker, Local:
		disks := slices.ContainsFunc(faults, func(e harness.Episode) bool {
			return docker.NeedsFaultyDisks(nemesis.SpecOf(e.Fault).Needs())
		})
		return docker.Start(ctx, docker.Config{System: system.(docker.System), Local: s.World == Local, Nodes: s.Nodes, Spares: spares, FaultyDisks: disks, Seed: s.Seed, StartTimeout: s.StartTimeout, Name: s.Setting, Logf: o.Logf})
	}
	config := s.simulated(system, spares)
	config.Reach = o.Reach
	config.Net.MayDuplicate = slices.ContainsFunc(faults, func(e harness.Episode) bool {
		return nemesis.SpecOf(e.Fault).Needs() == harness.CanDuplicate
	})
	if messages != nil {
		config.Trace = messages.take
	}
	w, err := sim.New(config)
	if err != nil {
		return nil, err
	}
	if messages != nil {
		messages.world = w
	}
	if model != nil && s.Nodes > 1 {
		predictFrom(model, w)
	}
	return w, nil
}

// simulated describes the simulated world.
func (s *Spec) simulated(system harness.System, spares int) sim.Config {
	c := sim.Config{System: system.(sim.System), Nodes: s.Nodes, Spares: spares, Seed: s.Seed}
	c.MaxAwait = time.Hour + s.StartTimeout + 3*max(s.Settle, 0)
	c.Net.Backlog = s.Backlog
	delays := func(usual sim.Latency) sim.Latency {
		if s.PlainDelays {
			usual = sim.Latency{Median: usual.Median}
		}
		return usual.Faster(max(1, s.Faster))
	}
	c.Net.Latency, c.Net.Client, c.Disk.Sync = delays(sim.DefaultLatency), delays(sim.DefaultClient), delays(sim.DefaultSync)
	if s.TailDelay > 0 {
		c.Net.Latency.P99 = s.TailDelay
	}
	return c
}
