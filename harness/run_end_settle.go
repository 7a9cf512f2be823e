package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// settler waits for the replicas to converge after the load, and reads the final states.
type settler struct {
	*env
	roster   *roster
	replicas *replicaReader
	crashes  *crashLog
	progress *progress
	sampler  *sampler
	conns    *connector
	reader   *finalReader
	failFast *failFast

	result *Result // receives the final states
}

// settle polls the replicas until they agree or Test.Settle expires, and records their final states. No client is
// active meanwhile, so this measures convergence without reads.
//
// If the replicas still differ and Test.ReadBack is set, clients read each divergent key at every node, and the
// replicas are polled again. This measures convergence through read repair.
//
// Last of all, clients read back every key that was written.
func (se *settler) settle(ctx context.Context, stopped int64) error {
	se.progress.report(PhaseSettle)
	se.failFast.schedule(se.now())
	return se.world.Await(ctx, func(ctx context.Context) (err error) {
		if se.result.Replicas, se.result.Settled, err = se.watch(ctx, stopped); err != nil {
			return err
		}
		inspected := false
		for node, row := range se.result.Replicas {
			inspected = inspected || row != nil && !RoleOf(se.roster.roles, node).NoClients
		}
		if AllGarbled(se.result.Replicas) {
			inspected = false
			se.warn("the replicas are ignored, because none of their values could be parsed: check the local read")
		}
		if inspected && se.test.ReadBack != 0 && se.result.Settled < 0 && se.failFast.cut == "" {
			se.readBack(ctx, se.result.Replicas)
			if se.result.ReadBack, se.result.ReadBackSettled, err = se.watch(ctx, se.now()); err != nil {
				return err
			}
		}
		err = se.finalReads(ctx, stopped, inspected)
		if inspected && !anyPresent(se.result.Replicas) && anyPresent(se.result.FinalReads) {
			se.warn("all replicas appear empty, although clients read values: check the local read")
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
func (se *settler) watch(ctx context.Context, from int64) (last [][]Replica, settled time.Duration, err error) {
	end := from + int64(se.test.Settle)
	pause := time.Millisecond
	settled = -1
	for {
		began := se.now()
		replicas, err := se.replicas.inspectAll(ctx)
		switch {
		case errors.Is(err, errors.ErrUnsupported):
			return nil, -1, nil
		case ctx.Err() != nil:
			return nil, -1, ctx.Err()
		}
		last = replicas
		se.sampler.add(compare(se.keys(), replicas, se.now()))
		unsettled := -1 // a key that must change before the wait can end
		if err != nil {
			settled = -1
		} else if unsettled = firstDiffering(replicas); unsettled >= 0 {
			settled = -1
		} else if unsettled = firstOutdated(se.rec.History(), replicas); unsettled < 0 {
			return last, time.Duration(se.now() - from), nil
		} else if settled < 0 {
			settled = time.Duration(se.now() - from)
		}
		over := se.test.Zones.timeOfPoll(began, se.now()) >= end || (err != nil && se.othersSettled(ctx, replicas))
		over = over || se.failFast.skips(WaitReplicas) || (settled >= 0 && se.failFast.skips(WaitReads))
		if over || se.failFast.ends(ctx, WaitReplicas, settled >= 0) {
			if err != nil {
				se.warn("some keys could not be read back: %v", err)
				se.inspectError, _, _ = strings.Cut(se.errorText(err), "\n") // that of the first node
			}
			return last, settled, nil
		}
		until := min(end, se.failFast.due)
		for waiting := true; waiting; {
			left := time.Duration(max(0, until-se.now()))
			if err := errors.Join(se.lost(), se.world.Sleep(ctx, min(pause, left))); err != nil {
				return nil, -1, err
			}
			// Keep the resolution within a twentieth of Test.Settle.
			pause = min(pause*3/2, max(se.test.Settle/20, time.Millisecond))
			se.progress.reportIfDue()
			waiting = unsettled >= 0 && se.now() < until &&
				se.replicas.unchanged(ctx, last, unsettled) && se.now() < until
		}
	}
}

// othersSettled reports whether only nodes that are lost for good could not be read, and the other replicas agree on
// current values.
func (se *settler) othersSettled(ctx context.Context, replicas [][]Replica) bool {
	lost := se.crashes.lostForGood(ctx)
	var others [][]Replica
	for node, row := range replicas {
		if row != nil {
			others = append(others, row)
		} else if !slices.Contains(lost, node) {
			return false
		}
	}
	return others == nil || firstDiffering(others) < 0 && firstOutdated(se.rec.History(), others) < 0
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
		if op.Acknowledged() {
			k.replaced = max(k.replaced, op.Call)
		}
		if left := leftBy(op); left == k.held.Value && k.held.Present || left == history.Nil && !k.held.Present {
			k.since = max(k.since, op.End())
		}
	}
	return slices.IndexFunc(keys, func(k register) bool { return k.replaced > k.since && (k.since >= 0 || !k.held.Present) })
}

// readBack reads the divergent keys through a client of each node. The reads are not recorded, because only their
// effect on the replicas matters.
func (se *settler) readBack(ctx context.Context, replicas [][]Replica) {
	var failed error
	for _, node := range se.roster.serving() {
		s := slot{node: node}
		if err := se.conns.open(ctx, &s); err != nil {
			failed = errors.Join(failed, err)
			continue
		}
		for key := range se.keys() {
			if agreeOn(replicas, key) {
				continue
			}
			if _, err := se.conns.readKey(ctx, &s, se.test.ReadBack, int32(key)); err != nil {
				failed = errors.Join(failed, fmt.Errorf("reading back at node %d: %w", node, err))
				break // further reads at this node would probably fail too
			}
		}
		s.closeClient()
		se.progress.reportIfDue()
	}
	if failed != nil {
		se.warn("some keys could not be read back: %v", failed)
	}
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

// leastGrace is the shortest wait of a run that has failed. Most systems need no more, so their other claims are
// still decided.
const leastGrace = 2 * time.Second

// failFast ends the waits of a run that is certain to fail; see [Options.Failed]. It looks for a violation at most
// once in the recovery phase and once after it, and only if a wait outlasts a grace period.
type failFast struct {
	*env
	stopping *stopping
	reader   *finalReader

	due int64 // the time of the next check; history.Never if none is scheduled
	cut Wait  // the first wait that was ended
	// skipped is the first wait of Test.Unjudged whose condition was not met.
	skipped Wait
	// reads are the final reads that show the violation, or nil if it was certain without them.
	reads [][]Replica
}

// schedule plans the check for a wait that begins at the time from.
func (f *failFast) schedule(from int64) {
	if f.opts.Failed != nil {
		f.due = from + int64(max(leastGrace, f.test.length()/5))
	}
}

// pause shortens a pause so that it ends when the check is due.
func (f *failFast) pause(d time.Duration) time.Duration {
	return min(d, max(time.Duration(f.due-f.now()), 0))
}

// ends reports whether an unfinished wait should end now. mayRead allows reading the keys through clients, which
// could repair replicas that differ.
func (f *failFast) ends(ctx context.Context, w Wait, mayRead bool) bool {
	if f.cut == "" && f.now() >= f.due {
		f.due = history.Never
		if f.failed(ctx, w, mayRead) {
			f.cut = w
		}
	}
	return f.cut != ""
}

// skips reports whether an unfinished wait may end because no claim needs it.
func (f *failFast) skips(w Wait) bool {
	if f.test.judges(w) {
		return false
	}
	f.skipped = cmp.Or(f.skipped, w)
	return true
}

func (t *Test) judges(w Wait) bool { return !slices.Contains(t.Unjudged, w) }

func (f *failFast) failed(ctx context.Context, w Wait, mayRead bool) bool {
	recorded := f.rec.History
	if w == WaitRecovery { // the clients are still running
		recorded = f.rec.SoFar
	}
	h := recorded()
	if f.opts.Failed(h, nil, f.stopping.crashedInexcusably(ctx)) {
		return true
	}
	if !mayRead {
		return false
	}
	attempt := f.reader.begin(false)
	reads := attempt.once(ctx)
	if reads == nil || !f.opts.Failed(h, reads, false) {
		return false
	}
	f.reads = reads
	attempt.keepTimes()
	return true
}
