// Package checkers judges histories. A checker is a pure function of a history and the
// final replica states: it never sees a cluster, a world or a clock, and its answer is
// three-valued. What needs one of those does not belong here.
//
// Start with [Judge], which answers several claims about one run, or with [Check] for a
// history from elsewhere. [Claims] lists what can be asked, [Define] says what a claim
// means, and [Register] adds one. [JudgeOptions.Minimize] reduces a violation to the
// operations that it cannot do without, [Contradiction] says why no order explains them,
// and [Visualize] draws them. [Witness] returns the order that explains a history that holds.
//
// This package is the door, and has the registry of claims. The words that all share
// (claim, verdict, result, options) are in package verdict, and are the same types here.
// Behind the door, each importing only those above it:
//
//	internal/code      the codes of broken and unknown results, and their names
//	verdict            what is asked and answered, with rates and their intervals
//	internal/view      the operations of a key, and operations in words
//	internal/models    sequential specifications: what each model's operations do
//	internal/etcd      reports of etcd's robustness tests, by their revisions
//	internal/linear    linearizability, without search where that is possible
//	internal/monitor   the same of queues, stacks and other structures
//	internal/serial    a serial order of transactions, as a witness
//	internal/online    the same while the run goes on, and of files longer than memory
//	internal/kafka     logs with transactions and consumers
//	internal/eventual  eventually consistent counters
//	internal/weak      weaker promises about values: sessions, staleness, durability
//	internal/txn       isolation levels of transactions
//	internal/system    promises about the system: convergence, availability, crashes
//	internal/minimal   the smallest violation, why it is one, and its picture
package checkers

import (
	"io"

	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/minimal"
	"github.com/assay-chaos/assay/checkers/internal/online"
	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// What is asked and answered; see package verdict.
type (
	Claim      = verdict.Claim
	Verdict    = verdict.Verdict
	Result     = verdict.Result
	Input      = verdict.Input
	Budget     = verdict.Budget
	Checker    = verdict.Checker
	Options    = verdict.Options
	FailedCAS  = verdict.FailedCAS
	NilRead    = verdict.NilRead
	Rate       = verdict.Rate
	Figure     = verdict.Figure
	Code       = verdict.Code
	Cause      = verdict.Cause
	Visibility = verdict.Visibility
)

// The verdicts.
const (
	Unknown = verdict.Unknown
	Held    = verdict.Held
	Broken  = verdict.Broken
)

// Untested is the [Code] of a result that is unknown because the run did not test enough.
// docs/reference/claims.md lists the other codes.
const Untested = verdict.Untested

// The claims of assay; [Define] says what each means.
const (
	Tested            = verdict.Tested
	Linearizable      = verdict.Linearizable
	FreshReads        = verdict.FreshReads
	NoLostWrites      = verdict.NoLostWrites
	Converges         = verdict.Converges
	Available         = verdict.Available
	Recovers          = verdict.Recovers
	Sequential        = verdict.Sequential
	ReadYourWrites    = verdict.ReadYourWrites
	MonotonicReads    = verdict.MonotonicReads
	MonotonicWrites   = verdict.MonotonicWrites
	WritesFollowReads = verdict.WritesFollowReads
	BoundedStaleness  = verdict.BoundedStaleness
	NoPhantoms        = verdict.NoPhantoms
	NoComebacks       = verdict.NoComebacks
	NoResurrections   = verdict.NoResurrections
	NoDuplicates      = verdict.NoDuplicates
	ConvergesWhenRead = verdict.ConvergesWhenRead
	ServesBySide      = verdict.ServesBySide
	Progresses        = verdict.Progresses
	NoCrash           = verdict.NoCrash
	NoLostElements    = verdict.NoLostElements
	Counted           = verdict.Counted
	Conserved         = verdict.Conserved
	ConsistentLog     = verdict.ConsistentLog
	EventuallyCounted = verdict.EventuallyCounted
)

// The models; see [Options].
const (
	ModelRegister      = verdict.ModelRegister
	ModelCASRegister   = verdict.ModelCASRegister
	ModelKV            = verdict.ModelKV
	ModelMultiRegister = verdict.ModelMultiRegister
	ModelMutex         = verdict.ModelMutex
	ModelSet           = verdict.ModelSet
	ModelList          = verdict.ModelList
	ModelCounter       = verdict.ModelCounter
	ModelBank          = verdict.ModelBank

	ModelQueue         = verdict.ModelQueue
	ModelStack         = verdict.ModelStack
	ModelPriorityQueue = verdict.ModelPriorityQueue
	ModelMultiset      = verdict.ModelMultiset
	ModelLog           = verdict.ModelLog
	ModelUniqueIDs     = verdict.ModelUniqueIDs
	ModelSemaphore     = verdict.ModelSemaphore
	ModelMaxRegister   = verdict.ModelMaxRegister

	ModelGCounter  = verdict.ModelGCounter
	ModelPNCounter = verdict.ModelPNCounter
)

// What a failed compare-and-set tells, and a read of nil; see [Options].
const (
	DropFailedCAS     = verdict.DropFailedCAS
	ObserveFailedCAS  = verdict.ObserveFailedCAS
	SpuriousFailedCAS = verdict.SpuriousFailedCAS
	NilAbsent         = verdict.NilAbsent
	NilAny            = verdict.NilAny
)

// The options of single checkers, for [JudgeOptions].
type (
	DurabilityOptions   = weak.DurabilityOptions
	SessionOptions      = weak.SessionOptions
	StalenessOptions    = weak.StalenessOptions
	PBS                 = weak.PBS
	BankOptions         = weak.BankOptions
	AvailabilityOptions = system.AvailabilityOptions
	RecoveryOptions     = system.RecoveryOptions
	TestedOptions       = system.TestedOptions
	SideOptions         = system.SideOptions
	ProgressOptions     = system.ProgressOptions
)

// Order says what is certain of the order of a key's versions; see [SessionOptions].
type Order = weak.Order

// The orders: of writes that do not overlap, or of one session's writes alone.
const (
	RealTime     = weak.RealTime
	SessionOrder = weak.SessionOrder
)

// Availability is how much of what clients asked for succeeded, and how fast.
type Availability = system.Availability

// AvailabilityByPhase measures each phase of a run, and if asked each node in it.
func AvailabilityByPhase(h *history.History, byNode bool) []Availability {
	return system.AvailabilityByPhase(h, byNode)
}

// AvailabilityOf measures the operations for which counts returns true.
func AvailabilityOf(h *history.History, counts func(*history.Op) bool) Availability {
	return system.AvailabilityOf(h, counts)
}

// Online judges linearizability event by event, as a run goes on.
type Online = online.Online

// NewOnline returns a judge that has seen nothing yet.
func NewOnline(opts Options) *Online { return online.NewOnline(opts) }

// CheckStream judges linearizability of a stored history of registers without holding
// it in memory. It returns where the history was cut off, if it was, and an error if it
// cannot be judged so.
func CheckStream(read func(history.Sink) (cut, err error), opts Options, b Budget) (res Result, cut, err error) {
	return online.CheckStream(read, opts, b)
}

// CheckModel judges whether a history is linearizable with respect to one of [Models].
func CheckModel(h *history.History, model string, opts Options, b Budget) Result {
	return linear.CheckModel(h, model, opts, b)
}

// LinearizableWith returns the checker of [Linearizable].
func LinearizableWith(opts Options) Checker { return linear.LinearizableWith(opts) }

// NearMiss is how close a history came to one way of not being linearizable.
type NearMiss = linear.NearMiss

// NearMisses returns the closest miss of each kind among a history's registers, by kind. It is
// for guiding a search, and is no verdict. O(n log n).
func NearMisses(h *history.History) []NearMiss { return linear.NearMisses(h) }

// FreshReadsWith returns the checker of [FreshReads].
func FreshReadsWith(opts Options) Checker { return weak.FreshReadsWith(opts) }

// NoLostWritesWith returns the checker of [NoLostWrites].
func NoLostWritesWith(opts DurabilityOptions) Checker { return weak.NoLostWritesWith(opts) }

// CheckConverges is the checker of [Converges].
func CheckConverges(in Input, b Budget) Result { return system.CheckConverges(in, b) }

// MinimizeOptions bound the search for the smallest violation.
type MinimizeOptions = minimal.MinimizeOptions

// Part makes a history of its own of some operations, the offending key first.
func Part(in Input, ops []int, key int32) Input { return minimal.Part(in, ops, key) }

// Precedence is that one operation certainly comes before another, and why.
type Precedence = minimal.Precedence

// Why an operation comes before another.
const (
	EndedBefore = minimal.EndedBefore
	ReadsFrom   = minimal.ReadsFrom
	Replaced    = minimal.Replaced
	Hidden      = minimal.Hidden
)

// Initially stands for the initial state in a [Precedence].
const Initially = minimal.Initially

// Contradiction returns a circle of orders each of which is certain, so that no order
// explains the operations; nil if there is none.
func Contradiction(h *history.History, ops []int, opts Options) []Precedence {
	return minimal.Contradiction(h, ops, opts)
}

// VisualizeOptions bound what [Visualize] draws.
type VisualizeOptions = minimal.VisualizeOptions

// Visualize writes a page on which the operations of a key are drawn, with the violation
// in the middle.
func Visualize(w io.Writer, h *history.History, key int32, ops []int, opts VisualizeOptions) error {
	return minimal.Visualize(w, h, key, ops, opts)
}

// SeveralValues reports whether the keys of a history can have several values at a time,
// so that they are no registers.
func SeveralValues(h *history.History) bool { return view.SeveralValues(h) }

// Models lists what a history can be of.
func Models() []string { return verdict.Models() }

// Worst returns the worse of two verdicts: Broken > Unknown > Held.
func Worst(a, b Verdict) Verdict { return verdict.Worst(a, b) }

// Wilson returns the 95 % score interval of the rate broken/runs, both ends in [0, 1].
func Wilson(broken, runs int) (lo, hi float64) { return verdict.Wilson(broken, runs) }
