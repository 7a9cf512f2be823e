package store

import (
	"cmp"
	"slices"
	"strconv"
)

// The parameters of assay's workloads.
const (
	permits  = "2"
	accounts = 5
	balance  = "100"
)

// State is the content of a key: its elements, or its only value. They are valid UTF-8, and all types other than
// registers have decimal numbers. A State is never modified.
type State []string

// A Step is an operation on one key.
type Step struct {
	Type string // the name of the workload
	Op   string
	Key  string
	Args State `json:",omitempty"`
	// Expected is the content that a compare-and-set expects, or the siblings that a change replaces.
	Expected State `json:",omitempty"`
}

// A Result is the answer to a step.
type Result struct {
	Found   bool   `json:",omitempty"` // whether the key had content before the step
	Type    string `json:",omitempty"` // of the step that gave it that content
	Values  State  `json:",omitempty"`
	Refused bool   `json:",omitempty"`
	Index   int    `json:",omitempty"` // of the last record that the answering node has
}

// Equal reports whether a client would see no difference between two results.
func (r Result) Equal(other Result) bool {
	return r.Refused == other.Refused && slices.Equal(r.Values, other.Values)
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
	case "add", "enqueue":
		return s.insert(old), Result{}
	case "remove":
		return old.Without(s.Args), Result{}
	case "dequeue":
		n := min(1, len(old))
		return old[n:], Result{Values: old[:n]}
	case "pop":
		n := max(0, len(old)-1)
		return old[:n], Result{Values: old[n:]}
	case "send":
		return s.insert(old), Result{Values: State{strconv.Itoa(len(old))}}
	case "poll":
		return old, poll(old, Number(s.Args[0]), Number(s.Args[1]))
	case "generate":
		next := State{plus(old[0], 1)}
		return next, Result{Values: next}
	case "raise":
		return State{slices.MaxFunc(slices.Concat(old, s.Args), byNumber)}, Result{}
	case "transfer":
		return move(old, Number(s.Args[0]), Number(s.Args[1]), Number(s.Args[2]))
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
		return State{"0"}
	case "semaphore":
		return State{permits, "0"} // free and taken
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
		return State{plus(old[0], Number(s.Args[0]))}
	case "set":
		return slices.SortedFunc(slices.Values(slices.Concat(old.Without(s.Args), s.Args)), byNumber)
	case "siblings", "multiset", "priority-queue":
		return slices.SortedFunc(slices.Values(slices.Concat(old, s.Args)), byNumber)
	}
	return slices.Concat(old, s.Args)
}

// Without returns the elements that are not among some values.
func (s State) Without(values State) State {
	return slices.DeleteFunc(slices.Clone(s), func(v string) bool { return slices.Contains(values, v) })
}

// poll returns alternating offsets and values. A limit of 0 means all records.
func poll(log State, from, limit int) (r Result) {
	end := len(log)
	if limit > 0 {
		end = min(end, from+limit)
	}

	for offset := from; offset < end; offset++ {
		r.Values = append(r.Values, strconv.Itoa(offset), log[offset])
	}
	return r
}

func move(old State, from, to, amount int) (State, Result) {
	if Number(old[from]) < amount {
		return old, Result{Refused: true}
	}

	next := slices.Clone(old)
	next[from] = plus(next[from], -amount)
	next[to] = plus(next[to], amount)
	return next, Result{}
}

// Number returns the value of an element, or 0 if it is not a number.
func Number(element string) int {
	n, _ := strconv.Atoi(element)
	return n
}

func plus(element string, amount int) string { return strconv.Itoa(Number(element) + amount) }

func byNumber(a, b string) int { return cmp.Compare(Number(a), Number(b)) }
