package planner

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// Result is a run that has ended. Outcome and Dir may be nil.
type Result struct {
	// Run, Spec and Entry are set by the planner.
	ledger.Run
	Spec    experiment.Spec
	Entry   *catalogue.Entry
	Outcome *trial.Outcome
	Err     error
	Dir     *results.Dir
	// Elapsed and CPU are optional.
	Elapsed, CPU time.Duration
}

// Discard removes the run's directory.
func (r *Result) Discard() {
	if r.Dir != nil {
		_ = os.RemoveAll(r.Dir.Path()) // a directory that remains is harmless
	}
}

// Series carries out one request, with a ledger of its own.
type Series struct {
	*Planner
	created, entered int
	probes           int  // among those
	cutShort         bool // by Budget.Short
	extended         bool // Budget.Until has added a round
}

// NewSeries enters the obligations of a request, and what its defaults leave out.
func NewSeries(r Request) *Series {
	p := New(new(ledger.Ledger), r)
	OmitFaults(p.Ledger, r.Spec, r.DefaultFaults)
	OmitUnnamedFaults(p.Ledger, r.Spec)
	OmitPromises(p.Ledger, r.Spec)
	return &Series{Planner: p}
}

// Run carries out the series. It calls execute on any goroutine, and each on the caller's, in the order
// of the plan. each returns false to end the series. A run that was stopped, or that the pool drains,
// is entered only if it breaks a further claim; otherwise its directory is removed.
func (s *Series) Run(
	ctx context.Context, pool campaign.Pool,
	execute func(context.Context, Run) Result, each func(Result) (proceed bool),
) {
	proceed := true
	perform := func(ctx context.Context, run Run) Result {
		r := execute(ctx, run)
		r.Spec, r.Entry = run.Spec, run.Entry
		r.Run = run.Classify(ctx, r.Outcome, r.Err, nil)
		return r
	}
	enter := func(r Result, number int) bool {
		r.Number = number
		counts := (proceed && r.Status() != tally.Interrupted) || s.breaksMore(r.Run)
		if !counts {
			r.Discard()
			proceed = false
			return false
		}
		s.entered++
		s.Ledger.Add(r.Run)
		proceed = each(r) && proceed
		return proceed
	}
	s.RunProbe = func(ctx context.Context, run Run) (*trial.Outcome, error) {
		if !proceed {
			return nil, context.Canceled
		}
		r := perform(ctx, run)
		enter(r, s.created)
		s.created++
		s.probes++
		return r.Outcome, r.Err
	}
	pool.Run(ctx, func() campaign.Job {
		run, ok := s.next(ctx)
		if !ok || !proceed { // a probe may have ended the series
			return nil
		}
		number := s.created
		s.created++
		s.Runs = max(s.Runs, s.ordinary)
		return func(ctx context.Context) campaign.Delivery {
			r := perform(ctx, run)
			return func() bool { return enter(r, number) }
		}
	})
	planned := s.created + s.Runs - s.ordinary
	switch {
	case ctx.Err() != nil:
		s.Ledger.Interrupt()
	case !proceed && s.entered < planned && len(s.Ledger.Failures) == 0:
		s.Ledger.Gap("the series ended after %d of %d runs", s.entered, planned)
	}
}

// CutShort reports whether [Budget.Short] kept a run from starting.
func (s *Series) CutShort() bool {
	return s.cutShort && (s.ordinary < s.Runs || s.rounds < s.Rounds || len(s.aimed) > 0)
}

// OrdinaryRuns counts the ordinary runs that were entered.
func (s *Series) OrdinaryRuns() tally.Tally {
	return s.Ledger.Counts[ledger.Series{Scope: s.scope()}].Tally
}

// breaksMore reports whether a run broke a claim that no earlier run has broken.
func (s *Series) breaksMore(r ledger.Run) bool {
	return slices.ContainsFunc(r.Findings, func(f ledger.Finding) bool {
		sameClaim := func(k ledger.Key) bool { return k.Claim == f.Claim }
		return f.Claim != "" && !slices.ContainsFunc(s.Ledger.Failures.Keys(), sameClaim)
	})
}

func (s *Series) next(ctx context.Context) (Run, bool) {
	if s.ordinary < len(s.shares) {
		return s.Ordinary(), true
	}
	if s.Rounds > 0 && s.entered < len(s.shares) { // a subject that cannot start needs no probe
		return Run{}, false
	}
	s.cutShort = s.cutShort || (s.Short && s.created-s.probes >= s.Runs)
	if s.cutShort && !s.Chosen {
		return s.needed()
	}
	hasTime := time.Now().Before(s.Until)
	if hasTime && s.Rounds > 0 && RoundsFor(s.Spec.World, s.ordinary) > s.Rounds {
		s.Rounds++
		s.extended = true
	}
	if s.extended && !hasTime {
		return s.needed()
	}
	if !s.cutShort {
		if run, ok := s.Aimed(ctx); ok {
			return run, true
		}
	}
	if hasTime || s.ordinary < s.Runs {
		return s.Ordinary(), true
	}
	return s.needed()
}

// needed returns a run that may still let the series hold, once all others have ended.
func (s *Series) needed() (Run, bool) {
	switch {
	case s.entered < s.created:
		return Run{}, false
	case s.OrdinaryRuns().Status() == tally.Held:
		return s.Retry(s.Ledger.Unmet())
	case s.ordinary < s.Runs:
		return s.Ordinary(), true
	}
	return Run{}, false
}
