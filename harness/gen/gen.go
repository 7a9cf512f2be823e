// Package gen holds generators: pure values that decide which operation comes
// next. A generator needs nothing from the world; given the same [Context]s
// and completions it produces the same operations.
//
// Operations come from [Repeat], [Once] and [Func]. They are combined:
//
//	what     Unique, FilterF
//	how many Limit, TimeLimit
//	when     Rate, Delay
//	in turn  Sequence, Phases
//	which    Mix, Any
//	by whom  Reserve, EachWorker
//	on what  Keys
//
// For example, reads and unique writes, nine to one, 500 a second for a
// minute:
//
//	reads := gen.Repeat(gen.Op{F: history.Read})
//	writes := gen.Unique(gen.Repeat(gen.Op{F: history.Write}))
//	load := gen.Mix(gen.Weight(9, reads), gen.Weight(1, writes))
//	gen.TimeLimit(time.Minute, gen.Rate(500, load))
//
// Package gentest plays a generator in simulated time, for tests.
//
// Generators must not read clocks, use global randomness, block, or depend on clusters or clients.
package gen

import (
	"reflect"

	"github.com/assay-chaos/assay/harness/history"
)

// State says what a generator has to offer.
type State uint8

const (
	// Done: there will be no more operations.
	Done State = iota
	// Ready: here is one, to be invoked at Op.Time or later.
	Ready
	// Pending: nothing now; ask again after the next completion.
	Pending
)

// String returns "done", "ready" or "pending".
func (s State) String() string {
	switch s {
	case Ready:
		return "ready"
	case Pending:
		return "pending"
	}
	return "done"
}

// Op is an operation to invoke.
type Op struct {
	F         history.F
	Key       int32
	Arg, Arg2 history.Value
	// Input is what does not fit into Arg: the [Request] of an open operation, or the
	// history.Txn of a transaction, whose Key is that of its first micro-operation.
	Input any
	// Worker is the idle worker that shall invoke it.
	Worker int
	// Time is the earliest time to invoke it, in nanoseconds.
	Time int64
	// Route identifies the part of a composed generator that offered the operation. A generator with n parts that
	// cannot identify them by key or worker sets it to Route*n + part in Next, and reverses that in Update. Other
	// generators leave it unchanged.
	Route uint64
}

// Request is the Input of an open operation, as package model makes it: the name of its kind,
// and what it asks for.
type Request struct{ Kind, JSON string }

// Generator is a pure value. Next and Update return the generator to use from
// then on; the receiver stays as it was.
type Generator interface {
	// Next offers an operation. The caller either invokes it and continues with the returned generator, or discards
	// both and calls Next again later, for example if a completion precedes Op.Time. With Pending and Done the
	// operation is zero, and the caller keeps its current generator.
	Next(c Context) (Op, State, Generator)
	// Update receives the result of each operation that this generator or one of its parts offered, exactly once.
	Update(c Context, d Completion) Generator
}

// Completion is an operation that has ended.
type Completion struct {
	*history.Op // must not be kept or changed
	Worker      int
	Route       uint64 // as in the Op that was offered
	Output      string // of an open operation that was ok, as JSON
}

// Context is the input of a generator. Generators must not retain or modify its Idle set.
type Context struct {
	// Time is nanoseconds since the start of the run.
	Time int64
	// FaultsPending means that the fault phase continues regardless of its planned end, because the run waits for
	// restarted nodes. It is false in a run that never waits for them.
	FaultsPending bool
	// Burst, if above 1, multiplies the rates of [Rate] and [Delay] for the moment.
	Burst float64
	// Idle are the workers that this generator may use and that have no operation in flight.
	Idle Set
	// The generator may use the workers in [First, First+Workers). First is 0 except within Reserve and EachWorker.
	First, Workers int
	// Seed is the entropy of this call: derived from the test's seed and
	// the number of operations invoked so far, so that asking twice gives
	// the same answer.
	Seed uint64
}

// Rand returns the random numbers of this call for one purpose. Two purposes in
// one generator need two streams. A generator that asks another one passes on
// a [Context.Fork], else both draw the same numbers.
func (c Context) Rand(stream uint64) Rand {
	return Rand{Derive(c.Seed, stream)}
}

// Fork returns a copy of c with an independent Seed, for a part of a composed generator.
func (c Context) Fork(stream uint64) Context {
	c.Seed = Derive(c.Seed, ^stream)
	return c
}

// same reports whether two generators are one and the same pointer, so that an
// unchanged part does not cause a copy of the whole. Interface values cannot
// just be compared: that panics for a user's generator that is a func.
func same(a, b Generator) bool {
	return a != nil && reflect.TypeOf(a).Kind() == reflect.Pointer && a == b
}
