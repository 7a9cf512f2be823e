// Package trial executes one harness.Test in a world, checks its claims and saves a run directory.
// It combines harness.Run, checkers.Judge and package results.
//
// Use it to build a test by hand. To run a subject, use package experiment or assay.Test.
package trial

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/internal/run/clientcheck"
	"github.com/assay-chaos/assay/internal/run/save"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// Options configures a trial. Start and Claims are required.
type Options struct {
	// Start starts the world. Run closes it.
	Start func(ctx context.Context) (harness.World, error)
	// Claims are checked in addition to checkers.Tested and checkers.NoCrash.
	Claims []checkers.Claim
	// Unasked means that the claims are defaults. An incidental claim is then omitted if the run has
	// no evidence about it.
	Unasked bool
	// Optional, if not nil, selects further claims that are omitted in that way.
	Optional func(checkers.Claim) bool
	Judge    checkers.JudgeOptions
	// Budget bounds each check. The zero value is two minutes and 4 GiB. A negative Time is unlimited.
	Budget checkers.Budget
	// Dir receives the run's files. If it is nil, nothing is saved.
	Dir *results.Dir
	// Record describes the run and how to repeat it. If it is nil, it is derived from the test and the
	// world.
	Record *results.Test
	// Local becomes the record's field of that name if no fault precedes the run's most serious violation.
	Local []string
	// StopOnViolation stops the load at the first certain violation. The run is then healed and
	// checked as usual. The claims must include checkers.Linearizable or an isolation level. For
	// registers the load stops at once; otherwise it stops within 25 % more operations.
	StopOnViolation bool
	// StopOn is like StopOnViolation for some of the claims, as far as they can be checked during a run.
	StopOn []checkers.Claim
	// FailFast lists claims whose certain violation ends the waits of a real run for recovery and for the replicas.
	// The claims that depend on those waits are then unknown.
	FailFast []checkers.Claim
	// FailFastOnAll requires a violation of every claim of FailFast.
	FailFastOnAll bool
	// Progress is called periodically while the clients run.
	Progress func(harness.Snapshot)
	// Sample is the interval at which the replicas are compared while the clients run; see
	// harness.Options.
	Sample time.Duration
	// SampleFrom is when the first of those comparisons is due; see harness.Options.
	SampleFrom time.Duration
	// Reach asks for [Outcome.Reached].
	Reach bool
	// Known is the outcome of an earlier execution of the same simulated test. Its results are reused,
	// and a different history is an error.
	Known *Outcome
	// Trace, if set, returns the messages around a violation after the run.
	Trace func() *results.Trace
	// Stacks, if set, returns the stacks of the stuck nodes after the run.
	Stacks func() *results.Stacks
	// Files are copied into the run directory, and Secrets are removed from all that is saved or
	// returned; see subject.Subject.
	Files   map[string][]byte
	Secrets []string
	// Logs, if not nil, matches the nodes' logs against patterns; see harness.LogWatch.
	Logs *harness.LogWatch
	// Preflight, if not nil, is called before the load.
	Preflight harness.Preflight
	// Suspensions, if not nil, returns the promises that apply to only the first part of the recorded run.
	Suspensions func(checkers.Input) []Suspension
	// Revise, if not nil, is called between the run and its check. It may change the faults, the record, the claims,
	// Judge and Suspensions, which depend on what a script has done.
	Revise func(*harness.Test, *results.Test, *Options) error

	// Describe is used if Record is nil. Its empty fields are filled in from the test.
	//
	// Deprecated: Use Record.
	Describe results.Test
}

// Outcome is a checked run.
type Outcome struct {
	// Verdict is the worst of Results.
	Verdict checkers.Verdict
	Results []checkers.Result // checkers.Tested first
	Run     *harness.Result
	Hash    string // of the history, in hexadecimal
	// Reached lists the run's behaviours, sorted, if [Options.Reach] is set. It has "mark:…" and
	// "order:…" from sim.World.Reached, "site:…" from program.World.Reached, "assert:MESSAGE" for each
	// assertion that passed, and "near:KIND<MARGIN" from [checkers.NearMisses].
	Reached []string
	// Exposures are the moments at which the run was close to a violation, if [Options.Reach] is set;
	// see sim.World.Exposures.
	Exposures []harness.Exposure
	// RecoveredPanic is the log line of a panic that a server has survived, if the caller has looked for one.
	RecoveredPanic string

	report results.Run

	// Phases are the statistics of each phase. They are set if Options.Record is nil
	// or Options.Dir is not.
	//
	// Deprecated: Use Verdicts.Phases of the run directory.
	Phases []results.PhaseStats
}

// Stored returns the outcome of a checked run that was loaded from its directory. Its Run has only the
// history and the run manifest.
func Stored(run *results.Run) *Outcome {
	v := run.Verdicts
	return &Outcome{Verdict: v.Verdict, Results: v.Results, Hash: v.HistoryHash, report: *run,
		Run: &harness.Result{History: run.History, Account: run.Account}}
}

// Story returns the run's report, about 30 lines of plain text.
func (o *Outcome) Story() string { return results.Story(&o.report) }

// Broken returns the broken results, the most serious first.
func (o *Outcome) Broken() []*checkers.Result { return results.Broken(&o.report) }

// Record returns the test as a run directory stores it.
func (o *Outcome) Record() results.Test { return o.report.Test }

// SetRecurrence adds the rate of a run's failure to its record. It is no method, because Outcome is public.
func SetRecurrence(o *Outcome, r *rundir.Recurrence) { o.report.Test.Recurrence = r }

// Report returns the run that [Outcome.Story] describes. It is no method, because Outcome is public.
func Report(o *Outcome) *results.Run { return &o.report }

// Result returns the result of a claim. It is Unknown if the claim was not checked.
func (o *Outcome) Result(c checkers.Claim) checkers.Result { return checkers.ResultOf(o.Results, c) }

// Shown returns the most serious violation that has a counterexample, and its operations, or nil.
func (o *Outcome) Shown() (*checkers.Result, []int) {
	for _, r := range results.Broken(&o.report) {
		if ops := results.OpsOf(o.report.History, r); len(ops) > 0 {
			return r, ops
		}
	}
	return nil, nil
}

// AddTrace adds the messages and stacks that a second execution recorded. Unless dir is nil, it saves
// them and renders the page again.
func (o *Outcome) AddTrace(dir *results.Dir, again *Outcome) error {
	o.report.Trace, o.report.Stacks = again.report.Trace, again.report.Stacks
	if dir == nil {
		return nil
	}
	return save.Page(dir, &o.report)
}

// Run executes a test, checks it and saves its run directory.
//
// An error means that the run itself failed, and the outcome is nil if nothing was recorded. A
// failed start saves the logs of all nodes, and its error names their directory; see also
// [SaveFailedStart]. If ctx is cancelled, Run heals the faults, closes the world, and checks and
// saves what was recorded. A [checkers.Disagreement] is an error too, and is saved even without a Dir.
func Run(ctx context.Context, test harness.Test, o Options) (*Outcome, error) {
	t := &trial{ctx: ctx, test: test, opts: o, secrets: redact.New(o.Secrets)}
	t.sent.secrets, t.sent.limit = t.secrets, maxSpool
	if o.Dir != nil {
		t.sent.dir = o.Dir.Path()
	}
	defer t.sent.close()
	return t.run()
}

type trial struct {
	ctx       context.Context
	test      harness.Test
	opts      Options
	record    results.Test
	reached   []string
	exposures []harness.Exposure
	secrets   redact.Secrets
	sent      spool
	logs      []*logSpool // by node; nil unless the logs are followed

	observer func(*history.Event) bool   // may end the load; nil if nothing may
	reviewer func(*history.History) bool // the same
}

func (t *trial) run() (*Outcome, error) {
	if t.opts.Start == nil {
		return nil, errors.New("trial: Options.Start is nil: it must start the world")
	}
	if t.opts.StopOnViolation {
		var err error
		if t.reviewer = t.opts.Judge.Review(t.opts.Claims); t.reviewer == nil {
			t.observer, err = t.opts.Judge.Watch(t.opts.Claims)
		}
		if err != nil {
			return nil, fmt.Errorf("this workload cannot stop on a violation: %w", err)
		}
	} else if claims := t.opts.StopOn; len(claims) > 0 {
		if t.reviewer = t.opts.Judge.Review(claims); t.reviewer == nil {
			t.observer, _ = t.opts.Judge.Watch(claims) // otherwise they are checked at the end
		}
	}
	if t.opts.Judge.Linearizable.FailedCAS == checkers.ObserveFailedCAS || t.opts.Judge.Values.FailedCAS == checkers.ObserveFailedCAS {
		return nil, errors.New("trial: Options.Judge.FailedCAS is for histories of other tools: " +
			"a failure may also be a refused connection; " +
			"let the client return harness.Mismatch where the store has compared")
	}
	if t.opts.Record == nil {
		t.record = overlaid(*t.described(), t.opts.Describe)
	} else {
		t.record = t.opts.Record.Synced()
	}
	t.record.Assay, t.record.Started = results.ThisBuild(), time.Now().UTC()
	if err := t.recordPlan(); err != nil {
		return nil, err
	}
	log, err := t.begin()
	if err != nil {
		return nil, err
	}
	run, runErr := t.inWorld(log)
	if log != nil {
		runErr = errors.Join(runErr, log.Close())
	}
	if runErr = t.secrets.Error(runErr); run == nil {
		return nil, t.notStarted(runErr)
	}
	if err := t.revise(); err != nil {
		return nil, errors.Join(runErr, err)
	}
	t.record.NameValues(run.History)
	out := t.outcome(run)
	if t.opts.Record == nil || t.opts.Dir != nil {
		out.Phases = phaseStats(run.History)
	}
	if t.opts.Known == nil {
		t.judge(out, runErr)
	} else if runErr = cmp.Or(runErr, t.recall(out)); runErr != nil {
		return nil, runErr
	}
	if runErr == nil {
		if runErr = t.keep(func(d *results.Dir) error { return d.VerifyHistory(out.Hash) }); runErr != nil {
			out.report.Verdicts.Error = runErr.Error()
		}
	}
	if err := checkers.Disagreement(out.Results); err != nil {
		out.report.Verdicts.Error = errors.Join(runErr, err).Error()
		runErr = errors.Join(runErr, t.saveDisagreement(out, err))
	}
	t.offerLocal(out)
	if t.opts.Trace != nil {
		out.report.Trace = t.redactTrace(t.opts.Trace())
	}
	if t.opts.Stacks != nil {
		out.report.Stacks = t.redactStacks(t.opts.Stacks())
	}
	out.report.Statements = t.sent.of(&out.report)
	return out, errors.Join(runErr, t.keep(func(d *results.Dir) error { return t.finish(d, out) }))
}

// offerLocal records Options.Local if the run has failed without faults.
func (t *trial) offerLocal(out *Outcome) {
	broken := out.Broken()
	if t.opts.Local == nil || len(broken) == 0 {
		return
	}
	if len(violation.FaultKinds(out.Run.History, out.Run.Account, broken[0])) == 0 {
		t.record.Local = t.opts.Local
		out.report.Test.Local = t.opts.Local
	}
}

// recordPlan adds the faults and the claims to the record.
func (t *trial) recordPlan() (err error) {
	recordCuts(&t.record, t.test.Faults)
	t.record.Claims = t.opts.Claims
	t.record.Schedule, err = nemesis.Encode(t.test.Faults)
	return err
}

func (t *trial) revise() error {
	if t.opts.Revise == nil {
		return nil
	}
	if err := t.opts.Revise(&t.test, &t.record, &t.opts); err != nil {
		return err
	}
	return t.recordPlan()
}

// redactTrace removes the secrets from the nodes' messages.
func (t *trial) redactTrace(trace *results.Trace) *results.Trace {
	for i := 0; trace != nil && i < len(trace.Events); i++ {
		e := &trace.Events[i]
		e.Label, e.Note, e.File = t.secrets.Text(e.Label), t.secrets.Text(e.Note), t.secrets.Text(e.File)
	}
	for i := 0; trace != nil && i < len(trace.Stacks); i++ {
		trace.Stacks[i].Redact(t.secrets.Text)
	}
	return trace
}

// why returns the text that is saved for a run's error.
func (t *trial) why(err error) string {
	if t.interrupted(err) {
		return results.Interrupted
	}
	return fmt.Sprint(err)
}

// interrupted reports whether err results from the cancellation of the run.
func (t *trial) interrupted(err error) bool {
	return errors.Is(err, context.Canceled) && errors.Is(t.ctx.Err(), context.Canceled)
}

// keep calls f with the run directory, if there is one.
func (t *trial) keep(f func(*results.Dir) error) error {
	if t.opts.Dir == nil {
		return nil
	}
	return f(t.opts.Dir)
}

// described derives a record from the test, for callers that supply none.
func (t *trial) described() *results.Test {
	x := &t.test
	r := &results.Test{Name: x.Name, Plan: results.Plan{
		Workload: x.Workload.Name, Keys: len(x.Workload.Keys), Nemesis: kinds(x.Faults), Clients: x.Clients, Seed: x.Seed, Forks: x.Forks,
		OpTimeout: x.OpTimeout, Before: x.Before, During: x.During, Recovery: x.Recovery, Settle: x.Settle,
		StopOnViolation: t.opts.StopOnViolation,
	}}
	if x.System != nil {
		r.System = x.System.Name()
	}
	return r
}

// kinds lists the distinct kinds of faults in order of first occurrence.
func kinds(faults []harness.Episode) string {
	var names []string
	for _, e := range faults {
		names = xslices.AppendNew(names, e.Fault.Kind())
	}
	return strings.Join(names, ",")
}

// begin saves the test before the world starts, and opens the history.
func (t *trial) begin() (log io.WriteCloser, err error) {
	err = t.keep(func(d *results.Dir) error {
		d.UseCopy(&t.record)
		log, err = save.Begin(d, t.record, t.opts.Files)
		return err
	})
	return log, err
}

// inWorld starts the world, runs the test in it, and takes it down again.
func (t *trial) inWorld(log io.Writer) (run *harness.Result, err error) {
	// A Ctrl-C ends the starting, but not a world that has started: its
	// faults have to be healed and its logs fetched.
	world, cancel := context.WithCancel(context.WithoutCancel(t.ctx))
	defer cancel()
	stop := context.AfterFunc(t.ctx, cancel)
	w, err := t.opts.Start(world)
	stop()
	if err != nil {
		return nil, err
	}
	defer func() {
		if errors.Is(err, harness.ErrStandstill) {
			return
		}
		// Closing must work even after a Ctrl-C.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(t.ctx), time.Minute)
		defer cancel()
		err = errors.Join(err, w.Close(ctx))
	}()
	t.record.World, t.record.Nodes = w.Name(), w.Nodes()
	if err := nemesis.Check(w, t.test.Faults); err != nil {
		return nil, err
	}
	defer t.closeLogs()
	if err := t.followLogs(w); err != nil {
		return nil, err
	}
	run, err = harness.Run(t.ctx, t.test, w, harness.Options{Log: log, Progress: t.opts.Progress,
		Preflight: t.opts.Preflight, SampleFrom: t.opts.SampleFrom,
		Sample: t.opts.Sample, Observe: t.observer, Review: t.reviewer, Missing: t.opts.Judge.Missing,
		Transcript: t.sent.add, Secrets: t.opts.Secrets, Logs: t.opts.Logs, Violated: t.violated(w),
		Unrecovered: t.unrecovered(w), Failed: t.failed(w)})
	if t.opts.Reach && run != nil {
		t.reached, t.exposures = reached(w, run), exposures(w)
	}
	rejected := errors.Is(err, errors.ErrUnsupported) || errors.Is(err, clientcheck.ErrClient)
	if run == nil && !errors.Is(err, harness.ErrStandstill) && !rejected {
		return nil, harness.FailedStart(t.ctx, w, err)
	}
	return run, errors.Join(err, t.keep(func(d *results.Dir) error { return t.writeLogs(d, w, run) }))
}

// outcome returns the outcome of a run that is not checked yet.
func (t *trial) outcome(run *harness.Result) *Outcome {
	sum := run.History.Hash()
	hash := hex.EncodeToString(sum[:])
	out := &Outcome{Run: run, Hash: hash, Reached: t.reached, Exposures: t.exposures, report: results.Run{
		Test: t.record, History: run.History, Account: run.Account,
		Replicas: &results.Replicas{Of: hash, Settled: run.Settled, States: run.Replicas, Samples: run.Samples, Reads: run.FinalReads,
			ReadBack: run.ReadBack, ReadBackSettled: run.ReadBackSettled},
	}}
	if t.opts.Dir != nil {
		out.report.Path = t.opts.Dir.Path()
	}
	return out
}

// recall reuses the results of an earlier execution of the same run.
func (t *trial) recall(out *Outcome) error {
	known := t.opts.Known
	if out.Hash != known.Hash {
		return fmt.Errorf("%s produced a different history the second time (%.12s, then %.12s): "+
			"the simulation is not deterministic, please report this", t.test.Name, known.Hash, out.Hash)
	}
	out.Verdict, out.Results = known.Verdict, known.Results
	verdicts := *known.report.Verdicts
	out.report.Verdicts = &verdicts
	t.record.Claims, t.record.Theory = known.report.Test.Claims, known.report.Test.Theory
	t.record.UntilExcepted = known.report.Test.UntilExcepted
	out.report.Test = t.record
	return nil
}

// dropOptional omits the optional claims that have no evidence, unless no other claim would decide the run.
func (t *trial) dropOptional(out *Outcome) {
	idle := func(r checkers.Result) bool {
		return r.Code == checkers.NoEvidence && t.opts.Optional != nil && t.opts.Optional(r.Claim)
	}
	decides := func(r checkers.Result) bool {
		d, _ := checkers.Define(r.Claim)
		return d.Always == "" && !r.Informational && !idle(r)
	}
	if !slices.ContainsFunc(out.Results, decides) {
		return
	}

	var dropped []checkers.Claim
	for _, r := range out.Results {
		if idle(r) {
			dropped = append(dropped, r.Claim)
		}
	}
	out.Results = slices.DeleteFunc(out.Results, idle)
	t.removeClaims(dropped)
}

// judge checks the claims.
func (t *trial) judge(out *Outcome, runErr error) {
	run := out.Run
	b := t.opts.Budget
	switch {
	case b == checkers.Budget{}:
		b = checkers.Budget{Time: 2 * time.Minute, Memory: 4 << 30}
	case b.Time < 0:
		b.Time = 0
	}
	in := out.report.Input()
	in.Members = run.Members
	out.Results = checkers.Judge(in, t.opts.Claims, b, t.opts.Judge)
	if t.opts.Unasked {
		var dropped []checkers.Claim
		out.Results, dropped = checkers.DropIncidental(out.Results)
		t.removeClaims(dropped)
		t.dropOptional(out)
	}
	t.opts.Judge.Minimize(in, out.Results, checkers.MinimizeOptions{}) // it may withdraw a violation
	t.judgeSuspended(out, in, b)
	severity := SeverityOf(&t.record, t.test.Faults, run)
	DemandBeyond(&t.record, out.Results, severity)
	if t.interrupted(runErr) {
		checkers.MarkInterrupted(out.Results)
	}
	out.report.Test = t.record
	out.Verdict = checkers.Overall(out.Results)
	v := &results.Verdicts{Verdict: out.Verdict, Results: out.Results, HistoryHash: out.Hash, Stopped: run.Stopped, Severity: severity}
	v.Agreement = agreementOf(run)
	if runErr != nil {
		v.Error = t.why(runErr)
	}
	out.report.Verdicts = v
}

// removeClaims removes claims and their expectations from the record of the test.
func (t *trial) removeClaims(claims []checkers.Claim) {
	for _, claim := range claims {
		t.record.Claims = slices.DeleteFunc(slices.Clone(t.record.Claims), func(c checkers.Claim) bool { return c == claim })
		t.record.Theory = slices.DeleteFunc(slices.Clone(t.record.Theory), func(x results.Theory) bool { return x.Claim == claim })
	}
}

// phaseStats gives the figures of each phase, for all operations and by node.
func phaseStats(h *history.History) []results.PhaseStats {
	var stats []results.PhaseStats
	for _, a := range checkers.AvailabilityByPhase(h, true) {
		group := "all"
		if a.Node >= 0 {
			group = fmt.Sprintf("node %d", a.Node)
		}
		stats = append(stats, results.PhaseStats{Phase: a.Phase, Group: group, OK: a.OK, Fail: a.Fail, Info: a.Info,
			P50: a.P50, P95: a.P95, P99: a.P99, Max: a.Max})
	}
	return stats
}

// finish saves the results of the run.
func (t *trial) finish(d *results.Dir, out *Outcome) error {
	out.report.Test, out.report.Verdicts.Phases = t.record, out.Phases
	return save.Finish(d, &out.report, t.opts.Judge.Linearizable)
}
