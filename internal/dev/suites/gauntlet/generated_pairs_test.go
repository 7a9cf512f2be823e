//go:build unix

package gauntlet

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/testdata/faulty"
)

// A failure says which requests to the faulty store fail, and how. If it has only a Type, the store is healthy.
type failure struct {
	Type, Op string
	Symptom  faulty.Symptom
	Onset    onset
	Scope    scope
	Keys     keySet
}

// A keySet selects the keys that fail.
type keySet string

const (
	allKeys keySet = ""
	newKeys keySet = ",new-keys" // without an acknowledged write
	fewKeys keySet = ",few-keys"
)

// An onset is the point of each run at which a failure begins.
type onset struct {
	Restart bool // of a node in the failure's scope
	Writes  int
}

func (o onset) String() string {
	switch {
	case o.Restart:
		return "restart"
	case o.Writes > 0:
		return fmt.Sprint(o.Writes, "-writes")
	}
	return "start"
}

// A scope selects the nodes that fail.
type scope string

const (
	oneNode  scope = "one"
	allNodes scope = "all"
)

func (s scope) includes(node int) bool { return s == allNodes || node == 1 }

// A dataType is a workload and its kinds of operation.
type dataType struct {
	name string
	ops  []string
}

// The dimensions of the generated failures.
var (
	dataTypes = []dataType{
		{"register", []string{"read", "write", "delete"}},
		{"cas-register", []string{"read", "write", "delete", "cas"}},
		{"siblings", []string{"read-all", "write", "delete", "add"}},
		{"set", []string{"read-all", "add"}},
		{"append", []string{"read-all", "add"}},
		{"counter", []string{"read", "add"}},
		{"bank", []string{"read-all", "transfer"}},
		{"queue", []string{"enqueue", "dequeue"}},
		{"priority-queue", []string{"enqueue", "dequeue"}},
		{"multiset", []string{"enqueue", "dequeue"}},
		{"stack", []string{"push", "pop"}},
		{"log", []string{"poll", "send"}},
		{"unique-ids", []string{"generate"}},
		{"semaphore", []string{"acquire", "release"}},
		{"max-register", []string{"read", "raise"}},
		{"txn-append", []string{"query", "update"}},
		{"txn-wr", []string{"query", "update"}},
	}
	symptoms = []faulty.Symptom{faulty.Hang, faulty.Error, faulty.Panic, faulty.Ignored, faulty.Lost}
	// An ordinary run makes about 300 writes, so only probes and aimed runs reach the last onset.
	onsets = []onset{{}, {Restart: true}, {Writes: 200}, {Writes: 500}}
	scopes = []scope{oneNode, allNodes}
)

func isReadOnly(op string) bool { return op == "query" || faulty.Step{Op: op}.Reads() }

// A combination is a failure and the front end that must not pass it.
type combination struct {
	failure
	frontEnd string
}

func (c combination) String() string {
	return fmt.Sprintf("%s.%s,%s,%s,%s%s,%s", c.Type, c.Op, c.Symptom, c.Onset, c.Scope, c.Keys, c.frontEnd)
}

// pairs returns each two values of a combination. No two dimensions have a value in common.
func (c combination) pairs() (all [][2]string) {
	values := []string{c.Type + "." + c.Op, string(c.Symptom), c.Onset.String(), string(c.Scope), c.frontEnd}
	for i, a := range values {
		for _, b := range values[:i] {
			all = append(all, [2]string{a, b})
		}
	}
	return all
}

// combinations returns the product of all dimensions.
func combinations(types []dataType, frontEnds []string) (all []combination) {
	for _, t := range types {
		for _, op := range t.ops {
			for _, f := range failuresOf(t.name, op) {
				for _, frontEnd := range frontEnds {
					all = append(all, combination{f, frontEnd})
				}
			}
		}
	}
	return all
}

func failuresOf(dataType, op string) (all []failure) {
	for _, symptom := range symptoms {
		if symptom == faulty.Lost && isReadOnly(op) {
			continue // It has no effect to lose.
		}
		for _, onset := range onsets {
			for _, scope := range scopes {
				all = append(all, failure{dataType, op, symptom, onset, scope, allKeys})
			}
		}
	}
	return all
}

// allPairs selects combinations until they have every pair of values. Those that add the most pairs come first, so a
// prefix is a varied sample.
func allPairs(all []combination, seed uint64) (selected []combination) {
	order := rand.New(rand.NewPCG(seed, 0)).Perm(len(all))
	covered := map[[2]string]bool{}
	for gain := len(all[0].pairs()); gain > 0; gain-- {
		for _, i := range order {
			added := slices.DeleteFunc(all[i].pairs(), func(p [2]string) bool { return covered[p] })
			if len(added) < gain {
				continue
			}

			selected = append(selected, all[i])
			for _, p := range added {
				covered[p] = true
			}
		}
	}
	return selected
}

func TestAllPairsAreSelected(t *testing.T) {
	pairsOf := func(list []combination) map[[2]string]bool {
		pairs := map[[2]string]bool{}
		for _, c := range list {
			for _, p := range c.pairs() {
				pairs[p] = true
			}
		}
		return pairs
	}

	all := combinations(dataTypes, campaigns)
	selected := allPairs(all, *pairsSeed)
	require.Equal(t, pairsOf(all), pairsOf(selected))
	require.Less(t, len(selected), len(all)/10)
}
