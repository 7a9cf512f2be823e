//go:build unix

package gauntlet

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// A dataType is a workload, the protocol that carries it, and its kinds of operation.
type dataType struct {
	protocol behavior.Protocol
	name     string
	ops      []string
}

func (d dataType) id() string { return string(d.protocol) + "-" + d.name }

// serverTypes are the types that a subject file can describe for the simulator.
var serverTypes = []dataType{
	{behavior.HTTP, "register", []string{"read", "write", "delete"}},
	{behavior.HTTP, "cas-register", []string{"read", "write", "delete", "cas"}},
	{behavior.HTTP, "siblings", []string{"read", "write", "delete"}},
	{behavior.HTTP, "set", []string{"read-all", "add"}},
	{behavior.HTTP, "counter", []string{"read", "add"}},
	{behavior.Redis, "register", []string{"read", "write", "delete"}},
	{behavior.Redis, "set", []string{"read-all", "add"}},
	{behavior.Redis, "append", []string{"read-all", "add"}},
	{behavior.Redis, "counter", []string{"read", "add"}},
	{behavior.Redis, "queue", []string{"add", "dequeue"}},
	{behavior.Redis, "stack", []string{"add", "pop"}},
	{behavior.Redis, "unique-ids", []string{"generate"}},
	{behavior.Redis, "txn-append", []string{"query", "update"}},
	{behavior.Redis, "txn-wr", []string{"query", "update"}},
}

// inProcessTypes need a client in Go.
var inProcessTypes = []dataType{
	{"", "bank", []string{"read-all", "transfer"}},
	{"", "priority-queue", []string{"enqueue", "dequeue"}},
	{"", "multiset", []string{"enqueue", "dequeue"}},
	{"", "log", []string{"poll", "send"}},
	{"", "semaphore", []string{"acquire", "release"}},
	{"", "max-register", []string{"read", "raise"}},
}

// The other dimensions.
var (
	campaigns = []string{"Test", "matrix", "nightly"}
	symptoms  = texts(store.Hang, store.Error, store.Panic, store.Ignored, store.Lost)
	scopes    = texts(behavior.OneNode, behavior.AllNodes)

	commonOnsets = texts(behavior.Start, behavior.Restart, behavior.SomeWrites, behavior.ManyWrites)
	valueOnsets  = texts(behavior.EmptyValue, behavior.BinaryValue, behavior.LargeValue)
	serverOnsets = slices.Concat(commonOnsets, valueOnsets, texts(behavior.TornWrite))
)

func texts[T ~string](values ...T) (all []string) {
	for _, v := range values {
		all = append(all, string(v))
	}
	return all
}

// A combination is a store and the front end that tests it.
type combination struct {
	variant
	frontEnd string
}

func (c combination) String() string { return c.variant.String() + "," + c.frontEnd }

// correctStores returns servers that have all pairs of habits, data types and front ends.
func correctStores(seed uint64) (all []combination) {
	var types []string
	for _, d := range serverTypes {
		types = append(types, d.id())
	}

	s := space{slices.Concat([][]string{types, campaigns}, habitDimensions()), conflict}
	for _, values := range s.allPairs(seed) {
		all = append(all, combination{variantOf(values[0], values), values[1]})
	}
	return all
}

// failingStores returns stores that have all pairs of operations, symptoms, onsets, scopes, front ends and habits.
func failingStores(types []dataType, onsets []string, habits [][]string, seed uint64) (all []combination) {
	var operations []string
	for _, d := range types {
		for _, op := range d.ops {
			operations = append(operations, d.id()+"."+op)
		}
	}

	s := space{slices.Concat([][]string{operations, symptoms, onsets, scopes, campaigns}, habits), conflict}
	for _, values := range s.allPairs(seed) {
		typeID, op, _ := strings.Cut(values[0], ".")
		v := variantOf(typeID, values)
		v.Failure = behavior.Failure{
			Op:      op,
			Symptom: store.Symptom(values[1]),
			Onset:   behavior.Onset(values[2]),
			Scope:   behavior.Scope(values[3]),
		}
		all = append(all, combination{v, values[4]})
	}
	return all
}

func variantOf(typeID string, values []string) variant {
	protocol, name, _ := strings.Cut(typeID, "-")
	return variant{Type: name, Behavior: behavior.Behavior{Protocol: behavior.Protocol(protocol), Habits: habitsAmong(values)}}
}

// preventingHabits has the habits with which a server is never given the value of an onset, or does not store it.
var preventingHabits = map[behavior.Onset][]behavior.Habit{
	behavior.EmptyValue:  {behavior.RefusesEmpty, behavior.EmptyMeansDelete},
	behavior.BinaryValue: {behavior.SmallValues, behavior.RefusesBinary, behavior.SavesAsText},
	behavior.LargeValue:  {behavior.SmallValues},
}

// conflict reports whether the value a of a dimension leaves the value b without a meaning.
func conflict(a, b string) bool {
	habit := behavior.Habit(b)
	if a == string(behavior.OneNode) { // That node is a follower, and must execute requests in order to fail.
		return slices.Contains(passiveFollowers.habits, habit)
	}
	if slices.Contains(preventingHabits[behavior.Onset(a)], habit) {
		return true
	}

	typeID, op, _ := strings.Cut(a, ".")
	protocol, name, _ := strings.Cut(typeID, "-")
	if !slices.ContainsFunc(slices.Concat(serverTypes, inProcessTypes), func(d dataType) bool { return d.id() == typeID }) {
		return false
	}

	switch {
	case b == string(store.Lost):
		return op == "query" || store.Step{Op: op}.Reads() // A read has no effect to lose.
	case slices.Contains(valueOnsets, b):
		return name != "register" // Other workloads write only numbers.
	case slices.Contains(unknownRequests.habits, habit) && op == "delete":
		return true
	case slices.Contains(weakerReads.habits, habit) && (op != "" || name == "cas-register" || name == "siblings"):
		return true // The server's notice of a contradiction, and those workloads, assume fresh reads.
	}
	return !suits(habit, behavior.Protocol(protocol))
}
