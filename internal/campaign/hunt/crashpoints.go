package hunt

import (
	"context"
	"errors"
	"slices"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/crashpoints"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// This file gives crash points their share of a hunt of servers; see package crashpoints. Each block of runs
// has its own explorer, which takes a step before some of the runs.

// crashPointsName selects crash points in a list of scenarios.
const crashPointsName = "crash-points"

const (
	// crashPeriod is the number of runs from one step to the next.
	crashPeriod = 3
	// crashBudget is the mean budget of a step, which gives crash points about a fifth of the time.
	crashBudget = 10
)

// namesCrashPoints reports whether the list of scenarios has crash points, and whether it has nothing else.
func (s *Search) namesCrashPoints() (named, alone bool) {
	names, _ := textfmt.Names(s.Scenarios) // Config.scenarios reports the error
	named = slices.Contains(names, crashPointsName)
	return named, named && len(slices.Compact(names)) == 1
}

// checkCrashPoints returns an error if crash points are named and cannot be tested.
func (h *hunter) checkCrashPoints() error {
	const prefix = "the scenario " + crashPointsName + " does not apply: "
	switch named, _ := h.namesCrashPoints(); {
	case !named:
	case !h.plan.Main().StoresFiles:
		return errors.New(prefix + "no node has a data directory")
	case h.crashSources(0, false) == nil:
		return errors.New(prefix + "it needs the fault kill or power, and a claim that is promised under it")
	}
	return nil
}

// crashSteps lets an explorer take its steps in the order of their runs, on any worker.
type crashSteps struct {
	h        *hunter
	explorer crashpoints.Explorer
	previous chan struct{} // closed when the latest planned step has ended; nil before the first
	credit   int
	ran      func(*observation) // receives each source run and each failure of the present step
}

// newCrashSteps returns nil if the hunt tests no crash points.
func (h *hunter) newCrashSteps(block int, lacksDeletes bool) *crashSteps {
	named, _ := h.namesCrashPoints()
	if !h.world.Compiled || !h.plan.Main().StoresFiles || (h.Scenarios != "" && !named) {
		return nil
	}
	s := &crashSteps{h: h}
	s.explorer = crashpoints.Explorer{Sources: h.crashSources(block, lacksDeletes), Thorough: named, Options: h.Run,
		Run: func(ctx context.Context, spec experiment.Spec, r *crashpoint.Recording) (*trial.Outcome, bool) {
			options := h.Run
			options.CrashPoints = r
			o := h.observeWith(ctx, h.plan.RunOf(h.economize(spec)), options)
			o.planned.Entry = &catalogue.Entry{Name: crashPointsName}
			if r != nil || o.failure != nil { // the coverage counts the others, as states
				s.ran(o)
			}
			return o.Outcome, o.failure != nil
		}}
	s.explorer.Options.Cover = new(instrument.Cover) // the same compiled programs as the runs
	if s.explorer.Sources == nil {
		return nil
	}
	return s
}

// step takes a step. An error of the explorer becomes a run that has failed.
func (s *crashSteps) step(ctx context.Context, budget int) (*crashpoints.Coverage, int) {
	covered, spent, err := s.explorer.Step(ctx, budget)
	if err != nil {
		s.ran(failedToPlan(ctx, s.h.plan.RunOf(s.explorer.Sources[0].Spec), err))
	}
	return covered, spent
}

// before returns try, preceded by a step if it is the turn of one. A run of that step that fails takes the
// place of the run of try. Call it for the runs of a block in order; s may be nil.
func (s *crashSteps) before(number int, try attempt) attempt {
	if s == nil || number%crashPeriod != 1 {
		return try
	}
	previous, ended := s.previous, make(chan struct{})
	s.previous = ended
	return func(ctx context.Context) (o *observation) {
		if previous != nil {
			select {
			case <-previous:
			case <-ctx.Done():
				return nil
			}
		}
		s.ran = func(run *observation) {
			if run.failure != nil {
				o = run
			}
		}
		s.credit += crashBudget
		covered, spent := s.step(ctx, s.credit)
		s.credit -= spent
		close(ended)
		if o == nil {
			o = try(ctx)
		}
		o.crashPoints = covered
		return o
	}
}

func (t *Tally) addCrashPoints(later *crashpoints.Coverage) {
	if later == nil {
		return
	}
	if t.CrashPoints == nil {
		t.CrashPoints = new(crashpoints.Coverage)
	}
	t.CrashPoints.Add(later)
}

// crashPointText returns sentences on the coverage of crash points. It includes the gaps unless they are doubts.
func (r *Report) crashPointText(t *Tally) []string {
	if t.CrashPoints == nil {
		return nil
	}
	sentences := t.CrashPoints.Text()
	doubts := r.crashPointDoubts(t)
	for _, gap := range t.CrashPoints.Gaps() {
		if t.Failures != nil || !slices.Contains(doubts, gap) {
			sentences = append(sentences, "Note: "+gap+".")
		}
	}
	return sentences
}

// crashPointDoubts returns why a hunt is not green. Unless it names crash points, it need not check them all.
func (r *Report) crashPointDoubts(t *Tally) []string {
	switch named, _ := r.namesCrashPoints(); {
	case !named && t.CrashPoints == nil:
		return nil
	case !named:
		return t.CrashPoints.Suspicions()
	case t.CrashPoints == nil || t.CrashPoints.States == 0:
		return []string{"no crash point was tested: no node changed a file under the load, or the hunt was too short"}
	case t.Tested == 0:
		return append(t.CrashPoints.Gaps(), "no run that provided crash points tested enough: "+t.Idle)
	}
	return t.CrashPoints.Gaps()
}
