package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// settle polls the replicas until they agree or Test.Settle expires, and records their final states. No client is
// active meanwhile, so this measures convergence without reads.
//
// If the replicas still differ and Test.ReadBack is set, clients read each divergent key at every node, and the
// replicas are polled again. This measures convergence through read repair.
//
// Last of all, clients read back every key that was written.
func (r *run) settle(ctx context.Context, stopped int64) error {
	r.report(PhaseSettle)
	r.failFast.schedule(r.now())
	return r.world.Await(ctx, func(ctx context.Context) (err error) {
		if r.result.Replicas, r.result.Settled, err = r.watch(ctx, stopped); err != nil {
			return err
		}
		inspected := false
		for node, row := range r.result.Replicas {
			inspected = inspected || row != nil && !RoleOf(r.roster.roles, node).NoClients
		}
		if AllGarbled(r.result.Replicas) {
			inspected = false
			r.warn("the replicas are ignored, because none of their values could be parsed: check the local read")
		}
		if inspected && r.test.ReadBack != 0 && r.result.Settled < 0 && r.failFast.cut == "" {
			r.readBack(ctx, r.result.Replicas)
			if r.result.ReadBack, r.result.ReadBackSettled, err = r.watch(ctx, r.now()); err != nil {
				return err
			}
		}
		err = r.finalReads(ctx, stopped, inspected)
		if inspected && !anyPresent(r.result.Replicas) && anyPresent(r.result.FinalReads) {
			r.warn("all replicas appear empty, although clients read values: check the local read")
		}
		return err
	})
}

// anyPresent reports whether some row has a value.
func anyPresent(rows [][]Replica) bool {
	present := func(r Replica) bool { return r.Present && !r.Elsewhere }
	return slices.ContainsFunc(rows, func(row []Replica) bool { return slices.ContainsFunc(row, present) })
}

// watch polls the replicas until they agree, or until Test.Settle has passed since from. It returns their last states
// and the time to converge, which is negative if they did not. Polling continues while replicas agree on an outdated
// value, because a fallback node may still hand off the write. An interrupted wait returns no states, because they are
// not final.
func (r *run) watch(ctx context.Context, from int64) (last [][]Replica, settled time.Duration, err error) {
	end := from + int64(r.test.Settle)
	pause := time.Millisecond
	settled = -1
	for {
		began := r.now()
		replicas, err := r.inspectAll(ctx)
		switch {
		case errors.Is(err, errors.ErrUnsupported):
			return nil, -1, nil
		case ctx.Err() != nil:
			return nil, -1, ctx.Err()
		}
		last = replicas
		r.sampler.add(sampleOf(replicas, r.now()))
		unsettled := -1 // a key that must change before the wait can end
		if err != nil {
			settled = -1
		} else if unsettled = firstDiffering(replicas); unsettled >= 0 {
			settled = -1
		} else if unsettled = firstOutdated(r.rec.History(), replicas); unsettled < 0 {
			return last, time.Duration(r.now() - from), nil
		} else if settled < 0 {
			settled = time.Duration(r.now() - from)
		}
		over := r.test.Zones.timeOfPoll(began, r.now()) >= end || (err != nil && r.othersSettled(ctx, replicas))
		if over || r.failFast.ends(ctx, WaitReplicas, settled >= 0) {
			if err != nil {
				r.warn("some keys could not be read back: %v", err)
			}
			return last, settled, nil
		}
		until := min(end, r.failFast.due)
		for waiting := true; waiting; {
			left := time.Duration(max(0, until-r.now()))
			if err := errors.Join(r.lost(), r.world.Sleep(ctx, min(pause, left))); err != nil {
				return nil, -1, err
			}
			// Keep the resolution within a twentieth of Test.Settle.
			pause = min(pause*3/2, max(r.test.Settle/20, time.Millisecond))
			r.progressNow()
			waiting = unsettled >= 0 && r.now() < until && r.unchanged(ctx, last, unsettled) && r.now() < until
		}
	}
}

// othersSettled reports whether only nodes that are lost for good could not be read, and the other replicas agree on
// current values.
func (r *run) othersSettled(ctx context.Context, replicas [][]Replica) bool {
	lost := r.lostForGood(ctx)
	var others [][]Replica
	for node, row := range replicas {
		if row != nil {
			others = append(others, row)
		} else if !slices.Contains(lost, node) {
			return false
		}
	}
	return others == nil || firstDiffering(others) < 0 && firstOutdated(r.rec.History(), others) < 0
}

// unchanged reports whether all replicas of a key still hold what they held. It is much cheaper
// than reading every key.
func (r *run) unchanged(ctx context.Context, before [][]Replica, key int) bool {
	for _, node := range r.roster.serving() {
		var row []Replica
		err := r.step(ctx, func(ctx context.Context) (err error) {
			row, err = r.test.System.Inspect(ctx, r.world, node, r.test.Workload.Keys[key:key+1])
			return err
		})
		was := &before[node][key]
		if err != nil || len(row) != 1 || !row[0].Agrees(was) {
			return false
		}
		if row[0].Elsewhere != was.Elsewhere && !r.ownership.inferred.Load() {
			return false
		}
	}
	return true
}

// firstOutdated returns the first register whose replicas agree on a value that an acknowledged change has replaced, or
// -1. It takes O(operations).
func firstOutdated(h *history.History, replicas [][]Replica) int {
	type register struct {
		held     *Replica
		since    int64 // when the last change that stored the held value ended
		replaced int64 // when the last acknowledged change began
	}
	keys := make([]register, len(replicas[0]))
	for key := range keys {
		keys[key] = register{since: -1, replaced: -1}
		i := slices.IndexFunc(replicas, func(row []Replica) bool { return !row[key].Elsewhere })
		if i >= 0 && replicas[i][key].Values == nil {
			keys[key].held = &replicas[i][key]
		}
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		k := &keys[op.Key]
		if k.held == nil || op.Outcome == history.Fail || op.F != history.Write && op.F != history.CAS && op.F != history.Delete {
			continue
		}
		end := history.Never
		if op.Outcome == history.OK {
			end, k.replaced = op.Return, max(k.replaced, op.Call)
		}
		if left := leftBy(op); left == k.held.Value && k.held.Present || left == history.Nil && !k.held.Present {
			k.since = max(k.since, end)
		}
	}
	return slices.IndexFunc(keys, func(k register) bool { return k.replaced > k.since && (k.since >= 0 || !k.held.Present) })
}

// readBack reads the divergent keys through a client of each node. The reads are not recorded, because only their
// effect on the replicas matters.
func (r *run) readBack(ctx context.Context, replicas [][]Replica) {
	var failed error
	for _, node := range r.roster.serving() {
		s := slot{node: node}
		if err := r.openClient(ctx, &s); err != nil {
			failed = errors.Join(failed, err)
			continue
		}
		for key := range r.test.Workload.Keys {
			if agreeOn(replicas, key) {
				continue
			}
			if _, err := r.readKey(ctx, &s, r.test.ReadBack, int32(key)); err != nil {
				failed = errors.Join(failed, fmt.Errorf("reading back at node %d: %w", node, err))
				break // further reads at this node would probably fail too
			}
		}
		r.closeClient(&s)
		r.progressNow()
	}
	if failed != nil {
		r.warn("some keys could not be read back: %v", failed)
	}
}

// inspectAll reads the replicas of all members. The row of an unreadable node is nil. For a node that is not a member
// or serves no clients, every key is Elsewhere.
func (r *run) inspectAll(ctx context.Context) ([][]Replica, error) {
	inspect := r.inspector()
	// A client may need a new connection and a request for each key.
	limit := r.opts.FaultTimeout + time.Duration(2*len(r.test.Workload.Keys))*r.test.Zones.clientRoundTrip()
	return r.readAll(r.test.Workload.Keys, func(node int) (row []Replica, err error) {
		err = r.stepWithin(ctx, limit, func(ctx context.Context) (err error) {
			row, err = inspect(ctx, node)
			return err
		})
		return row, err
	})
}

// readAll calls read for each member that serves clients, and returns rows as [run.inspectAll] does.
func (r *run) readAll(keys []string, read func(node int) ([]Replica, error)) ([][]Replica, error) {
	members := r.roster.serving()
	replicas := make([][]Replica, max(r.world.Nodes(), members[len(members)-1]+1))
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
	r.ownership.infer(rows, r.test.Replicas)
	return replicas, errs
}

// firstDiffering returns the first key whose replicas differ, or -1.
func firstDiffering(replicas [][]Replica) int {
	for key := range replicas[0] {
		if !agreeOn(replicas, key) {
			return key
		}
	}
	return -1
}

// agreeOn reports whether all replicas of a key that were read hold the same values.
func agreeOn(replicas [][]Replica, key int) bool {
	var first *Replica
	for _, row := range replicas {
		if row == nil || row[key].Elsewhere {
			continue
		}
		if first == nil {
			first = &row[key]
		} else if !row[key].Agrees(first) {
			return false
		}
	}
	return true
}
