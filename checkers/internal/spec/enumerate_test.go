package spec

import (
	"iter"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// timing selects how the operations of enumerated histories may relate in time.
type timing int

const (
	serial      timing = iota // each returns before the next is called
	overlapping               // every interval order
	tied                      // a return may also have the timestamp of a later call
)

// step is the time between the calls of an enumerated history.
const step = 10

// A space is a finite set of histories.
type space struct {
	alphabet  []history.Op // without times and processes
	size      int          // the most operations
	processes int          // the most processes; 0 gives each operation its own
	timing    timing
}

// all yields every history of the space, up to the names of processes. A process has one operation in
// flight, and ends after an indeterminate one. The caller may keep and change what it receives.
func (s space) all() iter.Seq[[]history.Op] {
	return func(yield func([]history.Op) bool) {
		for n := 1; n <= s.size; n++ {
			if !s.extend(make([]history.Op, 0, n), n, yield) {
				return
			}
		}
	}
}

// extend yields the histories of n operations that begin with ops.
func (s space) extend(ops []history.Op, n int, yield func([]history.Op) bool) bool {
	if len(ops) == n {
		return yield(slices.Clone(ops))
	}
	call := int64(len(ops)+1) * step
	for _, process := range s.idle(ops, call) {
		for _, o := range s.alphabet {
			o.Process, o.Call = process, call
			for _, o.Return = range s.returns(&o, n) {
				if !s.extend(append(ops, o), n, yield) {
					return false
				}
			}
		}
	}
	return true
}

// returns lists the distinguishable times at which an operation can return in a history of n operations.
func (s space) returns(o *history.Op, n int) []int64 {
	times := []int64{o.Call + step/2}
	if s.timing == serial || o.Outcome == history.Info {
		return times
	}
	for call := o.Call + step; call <= int64(n)*step; call += step {
		if s.timing == tied {
			times = append(times, call)
		}
		times = append(times, call+step/2)
	}
	return times
}

// idle lists the processes that can call an operation after ops, including one new process.
func (s space) idle(ops []history.Op, call int64) []int32 {
	if s.processes == 0 {
		return []int32{int32(len(ops))}
	}
	var used int32
	for _, o := range ops {
		used = max(used, o.Process+1)
	}
	var idle []int32
	for process := range min(used+1, int32(s.processes)) {
		busy := slices.ContainsFunc(ops, func(o history.Op) bool { return o.Process == process && o.End() > call })
		if !busy {
			idle = append(idle, process)
		}
	}
	return idle
}

// precedes reports whether operation a certainly took effect before b was called. With equal timestamps,
// only the order of one process shows that.
func precedes(ops []history.Op, a, b int) bool {
	if ops[a].End() == ops[b].Call {
		return ops[a].Process == ops[b].Process && a < b
	}
	return ops[a].End() < ops[b].Call
}
