package story

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/results/rundir"
)

// noOp is the Op of a step that is a fault.
const noOp = -1

// addFaults adds the faults to the operations of a violation. Shrinking has removed those that the violation does not
// need, so each fault of a shrunk run is a step. Of other runs, it describes a few that were near the violation.
func (t *Telling) addFaults(run *rundir.Run, ops []int, most, decimals int) {
	h := run.History
	if run.Test.Small {
		for i := range h.Faults {
			t.faults = append(t.faults, &h.Faults[i])
		}
		t.number(run, t.faults)
		return
	}
	t.faults = restartsDuring(run, t.Result, ops)
	t.number(run, t.faults)

	lastStep := history.Never
	if len(ops) > 0 {
		from, to := extent(h, ops)
		lastStep = to
		var active []*history.Fault
		t.Meanwhile, active = t.inForce(run, from, to, most, decimals)
		t.faults = append(t.faults, active...)
	} else {
		decimals = clockDecimals
	}
	t.addEarlier(run, sceneOf(run, t.Result), lastStep, decimals)
	if t.aboutData() && slices.ContainsFunc(t.faults, func(f *history.Fault) bool { return f.Kind == "power" }) {
		t.Caveat = "Faults are listed by time and node, not as verified causes."
	}
}

// activeAtCrash returns the faults that were active when a node crashed, on any node: it may have needed another one.
func activeAtCrash(run *rundir.Run, r *checkers.Result) (active []*history.Fault) {
	m := violation.Locate(run.History, run.Account, r)
	for i := range run.History.Faults {
		if f := &run.History.Faults[i]; m.Evidence == violation.Crash && f.Start <= m.At && m.At <= f.End {
			active = append(active, f)
		}
	}
	return active
}

// number makes Sequence from the operations and some faults, in the order in which they began.
func (t *Telling) number(run *rundir.Run, faults []*history.Fault) {
	faults = slices.SortedStableFunc(slices.Values(faults), func(a, b *history.Fault) int {
		return cmp.Compare(a.Start, b.Start)
	})
	addFaultsUntil := func(at int64) {
		for ; len(faults) > 0 && faults[0].Start <= at; faults = faults[1:] {
			f := faults[0]
			t.Sequence = append(t.Sequence, Step{
				Op:     noOp,
				When:   Between(f.Start, f.End, clockDecimals),
				Text:   textfmt.Printable(FaultName(f)) + t.effectsOf(run, f),
				Number: len(t.Sequence) + 1,
			})
		}
	}

	t.Sequence = nil
	for i, s := range t.Steps {
		addFaultsUntil(run.History.Ops[s.Op].Call)
		t.Steps[i].Number = len(t.Sequence) + 1
		t.Sequence = append(t.Sequence, t.Steps[i])
	}
	addFaultsUntil(history.Never)
}
