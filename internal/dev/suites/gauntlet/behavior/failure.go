package behavior

import (
	"strings"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// Whoever injects a failure logs these notices.
const (
	TriggerNotice       = "gauntlet: the failure was triggered"
	ContradictionNotice = "gauntlet: a promise is contradicted"
)

// A Failure says which requests fail, and how. Once it has begun, it lasts for the rest of the run.
type Failure struct {
	Op      string // see KindOf
	Symptom store.Symptom
	Onset   Onset
	Scope   Scope
	Keys    KeySet `json:",omitempty"`
}

// KindOf returns the kind of operation of a request: that of its only step, or query or update for a transaction.
func KindOf(steps []store.Step, transaction bool) string {
	if !transaction {
		return steps[0].Op
	}

	for _, step := range steps {
		if !step.Reads() {
			return "update"
		}
	}
	return "query"
}

// An Onset is the point of each run at which a failure begins.
type Onset string

// The onsets. An ordinary run makes about 300 writes, so only probes and aimed runs reach ManyWrites.
const (
	Start      Onset = "start"
	Restart    Onset = "restart" // of a node in the failure's scope
	SomeWrites Onset = "200-writes"
	ManyWrites Onset = "500-writes"
)

// Only the server has these onsets.
const (
	EmptyValue  Onset = "empty-value" // has been stored
	BinaryValue Onset = "binary-value"
	LargeValue  Onset = "large-value"
	TornWrite   Onset = "torn-write" // has been found at a start
)

// ReachedAfter reports whether some number of writes suffices for the onset.
func (o Onset) ReachedAfter(writes int) bool {
	switch o {
	case Start:
		return true
	case SomeWrites:
		return writes >= 200
	case ManyWrites:
		return writes >= 500
	}
	return false
}

// A Scope selects the nodes that fail.
type Scope string

// The scopes.
const (
	OneNode  Scope = "one"
	AllNodes Scope = "all"
)

// Includes reports whether a node fails.
func (s Scope) Includes(node int) bool { return s == AllNodes || node == 1 }

// A KeySet selects the keys that fail.
type KeySet string

// The sets of keys.
const (
	AllKeys KeySet = ""
	NewKeys KeySet = "new-keys" // that have never been written
	FewKeys KeySet = "few-keys"
)

// Includes reports whether a key fails.
func (s KeySet) Includes(key string, written bool) bool {
	switch s {
	case NewKeys:
		return !written
	case FewKeys:
		return strings.HasSuffix(key, "3")
	}
	return true
}
