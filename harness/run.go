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
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Options are the things about a run that do not change what it does. The zero
// value is fine.
type Options struct {
	// Log takes the history while the run goes on, in the file format of
	// package history. It is flushed every 100 ms of the world's time.
	Log io.Writer
	// Progress is called about twice a second of real time, and when a
	// phase begins; never concurrently.
	Progress func(Snapshot)
	// Observe is told of every operation when it is invoked, and again when it
	// has completed, in the order in which they are recorded; never
	// concurrently. Op.Err is not set. If it answers true the load ends there: no further
	// operation is invoked, and no phase or fault begins. The run still heals
	// what is in force, waits for what is in flight, and lets the replicas
	// settle. In a simulated world the answer must depend on nothing but the
	// events, or the run is not a function of its seed.
	Observe func(*history.Event) (stop bool)
	// Review is like Observe, but is given the whole history so far, whenever that has
	// grown by a quarter. The load waits meanwhile.
	Review func(*history.History) (stop bool)
	// Missing returns the keys of which the final reads so far do not show every acknowledged
	// write. These are read again until Test.Settle is over. If it is nil, a key is read again
	// unless some answer shows its latest acknowledged write. See checkers.JudgeOptions.Missing.
	Missing func(h *history.History, reads [][]Replica) []int32
	// OpenTimeout bounds how long the clients may take to connect before
	// the run starts. 0 means Test.StartTimeout, or 30 s without one.
	OpenTimeout time.Duration
	// FaultTimeout bounds each step of a fault: applying it, proving it,
	// healing it, proving that. 0 means 30 s. A step that changes the members gets
	// Test.StartTimeout if that is longer.
	FaultTimeout time.Duration
	// Sample is how often the replicas are read while the clients run, to see
	// how far they differ; 0: never. Where reading takes time, or loads the
	// system, it is part of what the run does. In the simulator with a store
	// that is read at once it changes nothing.
	Sample time.Duration
	// LeaseMargin is how much longer than planned a fault's lease is, so
	// that it is the run that ends the fault, unless the run is gone. 0
	// means 10 s.
	LeaseMargin time.Duration
}

// Snapshot is how far a run has come.
type Snapshot struct {
	// Elapsed is the world's time since the start. Total is how long the
	// phases are together; healing and settling may take longer.
	Elapsed, Total          time.Duration
	Phase                   string // as in the history, then PhaseSettle
	Invoked, OK, Fail, Info int
	InForce                 []string // faults, as "kind targets"
}

// Sample is how far the replicas differed at one time.
type Sample struct {
	At     int64 `json:"at"`     // nanoseconds of the history's time
	Differ int   `json:"differ"` // keys of which two replicas hold different values
	Unread int   `json:"unread"` // nodes that could not be read
}

// PhaseSettle is what a [Snapshot] calls the time after the clients have
// stopped. The history ends before it.
const PhaseSettle = "settle"

// Result is what a run observed.
type Result struct {
	History *history.History
	// Replicas are the final states, Replicas[node][key]; nil if they were
	// not taken, a nil row for a node that could not be read.
	Replicas [][]Replica
	// Members are the nodes that belonged to the cluster at the end,
	// ascending; nil if that never changed.
	Members []int
	// Settled is how long the replicas took to agree after the clients had
	// stopped; negative if they never did within Test.Settle.
	Settled time.Duration
	// ReadBack and ReadBackSettled are the same once more, counted from when
	// clients had read the keys that differed; nil where Test.ReadBack is 0,
	// and where there was nothing to read back.
	ReadBack        [][]Replica
	ReadBackSettled time.Duration
	// Samples are how far the replicas differed, by time: see Options.Sample.
	// Those of the time after the clients have stopped are always there.
	Samples []Sample
	// Account is what was asked of the run, and what its world saw.
	Account *Account
	// FinalReads are what clients read back at the very end of every key that was written:
	// FinalReads[i][key], with a row for each member, nil if it never answered. Keys that do not
	// show what was acknowledged are read more often, since a weak store may ask another replica
	// each time; rows of other answers follow. Keys that were not read are Elsewhere. It is nil if
	// the workload has no way to read its keys.
	//
	// Values are the elements of a set or list, the balances of a bank, or the offsets and records
	// of a log. Structures without a read are probed: Values are the elements that were drained, the
	// identifiers that were generated, or a 1 for each permit that was granted, with a
	// history.Other for each probe whose outcome is unknown.
	FinalReads [][]Replica
	// Start is the world's time at the history's time 0.
	Start int64
	// Stopped says that Options.Observe or Review ended the load.
	Stopped bool

	// Warnings is the same as Account.Warnings.
	//
	// Deprecated: Use Account.Warnings.
	Warnings []string
}

// Run runs one test in a world, once: a world takes no second run.
//
// The clients are connected, then the generator's operations are invoked
// through three phases: before, faults and recovery. Then the clients stop, the
// replicas are given time to agree, and their final states are taken.
//
// The Result is never nil when the run has started: with an error it holds
// what there is, and its history is good up to the point where it ends. The
// error is ctx's if the run was interrupted, and wraps [ErrWorldLost] if there was no
// world any more to run in, or [ErrStandstill]. In every other case all faults were healed, or the
// attempt was recorded as failed.
//
// Nodes that end by themselves do not end the run: see [Account].
func Run(ctx context.Context, t Test, w World, o Options) (*Result, error) {
	if err := t.validate(w); err != nil {
		return nil, err
	}
	o.setDefaults(&t)
	r := newRun(t, w, o)
	whole := func() (*Result, error) { return r.whole(ctx) }
	if w.Cooperative() {
		return r.watched(whole)
	}
	return whole()
}

// whole is the run, from its first connection to its last.
func (r *run) whole(ctx context.Context) (*Result, error) {
	t, w := &r.test, r.world
	w.Workers(t.Clients, r.do)
	if err := r.openClients(ctx); err != nil {
		r.closeClients(ctx)
		return r.stillborn(ctx), fmt.Errorf("test %q in world %q: %w", t.Name, w.Name(), errors.Join(r.lost(), err))
	}

	r.watchFiles(ctx)
	r.begin()
	err := r.phases(ctx)
	r.stopFaults(ctx)
	// The first error is the cause; those of cleaning up follow from it.
	if e := r.drain(ctx); err == nil {
		err = e
	}
	stopped := r.now()
	if e := r.rec.Close(stopped); err == nil {
		err = e
	}
	if err == nil {
		err = r.settle(ctx, stopped)
	}
	if err == nil {
		err = r.lost()
	}
	r.closeClients(ctx)

	r.result.Account = r.account(context.WithoutCancel(ctx), err != nil)
	r.result.Warnings = r.result.Account.Warnings
	r.result.Members = r.roster.changedMembers()
	r.result.History = r.rec.History()
	if err != nil {
		return r.result, fmt.Errorf("test %q in world %q: %w", t.Name, w.Name(), err)
	}
	return r.result, nil
}

// stillborn is the result of a run whose clients could not connect: none, but where
// nodes had ended by themselves. That is a state of the system, and is judged.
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

// run is the state of a run. All of it but the faults' belongs to the
// goroutine of Run; a worker's slot belongs to the worker while its operation
// is in flight.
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
	ready    readiness
	recovery recovery
	stalls   []Loss // of the harness itself
	warnings []string
	progress progress
	sampled  int64 // when the replicas were last sampled

	watchesFiles bool // the world is a FileWatcher, and does
}

func newRun(t Test, w World, o Options) *run {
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
	r.faults.heldSince.Store(history.Never)
	r.roster.begin(w.Nodes(), t.Clients)
	for i := range r.slots {
		r.slots[i].node = r.roster.places[i]
		r.slots[i].process = int32(i)
	}
	r.rec.SetModel(t.Workload.Model)
	r.rec.SetKeys(t.Workload.Keys)
	return r
}

// now is the time of the history.
func (r *run) now() int64 { return r.world.Now() - r.start }

// startSpacing is the time between the first operations of two workers. A
// burst of first operations, all concurrent, tells little and is hard to check.
const startSpacing = time.Millisecond

// begin sets the history's time to 0.
func (r *run) begin() {
	r.start = r.world.Now()
	r.result.Start = r.start
	spacing := min(startSpacing, r.test.length()/time.Duration(10*len(r.slots)))
	for i := range r.slots {
		r.rest(i, int64(i)*int64(spacing))
	}
}

// length is how long the phases are together.
func (t *Test) length() time.Duration { return t.Before + t.During + t.Recovery }

// phases goes through the phases. Those without length are left out.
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

// phase begins a phase, now.
func (r *run) phase(name string) (begin int64) {
	begin = r.now()
	r.rec.Phase(name, begin)
	r.report(name)
	return begin
}

// drain waits for the operations in flight. It gives them as long as they may
// take, and then leaves them without completion.
func (r *run) drain(ctx context.Context) error {
	// The clients' own time limits end the operations, also when the run
	// was interrupted.
	ctx = context.WithoutCancel(ctx)
	end := r.now() + int64(r.test.OpTimeout+drainGrace)
	for r.inFlight > 0 && r.now() < end {
		if err := r.collect(ctx, end); err != nil {
			return err
		}
	}
	if r.inFlight > 0 {
		r.warn("%d operations were still in flight %s after their time limit of %s: Client.Invoke should return when its context is done", r.inFlight, textfmt.Span(drainGrace), textfmt.Span(r.test.OpTimeout))
	}
	return nil
}

// drainGrace is how long after its time limit an operation may come back.
const drainGrace = 250 * time.Millisecond

// warn notes something for [Account.Warnings].
func (r *run) warn(format string, args ...any) {
	text := strings.ReplaceAll(fmt.Sprintf(format, args...), "\n", "; ") // errors.Join has a line for each
	r.warnings = append(r.warnings, text)
}
