package story

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

// A counterexample is minimal, so it omits what a checker does not need. A reader needs more: a value that is lost or
// returns has often met a delete or a restart.

// losesOrRevives reports whether a result is about a value that was lost, or that came back.
func losesOrRevives(r *checkers.Result) bool {
	return r.Lost > 0 || slices.Contains(
		[]checkers.Claim{checkers.NoLostWrites, checkers.NoComebacks, checkers.NoResurrections}, r.Claim)
}

// withLastDelete adds the last delete that can have removed a register's value to the operations of its violation,
// if the register was then found absent. The operations are in call order.
func withLastDelete(run *rundir.Run, r *checkers.Result, ops []int) []int {
	h := run.History
	if len(ops) == 0 || !losesOrRevives(r) || checkers.SeveralValues(h) {
		return ops
	}

	last := &h.Ops[ops[len(ops)-1]]
	absentAt := history.Never
	if last.F == history.Read && last.Out == history.Nil {
		absentAt = last.Return
	} else if !ShowsAtEnd(r) || !endsAbsent(run, r.Key) {
		return ops
	}

	for i := len(h.Ops) - 1; i >= 0; i-- {
		o := &h.Ops[i]
		if o.Key != r.Key || o.F != history.Delete || o.Outcome == history.Fail || o.Call > absentAt {
			continue
		}
		if slices.Contains(ops, i) {
			return ops
		}
		return slices.Sorted(slices.Values(append(slices.Clone(ops), i))) // A history is in call order too.
	}
	return ops
}

// endsAbsent reports whether some replica or final read lacks a key.
func endsAbsent(run *rundir.Run, key int32) bool {
	if run.Replicas == nil {
		return false
	}
	return slices.ContainsFunc(slices.Concat(run.Replicas.States, run.Replicas.Reads), func(row []harness.Replica) bool {
		return int(key) < len(row) && !row[key].Elsewhere && !row[key].Unanswered && !row[key].Present
	})
}

// restartsDuring returns the restarts that bear on a lost or returning value: for each node, the first one after the
// step that wrote or removed it, and before the violation showed.
func restartsDuring(run *rundir.Run, r *checkers.Result, ops []int) (restarts []*history.Fault) {
	h := run.History
	if len(ops) == 0 || !losesOrRevives(r) {
		return nil
	}

	from, to := extent(h, ops)
	if ShowsAtEnd(r) {
		to = history.Never
	}
	for _, i := range ops {
		if o := &h.Ops[i]; !o.F.ReadOnly() {
			from = o.Call
		}
	}

	var restarted []int
	isFirst := func(node int) bool { return !slices.Contains(restarted, node) }
	for i := range h.Faults {
		f := &h.Faults[i]
		if f.End >= from && f.Start <= to && run.Account.Traits(f).Any(harness.Kills) && slices.ContainsFunc(f.Nodes, isFirst) {
			restarts = append(restarts, f)
			restarted = append(restarted, f.Nodes...)
		}
	}
	return restarts
}
