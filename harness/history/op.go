package history

import (
	"math"
	"strconv"
)

// Value is what an operation writes or reads. Register-like workloads use the
// number itself. Workloads over text, transactions or lists use it as an index
// into History.Texts, History.Txns or History.Lists.
type Value int64

// Nil is the absent value: a key that was never written, or an unknown output.
const Nil Value = math.MinInt64

// Special values for the Op.Out of a failed compare-and-set. Nil means that it may have failed for any reason.
const (
	Absent Value = Nil + 1 // it saw that the key was absent
	Other  Value = Nil + 2 // it saw another value than the expected one, it is not known which
)

// Garbage is the result of a read that returned a value that no client can have written.
const Garbage Value = Nil + 3

// String returns the number, or a word such as "nil".
func (v Value) String() string {
	switch v {
	case Nil:
		return "nil"
	case Absent:
		return "absent"
	case Other:
		return "other"
	case Garbage:
		return "garbage"
	}
	return strconv.FormatInt(int64(v), 10)
}

// Never is the time of an event that has not happened: the effective end of an
// operation whose outcome is unknown.
const Never int64 = math.MaxInt64

// F is the function an operation calls.
type F uint8

// The functions, with the meaning of Op.Arg, Op.Arg2 and Op.Out.
const (
	Read     F = iota + 1 // Out: the value seen, Nil when absent
	Write                 // Arg: the new value
	CAS                   // Arg: expected, Arg2: new; Out of a failed CAS: the value seen, see Absent, Other and Op.Saw
	Delete                // the key becomes absent; for siblings, see Op.SetPartialContext
	Append                // Arg: the text appended (index into History.Texts)
	Transact              // Arg: the transaction asked for, Out: the one with its reads filled in (indices into History.Txns)
	Acquire               // of a mutex, or of one permit of a semaphore
	Release               // of the same
	Add                   // Arg: the element that joins a set or the end of a list, or what a counter grows by
	ReadAll               // Out: the list of values seen (index into History.Lists), Nil when absent: a set, a list, siblings, balances
	Transfer              // Arg: from and to, see Accounts; Arg2: the amount. A ReadAll sees the balances of all accounts

	Enqueue  // Arg: the element that joins a queue, a priority queue or a multiset
	Dequeue  // Out: the element that left it, Nil when it was empty
	Push     // Arg: the element that joins a stack
	Pop      // Out: the element that left it, Nil when it was empty
	Send     // Arg: the value appended to a log; Out: its offset
	Poll     // Arg: the least offset, Arg2: how many records, if there are so many (0: any number); Out: see History.Polled
	Generate // Out: a new identifier
	Raise    // Arg: the new lower bound of a max-register
	Remove   // Arg: the element that leaves a set
)

var fNames = [...]string{Read: "read", Write: "write", CAS: "cas", Delete: "delete",
	Append: "append", Transact: "txn", Acquire: "acquire", Release: "release",
	Enqueue: "enqueue", Dequeue: "dequeue", Push: "push", Pop: "pop", Send: "send", Poll: "poll", Generate: "generate", Raise: "raise",
	Add: "add", ReadAll: "read-all", Remove: "remove", Transfer: "transfer", Update: "update", Query: "query"}

// String returns the lower-case name of the function, as it stands in files.
func (f F) String() string {
	if f.Known() {
		return fNames[f]
	}
	return "f" + strconv.Itoa(int(f))
}

// Known reports whether there is such a function.
func (f F) Known() bool { return int(f) < len(fNames) && fNames[f] != "" }

// ReadOnly reports whether the function cannot change the system's state.
func (f F) ReadOnly() bool { return f == Read || f == ReadAll || f == Poll || f == Query }

// NeverWaits reports whether a healthy system serves the function whatever other clients do, unlike a lock.
func (f F) NeverWaits() bool {
	return f.ReadOnly() || f == Write || f == Delete || f == Add || f == Remove
}

// MayBlock reports whether a healthy system may refuse the function indefinitely, as with a lock that is held or a
// queue that is empty. Other functions fail only by chance, as when transactions conflict.
func (f F) MayBlock() bool { return f == Acquire || f == Release || f == Update || f.Removes() }

// MaxAccount is the highest number of an account.
const MaxAccount = 1<<16 - 1

// Accounts is the Arg of a transfer: the numbers of two accounts of the key, from
// 0 to 65,535.
func Accounts(from, to int) Value { return Value(from)<<16 | Value(to) }

// Accounts returns the accounts of a transfer.
func (o *Op) Accounts() (from, to int) { return int(o.Arg >> 16), int(o.Arg & MaxAccount) }

// Outcome is how an operation ended.
type Outcome uint8

const (
	// Info: may or may not have happened, now or at any time later. It is the zero value, so an operation without a
	// completion is Info.
	Info Outcome = iota
	// OK: happened, once, between Call and Return.
	OK
	// Fail: certainly did not happen. (A failed CAS did not change the
	// state; if Out is not Nil it also saw that value.)
	Fail
)

// String returns "info", "ok" or "fail".
func (o Outcome) String() string {
	switch o {
	case OK:
		return "ok"
	case Fail:
		return "fail"
	}
	return "info"
}

// Op is one operation: an invocation and its completion. It is 56 bytes, and
// histories hold millions of them.
type Op struct {
	Call   int64 // nanoseconds since the start of the run, on the harness' one monotonic clock
	Return int64 // when the client had its answer, or gave up (Info); Never if the history ends before that
	Arg    Value // see F
	Arg2   Value
	Out    Value
	// Process is a logical thread: it has one operation or one batch (see Op.Part) in flight
	// at most, and is retired after an Info.
	Process int32
	Key     int32 // index into History.Keys
	Node    int16 // the node the client talked to; -1 when unknown
	Err     uint16
	F       F
	Outcome Outcome
	// server is 1 + the node that carried it out, 0 where that is not known.
	server int16
}

// Saw returns the value that a read or a failed compare-and-set saw, Nil for an
// absent key. It is false for an operation that saw none, or of which that is not known.
func (o *Op) Saw() (Value, bool) {
	switch {
	case o.F == Read && o.Outcome == OK:
		return o.Out, true
	case o.F != CAS || o.Outcome != Fail || o.Out == Nil || o.Out == Other:
		return Nil, false
	case o.Out == Absent:
		return Nil, true
	}
	return o.Out, true
}

// ServedBy records which node carried the operation out. A client calls it in Invoke when
// the system's answer names it, or when the operation went to another node than the one that it was opened
// for: to the leader, for example. Node stays what it was.
func (o *Op) ServedBy(node int) { o.server = int16(node + 1) }

// partialContext is the Out of a delete or a write with [Op.PartialContext].
const partialContext = Nil + 4

// SetPartialContext records that a delete or a write of siblings covers less than its process has last read of the key.
// A client calls it in Invoke when it sends an older context, or none. The checkers then allow those values to remain.
func (o *Op) SetPartialContext() {
	if o.F == Delete || o.F == Write {
		o.Out = partialContext
	}
}

// PartialContext reports whether an operation was marked by [Op.SetPartialContext].
func (o *Op) PartialContext() bool { return (o.F == Delete || o.F == Write) && o.Out == partialContext }

// Served reports whether the system answered the operation: it is OK, or it is a compare-and-set that found
// another value.
func (o *Op) Served() bool {
	return o.Outcome == OK || (o.F == CAS && o.Outcome == Fail && o.Out != Nil)
}

// Server reports which node carried the operation out, if that is known.
func (o *Op) Server() (node int, known bool) { return int(o.server) - 1, o.server > 0 }

// End is the last instant at which the operation can have taken effect: Return
// for an operation that completed, Never for one whose outcome is unknown. A
// precedes B iff A.End() < B.Call, strictly: intervals are closed.
func (o *Op) End() int64 {
	if o.Outcome == Info {
		return Never
	}
	return o.Return
}
