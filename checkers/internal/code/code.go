// Package code defines the codes of broken and unknown results, and their names. Codes are stored
// in run directories and compared by users, so the value of a code never changes.
package code

import (
	"cmp"
	"strings"
)

// Code identifies the anomaly that broke a claim, or the reason why a claim is undecided.
type Code string

// General codes, for a violation that the checker cannot classify further.
const (
	Violation       Code = "violation"
	NotLinearizable Code = "not-linearizable"
	NotSequential   Code = "not-sequential"
)

// Anomalies of reads and writes.
const (
	StaleRead          Code = "stale-read"
	FutureRead         Code = "future-read"
	UnwrittenValue     Code = "unwritten-value"
	FailedWriteRead    Code = "failed-write-read"
	LostWrite          Code = "lost-write"
	LostUpdate         Code = "lost-update"
	RevertedWrite      Code = "reverted-write"
	Resurrection       Code = "resurrection"
	ConflictingValues  Code = "conflicting-values"
	SpuriousCASFailure Code = "spurious-cas-failure"
	MissedOwnWrite     Code = "missed-own-write"
	NonMonotonicRead   Code = "non-monotonic-read"
	NonMonotonicWrite  Code = "non-monotonic-write"
	CausalityViolation Code = "causality-violation"
)

// Anomalies of collections, counters, logs and semaphores.
const (
	Duplicate         Code = "duplicate"
	DuplicateID       Code = "duplicate-id"
	MissedElement     Code = "missed-element"
	OutOfOrder        Code = "out-of-order"
	IncompatibleOrder Code = "incompatible-order"
	WrongCount        Code = "wrong-count"
	WrongTotal        Code = "wrong-total"
	NegativeBalance   Code = "negative-balance"
	InvalidOffset     Code = "invalid-offset"
	DuplicateOffset   Code = "duplicate-offset"
	SkippedRecord     Code = "skipped-record"
	PermitsExceeded   Code = "permits-exceeded"
	UnheldRelease     Code = "unheld-release"
)

// Anomalies of watches and revisions.
const (
	ReorderedEvent     Code = "reordered-event"
	DuplicateEvent     Code = "duplicate-event"
	MissedEvent        Code = "missed-event"
	PrematureProgress  Code = "premature-progress"
	SplitTransaction   Code = "split-transaction"
	EarlyEvent         Code = "early-event"
	UnwatchedKey       Code = "unwatched-key"
	PhantomEvent       Code = "phantom-event"
	ReusedRevision     Code = "reused-revision"
	RevisionRegression Code = "revision-regression"
	WrongRevisionRead  Code = "wrong-revision-read"
)

// Anomalies of transactions (Adya 1999; Kingsbury and Alvaro 2020).
const (
	G0                Code = "g0"
	G1a               Code = "g1a"
	G1b               Code = "g1b"
	G1c               Code = "g1c"
	GSingle           Code = "g-single"
	GNonadjacent      Code = "g-nonadjacent"
	G2Item            Code = "g2-item"
	WriteSkew         Code = "write-skew"
	DirtyRead         Code = "dirty-read"
	DirtyUpdate       Code = "dirty-update"
	Internal          Code = "internal-inconsistency"
	FracturedRead     Code = "fractured-read"
	NonRepeatableRead Code = "non-repeatable-read"
	NoVersionOrder    Code = "no-version-order"
)

// Failures of the system as a whole.
const (
	Crash               Code = "crash"
	DivergedReplicas    Code = "diverged-replicas"
	SlowConvergence     Code = "slow-convergence"
	Unavailable         Code = "unavailable"
	NoRecovery          Code = "no-recovery"
	SlowRecovery        Code = "slow-recovery"
	Stall               Code = "stall"
	ServedWithoutQuorum Code = "served-without-quorum"
	ForbiddenLogLine    Code = "forbidden-log-line"
	BrokenInvariant     Code = "broken-invariant"
	FailedAssertion     Code = "failed-assertion"
)

// The reasons for an unknown verdict.
const (
	Undecided    Code = "undecided"             // a registered checker set no code
	Untested     Code = "untested"              // the claim tested is not held
	NoEvidence   Code = "insufficient-evidence" // the run has too little that this claim could fail on
	Budget       Code = "budget"                // a limit of time, memory or search steps was reached
	Interrupted  Code = "interrupted"           // the run was ended early
	Truncated    Code = "truncated-history"     // the end of the history is missing
	Unsuitable   Code = "unsuitable-history"    // the history is malformed, or of a kind that the claim does not apply to
	ShortTimeout Code = "short-timeout"         // the operation timeout or the recovery bound explains the failures
	Environment  Code = "environment"           // a lost part of the world, an unhealed fault or damaged files may explain the violation
	Overloaded   Code = "overloaded"            // the load of the machine may explain a missed bound
	Survivable   Code = "survivable-faults"     // the faults were meant to exceed what the setting survives, and did not
	CheckerError Code = "checker-error"         // a model failed, or two checkers disagreed
	NotRemoving  Code = "rejected-removals"     // a node keeps rejecting removals of values that it serves
	NotJudged    Code = "not-judged"            // the claim was not checked, or has no checker
)

// Anomalies and Unknowns are the English names of the codes of broken and of unknown results.
var (
	Anomalies = map[Code]string{
		Violation:           "claim violated",
		NotLinearizable:     "no linearization",
		NotSequential:       "no sequential order",
		StaleRead:           "stale read",
		FutureRead:          "read of a future write",
		UnwrittenValue:      "read of a value never written",
		FailedWriteRead:     "read of a failed write",
		LostWrite:           "lost write",
		LostUpdate:          "lost update",
		RevertedWrite:       "reverted write",
		Resurrection:        "resurrected value",
		ConflictingValues:   "conflicting values",
		SpuriousCASFailure:  "spurious compare-and-set failure",
		MissedOwnWrite:      "read missed its session's write",
		NonMonotonicRead:    "non-monotonic read",
		NonMonotonicWrite:   "non-monotonic write",
		CausalityViolation:  "causality violation",
		Duplicate:           "duplicate element",
		DuplicateID:         "duplicate identifier",
		MissedElement:       "missed element",
		OutOfOrder:          "elements out of order",
		IncompatibleOrder:   "incompatible orders",
		WrongCount:          "impossible count",
		WrongTotal:          "wrong total balance",
		NegativeBalance:     "negative balance",
		InvalidOffset:       "invalid offset",
		DuplicateOffset:     "offset assigned twice",
		SkippedRecord:       "skipped record",
		PermitsExceeded:     "too many permit holders",
		UnheldRelease:       "release without a permit",
		ReorderedEvent:      "event out of order",
		DuplicateEvent:      "duplicate event",
		MissedEvent:         "missed event",
		PrematureProgress:   "premature progress notice",
		SplitTransaction:    "split transaction",
		EarlyEvent:          "event before the start",
		UnwatchedKey:        "event of an unwatched key",
		PhantomEvent:        "phantom event",
		ReusedRevision:      "reused revision",
		RevisionRegression:  "revision went back",
		WrongRevisionRead:   "wrong read at a revision",
		G0:                  "write cycle (G0)",
		G1a:                 "aborted read (G1a)",
		G1b:                 "intermediate read (G1b)",
		G1c:                 "circular information flow (G1c)",
		GSingle:             "single anti-dependency cycle (G-single)",
		GNonadjacent:        "non-adjacent anti-dependency cycle (G-nonadjacent)",
		G2Item:              "anti-dependency cycle (G2-item)",
		WriteSkew:           "write skew",
		DirtyRead:           "dirty read",
		DirtyUpdate:         "dirty update",
		Internal:            "internal inconsistency",
		FracturedRead:       "fractured read",
		NonRepeatableRead:   "non-repeatable read",
		NoVersionOrder:      "no valid version order",
		Crash:               "crash",
		DivergedReplicas:    "diverged replicas",
		SlowConvergence:     "slow convergence",
		Unavailable:         "unavailability",
		NoRecovery:          "no recovery",
		SlowRecovery:        "slow recovery",
		Stall:               "stall",
		ServedWithoutQuorum: "service without a quorum",
		ForbiddenLogLine:    "forbidden log line",
		BrokenInvariant:     "broken invariant",
		FailedAssertion:     "failed assertion",
	}
	Unknowns = map[Code]string{
		Undecided:    "undecided",
		Untested:     "run did not test enough",
		NoEvidence:   "insufficient evidence",
		Budget:       "budget exhausted",
		Interrupted:  "run interrupted",
		Truncated:    "truncated history",
		Unsuitable:   "unsuitable history",
		ShortTimeout: "time limit too short",
		Environment:  "possible environment failure",
		Overloaded:   "machine overloaded",
		Survivable:   "faults within tolerance",
		CheckerError: "checker error",
		NotRemoving:  "rejected removals",
		NotJudged:    "not checked",
	}
)

// Name returns the standard English name, such as "stale read". The name of a code that a
// registered checker defines is the code with spaces for hyphens.
func (c Code) Name() string {
	return cmp.Or(Anomalies[c], Unknowns[c], strings.ReplaceAll(string(c), "-", " "))
}
