package trial

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/save"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// LastHealed returns the fault that was healed last. It returns nil if there was no fault during the load, or if one
// was never healed.
func LastHealed(h *history.History) (last *history.Fault) {
	for i := range h.Faults {
		if f := &h.Faults[i]; last == nil || f.End >= last.End {
			last = f
		}
	}
	if last == nil || last.End <= 0 || last.End == history.Never {
		return nil
	}
	return last
}

// agreementOf measures how long the replicas took to agree after the last fault. It returns nil unless they were
// sampled while the clients ran: the comparisons at the end would measure only the length of the recovery phase.
func agreementOf(run *harness.Result) *rundir.Agreement {
	last := LastHealed(run.History)
	if last == nil || len(run.Samples) == 0 || run.Samples[0].At >= run.History.End() {
		return nil
	}

	a := &rundir.Agreement{Fault: last.Kind}
	var after []harness.Sample
	for _, s := range run.Samples {
		a.MostKeys = max(a.MostKeys, s.Differ)
		if s.At-int64(s.Took) >= last.End && s.Complete() {
			after = append(after, s)
		}
	}
	if after == nil {
		return nil
	}

	// Under load some write is nearly always in progress. The replicas have therefore caught up once each key that
	// differed in the first sample has been seen to agree.
	agreed := slices.IndexFunc(after, func(s harness.Sample) bool { return s.Differ == 0 || s.Since > after[0].At })
	final := after[len(after)-1]
	endsApart := run.Replicas != nil && run.Settled < 0 && final.Differ > 0
	if agreed < 0 || endsApart {
		a.After = time.Duration(final.At - last.End)
		a.KeysLeft = final.Differ
		return a
	}

	differed := last.End
	if agreed > 0 {
		differed = after[agreed-1].At - int64(after[agreed-1].Took)
	}
	a.Agreed = true
	a.After = time.Duration(after[agreed].At - last.End)
	a.Resolution = time.Duration(after[agreed].At - differed)
	return a
}

// Agreement returns how long the replicas took to agree after the last fault, or nil if that was not measured.
func (o *Outcome) Agreement() *rundir.Agreement {
	if o.report.Verdicts == nil {
		return nil
	}
	return o.report.Verdicts.Agreement
}

// AddAgreement takes that measurement from a replay that was equal to the run until its last fault was healed, and
// saves it if dir is not nil.
func (o *Outcome) AddAgreement(dir *results.Dir, replay *Outcome) error {
	a := replay.Agreement()
	if a == nil {
		return nil
	}

	a.Replayed = true
	o.report.Verdicts.Agreement = a
	if dir == nil {
		return nil
	}
	if err := dir.WriteVerdicts(*o.report.Verdicts); err != nil {
		return err
	}
	return save.Page(dir, &o.report)
}
