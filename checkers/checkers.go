// Package checkers checks histories against consistency claims. A checker is a pure function of a
// history and the final replica states: it has no access to a cluster or a world. Its verdict is [Held],
// [Broken] or [Unknown].
//
// Use [Judge] for a run of assay, and [Check] for a history from a different tool:
//
//	in := checkers.Input{History: h}
//	claims := []checkers.Claim{checkers.Linearizable, checkers.Sequential}
//	for _, r := range checkers.Check(in, claims, checkers.Budget{}, checkers.JudgeOptions{}) {
//		fmt.Println(r.Claim, r.Verdict, r.Reason)
//	}
//
// [Claims] lists the claims, [Define] describes one, and [Register] adds one. [JudgeOptions.Minimize]
// reduces a violation to its essential operations, [Contradiction] explains why they have no valid order,
// and [Visualize] draws them. [Witness] returns a valid order for a history that holds.
//
// # Implementation
//
// The shared types are aliases of those in package verdict. The checkers are implemented in internal
// packages, each of which imports only those listed before it:
//
//	internal/code      codes of broken and unknown results
//	verdict            claims, options, results and statistics
//	internal/view      operations by key, and their descriptions
//	internal/models    sequential specifications
//	internal/etcd      reports of etcd's robustness tests
//	internal/linear    linearizability, without search where possible
//	internal/monitor   linearizability of queues, stacks and other structures
//	internal/crosscheck  linearizability by Porcupine
//	internal/serial    serial orders of transactions, as witnesses
//	internal/online    linearizability during a run, and of files larger than memory
//	internal/kafka     logs with transactions and consumers
//	internal/feed      watches and revisions
//	internal/eventual  eventually consistent counters
//	internal/sets      sets whose elements are removed
//	internal/weak      session guarantees, staleness and durability
//	internal/txn       isolation levels
//	internal/system    convergence, availability and crashes
//	internal/minimal   minimal violations, their explanations and visualizations
package checkers

import (
	"io"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/minimal"
	"github.com/assay-chaos/assay/checkers/internal/online"
	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// The types that all checkers share. Package verdict documents them.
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

// NoEvidence is the [Code] of a result that is unknown because nothing in the run could have violated the claim.
const NoEvidence = code.NoEvidence

// Overloaded is the [Code] of a result that is unknown because the machine's load may explain a missed bound.
const Overloaded = code.Overloaded

// The built-in claims. [Define] returns the definition of each.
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
	ReplacesSeen      = verdict.ReplacesSeen
	BoundedStaleness  = verdict.BoundedStaleness
	NoPhantoms        = verdict.NoPhantoms
	NoComebacks       = verdict.NoComebacks
	NoResurrections   = verdict.NoResurrections
	NoDuplicates      = verdict.NoDuplicates
	ConvergesWhenRead = verdict.ConvergesWhenRead
	ServesBySide      = verdict.ServesBySide
	Progresses        = verdict.Progresses
	NoCrash           = verdict.NoCrash
	NoForbiddenLog    = verdict.NoForbiddenLog
	Invariants        = verdict.Invariants
	Assertions        = verdict.Assertions
	NoLostElements    = verdict.NoLostElements
	AddWins           = verdict.AddWins
	Counted           = verdict.Counted
	Conserved         = verdict.Conserved
	ConsistentLog     = verdict.ConsistentLog
	EventuallyCounted = verdict.EventuallyCounted

	WatchOrdered       = verdict.WatchOrdered
	WatchUnique        = verdict.WatchUnique
	WatchComplete      = verdict.WatchComplete
	WatchAtomic        = verdict.WatchAtomic
	WatchInRange       = verdict.WatchInRange
	WatchNoPhantoms    = verdict.WatchNoPhantoms
	MonotonicRevisions = verdict.MonotonicRevisions
	RevisionReads      = verdict.RevisionReads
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

	ModelWatch = verdict.ModelWatch
)

// Siblings is the data type of keys that have several values at a time. It is not one of [Models], but [ClaimsAbout]
// and [Definition.About] accept it.
const Siblings = "siblings"

// The interpretations of a failed compare-and-set and of a read of nil; see [Options].
const (
	DropFailedCAS     = verdict.DropFailedCAS
	ObserveFailedCAS  = verdict.ObserveFailedCAS
	SpuriousFailedCAS = verdict.SpuriousFailedCAS
	NilAbsent         = verdict.NilAbsent
	NilAny            = verdict.NilAny
)

// The options of individual checkers, for [JudgeOptions].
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

// Order selects which writes to a key are known to be ordered; see [SessionOptions].
type Order = weak.Order

// The orders: all non-overlapping writes, or only the writes of one session.
const (
	RealTime     = weak.RealTime
	SessionOrder = weak.SessionOrder
)

// Availability is the success rate and latency of a set of operations.
type Availability = system.Availability

// AvailabilityByPhase measures each phase of a run and, if byNode is set, each node in each phase.
func AvailabilityByPhase(h *history.History, byNode bool) []Availability {
	return system.AvailabilityByPhase(h, byNode)
}

// AvailabilityOf measures the operations for which counts returns true.
func AvailabilityOf(h *history.History, counts func(*history.Op) bool) Availability {
	return system.AvailabilityOf(h, counts)
}

// Online checks linearizability event by event, during a run.
type Online = online.Online

// NewOnline returns an online checker with an empty history.
func NewOnline(opts Options) *Online { return online.NewOnline(opts) }

// CheckStream checks a stored history of registers for linearizability without loading it into memory.
// It returns where the history was truncated, if it was, and an error if the history cannot be checked
// as a stream.
func CheckStream(read func(history.Sink) (cut, err error), opts Options, b Budget) (res Result, cut, err error) {
	return online.CheckStream(read, opts, b)
}

// CheckModel checks whether a history is linearizable with respect to one of [Models].
func CheckModel(h *history.History, model string, opts Options, b Budget) Result {
	return linear.CheckModel(h, model, opts, b)
}

// LinearizableWith returns the checker of [Linearizable].
func LinearizableWith(opts Options) Checker { return linear.LinearizableWith(opts) }

// NearMiss measures how close a history came to one kind of linearizability violation.
type NearMiss = linear.NearMiss

// NearMisses returns the closest miss of each kind among a history's registers, ordered by kind. It
// guides a search and is not a verdict. It takes O(n log n) time.
func NearMisses(h *history.History) []NearMiss { return linear.NearMisses(h) }

// FreshReadsWith returns the checker of [FreshReads].
func FreshReadsWith(opts Options) Checker { return weak.FreshReadsWith(opts) }

// FreshReadsAmong returns the checker of [FreshReads] for a part of the reads, such as those of one
// node. It checks them against the whole history, and may call selected concurrently.
func FreshReadsAmong(opts Options, selected func(*history.Op) bool) Checker {
	return weak.FreshReadsAmong(opts, selected)
}

// NoLostWritesWith returns the checker of [NoLostWrites].
func NoLostWritesWith(opts DurabilityOptions) Checker { return weak.NoLostWritesWith(opts) }

// CheckConverges is the checker of [Converges].
func CheckConverges(in Input, b Budget) Result { return system.ConvergesWith(Options{})(in, b) }

// MinimizeOptions limits the search for a minimal violation.
type MinimizeOptions = minimal.MinimizeOptions

// Part returns an input whose history has only the given operations, with key as its first key.
func Part(in Input, ops []int, key int32) Input { return minimal.Part(in, ops, key) }

// Precedence records that one operation must precede a second one, and why.
type Precedence = minimal.Precedence

// The reasons for a [Precedence].
const (
	EndedBefore = minimal.EndedBefore
	ReadsFrom   = minimal.ReadsFrom
	Replaced    = minimal.Replaced
	Hidden      = minimal.Hidden
)

// Initially represents the initial state in a [Precedence].
const Initially = minimal.Initially

// Contradiction returns a cycle of precedences, which proves that the operations have no valid order. It
// returns nil if it finds no cycle.
func Contradiction(h *history.History, ops []int, opts Options) []Precedence {
	return minimal.Contradiction(h, ops, opts)
}

// VisualizeOptions limits what [Visualize] draws.
type VisualizeOptions = minimal.VisualizeOptions

// Visualize writes an HTML page that shows the operations on a key, centered on the violation.
func Visualize(w io.Writer, h *history.History, key int32, ops []int, opts VisualizeOptions) error {
	return minimal.Visualize(w, h, key, ops, opts)
}

// SeveralValues reports whether a key of the history can hold several values at once, unlike a register.
func SeveralValues(h *history.History) bool { return view.SeveralValues(h) }

// Models returns the names of all data models.
func Models() []string { return verdict.Models() }

// Worst returns the worse of two verdicts: Broken > Unknown > Held.
func Worst(a, b Verdict) Verdict { return verdict.Worst(a, b) }

// Wilson returns the 95 % score interval of the rate broken/runs, both ends in [0, 1].
func Wilson(broken, runs int) (lo, hi float64) { return verdict.Wilson(broken, runs) }
