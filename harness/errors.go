package harness

import (
	"errors"

	"github.com/assay-chaos/assay/harness/history"
)

// definite marks an error as proof that the operation did not happen.
type definite struct{ err error }

func (d definite) Error() string { return d.err.Error() }
func (d definite) Unwrap() error { return d.err }

// Definite marks err: the operation certainly did not happen, now or later.
// Mark an error at the lowest level that knows, for example a refused
// connection. A client whose connection is dead may return it for every operation:
// the run replaces the client, see [System]. Definite(nil) is nil.
func Definite(err error) error {
	if err == nil {
		return nil
	}
	return definite{err}
}

// mismatch is why a compare-and-set was refused.
type mismatch struct{ saw history.Value }

func (m mismatch) Error() string { return "the value was " + m.saw.String() + ", not the expected one" }

// Mismatch is the error of a compare-and-set that the system compared and refused:
// it certainly did not happen, and it saw a value. That is [history.Nil] for an
// absent key, and [history.Other] if the system says only that it was another one
// than expected. The checkers take it for a read.
//
// [Definite] says less: nothing happened, for whatever reason. A connection that was
// refused is Definite and no Mismatch.
func Mismatch(saw history.Value) error {
	if saw == history.Nil {
		saw = history.Absent
	}
	return mismatch{saw}
}

// IsDefinite says whether err, or an error it wraps, is a [Mismatch] or was marked
// [Definite]. Every other error leaves the outcome of the operation unknown.
func IsDefinite(err error) bool {
	if err == nil {
		return false
	}
	var d definite
	var m mismatch
	return errors.As(err, &d) || errors.As(err, &m)
}

// Saw returns the value that a [Mismatch] has seen, if err is one or wraps one.
func Saw(err error) (saw history.Value, ok bool) {
	var m mismatch
	ok = errors.As(err, &m)
	return m.saw, ok
}

// ErrGarbled is wrapped by the error of a read that was answered with something that no
// client can have written. The system did answer, so that is recorded as a read of
// [history.Garbage], which breaks what is claimed of values, and not as a failure. So it
// is with a removal from a container. A transaction has to say which of its reads it was: see [Mop].
var ErrGarbled = errors.New("no client wrote what was read")

// ErrIdle is wrapped by the error of [Fault.ProveInForce] if probes have verified the fault, but the
// system did nothing that it could affect. See [PlannedFault.Idle].
var ErrIdle = errors.New("it did not notice")

// refusal is what a failed operation tells, for its Out: what a [Mismatch] saw, else
// nothing, whatever the client left there.
func refusal(f history.F, err error) history.Value {
	if saw, ok := Saw(err); ok && f == history.CAS {
		return saw
	}
	return history.Nil
}
