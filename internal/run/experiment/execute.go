package experiment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/domain/filelog"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// Options are the options of one execution. They do not change the run.
type Options struct {
	// Dir receives the run's files. If it is nil, nothing is saved.
	Dir *results.Dir
	// Progress is called periodically while the clients run.
	Progress func(harness.Snapshot)
	// Again reports the progress, from 0 to 1, of the second run that records the message diagram.
	Again func(done float64)
	// Logf receives notices for the user, such as a slow image build.
	Logf func(format string, args ...any)
	// Notice receives what a passing script's author should know.
	Notice func(text string)
	// Building reports the progress of building programs for the simulator.
	Building func(doing string)
	// Built is called in every world just before it starts, when any programs for the simulator are ready.
	Built func()
	// Clients are the arguments of the clients' program in the world program.
	Clients []string
	// Replay is the command that repeats the run. It defaults to [Spec.Command].
	Replay []string
	// Local returns the command for a spec in the local world, or nil; see rundir.Test.Local. It defaults to
	// [Spec.Command].
	Local func(*Spec) []string
	// InGoTest means that Replay is a go test command. The run of a subject file then also gets a
	// command that needs only the run directory, and simulated runs share the processors with those of other tests.
	InGoTest bool
	// StopOn is trial.Options.StopOn. A simulated run uses that of its plan, which alone must determine it.
	StopOn []checkers.Claim
	// FailFast ends the waits of a real run once a claim of StopOn is certainly broken. Without StopOn any promise
	// counts, unless the spec names its claims. Leave it unset if the other claims still matter after a violation, as
	// in a matrix or beside a known failure.
	FailFast bool
	// FailFastOnAll ends those waits once every claim of the run is certainly broken, if one of them is promised.
	FailFastOnAll bool
	// Agreement requests [trial.Outcome.Agreement] even if the run is not saved. In the program world that takes a
	// second execution.
	Agreement bool
	// Reach requests trial.Outcome.Reached.
	Reach bool
	// Cover, if not nil, receives the coverage of the nodes' code. Only the program world supports it.
	Cover *instrument.Cover
	// Counted runs the variant of the programs that Cover needs, which saves compiling a second one.
	Counted bool
	// LogLines, if not nil, receives each line of the nodes' logs, with its time on the world's clock.
	// Secrets are not removed. The line is valid only during the call.
	LogLines func(node int, at int64, line []byte)
	// Calls, if not nil, receives the nodes' calls of selected functions. Only the program world supports it.
	Calls *instrument.Calls
	// Snapshots receive the state of the nodes at their times. Only the program world supports them.
	Snapshots []*instrument.Snapshot
	// CrashPoints, if not nil, receives the disk states that crashes could leave. Other worlds than the
	// program world ignore it.
	CrashPoints *crashpoint.Recording
	// Files, if not nil, receives the nodes' file operations. Other worlds than the program world ignore it.
	Files *filelog.Log
	// Reported means that the caller prints the failure report even if Dir is nil. The report then also
	// gets the stacks of stuck nodes, which takes a second execution.
	Reported bool
	// Messages, if not nil, receives each message of a simulated run when it is delivered or dropped,
	// and each request and reply. Its At is on the world's clock; see harness.Result.Start. It cannot
	// be combined with Known.
	Messages func(results.TraceEvent)
	// Small marks a shrunk run; see rundir.Test.
	Small bool
	// Known is the outcome of an earlier execution of the same simulated run. The claims are then
	// not checked again, and the messages around the violation are recorded.
	Known *trial.Outcome

	// For Twice: the host calls to record, and a function that receives the world.
	record  *instrument.Record
	started func(harness.World)
	// sampleFrom is set for the second execution that Agreement needs.
	sampleFrom time.Duration
	// player is set by ExecuteScript.
	player *player
	// localCommand is trial.Options.Local.
	localCommand []string

	// Self are the arguments that make the running program a node of the reference store.
	//
	// Deprecated: Pass them to sut.Subject.
	Self []string
}

// Execute resolves a spec and executes it; see [Run.Execute].
func Execute(ctx context.Context, s Spec, o Options) (*trial.Outcome, error) {
	r, err := s.Resolve()
	if err != nil {
		return nil, err
	}
	return r.Execute(ctx, o)
}

// Execute starts the world, runs the workload under the faults and checks the claims; see
// [trial.Run]. A simulated violation that is saved is run a second time for its message diagram
// and for the stacks of stuck nodes.
func (r *Run) Execute(ctx context.Context, o Options) (*trial.Outcome, error) {
	if o.Dir != nil || o.Reported {
		o.localCommand = r.localCommand(ctx, &o)
	}

	out, err := r.executeOnce(ctx, o)
	if out != nil {
		r.spec.failovers.record(r.attempt(), leadership.Of(out.Run.Account))
	}
	if err == nil {
		err = cmp.Or(r.misdirected(ctx, out, &o), redact.New(r.spec.Subject.Secrets).Error(r.crashedInCheck(out)))
	}
	if err == nil && o.Agreement && r.world.Compiled {
		err = r.replayForAgreement(ctx, out, &o)
	}
	if err != nil || o.Dir == nil && !o.Reported || o.Known != nil || !r.world.Simulated {
		return out, err
	}
	if violation, _ := out.Shown(); (violation == nil || o.Dir == nil) && r.stallsOf(out) == nil {
		return out, nil
	}
	second := Options{Known: out, Clients: o.Clients, Counted: o.Counted}
	if o.Again != nil {
		second.Progress = func(s harness.Snapshot) { o.Again(min(1, s.Elapsed.Seconds()/s.Total.Seconds())) }
	}
	spec := r.spec
	if o.player != nil {
		spec = o.player.played()
	}
	again, err := Execute(ctx, spec, second)
	if err != nil {
		return out, fmt.Errorf("repeating the run for its message diagram: %w", err)
	}
	return out, out.AddTrace(o.Dir, again)
}

// replayForAgreement measures how soon simulated programs agree after the last fault. Requests to a program change its
// run, so a replay sends them, and only from then on.
func (r *Run) replayForAgreement(ctx context.Context, out *trial.Outcome, o *Options) error {
	last := trial.LastHealed(out.Run.History)
	if last == nil || out.Run.Replicas == nil || r.spec.Nodes < 2 || r.spec.scripted() {
		return nil
	}

	spec := r.spec
	spec.KeepLoad()
	spec.Claims = []checkers.Claim{checkers.NoCrash}
	replay, err := Execute(ctx, spec, Options{Clients: o.Clients, Counted: o.Counted, sampleFrom: time.Duration(last.End)})
	if err != nil {
		return ctx.Err() // The verdict does not depend on the replay, so its failure only leaves the figure out.
	}

	// A fault may last longer in one execution, if its length is learned from earlier runs.
	if again := trial.LastHealed(replay.Run.History); again == nil || again.End != last.End {
		return nil
	}
	return out.AddAgreement(o.Dir, replay)
}

// sampleInterval returns how often the replicas are compared during the load, or 0 for never.
func (r *Run) sampleInterval(o *Options) time.Duration {
	const samples = 200
	switch every := r.spec.Duration() / samples; {
	case o.sampleFrom > 0:
		return every
	case o.Dir == nil && !o.Agreement: // only reports show the samples
		return 0
	case r.world.StateMachines && r.spec.InSeries && !o.Agreement: // a matrix saves hundreds of runs
		return 4 * every
	case r.world.StateMachines:
		return every
	case !r.world.Simulated: // requests to a simulated program would change its run
		return max(every, 200*time.Millisecond)
	}
	return 0
}

func (r *Run) executeOnce(ctx context.Context, o Options) (out *trial.Outcome, err error) {
	if o.Counted && o.Cover == nil && r.world.Compiled {
		o.Cover = new(instrument.Cover)
	}
	if (o.Cover != nil || o.Calls != nil) && !r.world.Compiled {
		return nil, fmt.Errorf("the code of the nodes cannot be observed %s: "+
			"coverage and traces of calls need the simulator (--world %s)", r.world.Where, Program)
	}
	if o.Snapshots != nil && !r.world.Compiled {
		return nil, fmt.Errorf("snapshots of the nodes need the simulator (--world %s)", Program)
	}
	if o.Dir != nil && r.spec.Cutoff != (harness.Cutoff{}) {
		return nil, errors.New("a run with Spec.Cutoff cannot be saved: unset it, or Options.Dir")
	}
	o.runSelf(r.deployed.System)
	test, err := r.harnessTest()
	if err != nil {
		return nil, err
	}
	record := r.record(&test)
	if record.Replay, record.Small = o.Replay, o.Small; o.Replay == nil {
		record.Replay = r.spec.Command()
	}
	if o.InGoTest && record.SubjectFile != "" {
		record.Standalone = r.standalone(o.Dir)
	}
	secrets := redact.New(r.spec.Subject.Secrets)
	if logf := o.Logf; logf != nil {
		o.Logf = func(format string, args ...any) { logf("%s", secrets.Text(fmt.Sprintf(format, args...))) }
	}
	r.warnOnce(&o)
	if r.world.Compiled {
		if record.Programs, err = r.build(ctx, &o); err != nil {
			return nil, secrets.Error(err)
		}
	}
	var world harness.World
	if r.world.Compiled && o.player == nil { // The client check starts the servers too.
		release, err := r.takeMemory(ctx)
		if err != nil {
			return nil, err
		}
		defer func() { release(world) }()
	}
	preflight, err := r.checkClient(ctx, &test, &o)
	if err != nil {
		return nil, secrets.Error(err)
	}
	limit := r.connectionLimit()
	record.ConnectionLimit = limit()
	test.ShortConnections = func() bool { return r.exceeds(limit()) }
	record.WarmUp = r.warmUp()
	preflight = afterWarmUp(record.WarmUp, preflight)

	if o.InGoTest && r.world.Simulated && o.player == nil { // a script may wait for another test
		release, err := workpool.TakeProcessor(ctx)
		if err != nil {
			return nil, err
		}
		defer release()
	}
	if !r.world.Simulated && r.sharesHost() {
		workpool.Alone(ctx)
	}
	if o.Built != nil {
		o.Built()
	}
	judge := r.judgeOptions()
	stacks := r.planStacks(&o)
	start := startOptions{Options: o, staleness: judge.Staleness.Model, messages: r.collector(o.Known, &test)}
	if start.logs, err = harness.NewLogWatch(r.logPatterns()); err != nil {
		return nil, err
	}
	panics := panicWatch{next: o.LogLines}
	if r.spec.NotesPanics || r.world.Compiled {
		o.LogLines = panics.see
	}
	if o.LogLines != nil {
		start.logs = start.logs.Observed(o.LogLines)
	}
	if r.world.Simulated {
		o.StopOn = r.spec.StopOn
	} else {
		o.Progress = reportingSteady(ctx, o.Progress)
	}
	options := trial.Options{
		Start: func(ctx context.Context) (_ harness.World, err error) {
			world, err = r.world.start(r, ctx, start)
			return world, err
		},
		Claims:   record.Claims,
		Unasked:  r.spec.Claims == nil,
		Optional: func(c checkers.Claim) bool { return !r.workload.AimsAt(c) && r.spec.Incidental(c) },
		Judge:    judge,
		Budget:   r.spec.Budget,
		Dir:      o.Dir,
		Record:   &record,
		Local:    o.localCommand,
		Progress: o.Progress,
		Sample:   r.sampleInterval(&o),
		Known:    o.Known,
		Reach:    o.Reach,
		Trace:    start.messages.noted(),
		Stacks:   stacks,
		Files:    r.spec.Subject.Files,
		Secrets:  r.spec.Subject.Secrets,
		Logs:     start.logs,

		SampleFrom:      o.sampleFrom,
		Suspensions:     r.suspensions,
		Preflight:       preflight,
		StopOnViolation: r.spec.StopOnViolation,
		StopOn:          o.StopOn,
		FailFast:        r.decisiveClaims(&o),
		FailFastOnAll:   o.FailFastOnAll,
	}
	if o.player == nil && r.spec.scripted() {
		o.player = newPlayer(r, &storedScript{r.spec.Script})
	}
	if o.player != nil {
		o.player.direct(&test, &options)
		defer o.player.own.close()
	}

	outcome, err := trial.Run(ctx, test, options)
	if outcome != nil {
		outcome.RecoveredPanic = secrets.Text(panics.first)
	}
	return outcome, err
}

// warned has the warnings about settings that this process has printed.
var warned sync.Map

func (r *Run) warnOnce(o *Options) {
	if r.deployed.Warning == "" || o.Logf == nil {
		return
	}
	if _, printed := warned.LoadOrStore(r.deployed.Warning, true); !printed {
		o.Logf("%s", r.deployed.Warning)
	}
}

// nameOfHost matches the ways in which a container addresses a service on the engine's machine.
var nameOfHost = regexp.MustCompile(`host\.(docker|containers|testcontainers)\.internal|\b172\.17\.0\.1\b`)

// sharesHost reports whether two clusters of the run's system would use the same containers, files, devices or service.
func (r *Run) sharesHost() bool {
	writable := func(m node.Mount) bool { return !m.ReadOnly }
	shares := func(c node.Container) bool {
		usesService := nameOfHost.MatchString(fmt.Sprint(c.Entrypoint, c.Cmd, c.Env))
		return usesService || len(c.Devices) > 0 || slices.ContainsFunc(c.Mounts, writable)
	}

	system := r.deployed.System
	return linked.IsAdopted(system) || slices.ContainsFunc(linked.Containers(system, r.spec.Nodes), shares)
}

// reportingSteady wraps a progress function, which may be nil, to notify the run's pool when the load begins.
func reportingSteady(ctx context.Context, progress func(harness.Snapshot)) func(harness.Snapshot) {
	return func(s harness.Snapshot) {
		workpool.Steady(ctx)
		if progress != nil {
			progress(s)
		}
	}
}

// standalone returns a command of assay that repeats the run, or nil if there is none.
func (r *Run) standalone(dir *results.Dir) []string {
	switch {
	case r.spec.Told():
		return r.spec.Command()
	case dir != nil && r.world.Simulated:
		return results.CommandWith("replay", dir.Path())
	}
	return nil
}

// harnessTest returns the run as the runner needs it.
func (r *Run) harnessTest() (harness.Test, error) {
	if r.lacksClients() && !r.spec.scripted() {
		return harness.Test{}, errNoClients
	}
	w, err := r.makeWorkload()
	if err != nil {
		return harness.Test{}, err
	}
	s, system := &r.spec, r.deployed.System
	invariants := r.invariants
	if r.world.Compiled {
		invariants = linked.Program.Invariants(system, invariants)
		system = linked.Program.Clients(system)
	}
	t := harness.Test{Name: s.nameWith(&r.deployed), Seed: s.Seed, System: w.Over(system),
		Workload: w.Workload, Faults: r.schedule,
		Clients: s.Clients, MoveEvery: s.MoveEvery, Burst: float64(s.Burst), OpTimeout: s.OpTimeout, Before: s.Before,
		During: s.During, Recovery: s.Recovery, Forks: s.Forks,
		Invariants: invariants, Cutoff: s.Cutoff, Brief: s.Brief, Zones: r.Zones(), Replicas: r.partialReplicas()}
	t.ForbiddenFences = r.deployed.ForbiddenFences
	t.RestartAfterDiskError = r.setting.RestartAfterDiskError
	stops := func(c checkers.Claim) bool { return slices.Contains(s.StopOn, c) }
	t.StopOn = harness.StopOn{Crash: stops(checkers.NoCrash), Log: stops(checkers.NoForbiddenLog),
		Invariant: stops(checkers.Invariants), Assertion: stops(checkers.Assertions)}
	if slices.Contains(r.claims, checkers.ConvergesWhenRead) {
		t.ReadBack = r.workload.Kinds[0]
	}
	t.Large = harness.LargeValues{Count: s.LargeValues, Limit: MaxValueSize(r.deployed.System)}
	t.Modes = s.Subject.Modes(s.With)
	if s.QuietChecks {
		counts := func(c checkers.Claim) bool {
			return slices.Contains(r.claims, c) && !slices.Contains(r.informational, c)
		}
		t.Quiet = &harness.QuietChecks{MustConverge: counts(checkers.Converges), MustServe: counts(checkers.Recovers)}
	}
	if isStepped(r.schedule) { // The history must not depend on the claims, which shrinking narrows.
		t.Quiet = &harness.QuietChecks{MustConverge: r.deployed.Expect(checkers.Converges).Holds}
	}
	r.setWaits(&t)
	return t, nil
}
