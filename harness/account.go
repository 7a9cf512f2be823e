package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Account is what is known of a run beside its history: what was asked of it, and
// what its world saw. Checkers hold the history against it, because a history alone
// cannot show what is missing from it. It is plain data, so that a run directory can
// keep it and a history can be judged again later.
type Account struct {
	// Nodes is how many nodes the cluster began with. Members are those that
	// belonged to it at the end, ascending.
	Nodes   int   `json:"nodes"`
	Members []int `json:"members"`
	Clients int   `json:"clients"`
	// OpTimeout is how long a client waits for an operation. 0 where that is not known.
	OpTimeout time.Duration `json:"op_timeout_ns,omitempty"`
	// RecoverWithin is the bound up to which the recovery phase was extended. 0: it was not.
	RecoverWithin time.Duration `json:"recover_within_ns,omitempty"`
	// Invoked is how many operations were handed to clients, counted apart from the
	// history. 0 where that is not known.
	Invoked int `json:"invoked,omitempty"`
	// Phases are those that were asked for, in order, without those of no length.
	Phases []PlannedPhase `json:"phases,omitempty"`
	// Planned are the faults that were asked for, by time.
	Planned []PlannedFault `json:"planned,omitempty"`
	// Rejoins are the times that restarted nodes took to become ready.
	Rejoins []Rejoin `json:"rejoins,omitempty"`
	// Crashes are the processes that ended by themselves, by time.
	Crashes []Crash `json:"crashes,omitempty"`
	// Unwatched is why the world cannot tell of further crashes; empty if it can.
	Unwatched string `json:"unwatched,omitempty"`
	// Losses are the parts of the world itself that were lost, by time.
	Losses []Loss `json:"losses,omitempty"`
	// Disks are, by node, what the load wrote to the files that faults act on. They are nil
	// for a run without faults, and unless the world is a [FileWatcher].
	Disks []DiskUse `json:"disks,omitempty"`
	// Interrupted says that the run was ended before its time, by its user or by
	// Options.Observe: then less happened than was asked for.
	Interrupted bool `json:"interrupted,omitempty"`
	// Warnings are things that went wrong without making the run useless, such as a
	// replica that could not be read: a line each, for people.
	Warnings []string `json:"warnings,omitempty"`
}

// PlannedPhase is one phase as it was asked for. That of the faults lasts longer where
// they take longer to heal or nodes to become ready, and the recovery phase until the system serves.
type PlannedPhase struct {
	Name string        `json:"name"` // as in the history
	For  time.Duration `json:"for_ns"`
}

// PlannedFault is one episode as it was asked for.
type PlannedFault struct {
	// ID is that of the fault in the history that came of it; nil: it never began.
	ID      *int          `json:"id,omitempty"`
	Kind    string        `json:"kind"`
	Variant string        `json:"variant,omitempty"` // see [VariantOf]
	Traits  Traits        `json:"traits,omitempty"`  // see [Account.Traits]
	Detail  string        `json:"detail"`
	Nodes   []int         `json:"nodes,omitempty"`
	At      time.Duration `json:"at_ns"` // from the start of the fault phase
	For     time.Duration `json:"for_ns"`
	// Late is by how much waits for restarted nodes have delayed it.
	Late time.Duration `json:"late_ns,omitempty"`
	// Leader is the node that an [Aim] has found; nil: none.
	Leader *int `json:"leader,omitempty"`
	// Entry is that of its [Episode].
	Entry string `json:"entry,omitempty"`
	// Lost are the files from which a loss of power took data; nil: none, or unknown.
	Lost *DataLoss `json:"lost,omitempty"`
	// Idle says that the fault was in force and had nothing to act on, like a cut between two
	// followers or around a node that is still starting. It counts neither as verified nor as failed.
	Idle bool `json:"idle,omitempty"`
}

// VariantOf returns which variant of its kind a fault is, if it tells that by a method
// Variant() string.
func VariantOf(f Fault) string {
	if v, ok := f.(interface{ Variant() string }); ok {
		return v.Variant()
	}
	return ""
}

// Crash is a node's process that ended, or could not start, though no fault had
// asked for it: it exited, panicked, was killed for want of memory, or refused what
// it found on its disk.
type Crash struct {
	Node int `json:"node"`
	// At is nanoseconds on the history's clock.
	At int64 `json:"at"`
	// How is one line: "exited with status 2", "panicked: index out of range",
	// "was killed for want of memory", "refused to start: …".
	How string `json:"how"`
	// Log is the end of what the node had logged by then.
	Log string `json:"log,omitempty"`
	// DiskError is "EIO" or "ENOSPC" if the process has exited, or called panic, after a
	// fault had given it that error: while the fault was in force, or within a second of the
	// error. The world starts such a node again when its disk works.
	DiskError string `json:"disk_error,omitempty"`
	// OutOf is likewise the resource over whose [Limit] it has ended: it was killed for want of
	// memory, or gave up after a call had failed. It is started again when the limit is lifted.
	OutOf Resource `json:"out_of,omitempty"`
	// Damaged says that it has no DiskError, and has exited, called panic or refused to start
	// after a fault had taken something durable from its files: see [Felt.Betrayed]. The world
	// does not start it again.
	Damaged bool `json:"damaged,omitempty"`
}

// LastWords returns the line in a log with which the Go runtime has ended a program, and
// where it begins: a panic, an error of its own, or a signal ("SIGABRT: abort"). The stacks
// of all goroutines may follow it. It returns -1 if there is none.
func LastWords(log string) (at int, line string) {
	for line := range strings.Lines(log) {
		what, _, _ := strings.Cut(line, ": ")
		if what == "panic" || what == "fatal error" || strings.HasPrefix(what, "SIG") && !strings.ContainsFunc(what, unicode.IsLower) {
			return at, textfmt.Clip(strings.TrimSpace(line), 200)
		}
		at += len(line)
	}
	return -1, ""
}

// Panicked reports whether the Go runtime has ended a process with this exit status and log. That
// is a crash also of one that was asked to stop.
func Panicked(status int, log string) bool {
	at, _ := LastWords(log)
	return status == 2 && at >= 0
}

// Loss is a part of the world, not of the system, that ended before the run did: an
// agent, a holder of an address, the reaper, the engine; or the harness itself, for a
// while. What it did or proved is in doubt from then on.
type Loss struct {
	// At is nanoseconds on the history's clock: when it was noticed.
	At   int64  `json:"at"`
	What string `json:"what"` // one line, for people
	// Fatal says that the run cannot go on: the cluster is gone, or nobody can
	// tell any more whether it is there.
	Fatal bool `json:"fatal,omitempty"`
}

// ErrWorldLost is why a run ended before its time: the world that it ran in is gone,
// or can no longer be told to be there. It accuses the system of nothing.
var ErrWorldLost = errors.New("the world was lost")

// lost reports the first loss without which the run cannot go on.
func (r *run) lost() error {
	for _, l := range r.world.Losses() {
		if l.Fatal {
			return fmt.Errorf("%w: %s", ErrWorldLost, l.What)
		}
	}
	return nil
}

// noteStall notices that the harness itself stood still, as in a laptop that was shut:
// it woke long after the time that was due. What the system did meanwhile nobody saw,
// and faults may have outlived their leases.
func (r *run) noteStall(due int64) {
	now := r.now()
	if late := time.Duration(now - due); late > max(2*time.Second, 2*r.test.OpTimeout) {
		r.stalls = append(r.stalls, Loss{At: now, What: fmt.Sprintf("the harness itself stood still for %s", textfmt.Span(late))})
	}
}

// account closes the account of a run. Times become the history's.
func (r *run) account(ctx context.Context, interrupted bool) *Account {
	a := &Account{
		Nodes: r.world.Nodes(), Members: r.roster.members(), Clients: r.test.Clients, OpTimeout: r.test.OpTimeout,
		Invoked: int(r.invoked), Phases: r.test.planned(), RecoverWithin: r.test.RecoverWithin, Rejoins: r.ready.all(),
		Interrupted: interrupted || r.result.Stopped, Warnings: append(r.readyWarnings(), r.warnings...),
	}
	for i := range r.test.Faults {
		a.Planned = append(a.Planned, r.plannedFault(i))
	}
	crashes, err := r.world.Crashes(ctx)
	if err != nil {
		a.Unwatched = errorText(err)
	}
	for _, c := range crashes {
		c.At -= r.start
		a.Crashes = append(a.Crashes, c)
	}
	a.Disks = r.diskUse(ctx)
	a.Losses = r.stalls
	for _, l := range r.world.Losses() {
		l.At -= r.start
		a.Losses = append(a.Losses, l)
	}
	slices.SortStableFunc(a.Losses, func(a, b Loss) int { return cmp.Compare(a.At, b.At) })
	return a
}

// plannedFault is the account of one episode.
func (r *run) plannedFault(i int) PlannedFault {
	e := r.test.Faults[i]
	f, detail := r.aimed(i)
	p := PlannedFault{Kind: e.Fault.Kind(), Variant: VariantOf(e.Fault), Traits: e.Traits, Entry: e.Entry, Detail: detail, At: e.At, For: min(e.For, r.test.During-e.At)}
	if f != nil {
		p.Nodes = f.Nodes()
	}
	if f != nil && e.Aim != nil {
		p.Leader = &r.faults.election(i).leader
	}
	if r.faults.ids != nil { // the fault phase began
		p.ID = r.faults.ids[i].Load()
		p.Late = r.faults.lateness(r.now())
		if late := r.faults.episodes[i].late.Load(); late != nil {
			p.Late = time.Duration(*late)
		}
	}
	if p.ID != nil && r.faults.episodes[i].ended.Load() {
		p.Lost, p.Idle = dataLossOf(f), r.faults.episodes[i].idle.Load()
	}
	return p
}

// planned lists the phases that a test asks for.
func (t *Test) planned() []PlannedPhase {
	return slices.DeleteFunc([]PlannedPhase{
		{history.PhaseBefore, t.Before}, {history.PhaseFaults, t.During}, {history.PhaseRecovery, t.Recovery},
	}, func(p PlannedPhase) bool { return p.For <= 0 })
}
