package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// replicaReader reads the local state of the nodes, without clients.
type replicaReader struct {
	*env
	roster *roster

	ownership ownership
}

func (rr *replicaReader) inspectNode(ctx context.Context, node int, keys []string) (row []Replica, err error) {
	err = guard("System.Inspect", func() error {
		row, err = rr.test.System.Inspect(ctx, rr.world, node, keys)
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
			row, err = rr.test.System.Inspect(ctx, rr.world, node, rr.keys()[key:key+1])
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
			row, err = rr.test.System.Inspect(ctx, rr.world, node, keys)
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
	own, err := rr.test.System.Inspect(ctx, rr.world, node, keys)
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
		theirs, err := rr.test.System.Inspect(ctx, rr.world, other, keys)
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
