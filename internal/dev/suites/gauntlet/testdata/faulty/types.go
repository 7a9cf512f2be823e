package faulty

import "slices"

// The parameters of assay's workloads.
const (
	permits  = 2
	accounts = 5
	balance  = 100
)

// State is the content of a key: its elements, or its only value. A State is never modified.
type State []int64

// A Step is an operation on one key.
type Step struct {
	Type string // the name of the workload
	Op   string
	Key  string
	Args []int64 `json:",omitempty"`
	// Expected is the content that a compare-and-set expects, or the siblings that a change replaces.
	Expected State `json:",omitempty"`
}

// A Result is the answer to a step.
type Result struct {
	Values  []int64 `json:",omitempty"`
	Refused bool    `json:",omitempty"`
}

// Reads reports whether a step never has an effect.
func (s Step) Reads() bool { return s.Op == "read" || s.Op == "read-all" || s.Op == "poll" }

// Apply performs a step correctly.
func (s Step) Apply(old State) (State, Result) {
	if len(old) == 0 {
		old = s.initial()
	}

	switch s.Op {
	case "read", "read-all":
		return old, Result{Values: old}
	case "write", "delete":
		return s.replace(old), Result{}
	case "cas":
		if !slices.Equal(old, s.Expected) {
			return old, Result{Values: old, Refused: true}
		}
		return s.Args, Result{}
	case "add", "append", "enqueue", "push":
		return s.insert(old), Result{}
	case "dequeue", "pop":
		n := min(1, len(old))
		return old[n:], Result{Values: old[:n]}
	case "send":
		return s.insert(old), Result{Values: []int64{int64(len(old))}}
	case "poll":
		return old, poll(old, s.Args[0], s.Args[1])
	case "generate":
		next := State{old[0] + 1}
		return next, Result{Values: next}
	case "raise":
		return State{slices.Max(slices.Concat(old, s.Args))}, Result{}
	case "transfer":
		return move(old, s.Args[0], s.Args[1], s.Args[2])
	case "acquire":
		return move(old, 0, 1, 1)
	case "release":
		return move(old, 1, 0, 1)
	}
	panic("unknown operation " + s.Op)
}

func (s Step) initial() State {
	switch s.Type {
	case "counter", "unique-ids":
		return State{0}
	case "semaphore":
		return State{permits, 0} // free and taken
	case "bank":
		return slices.Repeat(State{balance}, accounts)
	}
	return nil
}

func (s Step) replace(old State) State {
	if s.Type == "siblings" {
		return s.insert(old.Without(s.Expected))
	}
	return s.Args
}

func (s Step) insert(old State) State {
	switch s.Type {
	case "counter":
		return State{old[0] + s.Args[0]}
	case "stack":
		return slices.Concat(s.Args, old)
	case "set", "siblings", "multiset", "priority-queue":
		return slices.Sorted(slices.Values(slices.Concat(old, s.Args)))
	}
	return slices.Concat(old, s.Args)
}

// Without returns the elements that are not among some values.
func (s State) Without(values []int64) State {
	return slices.DeleteFunc(slices.Clone(s), func(v int64) bool { return slices.Contains(values, v) })
}

// poll returns alternating offsets and values. A limit of 0 means all records.
func poll(log State, from, limit int64) (r Result) {
	end := int64(len(log))
	if limit > 0 {
		end = min(end, from+limit)
	}

	for offset := from; offset < end; offset++ {
		r.Values = append(r.Values, offset, log[offset])
	}
	return r
}

func move(old State, from, to, amount int64) (State, Result) {
	if old[from] < amount {
		return old, Result{Refused: true}
	}

	next := slices.Clone(old)
	next[from] -= amount
	next[to] += amount
	return next, Result{}
}
