package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// replicaReader reads the local state of the nodes, without clients.
type replicaReader struct {
	*env
	roster *roster

	ownership ownership
}

func (rr *replicaReader) inspect(ctx context.Context, node int, keys []string) ([]Replica, error) {
	return rr.test.System.Inspect(WithDataType(ctx, rr.test.Workload.Type), rr.world, node, keys)
}

func (rr *replicaReader) inspectNode(ctx context.Context, node int, keys []string) (row []Replica, err error) {
	err = guard("System.Inspect", func() error {
		row, err = rr.inspect(ctx, node, keys)
		return err
	})
	return row, err
}

// inspectAll reads the replicas of all members. The row of an unreadable node is nil. For a node that is not a member
// or serves no clients, every key is Elsewhere.
func (rr *replicaReader) inspectAll(ctx context.Context) ([][]Replica, error) {
	inspect := rr.inspector()
	// A client may need a new connection and a request for each key.
	limit := rr.opts.FaultTimeout + time.Duration(2*len(rr.keys()))*rr.test.Zones.clientRoundTrip()
	return rr.readAll(rr.keys(), func(node int) (row []Replica, err error) {
		err = rr.stepWithin(ctx, limit, func(ctx context.Context) (err error) {
			row, err = inspect(ctx, node)
			return err
		})
		return row, err
	})
}

// readAll calls read for each member that serves clients, and returns rows as [replicaReader.inspectAll] does.
func (rr *replicaReader) readAll(keys []string, read func(node int) ([]Replica, error)) ([][]Replica, error) {
	members := rr.roster.serving()
	replicas := make([][]Replica, max(rr.world.Nodes(), members[len(members)-1]+1))
	var errs error
	for node := range replicas {
		if !slices.Contains(members, node) {
			replicas[node] = slices.Repeat([]Replica{{Elsewhere: true}}, len(keys))
			continue
		}
		row, err := read(node)
		replicas[node] = row
		if err == nil && len(replicas[node]) != len(keys) {
			err = fmt.Errorf("System.Inspect returned %d replicas for %d keys", len(replicas[node]), len(keys))
		}
		if err != nil {
			replicas[node] = nil
			errs = errors.Join(errs, fmt.Errorf("inspect node %d: %w", node, err))
		}
	}
	rows := make([][]Replica, len(members))
	for i, node := range members {
		rows[i] = replicas[node]
	}
	rr.ownership.infer(rows, rr.test.Replicas)
	return replicas, errs
}

// unchanged reports whether all replicas of a key still hold what they held. It is much cheaper
// than reading every key.
func (rr *replicaReader) unchanged(ctx context.Context, before [][]Replica, key int) bool {
	for _, node := range rr.roster.serving() {
		var row []Replica
		err := rr.step(ctx, func(ctx context.Context) (err error) {
			row, err = rr.inspect(ctx, node, rr.keys()[key:key+1])
			return err
		})
		was := &before[node][key]
		if err != nil || len(row) != 1 || !row[0].Agrees(was) {
			return false
		}
		if row[0].Elsewhere != was.Elsewhere && !rr.ownership.inferred.Load() {
			return false
		}
	}
	return true
}

// unsettledKeys returns the keys whose replicas differ. If a member cannot be read, it returns all keys.
func (rr *replicaReader) unsettledKeys(ctx context.Context, keys []string) (differing []string, err error) {
	if len(keys) == 0 {
		return nil, nil
	}
	replicas, err := rr.readAll(keys, func(node int) (row []Replica, err error) {
		err = rr.step(ctx, func(ctx context.Context) (err error) {
			row, err = rr.inspect(ctx, node, keys)
			return err
		})
		return row, err
	})
	for i, key := range keys {
		if err != nil || !agreeOn(replicas, i) {
			differing = append(differing, key)
		}
	}
	return differing, err
}

// held describes how many keys a new node holds. It returns "" if the node holds none, although another replica has a
// value for one of its keys.
func (rr *replicaReader) held(ctx context.Context, node int) (string, error) {
	keys := rr.keys()
	own, err := rr.inspect(ctx, node, keys)
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		return "cannot tell what it holds", nil
	case err != nil:
		return "", err
	}
	has := func(x Replica) bool { return x.Present && !x.Elsewhere }
	count := 0
	for _, x := range own {
		if has(x) {
			count++
		}
	}
	if count > 0 {
		return fmt.Sprintf("holds %d keys", count), nil
	}
	for _, other := range rr.roster.serving() {
		theirs, err := rr.inspect(ctx, other, keys)
		if err != nil {
			continue // it may be down
		}
		for i := range min(len(own), len(theirs)) {
			if has(theirs[i]) && !own[i].Elsewhere {
				return "", nil
			}
		}
	}
	return "holds nothing, as nobody holds any of its keys", nil
}

// unusedSample is the number of unused keys that are read from a simulated program.
const unusedSample = 16

// inspector returns a function that reads a node's replicas of all keys.
//
// A workload has many unused keys, and a simulated program needs one request per key, so only a sample of them is read.
// If the node holds none of the sample, the others count as absent too. The same applies to distant clients.
func (rr *replicaReader) inspector() func(ctx context.Context, node int) ([]Replica, error) {
	keys := rr.keys()
	costly := rr.world.Cooperative() || rr.test.Zones.clientRoundTrip() > 0
	if _, instant := rr.world.(Observed); instant || !costly {
		return func(ctx context.Context, node int) ([]Replica, error) { return rr.inspect(ctx, node, keys) }
	}
	used := namedKeys(rr.rec.History(), len(keys))
	return func(ctx context.Context, node int) ([]Replica, error) {
		return readSampled(keys, used, func(keys []string) ([]Replica, error) { return rr.inspect(ctx, node, keys) })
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

// ownership infers which nodes are not replicas of a key, for a system that does not report it; see [Test.Replicas].
type ownership struct {
	reported atomic.Bool // the system has set Replica.Elsewhere
	inferred atomic.Bool // the latest reading had more members than replicas, and reported is false
}

// infer marks a key as Elsewhere at the members that lack it, if n others may hold it. The row of an unread member is
// nil. A key that too few members hold stays unmarked, so its replicas differ.
func (o *ownership) infer(members [][]Replica, n int) {
	if n == 0 {
		return
	}
	var read [][]Replica
	for _, row := range members {
		if row != nil {
			read = append(read, row)
		}
		if slices.ContainsFunc(row, func(r Replica) bool { return r.Elsewhere }) {
			o.reported.Store(true)
		}
	}
	applies := len(members) > n && read != nil && !o.reported.Load()
	o.inferred.Store(applies)
	if !applies {
		return
	}
	unread := len(members) - len(read)
	for key := range read[0] {
		holders := 0
		for _, row := range read {
			if row[key].Present {
				holders++
			}
		}
		if holders == 0 || holders+unread < n {
			continue
		}
		for _, row := range read {
			row[key].Elsewhere = !row[key].Present
		}
	}
}
