package harness

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// unusedSample is the number of unused keys that are read from a simulated program.
const unusedSample = 16

// inspector returns a function that reads a node's replicas of all keys.
//
// A workload has many unused keys, and a simulated program needs one request per key, so only a sample of them is read.
// If the node holds none of the sample, the others count as absent too. The same applies to distant clients.
func (rr *replicaReader) inspector() func(ctx context.Context, node int) ([]Replica, error) {
	keys := rr.keys()
	read := func(ctx context.Context, node int, keys []string) ([]Replica, error) {
		return rr.test.System.Inspect(ctx, rr.world, node, keys)
	}
	costly := rr.world.Cooperative() || rr.test.Zones.clientRoundTrip() > 0
	if _, instant := rr.world.(Observed); instant || !costly {
		return func(ctx context.Context, node int) ([]Replica, error) { return read(ctx, node, keys) }
	}
	used := namedKeys(rr.rec.History(), len(keys))
	return func(ctx context.Context, node int) ([]Replica, error) {
		return readSampled(keys, used, func(keys []string) ([]Replica, error) { return read(ctx, node, keys) })
	}
}

// namedKeys reports for each of n keys whether an operation names it, whatever its outcome.
func namedKeys(h *history.History, n int) []bool {
	named := make([]bool, n)
	name := func(key int32) {
		if key >= 0 && int(key) < n {
			named[key] = true
		}
	}
	for i := range h.Ops {
		name(h.Ops[i].Key)
	}
	for _, txn := range h.Txns {
		for _, m := range txn {
			name(m.Key)
		}
	}
	return named
}

// readSampled reads the used keys and an even sample of the others. If a key of the sample is present,
// it reads all keys.
func readSampled(keys []string, used []bool, read func([]string) ([]Replica, error)) ([]Replica, error) {
	var chosen, unused []int
	for key, used := range used {
		if used {
			chosen = append(chosen, key)
		} else {
			unused = append(unused, key)
		}
	}
	if len(unused) <= 2*unusedSample {
		return read(keys)
	}
	for i := range unusedSample {
		chosen = append(chosen, unused[i*(len(unused)-1)/(unusedSample-1)])
	}
	slices.Sort(chosen)
	names := make([]string, len(chosen))
	for i, key := range chosen {
		names[i] = keys[key]
	}
	held, err := read(names)
	if err != nil {
		return nil, err
	}
	if len(held) != len(names) {
		return read(keys) // the caller reports the wrong number
	}
	row := slices.Repeat([]Replica{{Value: history.Nil}}, len(keys))
	for i, key := range chosen {
		if row[key] = held[i]; held[i].Present && !used[key] {
			return read(keys)
		}
	}
	return row, nil
}
