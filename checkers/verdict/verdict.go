// Package verdict has the words that all checkers share: an [Input] is judged by a
// [Checker] within a [Budget], and the [Result] is a [Verdict] on one [Claim]. [Options]
// say how the operations of a history are to be understood, and which model they are of.
// [Rate] and [Figure] are what was measured on the way, with their intervals.
//
// It judges nothing: that is what package checkers is for, where these types have the same
// names.
package verdict

import (
	"fmt"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// Verdict answers one claim. Worst wins: Broken, then Unknown, then Held.
type Verdict uint8

const (
	// Unknown is the zero value: nothing is held until it was shown.
	Unknown Verdict = iota
	Held
	Broken
)

// String returns "held", "broken" or "unknown".
func (v Verdict) String() string {
	switch v {
	case Held:
		return "held"
	case Broken:
		return "broken"
	}
	return "unknown"
}

// MarshalText writes the verdict as its word.
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// UnmarshalText reads the word.
func (v *Verdict) UnmarshalText(text []byte) error {
	for _, known := range []Verdict{Unknown, Held, Broken} {
		if string(text) == known.String() {
			*v = known
			return nil
		}
	}
	return fmt.Errorf("%q is no verdict: want held, broken or unknown", text)
}

// GoString is the word too, for the messages of failing tests.
func (v Verdict) GoString() string { return v.String() }

// Worst returns the worse of two verdicts: Broken > Unknown > Held.
func Worst(a, b Verdict) Verdict {
	rank := [...]int{Unknown: 1, Held: 0, Broken: 2}
	if rank[a] >= rank[b] {
		return a
	}
	return b
}

// Input is what a checker may see.
type Input struct {
	History *history.History
	// Replicas are the final states, Replicas[node][key]; nil if they were
	// not taken, a nil row for a node that could not be read.
	Replicas [][]harness.Replica
	// Settled is how long the replicas took to agree after the clients had
	// stopped; negative if they never did within the bound.
	Settled time.Duration
	// ReadBack and ReadBackSettled are the same after clients had read the
	// keys on which replicas differed; nil if they had not.
	ReadBack        [][]harness.Replica
	ReadBackSettled time.Duration
	// Members are the nodes that belonged to the cluster at the end; nil if
	// that never changed. Nobody asks the others to recover.
	Members []int

	// Account is what was asked of the run and what its world saw; nil for a
	// history from elsewhere.
	Account *harness.Account
	// FinalReads are what clients read at the very end, see harness.Result; nil
	// if they did not.
	FinalReads [][]harness.Replica

	shared *sync.Map // of *shared; may be nil
}

// shared is made once for all checkers of one input.
type shared struct {
	once  sync.Once
	value any
}

// Shared returns the input with room for what its checkers have in common.
func (in Input) Shared() Input {
	in.shared = new(sync.Map)
	return in
}

// Common returns what the first caller with a key made, for all checkers of a shared input.
func (in Input) Common(key any, make func() any) any {
	if in.shared == nil {
		return make()
	}
	slot, _ := in.shared.LoadOrStore(key, new(shared))
	s := slot.(*shared)
	s.once.Do(func() { s.value = make() })
	return s.value
}

// Budget bounds one check. Zero fields mean no bound.
type Budget struct {
	Time   time.Duration
	Memory uint64 // bytes of heap that the check may add

	// Work is how many configurations the search of one key may continue. Unlike Time
	// it is the same on every machine.
	Work int

	// Deadline is when all claims of one call of checkers.Check or checkers.Judge must be answered.
	// A checker that is still running then is abandoned. Single checkers keep only Time.
	Deadline time.Time
}

// Result is a checker's answer.
type Result struct {
	Claim   Claim   `json:"claim"`
	Verdict Verdict `json:"verdict"`
	// Code classifies a broken or unknown verdict. It is empty if the claim held, and in results
	// stored by versions that had no codes.
	Code Code `json:"code,omitempty"`
	// Detail tells apart failures that share a claim and a code, and is equal for repetitions of
	// one failure. For a crash it identifies how and where the process ended. It is often empty.
	Detail string `json:"detail,omitempty"`
	// Reason is one sentence for people: why broken, or why unknown, or on
	// what held rests ("4,213 operations on 8 keys").
	Reason string `json:"reason"`
	// Causes classifies the reasons why [Tested] is unknown, the main one first. It is nil for
	// other claims.
	Causes []Cause `json:"causes,omitempty"`
	// Unverified lists, in the result of [Tested], the kinds of fault that were requested and of
	// which none was verified.
	Unverified []string `json:"unverified,omitempty"`
	// Informational means that nobody promised, claimed or requested the claim. Its verdict is
	// reported, and does not affect the verdict of the run.
	Informational bool `json:"informational,omitempty"`
	// Checked is how many operations the verdict rests on.
	Checked int `json:"checked"`
	// Violations counts what was found, as far as the checker looked.
	Violations int `json:"violations"`
	// Lost is how many acknowledged writes, at least, are missing at the end, if the claim is broken
	// for that reason.
	Lost int `json:"lost,omitempty"`
	// Key and Ops point at the first violation: the offending key (-1:
	// none) and operations, as indices into History.Ops.
	Key int32 `json:"key"`
	Ops []int `json:"ops,omitempty"`
	// Minimal are the operations of the smallest violation, where it was
	// looked for: see [Minimize].
	Minimal []int `json:"minimal,omitempty"`
	// Rule is what the structure that is not linearizable demands, in a sentence; empty for
	// models that are not among [Structures].
	Rule string `json:"rule,omitempty"`
	// Rate is how often it was broken, where that can be counted.
	Rate *Rate `json:"rate,omitempty"`
	// Figures and Visibility are what was measured on the way.
	Figures    []Figure     `json:"figures,omitempty"`
	Visibility []Visibility `json:"visibility,omitempty"`
	// Isolation is what was found of transactions; nil unless the claim is an isolation level.
	Isolation *Isolation `json:"isolation,omitempty"`

	// RanOut is the bound of the budget that made the verdict unknown, if one did.
	RanOut Limit `json:"ran_out,omitempty"`

	// By is the weaker claim that was found broken, if its checker decided it.
	By Claim `json:"-"`
	// Work is how many configurations searches continued.
	Work int `json:"-"`
}

// Checker judges one claim.
type Checker func(in Input, b Budget) Result
