package violation

import (
	"cmp"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// Suspects returns the positions in a.Planned of the faults that may have caused a broken result, the
// nearest to its counterexample first. It omits faults that never began, or began after the violation.
func Suspects(h *history.History, a *harness.Account, r *checkers.Result) (planned []int) {
	if a == nil {
		return nil
	}
	final := inFinalState(r.Claim)
	times := evidenceTimes(h, a, r)
	scores := map[int]float64{}
	for i, p := range a.Planned {
		at := slices.IndexFunc(h.Faults, func(f history.Fault) bool { return p.ID != nil && f.ID == *p.ID })
		if at < 0 || !final && h.Faults[at].Start > slices.Max(times) {
			continue
		}
		f := &h.Faults[at]
		for _, t := range times {
			scores[i] += 1 / (1 + time.Duration(max(0, f.Start-t, t-min(t, f.End))).Seconds())
		}
		if r.Claim == checkers.NoLostWrites && f.End < slices.Min(times) { // it was over before the write
			scores[i] /= 2
		}
		if p.Leader != nil { // decides among simultaneous faults
			scores[i] *= 1.5
		}
		if p.Idle || !f.Effect.OK {
			scores[i] /= 4
		}
		planned = append(planned, i)
	}
	slices.SortStableFunc(planned, func(i, j int) int { return cmp.Compare(scores[j], scores[i]) })
	return planned
}

// FaultKinds returns the kinds of the faults that began before a violation, sorted. The account may be nil.
func FaultKinds(h *history.History, a *harness.Account, r *checkers.Result) (kinds []string) {
	end := slices.Max(evidenceTimes(h, a, r))
	for _, f := range h.Faults {
		if f.Start <= end || inFinalState(r.Claim) {
			kinds = append(kinds, f.Kind)
		}
	}

	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// inFinalState reports whether a claim is about the final state, which may show the effect of any fault, such as the
// loss of an earlier write.
func inFinalState(c checkers.Claim) bool {
	return c == checkers.NoLostWrites || c == checkers.Converges || c == checkers.ConvergesWhenRead
}

// evidenceTimes returns when the events of a counterexample ended, or else when the history did.
func evidenceTimes(h *history.History, a *harness.Account, r *checkers.Result) (times []int64) {
	switch m := Locate(h, a, r); m.Evidence {
	case None:
		return []int64{h.End()}
	case Crash, Watched:
		return []int64{m.At}
	}
	for _, i := range Ops(h, r) {
		times = append(times, LastEvent(&h.Ops[i]))
	}
	return times
}
