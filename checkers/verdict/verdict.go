// Package verdict defines the types that all checkers share. A [Checker] checks an [Input] within a
// [Budget], and its [Result] has a [Verdict] on one [Claim]. [Options] selects the data model and the
// interpretation of operations. [Rate] and [Figure] are measurements with confidence intervals.
//
// To check a history, use package checkers, which has aliases of these types.
package verdict

import (
	"fmt"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// Verdict is the outcome of checking one claim. Broken is worse than Unknown, which is worse than Held.
type Verdict uint8

const (
	// Unknown is the zero value, so a claim never holds by default.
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

// MarshalText implements encoding.TextMarshaler.
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (v *Verdict) UnmarshalText(text []byte) error {
	for _, known := range []Verdict{Unknown, Held, Broken} {
		if string(text) == known.String() {
			*v = known
			return nil
		}
	}
	return fmt.Errorf("%q is not a verdict: use held, broken or unknown", text)
}

// GoString returns the same as String, for readable test failures.
func (v Verdict) GoString() string { return v.String() }

// Worst returns the worse of two verdicts: Broken > Unknown > Held.
func Worst(a, b Verdict) Verdict {
	rank := [...]int{Unknown: 1, Held: 0, Broken: 2}
	if rank[a] >= rank[b] {
		return a
	}
	return b
}

// Input is everything that a checker may inspect.
type Input struct {
	History *history.History
	// Replicas holds the final states as Replicas[node][key]. It is nil if they were not read, and has a nil
	// row for an unreadable node.
	Replicas [][]harness.Replica
	// Settled is how long the replicas took to converge after the clients stopped. It is negative if they
	// did not converge in time.
	Settled time.Duration
	// ReadBack and ReadBackSettled are the same measurements after clients read the keys on which replicas
	// differed. ReadBack is nil if they did not.
	ReadBack        [][]harness.Replica
	ReadBackSettled time.Duration
	// Members lists the nodes in the cluster at the end, or is nil if membership never changed. Only members
	// must recover.
	Members []int

	// Account is the run manifest: what was requested, and what the world observed. It is nil for an
	// imported history.
	Account *harness.Account
	// FinalReads holds the clients' reads at the end of the run, if any; see harness.Result.
	FinalReads [][]harness.Replica

	shared *sync.Map // of *shared; may be nil
}

// shared is made once for all checkers of one input.
type shared struct {
	once  sync.Once
	value any
}

// Shared returns the input with a cache that its checkers share through [Input.Common].
func (in Input) Shared() Input {
	in.shared = new(sync.Map)
	return in
}

// Common returns the value for key, calling make only once per key if the input is shared.
func (in Input) Common(key any, make func() any) any {
	if in.shared == nil {
		return make()
	}
	slot, _ := in.shared.LoadOrStore(key, new(shared))
	s := slot.(*shared)
	s.once.Do(func() { s.value = make() })
	return s.value
}

// Budget limits one check. A zero field means no limit.
type Budget struct {
	Time   time.Duration
	Memory uint64 // bytes of heap that the check may add

	// Work limits how many configurations the search of one key may expand. Unlike Time, it is independent
	// of the machine.
	Work int

	// Deadline limits a whole call of checkers.Check or checkers.Judge, which abandons a checker that is
	// still running then. Individual checkers observe only Time.
	Deadline time.Time
}

// Result is the outcome of one checker.
type Result struct {
	Claim   Claim   `json:"claim"`
	Verdict Verdict `json:"verdict"`
	// Code classifies a broken or unknown verdict. It is empty if the claim held, and in results
	// stored by versions that had no codes.
	Code Code `json:"code,omitempty"`
	// Detail distinguishes failures that share a claim and a code, and is equal for repetitions of one
	// failure. For a crash it identifies how and where the process ended. It is often empty.
	Detail string `json:"detail,omitempty"`
	// Reason explains the verdict in one sentence: the violation, why the claim is undecided, or what was
	// checked ("4,213 operations on 8 keys"). Its wording may change.
	Reason string `json:"reason"`
	// Causes classifies the reasons why [Tested] is unknown, the main one first. It is nil for
	// other claims.
	Causes []Cause `json:"causes,omitempty"`
	// Unverified lists, in the result of [Tested], the kinds of fault that were requested and of
	// which none was verified.
	Unverified []string `json:"unverified,omitempty"`
	// Masked lists, in the result of [Tested], the kinds of fault that took effect only while other faults kept them
	// from mattering. The run is no evidence about them.
	Masked []string `json:"masked,omitempty"`
	// Unexplained marks an unknown verdict on an anomaly that was seen, but may be innocent. Other runs cannot make up
	// for it, as they can for missing evidence.
	Unexplained bool `json:"unexplained,omitempty"`
	// Informational means that the claim was not promised, claimed or requested. Its verdict is reported,
	// but does not affect the verdict of the run.
	Informational bool `json:"informational,omitempty"`
	// UntilExcepted means that the verdict is about the history before the first fault that the claim's promise
	// excepts. A violation then breaks the promise, and Held is no evidence under the run's faults.
	UntilExcepted bool `json:"until_excepted,omitempty"`
	// Checked is the number of operations that the verdict is based on.
	Checked int `json:"checked"`
	// Violations is the number of violations found. The checker may have stopped early.
	Violations int `json:"violations"`
	// Lost is a lower bound on the acknowledged writes missing at the end, if they broke the claim.
	Lost int `json:"lost,omitempty"`
	// Key and Ops identify the first violation: its key (-1 for none), and its operations as indices into
	// History.Ops.
	Key int32 `json:"key"`
	Ops []int `json:"ops,omitempty"`
	// Phase names the first phase that broke [Available], whose violations are not single operations.
	Phase string `json:"phase,omitempty"`
	// Minimal lists the operations of a minimal violation. checkers.JudgeOptions.Minimize sets it.
	Minimal []int `json:"minimal,omitempty"`
	// ByProgramOrder means that timestamps alone do not show the violation: it depends on the order of
	// one process's operations that have equal timestamps.
	ByProgramOrder bool `json:"by_program_order,omitempty"`
	// Rule states the invariant of a data structure that is not linearizable. It is empty for models that
	// are not among [Structures].
	Rule string `json:"rule,omitempty"`
	// Rate is the violation rate, if violations can be counted.
	Rate *Rate `json:"rate,omitempty"`
	// Figures and Visibility are measurements made during the check.
	Figures    []Figure     `json:"figures,omitempty"`
	Visibility []Visibility `json:"visibility,omitempty"`
	// Isolation is nil unless the claim is an isolation level.
	Isolation *Isolation `json:"isolation,omitempty"`
	// CrossCheck counts the keys on which Porcupine agrees. It is zero unless the claim is [Linearizable].
	CrossCheck CrossCheck `json:"porcupine,omitzero"`

	// RanOut is the limit of the budget that made the verdict unknown, if any.
	RanOut Limit `json:"ran_out,omitempty"`

	// By is the weaker claim that was found broken, if its checker decided it.
	By Claim `json:"by,omitempty"`
	// Work is the number of configurations that searches expanded.
	Work int `json:"-"`
}

// Checker checks one claim.
type Checker func(in Input, b Budget) Result
