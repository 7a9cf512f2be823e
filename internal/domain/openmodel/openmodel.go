// Package openmodel is the type-erased registry of custom models. Package model registers them, the
// checkers look them up, and package optext uses their descriptions.
package openmodel

import (
	"fmt"
	"maps"
	"slices"
)

// Model is a sequential specification of open operations. Its functions run a user's code,
// so each of them may panic.
type Model struct {
	Name string
	// Decode reads an operation from JSON; output is "" if the outcome is unknown.
	Decode func(input, output string) (*Op, error)
	// Partition divides the operations of a key into independent parts, as indexes into ops. It may be nil.
	Partition func(ops []Timed) [][]int
	Init      func() State
	// Step returns the states that an operation can lead to: none if it is impossible.
	Step          func(State, *Op) []State
	Equal         func(a, b State) bool
	Describe      func(*Op) string // may be nil
	DescribeState func(State) string

	builtin bool
}

// Op is an operation decoded into the user's types.
type Op struct {
	Input, Output any
	ReadOnly      bool
	Sum           uint64 // checksum of Input and Output as decoded, to detect mutation
	// Rank is a search hint, valid if Ranked is set. Lower ranks are tried first.
	Rank   int64
	Ranked bool
}

// Timed is an operation with its place in a history.
type Timed struct {
	*Op
	Process   int
	Call, End int64
}

// State is one state of a model.
type State struct {
	Value any
	Hash  uint64 // equal for equal states
	Sum   uint64 // checksum of Value at creation, to detect mutation
	Size  uint64 // in bytes, roughly
}

var registry = map[string]*Model{}

// Register adds a model. It must be called before any check begins.
func Register(m *Model) { registry[m.Name] = m }

// RegisterBuiltin calls register, which must register the named model, unless a user's package was
// initialized earlier and has taken the name.
func RegisterBuiltin(name string, register func()) {
	if !Custom(name) {
		register()
		registry[name].builtin = true
	}
}

// Custom reports whether a name is that of a user's model, which hides a built-in one of that name.
func Custom(name string) bool { return registry[name] != nil && !registry[name].builtin }

// Builtin returns name, for comparison with the names of built-in models. If a user's model has the name,
// the result is not empty and matches no model.
func Builtin(name string) string {
	if Custom(name) {
		return "(custom)"
	}
	return name
}

// Named returns the model of a name, nil if there is none.
func Named(name string) *Model { return registry[name] }

// Names returns the sorted names of all models.
func Names() []string { return slices.Sorted(maps.Keys(registry)) }

// Missing is the error for a history of a model that is not registered.
func Missing(name string) error {
	return fmt.Errorf("this program does not define the history's model %q: "+
		"check it with a program that imports the model's package and calls assay.Main (see docs/how-to/extend.md)",
		name)
}
