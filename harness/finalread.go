package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// lastWrites is what the run keeps of each key to know, at its end, what to look for
// in which way.
type lastWrites struct {
	read  history.F               // the function that the workload reads with; 0: none
	acked map[int32]history.Value // by key: what the latest acknowledged change left or added
}

// note takes an operation that was ok.
func (l *lastWrites) note(op *history.Op) {
	switch {
	case op.F != history.Read && op.F != history.ReadAll:
		l.acked[op.Key] = leftBy(op)
	case l.read == 0:
		l.read = op.F
	}
}

// leftBy returns what a change leaves, or adds.
func leftBy(op *history.Op) history.Value {
	switch op.F {
	case history.CAS:
		return op.Arg2
	case history.Delete:
		return history.Nil
	}
	return op.Arg
}

// shown says that a read saw the latest acknowledged change of a key.
func (l *lastWrites) shown(key int32, seen *Replica) bool {
	last := l.acked[key]
	if seen.Values != nil {
		return slices.Contains(seen.Values, last)
	}
	return seen.Present == (last != history.Nil) && (!seen.Present || seen.Value == last)
}

// moreReads is how many times more a key is read, at every member, whose latest
// change not everybody shows. A weak store may ask any one replica, and so miss the
// only one that has it: with three of them, all of these reads do so once in 50,000
// times.
const moreReads = 8

// finalReads has clients read every key that was changed, at every member, where the
// replicas themselves cannot be looked at. Nothing else happens by then. It waits as
// long as the replicas may take to agree, unless the answers agree before that and
// stay the same.
func (r *run) finalReads(ctx context.Context, stopped int64) error {
	if r.last.read == 0 || len(r.last.acked) == 0 {
		return nil
	}
	keys := make([]int32, 0, len(r.last.acked))
	for key := range r.last.acked {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	rows, err := r.steadyReads(ctx, keys, stopped+int64(r.test.Settle))
	if err != nil {
		return err
	}
	r.result.FinalReads = rows
	keys = slices.DeleteFunc(keys, func(key int32) bool {
		return !slices.ContainsFunc(rows, func(row []Replica) bool { return row != nil && !r.last.shown(key, &row[key]) })
	})
	for n := 0; n < moreReads && len(keys) > 0; n++ {
		again, _ := r.sweep(ctx, keys)
		for i, row := range again {
			if row != nil && !agree([][]Replica{row, rows[i]}) {
				r.result.FinalReads = append(r.result.FinalReads, row)
			}
		}
	}
	return ctx.Err()
}

// steadyReads reads until all members answer the same, twice, or the time is over. It
// returns the last answers.
func (r *run) steadyReads(ctx context.Context, keys []int32, end int64) (rows [][]Replica, err error) {
	pause := max(r.test.Settle/20, time.Millisecond)
	for {
		before := rows
		var failed error
		if rows, failed = r.sweep(ctx, keys); ctx.Err() != nil {
			return nil, ctx.Err()
		}
		steady := failed == nil && before != nil && agree(rows) && agree([][]Replica{before[0], rows[0]})
		left := time.Duration(end - r.now())
		if steady || left <= 0 {
			if failed != nil {
				r.warn("not every node could be read through at the end: %v", failed)
			}
			return rows, nil
		}
		if err := errors.Join(r.lost(), r.world.Sleep(ctx, min(pause, left))); err != nil {
			return nil, err
		}
		r.progressNow()
	}
}

// sweep reads keys at every member, all members at the same time. A row is nil if its
// member did not answer; keys that were not read are elsewhere.
func (r *run) sweep(ctx context.Context, keys []int32) ([][]Replica, error) {
	members := r.roster.members()
	rows := make([][]Replica, len(members))
	err := r.world.All(ctx, len(members), func(ctx context.Context, i int) error {
		s := slot{node: members[i]}
		if err := r.openClient(ctx, &s); err != nil {
			return err
		}
		defer r.closeClient(&s)
		row := slices.Repeat([]Replica{{Elsewhere: true}}, len(r.test.Workload.Keys))
		for _, key := range keys {
			var err error
			if row[key], err = r.readKey(ctx, s.client, r.last.read, key); err != nil {
				return fmt.Errorf("reading at node %d: %w", s.node, err)
			}
		}
		rows[i] = row
		return nil
	})
	return rows, err
}

// readKey reads one key, within the time limit of an operation.
func (r *run) readKey(ctx context.Context, c Client, f history.F, key int32) (seen Replica, err error) {
	ctx, cancel := r.world.Timeout(ctx, r.test.OpTimeout)
	defer cancel()
	name := r.test.Workload.Keys[key]
	op := history.Op{F: f, Key: key, Arg: history.Nil, Arg2: history.Nil, Out: history.Nil}
	r.steps.Add(1)
	err = guard("Client.Invoke", func() error {
		if all, ok := c.(Lister); ok && f == history.ReadAll {
			list, err := all.InvokeAll(ctx, name, &op)
			if list != nil {
				seen = Replica{Present: true, Values: slices.Clone(list)}
				slices.Sort(seen.Values)
			}
			return err
		}
		err := c.Invoke(ctx, name, &op)
		seen = Replica{Present: op.Out != history.Nil, Value: op.Out}
		return err
	})
	if errors.Is(err, ErrGarbled) {
		return Replica{Present: true, Value: history.Garbage}, nil
	}
	return seen, err
}
