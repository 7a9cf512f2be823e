package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// An Invariant is a condition on the replicas' states that is checked throughout a run. Each node
// is read repeatedly, and each fact is compared with the latest fact of the same key from every
// node, including its own. No simultaneous snapshot is needed.
//
// For "the same entry at the same index", Read returns the committed entries by index, and Check
// is nil. Reading adds load, so it changes the history of a simulated run.
type Invariant struct {
	// Name is one word, such as "same-entry".
	Name string
	// Read returns what a node holds now. It must not contact other nodes. It may return only recent
	// facts, because earlier ones are remembered. A reading that fails is skipped, since nodes fail
	// under faults. Calls for different nodes may be concurrent. Like [System.Inspect], Read runs in
	// the client program in the program world.
	Read func(ctx context.Context, w World, node int) (Facts, error)
	// Check compares two facts with the same key. It returns an error if they conflict, and
	// [ErrUnrelated] if it does not apply to them. The reading of later ended last, but readings of
	// different nodes may overlap. Nil means [Agree].
	Check func(earlier, later Fact) error
	// Every is the pause between two readings of a node. 0 means 250 ms.
	Every time.Duration
	// Roles names the roles whose nodes are read. Nil means the nodes that serve clients.
	Roles []string
}

// Facts are a node's state as values by key, such as log entries by index, or leaders by term.
type Facts map[string]string

// Fact is one entry of the [Facts] that a node reported.
type Fact struct {
	Node  int    `json:"node"`
	Key   string `json:"key"`
	Value string `json:"value"`
	// Began and At are when the reading began and ended, in nanoseconds on the history's clock.
	Began int64 `json:"began"`
	At    int64 `json:"at"`
}

// ErrUnrelated is returned by [Invariant.Check] for two facts that it does not compare. They do not
// count as evidence that the invariant holds.
var ErrUnrelated = errors.New("the facts are unrelated")

var errValuesDiffer = errors.New("the values differ")

// Agree is the check that a key has one value, on all nodes and at all times. It suits facts that
// never change once a node reports them. A node that agrees with itself is not evidence.
func Agree(earlier, later Fact) error {
	switch {
	case earlier.Value != later.Value:
		return errValuesDiffer
	case earlier.Node == later.Node:
		return ErrUnrelated
	}
	return nil
}

// ValidateInvariants returns an error that names the first invalid invariant of a cluster with
// these roles.
func ValidateInvariants(all []Invariant, roles []Role) error {
	var names []string
	for _, role := range roles {
		names = append(names, role.Name)
	}
	for i, x := range all {
		switch err := textfmt.CheckName("an invariant", x.Name); {
		case err != nil:
			return err
		case slices.ContainsFunc(all[:i], func(y Invariant) bool { return y.Name == x.Name }):
			return fmt.Errorf("two invariants are named %s", x.Name)
		case x.Read == nil:
			return fmt.Errorf("invariant %s has no Read function", x.Name)
		case x.Every != 0 && x.Every < time.Millisecond:
			return fmt.Errorf("invariant %s is read every %v: use at least 1ms, or 0 for the default", x.Name, x.Every)
		case len(x.Roles) > 0 && names == nil:
			return fmt.Errorf("invariant %s names roles, but the system has none", x.Name)
		}
		for _, role := range x.Roles {
			if !slices.Contains(names, role) {
				return fmt.Errorf("invariant %s: %w", x.Name, textfmt.Unknown("role", role, names))
			}
		}
	}
	return nil
}

// InvariantRecord is what a run observed of one [Invariant].
type InvariantRecord struct {
	Name string `json:"name"`
	// Readings counts the successful readings, and Compared the pairs of facts that were checked.
	Readings int `json:"readings"`
	Compared int `json:"compared"`
	// Unread lists the nodes that were to be read, and never answered. Error is why the latest
	// reading of the first of them failed.
	Unread []int  `json:"unread,omitempty"`
	Error  string `json:"error,omitempty"`
	// Panic is the first panic of Read or Check.
	Panic string `json:"panic,omitempty"`
	// Conflict is the first violation, after which the nodes are not read again. It is nil if there was none.
	Conflict *Conflict `json:"conflict,omitempty"`
}

// Conflict is a pair of facts that violates an [Invariant].
type Conflict struct {
	Earlier Fact `json:"earlier"`
	Later   Fact `json:"later"`
	// Reason is the error of Check. It is empty for [Agree].
	Reason string `json:"reason,omitempty"`
}
