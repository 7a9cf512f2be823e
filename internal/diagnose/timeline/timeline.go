// Package timeline merges the node logs of a run directory with its phases, faults, crashes and
// counterexamples, on the history's clock.
//
//	run, err := results.Load(dir)
//	t, err := timeline.Open(run)
//	defer t.Close()
//	for e, err := range t.Entries(timeline.Filter{Window: timeline.Window{From: from, To: to}}) {
//		fmt.Println(t.Line(e))
//	}
//
// Logs are read as streams, and the start of a window is found by binary search. Time therefore
// depends on the size of the window, and memory only on the number of nodes.
//
// # Entries and windows
//
// Blank lines, indented lines and stack traces belong to the entry before them, so a panic is selected as a whole.
// An entry is split at 1 MiB. Colour codes are removed. Logs of earlier releases that cannot be aligned with the
// history are printed in full, with a note.
//
// The default window starts 3 s before a counterexample, crash, forbidden line or broken invariant, and ends 0.5 s
// after it. For a lost write or diverged replicas it lasts to the end of the run, and for the claim recovers it
// spans the last fault and 10 s after its healing. For other claims it starts 3 s before the fault phase.
//
// # Calls
//
// Calls come from a replay, which must repeat the stored history. It runs a cached variant of the program with
// counters that do not change the run. The clients cannot be traced. An inlined call is shown unless the compiler
// left no instruction of it, and a function that go or defer starts may have no caller.
package timeline

import (
	"fmt"
	"iter"
	"math"
	"regexp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results/rundir"
)

// Kind classifies an entry.
type Kind string

// The kinds of entry.
const (
	Log     Kind = "log"     // output of a node
	Phase   Kind = "phase"   // a phase begins, or the clients stop
	Fault   Kind = "fault"   // a fault begins, or is seen to take effect
	Heal    Kind = "heal"    // a fault is healed
	Crash   Kind = "crash"   // a process exits unexpectedly
	Restart Kind = "restart" // a restarted node is ready
	Loss    Kind = "loss"    // a part of the test environment fails; not a loss of data
	Step    Kind = "step"    // an operation of a counterexample begins or ends
	Broken  Kind = "broken"  // a forbidden line is logged, or an invariant is seen to be broken
	Call    Kind = "call"    // a node calls a function; see [Timeline.AddCalls]
	Gap     Kind = "gap"     // a part of a log that [Timeline.Excerpt] omits
)

// Untimed is the time of log entries that were saved without times. They follow all others.
const Untimed = math.MaxInt64

// Entry is one event, or one log line with its continuation lines.
type Entry struct {
	At   int64 // nanoseconds on the history's clock; negative while the nodes boot
	Kind Kind
	// Node is the node that logged, crashed, restarted or received the operation; otherwise -1.
	Node int
	// Nodes are the nodes that a fault affects.
	Nodes []int
	// Claim and Step identify a step of a counterexample. Steps count from 1.
	Claim checkers.Claim
	Step  int
	// Confirms reports that an entry only gives the evidence that a fault took effect.
	Confirms bool
	// Call is set if Kind is Call.
	Call *CallSite
	// Text has no final newline. It is foreign text: see [Display].
	Text string
}

// Violation is a broken result with the steps of its counterexample, in the order of the report.
type Violation struct {
	Result *checkers.Result
	Steps  []Operation
}

// Operation is a step of a counterexample. A results.Step converts to it.
type Operation struct {
	Op     int    // index in History.Ops
	When   string // not used
	Text   string
	Number int
}

// Filter selects entries.
type Filter struct {
	Window
	// Nodes selects the logs and events of these nodes; nil selects all. Steps and events that
	// concern no particular node always pass.
	Nodes []int
	// Pattern, if not nil, selects log entries. Other entries always pass.
	Pattern *regexp.Regexp
}

func (f *Filter) hasNode(node int) bool { return f.Nodes == nil || slices.Contains(f.Nodes, node) }

func (f *Filter) hasEvent(e *Entry) bool {
	switch {
	case e.At < f.From || e.At > f.To:
		return false
	case e.Kind == Step:
		return true
	case e.Node >= 0:
		return f.hasNode(e.Node)
	}
	return len(e.Nodes) == 0 || slices.ContainsFunc(e.Nodes, f.hasNode)
}

// Timeline is the merged view of one run. It may be read concurrently.
type Timeline struct {
	// Aligned reports that the times of the logs are on the history's clock.
	Aligned bool
	// Decimals is the precision with which the failure report prints the first violation.
	Decimals int
	// Notes are sentences about what the logs lack.
	Notes []string

	run        *rundir.Run
	violations []Violation
	events     []Entry // by time
	calls      []Entry // by time
	logs       []*logFile
}

// Open opens the logs of a run that was loaded from its directory, and adds the steps of the
// violations. The caller must close the timeline.
func Open(run *rundir.Run, violations ...Violation) (*Timeline, error) {
	t := &Timeline{run: run, violations: violations, events: eventsOf(run, violations)}
	var times []int64
	for _, v := range violations[:min(1, len(violations))] {
		for _, s := range v.Steps {
			times = append(times, run.History.Ops[s.Op].Call, run.History.Ops[s.Op].Return)
		}
	}
	t.Decimals = optext.DecimalsFor(times)
	timed, start := t.align()
	for _, name := range run.Logs {
		l, err := openLog(run.Path, name, timed, start)
		if err != nil {
			t.Close()
			return nil, fmt.Errorf("reading the log of node %d: %w", name.N, err)
		}
		t.logs = append(t.logs, l)
		if l.dropped > 0 {
			t.note("The first %s bytes of node %d's log were dropped during the run.", textfmt.Count(l.dropped), l.node)
		}
		if run.LogInfo != nil && slices.Contains(run.LogInfo.Truncated, l.node) {
			t.note("The end of node %d's log was dropped, because the log exceeded the size limit.", l.node)
		}
	}
	return t, nil
}

func (t *Timeline) note(format string, args ...any) {
	t.Notes = append(t.Notes, fmt.Sprintf(format, args...))
}

// oldEpoch is the Unix time, in nanoseconds, at which the simulated worlds of older versions began.
const oldEpoch = 1767225600e9

// align returns whether the logs have stamps, and the stamp of the history's time 0.
func (t *Timeline) align() (timed bool, start int64) {
	run, info := t.run, t.run.LogInfo
	if info != nil {
		timed = info.Timed
	} else { // an older version, which stamped only simulated logs
		timed = run.Test.World == "sim" || run.Test.World == "program"
	}
	switch {
	case len(run.Logs) == 0:
		t.Aligned = true
		t.note("The run directory has no logs.")
	case !timed:
		t.note("The logs were saved without times, so they cannot be aligned or limited to a window. They follow the events, node by node.")
	case info != nil && info.Start != nil:
		t.Aligned, start = true, *info.Start
	case run.History == nil:
		t.note("The clients never started, so times count from the start of the cluster.")
	case info == nil && run.Trace != nil && run.Trace.Wall >= oldEpoch:
		t.Aligned, start = true, run.Trace.Wall-oldEpoch
	default:
		t.note("The logs cannot be aligned with the history, because the run did not record the offset. " +
			"Log times count from the start of the cluster, and are too late by the time that it took to become ready.")
	}
	return timed, start
}

// Close closes the logs.
func (t *Timeline) Close() {
	for _, l := range t.logs {
		_ = l.file.Close() // it was only read
	}
}

// LogBytes returns the total size of the logs.
func (t *Timeline) LogBytes() int64 {
	return xslices.Sum(t.logs, func(l *logFile) int64 { return l.size })
}

// Entries returns the entries that pass a filter, in order of time. At equal times, events precede
// logs, logs are in order of node, and calls come last: a call has the time of the node's previous
// host call, which may have written a log line. An error ends the sequence.
func (t *Timeline) Entries(f Filter) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		passing := func(all []Entry) source {
			return listOf(slices.DeleteFunc(slices.Clone(all), func(e Entry) bool { return !f.hasEvent(&e) }))
		}
		sources := []source{passing(t.events)}
		for _, l := range t.logs {
			if f.hasNode(l.node) {
				sources = append(sources, l.window(f.Window, f.Pattern))
			}
		}
		merge(append(sources, passing(t.calls)), yield)
	}
}

// First returns the time of the first entry at or after from, and false if there is none. It ignores
// errors, which reading the entries reports.
func (t *Timeline) First(from int64) (at int64, ok bool) {
	for e, err := range t.Entries(Filter{Window: Window{from, End}}) {
		return e.At, err == nil
	}
	return 0, false
}

// Last is like [Timeline.First], for the last entry that has a time. It reads the logs after the last event.
func (t *Timeline) Last() (at int64, ok bool) {
	tail := All
	if len(t.events) > 0 {
		tail.From = t.events[len(t.events)-1].At
	}
	for e, err := range t.Entries(Filter{Window: tail}) {
		if err == nil && e.At != Untimed {
			at, ok = e.At, true
		}
	}
	return at, ok
}

// A source returns the next entry in order of time, and false at its end.
type source func() (Entry, bool, error)

func listOf(entries []Entry) source {
	return func() (e Entry, ok bool, err error) {
		if len(entries) > 0 {
			e, ok, entries = entries[0], true, entries[1:]
		}
		return e, ok, nil
	}
}

// merge yields the entries of all sources in order of time. Clusters are small, so a linear search
// for the earliest one is faster than a heap.
func merge(sources []source, yield func(Entry, error) bool) {
	heads, live := make([]Entry, len(sources)), make([]bool, len(sources))
	advance := func(i int) bool {
		var err error
		if heads[i], live[i], err = sources[i](); err != nil {
			yield(Entry{}, err)
		}
		return err == nil
	}
	for i := range sources {
		if !advance(i) {
			return
		}
	}
	for {
		first := -1
		for i := range heads {
			if live[i] && (first < 0 || heads[i].At < heads[first].At) {
				first = i
			}
		}
		if first < 0 || !yield(heads[first], nil) || !advance(first) {
			return
		}
	}
}
