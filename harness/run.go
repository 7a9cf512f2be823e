package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Options control how a run is observed and limited. The zero value is valid.
type Options struct {
	// Log receives the history during the run, in the file format of package history. It is flushed
	// every 100 ms of the world's time.
	Log io.Writer
	// Progress is called about twice per second of real time, and when a phase begins. Calls are
	// never concurrent.
	Progress func(Snapshot)
	// Observe is called for every invocation and completion, in recorded order and never
	// concurrently. Op.Err is not set. If it returns true, no further operation, phase or fault
	// begins. The run still heals active faults, waits for operations in flight, and lets the
	// replicas settle. In a simulated world the result must depend only on the events, or the run is
	// not reproducible from its seed.
	Observe func(*history.Event) (stop bool)
	// Review is like Observe, but receives the whole history each time that it has grown by a
	// quarter. The load pauses during the call.
	Review func(*history.History) (stop bool)
	// Violated reports whether the history so far is certain to fail the test. If it is not nil, a run
	// with such a violation, or with a node that has crashed for good, does not spend all of
	// Test.StartTimeout on a restarted node.
	Violated func(*history.History) bool
	// Failed reports whether the run is certain to fail, given its history so far, final reads that may be nil, and
	// whether a node has crashed without an excuse. It is called when a [Wait] has lasted for a fifth of the planned
	// run, and at least 2 s. If it returns true, the run waits no longer; see [Account.CutShort].
	Failed func(h *history.History, reads [][]Replica, crashed bool) bool
	// Unrecovered is called after the load if some calls were never served after the faults. If it
	// returns true, the run is aborted without reading the final states.
	Unrecovered func(*history.History, *Account) bool
	// Missing returns the keys whose final reads do not yet show every acknowledged write. They are
	// reread until Test.Settle expires. If Missing is nil, a key is reread unless some response
	// shows its latest acknowledged write. See checkers.JudgeOptions.Missing.
	Missing func(h *history.History, reads [][]Replica) []int32
	// OpenTimeout bounds how long the clients may take to connect before
	// the run starts. 0 means Test.StartTimeout, or 30 s without one.
	OpenTimeout time.Duration
	// FaultTimeout limits each step of a fault: applying, verifying, healing, and verifying the
	// healing. 0 means 30 s. A membership change gets Test.StartTimeout if that is longer.
	FaultTimeout time.Duration
	// Sample is the interval at which replicas are read during the load to measure their divergence.
	// 0 disables sampling. In real time the clients do not wait for a sample, and the interval grows
	// if reading is slow. Sampling has no effect on a simulated store that is read instantly.
	Sample time.Duration
	// LeaseMargin is added to a fault's planned length to form its lease, so that the lease expires
	// only if the run is gone. 0 means 10 s.
	LeaseMargin time.Duration
	// Transcript receives the statements of each operation and final read whose client called [Sent].
	// Calls may be concurrent. It is not called in a simulated world. The statements may contain Secrets.
	Transcript func(Transcript)
	// Secrets are replaced by "[redacted]" in the errors, evidence, logs and versions of the Result.
	Secrets []string
	// Logs, if not nil, matches the nodes' logs against patterns; see [Account.Logs].
	Logs *LogWatch
	// Preflight, if not nil, is called between the setup and the load.
	Preflight Preflight
}

// Snapshot is the progress of a run.
type Snapshot struct {
	// Elapsed is the world's time since the start. Total is the combined length of the phases;
	// healing and settling may take longer.
	Elapsed, Total          time.Duration
	Phase                   string // as in the history, then PhaseSettle
	Invoked, OK, Fail, Info int
	InForce                 []string // faults, as "kind targets"
	// Unready are the restarted nodes that the run is waiting for, each for at most [Test.StartTimeout].
	Unready []int
}

// PhaseSettle is the phase of a [Snapshot] after the clients have stopped. It is not part of the
// history.
const PhaseSettle = "settle"

// Result is what a run observed.
type Result struct {
	History *history.History
	// Replicas are the final states, indexed by node and key. It is nil if they were not read, and a
	// row is nil if that node could not be read.
	Replicas [][]Replica
	// Members are the final members in ascending order, or nil if the membership never changed.
	Members []int
	// Settled is how long the replicas took to converge after the clients stopped. It is negative if
	// they did not converge within Test.Settle.
	Settled time.Duration
	// ReadBack and ReadBackSettled are like Replicas and Settled, measured after clients read the
	// divergent keys. ReadBack is nil if Test.ReadBack is 0 or no key diverged.
	ReadBack        [][]Replica
	ReadBackSettled time.Duration
	// Samples are the divergence of the replicas over time; see Options.Sample. Samples are always
	// taken after the clients have stopped.
	Samples []Sample
	// Account is the run manifest.
	Account *Account
	// FinalReads are the client reads of every written key at the end of the run, indexed by row and
	// key. Each member that serves clients has one row, nil if it never responded. Keys that lack an
	// acknowledged write are reread, because a weak store may contact a different replica each time;
	// further rows hold the differing responses. Unread keys are Elsewhere. FinalReads is nil if the
	// workload cannot read its keys.
	//
	// Values are the elements of a set or list, the balances of a bank, or the offsets and records
	// of a log. Structures without a read operation are probed: Values are the drained elements, the
	// generated identifiers, or a 1 for each granted permit, with a history.Other for each probe
	// whose outcome is unknown.
	FinalReads [][]Replica
	// Start is the world's time at the history's time 0.
	Start int64
	// Stopped reports that Options.Observe, Options.Review, Test.Cutoff or an abort ended the load.
	Stopped bool

	// Warnings is the same as Account.Warnings.
	//
	// Deprecated: Use Account.Warnings.
	Warnings []string
}

// Run runs one test in a world. A world can be used for only one run.
//
// Run waits until the nodes are ready, sets the system up if it is a [Preparer], connects the
// clients, and invokes the generator's operations in three phases: before, faults and recovery.
// It then stops the clients, waits for the replicas to converge, and reads their
// final states.
//
// Once the run has started, the Result is not nil, even with an error, and its history is valid as
// far as it goes. The error is ctx's error if the run was interrupted, and wraps [ErrWorldLost] or
// [ErrStandstill] if the world failed. In every other case all faults were healed, or the attempt
// was recorded as failed.
//
// Node crashes do not end the run; they are recorded in the [Account]. If a node does not start after
// a [BootFault], the run ends without an error, and its history has no operations.
func Run(ctx context.Context, t Test, w World, o Options) (*Result, error) {
	if err := t.validate(w); err != nil {
		return nil, err
	}
	roles, err := RolesOf(w.System(), w.Nodes())
	if err != nil {
		return nil, fmt.Errorf("test %q cannot run: %w", t.Name, err)
	}
	if err := ValidateInvariants(t.Invariants, roles); err != nil {
		return nil, fmt.Errorf("test %q cannot run: %w", t.Name, err)
	}
	if o.Logs != nil && !o.Logs.attached && w.Cooperative() {
		return nil, fmt.Errorf("test %q cannot run: a simulated world keeps only the end of a log, "+
			"so its Config.Logs must be the same as Options.Logs", t.Name)
	}
	zones, err := setZoneDelays(ctx, w, t.Zones)
	if err != nil {
		return nil, fmt.Errorf("test %q cannot run: %w", t.Name, err)
	}
	o.setDefaults(&t)
	r := newRun(t, w, o, roles)
	whole := func() (*Result, error) {
		result, err := r.whole(ctx)
		if zones != nil && result != nil {
			result.Account.Zones = zones.measure(ctx, o.FaultTimeout)
		}
		return result, err
	}
	if w.Cooperative() {
		return r.watched(whole)
	}
	return whole()
}

// whole executes the run, from opening the clients to building the result.
func (r *run) whole(ctx context.Context) (*Result, error) {
	t, w := &r.test, r.world
	w.Workers(t.Clients, r.do)
	if err := r.openClients(ctx); err != nil {
		r.closeClients(ctx)
		if result, err := r.brokenBoot(ctx, err); result != nil || err != nil {
			return result, err
		}
		return r.stillborn(ctx), fmt.Errorf("test %q in world %q: %w", t.Name, w.Name(), errors.Join(r.lost(), err))
	}

	r.askVersions(ctx, false)
	r.noteLogStarts(ctx)
	r.watchFiles(ctx)
	r.begin()
	r.startSampling()
	stopMeasuring := r.watchOverload()
	stopReading := r.watchInvariants(ctx)
	stopPolling := r.watchLeader(ctx)
	err := r.recordBootFaults(ctx)
	if err == nil {
		err = r.phases(ctx)
	}
	stopPolling()
	r.noteAbort(err)
	r.stopFaults(ctx)
	// Keep the first error, because later cleanup errors follow from it.
	if e := r.drain(ctx); err == nil {
		err = e
	}
	r.sampler.stop()
	r.checkLargeWrites()
	stopped := r.now()
	if e := r.rec.Close(stopped); err == nil {
		err = e
	}
	if r.abortIfUnrecovered(ctx); err == nil && r.aborted == nil {
		err = r.settle(ctx, r.settlingSince(stopped))
	}
	stopMeasuring()
	if stopReading(); err == nil && r.aborted == nil {
		err = r.readFinalFacts(ctx)
	}
	if err == nil {
		err = r.lost()
	}
	if err == nil && r.aborted == nil {
		r.askVersions(ctx, true)
	}
	r.noteAbort(err)
	r.closeClients(ctx)

	r.result.Account = r.account(context.WithoutCancel(ctx), err != nil)
	r.result.Warnings = r.result.Account.Warnings
	r.result.Samples = r.sampler.samples
	r.result.Members = r.roster.changedMembers()
	r.result.History = r.rec.History()
	r.result.Account.DeadAnswers = deadAnswers(w, r.result.History, r.result.Account, &r.inspected)
	r.result.Account.attributeAssertions(r.result.History.Faults)
	if err != nil {
		return r.result, fmt.Errorf("test %q in world %q: %w", t.Name, w.Name(), err)
	}
	return r.result, nil
}

// stillborn returns the result of a run whose clients could not connect. It is nil unless nodes crashed: a crash is a
// failure of the system, which the checkers must see.
func (r *run) stillborn(ctx context.Context) *Result {
	r.result.Account = r.account(context.WithoutCancel(ctx), true)
	r.result.Warnings = r.result.Account.Warnings
	if len(r.result.Account.Crashes) == 0 {
		return nil
	}
	r.result.History = r.rec.History()
	return r.result
}

func (o *Options) setDefaults(t *Test) {
	set := func(d *time.Duration, v time.Duration) {
		if *d <= 0 {
			*d = v
		}
	}
	set(&o.OpenTimeout, t.StartTimeout)
	set(&o.OpenTimeout, 30*time.Second)
	set(&o.FaultTimeout, 30*time.Second)
	set(&o.LeaseMargin, 10*time.Second)
}

// run is the state of a run. The goroutine of Run owns it, except for the state of the faults. A worker owns its slot
// while its operation is in flight.
type run struct {
	test   Test
	world  World
	opts   Options
	rec    *history.Recorder
	result *Result
	start  int64 // world's time of the history's time 0

	gen      gen.Generator
	genDone  bool
	invoked  uint64
	reviewed uint64 // operations that Options.Review has seen
	// instantOps is how many operations began at the time instant.
	instant    int64
	instantOps int

	steps    atomic.Uint64 // calls of clients and of the world, see watched
	slots    []slot        // by worker
	roster   roster
	idle     gen.Set
	inFlight int
	resting  []rest
	buf      []Completion

	faults   faults
	leaders  leaders
	bursts   bursts
	ready    readiness
	outage   outage
	recovery recovery
	quiet    quiet
	large    largeWrites
	stalls   []Loss // of the harness itself
	aborted  *Abort
	stopping stopping
	failFast failFast
	warnings []string
	secrets  redact.Secrets
	versions []NodeVersion // by node
	progress progress
	sampler  sampler

	ownership ownership

	invariants []*invariantWatch
	inspected  inspectionLog
	overloads  []Overload
	logStarts  [][]byte // see noteLogStarts

	watchesFiles bool // FileWatcher.WatchFiles succeeded
}

func newRun(t Test, w World, o Options, roles []Role) *run {
	r := &run{
		test:   t,
		world:  w,
		opts:   o,
		rec:    history.NewRecorder(o.Log),
		result: &Result{Settled: -1},
		gen:    t.Workload.Generator,
		slots:  make([]slot, t.Clients),
		idle:   gen.NewSet(t.Clients),
		buf:    make([]Completion, 0, t.Clients),
	}
	r.faults.epochs = make(epochs, w.Nodes()+w.Spares())
	r.test.Recovery, r.recovery.patience = t.shortestRecovery(), t.Recovery
	r.failFast = failFast{run: r, due: history.Never}
	r.bursts.factor = t.Burst
	r.secrets = redact.New(o.Secrets)
	r.faults.heldSince.Store(history.Never)
	r.roster.begin(w.Nodes(), t.Clients, roles)
	for i := range r.slots {
		r.slots[i].node = r.roster.places[i]
		r.slots[i].process = int32(i)
	}
	r.rec.SetModel(t.Workload.Model)
	r.rec.SetKeys(t.Workload.Keys)
	return r
}

// now returns the current time on the history's clock.
func (r *run) now() int64 { return r.world.Now() - r.start }

// startSpacing is the time between the first operations of two workers. A burst of first operations, all concurrent,
// reveals little and is expensive to check.
const startSpacing = time.Millisecond

// begin sets the history's time to 0.
func (r *run) begin() {
	r.start = r.world.Now()
	r.result.Start = r.start
	r.scheduleForks()
	if w, ok := r.world.(HistoryClock); ok {
		w.StartHistory(r.start)
	}
	spacing := min(startSpacing, r.test.length()/time.Duration(10*len(r.slots)))
	for i := range r.slots {
		r.rest(i, int64(i)*int64(spacing))
	}
}

// length returns the total planned duration of the phases.
func (t *Test) length() time.Duration { return t.Before + t.During + t.Recovery }

// phases runs the phases in order, skipping those of zero length.
func (r *run) phases(ctx context.Context) error {
	t := &r.test
	if t.Before > 0 {
		begin := r.phase(history.PhaseBefore)
		if err := r.load(ctx, begin+int64(t.Before), nil); err != nil || r.result.Stopped {
			return err
		}
	}
	if t.During > 0 {
		begin := r.phase(history.PhaseFaults)
		r.startFaults(ctx, begin)
		if err := r.load(ctx, begin+int64(t.During), r.faults.over); err != nil || r.result.Stopped {
			return err
		}
	}
	if t.Recovery > 0 {
		return r.recover(ctx)
	}
	return nil
}

func (r *run) phase(name string) (begin int64) {
	begin = r.now()
	r.rec.Phase(name, begin)
	r.bursts.begin(begin)
	r.report(name)
	return begin
}

// drain waits for the operations in flight. Those that exceed their timeout by drainGrace stay incomplete in the
// history.
func (r *run) drain(ctx context.Context) error {
	// The clients' own time limits end the operations, even if the run was interrupted.
	ctx = context.WithoutCancel(ctx)
	end := r.now() + int64(r.test.OpTimeout+drainGrace)
	for r.inFlight > 0 && r.now() < end {
		if err := r.collect(ctx, end); err != nil {
			return err
		}
	}
	for i := range r.slots {
		r.endTranscript(&r.slots[i])
	}
	if r.inFlight > 0 {
		r.warn("%d operations were still in flight %s after their time limit of %s: "+
			"Client.Invoke should return when its context is done",
			r.inFlight, textfmt.Span(drainGrace), textfmt.Span(r.test.OpTimeout))
	}
	return nil
}

// drainGrace is how long after its time limit an operation may still complete.
const drainGrace = 250 * time.Millisecond

// warn adds a line to [Account.Warnings].
func (r *run) warn(format string, args ...any) {
	text := strings.ReplaceAll(fmt.Sprintf(format, args...), "\n", "; ") // errors.Join separates errors by newlines
	r.warnings = append(r.warnings, text)
}
