package verdict

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// FailedCAS says what a failed compare-and-set tells that did not report the
// value it saw. One that did report it counts as a read of it in any case.
type FailedCAS string

const (
	// DropFailedCAS: nothing; it may have failed for any reason. The
	// default, also when empty.
	DropFailedCAS FailedCAS = "dropped"
	// ObserveFailedCAS: that the value was another than the expected one,
	// at some instant between call and return. Right for logs in which
	// "fail" means "compared and not equal" and nothing else.
	ObserveFailedCAS FailedCAS = "observed"
	// SpuriousFailedCAS is for stores whose compare-and-set may be refused although the key has
	// the expected value. A reported value still counts as a read, and may be the expected one.
	// Any other refusal says nothing about the value.
	SpuriousFailedCAS FailedCAS = "spurious"
)

// NilRead says what an ok read of nil tells.
type NilRead string

const (
	// NilAbsent: that the key was absent. The default, also when empty.
	NilAbsent NilRead = "absent"
	// NilAny: nothing; the output was not recorded.
	NilAny NilRead = "any"
)

// Options say how the operations of a history are to be understood.
type Options struct {
	// Model is one of Models, or empty to choose by the functions that
	// occur.
	Model string
	// Initial is the value of every register or counter before the first
	// operation; nil means absent (history.Nil), and 0 of a counter.
	Initial *history.Value
	// Balances are those of every bank before the first transfer; nil: nobody
	// knows.
	Balances  history.List
	FailedCAS FailedCAS
	NilRead   NilRead
	// Permits is how many may hold a semaphore at a time; 0 means 1.
	Permits int
	// Assume is what is declared about the registers of transactions.
	Assume []Assumption `json:",omitempty"`
}

// Begins returns the value of every register before the first operation.
func (o Options) Begins() history.Value {
	if o.Initial == nil {
		return history.Nil
	}
	return *o.Initial
}

// CountsFrom returns the value of every counter before the first operation.
func (o Options) CountsFrom() history.Value {
	if o.Begins() == history.Nil {
		return 0
	}
	return *o.Initial
}

// Observes returns the value that an operation saw, and whether it saw one.
func (o Options) Observes(op *history.Op) (history.Value, bool) {
	v, saw := op.Saw()
	return v, saw && (v != history.Nil || op.F != history.Read || o.NilRead != NilAny)
}

// Differs reports whether an operation is a failed compare-and-set of which it is known
// that it saw another value than the expected one, and not which.
func (o Options) Differs(op *history.Op) bool {
	if op.F != history.CAS || op.Outcome != history.Fail || o.FailedCAS == SpuriousFailedCAS {
		return false
	}
	return op.Out == history.Other || op.Out == history.Nil && o.FailedCAS == ObserveFailedCAS
}

// RefusedWrongly reports whether an operation is a compare-and-set that failed although it saw the
// expected value, and the options do not allow that.
func (o Options) RefusedWrongly(op *history.Op) bool {
	if op.F != history.CAS || o.FailedCAS == SpuriousFailedCAS {
		return false
	}
	v, saw := op.Saw()
	return saw && v == op.Arg
}

// Validate names the first field that makes no sense, and what would.
func (o Options) Validate() error {
	if o.Model != "" && !slices.Contains(Models(), o.Model) {
		return fmt.Errorf("%w (one of your own needs a program that imports it: docs/how-to/extend.md)", textfmt.Unknown("model", o.Model, Models()))
	}
	if o.Initial != nil && o.Model != ModelMaxRegister && slices.Contains(append(slices.Concat(Structures(), openmodel.Names()), ModelMutex, ModelSet, ModelList, ModelBank), o.Model) {
		return fmt.Errorf("an initial value is one of a register or a counter, and the model is %s: leave it out", o.Model)
	}
	if o.Permits < 0 || o.Permits > 0 && o.Model != ModelSemaphore {
		return fmt.Errorf("%d permits: only the model %s has permits, 1 or more", o.Permits, ModelSemaphore)
	}
	for _, a := range o.Assume {
		if !slices.Contains(Assumptions(), string(a)) {
			return textfmt.Unknown("assumption", string(a), Assumptions())
		}
	}
	switch o.FailedCAS {
	case "", DropFailedCAS, ObserveFailedCAS, SpuriousFailedCAS:
	default:
		return textfmt.Unknown("meaning of a failed compare-and-set", string(o.FailedCAS), []string{string(ObserveFailedCAS), string(DropFailedCAS), string(SpuriousFailedCAS)})
	}
	switch o.NilRead {
	case "", NilAbsent, NilAny:
	default:
		return textfmt.Unknown("meaning of a read of nil", string(o.NilRead), []string{string(NilAbsent), string(NilAny)})
	}
	return nil
}

// The names of the models.
const (
	ModelRegister      = "register"       // read, write, delete
	ModelCASRegister   = "cas-register"   // register with compare-and-set
	ModelKV            = "kv"             // texts: get (read), put (write), append, delete; absent reads as ""
	ModelMultiRegister = "multi-register" // transactions over several registers
	ModelMutex         = "mutex"          // acquire, release
	ModelSet           = "set"            // add, and read-all, which sees the elements in any order
	ModelList          = "list"           // add at the end, and read-all, which sees the elements in their order
	ModelCounter       = "counter"        // add, and read; it counts from 0, or from Options.Initial
	ModelBank          = "bank"           // transfer, and read-all, which sees the balances
)

// Models lists what a history can be of: the built-in models, and then those of users.
func Models() []string { return append(builtinModels(), openmodel.Names()...) }

func builtinModels() []string {
	return []string{ModelRegister, ModelCASRegister, ModelKV, ModelMultiRegister, ModelMutex,
		ModelSet, ModelList, ModelCounter, ModelBank,
		ModelQueue, ModelStack, ModelPriorityQueue, ModelMultiset, ModelLog, ModelUniqueIDs, ModelSemaphore, ModelMaxRegister, ModelTxn,
		ModelGCounter, ModelPNCounter}
}
