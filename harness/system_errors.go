package harness

import (
	"errors"

	"github.com/assay-chaos/assay/harness/history"
)

// definite marks an error as proof that the operation did not happen.
type definite struct{ err error }

func (d definite) Error() string { return d.err.Error() }
func (d definite) Unwrap() error { return d.err }

// Definite marks err to mean that the operation did not take effect and never will. Mark an error
// at the lowest level that knows this, for example at a refused connection. A client with a dead
// connection may return it for every operation, because the run replaces the client (see [System]).
// Definite(nil) is nil.
func Definite(err error) error {
	if err == nil {
		return nil
	}
	return definite{err}
}

// mismatch is the error that [Mismatch] returns.
type mismatch struct{ saw history.Value }

func (m mismatch) Error() string { return "the value was " + m.saw.String() + ", not the expected one" }

// Mismatch returns the error of a compare-and-set whose comparison failed. The operation did not
// take effect, and it observed saw: [history.Nil] for an absent key, or [history.Other] if the
// system reports only that the value differed. Checkers treat the operation as a read.
//
// [Definite] means only that nothing happened. A refused connection is Definite, but not a
// Mismatch.
func Mismatch(saw history.Value) error {
	if saw == history.Nil {
		saw = history.Absent
	}
	return mismatch{saw}
}

// IsDefinite reports whether err is or wraps a [Mismatch] or an error marked [Definite]. Every
// other error leaves the outcome of the operation unknown.
func IsDefinite(err error) bool {
	if err == nil {
		return false
	}
	var d definite
	var m mismatch
	return errors.As(err, &d) || errors.As(err, &m)
}

// Saw returns the value that a [Mismatch] observed, if err is or wraps one.
func Saw(err error) (saw history.Value, ok bool) {
	var m mismatch
	ok = errors.As(err, &m)
	return m.saw, ok
}

// ErrGarbled is wrapped by the error of a read, or a removal from a container, that returned a
// value that no client can have written. The operation is recorded as a successful read of
// [history.Garbage], which breaks the claims about values. A transaction must instead mark the
// affected read; see [Mop].
var ErrGarbled = errors.New("no client wrote what was read")

// ErrIdle is wrapped by the error of [Fault.ProveInForce] if probes verified the fault, but the
// system did nothing that it could affect. See [PlannedFault.Idle].
var ErrIdle = errors.New("it did not notice")

// refusal returns the Out of a failed operation: the value that a [Mismatch] observed, or else history.Nil. It replaces
// any Out that the client has set.
func refusal(f history.F, err error) history.Value {
	if saw, ok := Saw(err); ok && f == history.CAS {
		return saw
	}
	return history.Nil
}

type notLeader struct {
	error
	leader int
}

func (n notLeader) Unwrap() error { return n.error }

// NotLeader marks err as the answer of a node that does not lead. leader is the node that the answer names, or -1.
// The run then opens a client for the leader, and searches for that node if necessary.
//
// It repeats the operation there only if that is a read, or if err is also [Definite]. Many stores give the same answer
// when they lose the leadership during a write, which may still commit. Any other change therefore has an unknown
// outcome, and only later changes go to the leader. NotLeader(nil, leader) is nil.
func NotLeader(err error, leader int) error {
	if err == nil {
		return nil
	}
	return notLeader{err, leader}
}

// IsNotLeader reports whether err was marked by [NotLeader], and which node it names.
func IsNotLeader(err error) (leader int, ok bool) {
	n, ok := errors.AsType[notLeader](err)
	return n.leader, ok
}
