package verdict

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// FailedCAS selects the meaning of a failed compare-and-set that did not report the current value. One
// that did report it always counts as a read.
type FailedCAS string

const (
	// DropFailedCAS ignores the operation, which may have failed for any reason. It is the default.
	DropFailedCAS FailedCAS = "dropped"
	// ObserveFailedCAS means that the value differed from the expected one at some instant between call and
	// return. Use it for logs in which "fail" always means a failed comparison.
	ObserveFailedCAS FailedCAS = "observed"
	// SpuriousFailedCAS is for stores whose compare-and-set may fail although the key has the expected
	// value. A reported value still counts as a read, and may be the expected one. Other failures are
	// ignored.
	SpuriousFailedCAS FailedCAS = "spurious"
)

// NilRead selects the meaning of an ok read of nil.
type NilRead string

const (
	// NilAbsent means that the key was absent. It is the default.
	NilAbsent NilRead = "absent"
	// NilAny means that the output was not recorded.
	NilAny NilRead = "any"
)

// Options selects how the operations of a history are interpreted.
type Options struct {
	// Model is one of [Models]. If it is empty, the model is inferred from the operations.
	Model string
	// Initial is the initial value of every register or counter. Nil means absent (history.Nil) for a
	// register, and 0 for a counter.
	Initial *history.Value
	// Balances holds the initial balances of every bank, or nil if they are unknown.
	Balances  history.List
	FailedCAS FailedCAS
	NilRead   NilRead
	// Permits is the capacity of a semaphore; 0 means 1.
	Permits int
	// Assume lists the assumptions about the registers of transactions.
	Assume []Assumption `json:",omitempty"`
	// Overdraft allows the accounts of a bank to be negative.
	Overdraft bool `json:",omitempty"`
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

// Differs reports whether an operation is a failed compare-and-set that saw an unreported value
// different from the expected one.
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

// Validate returns an error that names the first invalid field and its valid values.
func (o Options) Validate() error {
	if o.Model != "" && !slices.Contains(Models(), o.Model) {
		return fmt.Errorf("%w (a custom model needs a program that imports it: see docs/how-to/extend.md)", textfmt.Unknown("model", o.Model, Models()))
	}
	if o.Initial != nil && o.Model != ModelMaxRegister && slices.Contains(append(slices.Concat(Structures(), openmodel.Names()), ModelMutex, ModelSet, ModelList, ModelBank, ModelWatch), o.Model) {
		return fmt.Errorf("an initial value applies only to registers and counters, not to the model %s: omit it", o.Model)
	}
	if o.Permits < 0 || o.Permits > 0 && o.Model != ModelSemaphore {
		return fmt.Errorf("%d permits: permits apply only to the model %s, and must be at least 1", o.Permits, ModelSemaphore)
	}
	if o.Overdraft && o.Model != "" && o.Model != ModelBank {
		return fmt.Errorf("overdrafts apply only to the model %s, not to the model %s", ModelBank, o.Model)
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
	ModelKV            = "kv"             // strings: get (read), put (write), append, delete; absent reads as ""
	ModelMultiRegister = "multi-register" // transactions over several registers
	ModelMutex         = "mutex"          // acquire, release
	ModelSet           = "set"            // add, remove, and read-all, which sees the elements in any order
	ModelList          = "list"           // add at the end, and read-all, which sees the elements in their order
	ModelCounter       = "counter"        // add, and read; it counts from 0, or from Options.Initial
	ModelBank          = "bank"           // transfer, and read-all, which sees the balances
)

// ModelWatch is the model of writes with revisions, reads at a revision and watches.
const ModelWatch = watchop.Model

// Models returns the names of the built-in models, followed by those of custom models.
func Models() []string {
	return append(slices.DeleteFunc(builtinModels(), openmodel.Custom), openmodel.Names()...)
}

func builtinModels() []string {
	return []string{ModelRegister, ModelCASRegister, ModelKV, ModelMultiRegister, ModelMutex,
		ModelSet, ModelList, ModelCounter, ModelBank,
		ModelQueue, ModelStack, ModelPriorityQueue, ModelMultiset, ModelLog, ModelUniqueIDs, ModelSemaphore, ModelMaxRegister, ModelTxn,
		ModelGCounter, ModelPNCounter, ModelWatch}
}
