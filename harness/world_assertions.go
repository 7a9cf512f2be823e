package harness

import (
	"context"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// An AssertionReporter is a [World] that collects the assertions which its nodes make with an
// Antithesis SDK.
type AssertionReporter interface {
	// Assertions returns what all processes of all nodes have reported so far, with times on the
	// executor's clock, or nil if no assertion is known. The caller may modify the result.
	Assertions(ctx context.Context) *AssertionScan
}

// AssertionScan is what the nodes of a run reported about their assertions.
type AssertionScan struct {
	// All is sorted by message and kind. It includes the assertions that were declared but not reached.
	All []Assertion `json:"all"`
	// Unread is why a part of the reports could not be read. It is empty if all were read.
	Unread string `json:"unread,omitempty"`
}

// AssertionKind is what an assertion demands.
type AssertionKind string

// The kinds of assertions. A comparison, such as AlwaysLessThan, has the kind that its name begins with.
const (
	AssertAlways              AssertionKind = "always"
	AssertAlwaysOrUnreachable AssertionKind = "always-or-unreachable"
	AssertUnreachable         AssertionKind = "unreachable"
	AssertSometimes           AssertionKind = "sometimes"
	AssertReachable           AssertionKind = "reachable"
)

// Expectation reports whether assertions of this kind only need to pass in some run. The others
// must not fail in any.
func (k AssertionKind) Expectation() bool { return k == AssertSometimes || k == AssertReachable }

// An Assertion is identified by its message and kind.
type Assertion struct {
	Message string        `json:"message"`
	Kind    AssertionKind `json:"kind"`
	// File and Line are as the server names them. If several places share a message, they are those
	// of the first failure.
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
	// Passed and Failed are the first evaluations with that result, or nil. An unreachable assertion
	// fails when it is reached.
	Passed *Evaluation `json:"passed,omitempty"`
	Failed *Evaluation `json:"failed,omitempty"`
	// FailedOn lists the nodes on which it failed, in ascending order.
	FailedOn []int `json:"failed_on,omitempty"`
	// DiskError means that an unreachable assertion was first reached while a fault made its node's
	// disk fail. Servers mark their handlers of such errors this way, so it is not a violation.
	DiskError bool `json:"disk_error,omitempty"`
}

// An Evaluation is one execution of an [Assertion].
type Evaluation struct {
	Node int `json:"node"`
	// At is nanoseconds on the history's clock. It is negative before the load.
	At int64 `json:"at"`
	// Details is the JSON text that the server attached to a violation. A run manifest shortens it.
	Details string `json:"details,omitempty"`
}

// Reached reports whether a node evaluated the assertion.
func (a *Assertion) Reached() bool { return a.Passed != nil || a.Failed != nil }

// Violated reports whether the assertion failed although it must never fail.
func (a *Assertion) Violated() bool { return a.Failed != nil && !a.Kind.Expectation() && !a.DiskError }

// String returns the kind, the message and the location.
func (a *Assertion) String() string {
	text := fmt.Sprintf("%s assertion `%s`", a.Kind, textfmt.Clip(a.Message, 200))
	if a.File != "" {
		text += fmt.Sprintf(" (%s:%d)", a.File, a.Line)
	}
	return text
}

// FirstViolated returns the assertion that was violated first, or nil. The scan may be nil.
func (s *AssertionScan) FirstViolated() (first *Assertion) {
	if s == nil {
		return nil
	}
	for i := range s.All {
		if a := &s.All[i]; a.Violated() && (first == nil || a.Failed.At < first.Failed.At) {
			first = a
		}
	}
	return first
}

// assertionsOf returns nil if the world is not an [AssertionReporter].
func assertionsOf(ctx context.Context, w World) *AssertionScan {
	if reporter, ok := w.(AssertionReporter); ok {
		return reporter.Assertions(context.WithoutCancel(ctx))
	}
	return nil
}

// maxAssertionText is how many characters of a message or of details the run manifest keeps.
const maxAssertionText = 4000

// attributeAssertions sets [Assertion.DiskError].
func (a *Account) attributeAssertions(faults []history.Fault) {
	if a.Assertions == nil {
		return
	}
	for i := range a.Assertions.All {
		x := &a.Assertions.All[i]
		x.DiskError = x.Kind == AssertUnreachable && x.Failed != nil && slices.ContainsFunc(faults, func(f history.Fault) bool {
			return a.Traits(&f).Any(FailsDisk) && slices.Contains(f.Nodes, x.Failed.Node) &&
				f.Start <= x.Failed.At && x.Failed.At-int64(GivingUp) <= f.End
		})
	}
}
