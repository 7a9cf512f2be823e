package planner

import (
	"cmp"
	"context"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Request is what a front end wants tested in one setting and world.
type Request struct {
	// Spec is the first ordinary run, and the base of the aimed runs.
	Spec experiment.Spec
	// Series is where the ordinary runs are counted. The default scope is the spec's setting and world.
	// A request whose series is extra has no obligations.
	Series ledger.Series
	// SeriesName, if not nil, names the series of an ordinary run. A run with fewer faults than the spec is planned only
	// if it has another name, because a name stands for all of its faults.
	SeriesName func(*experiment.Spec) string
	// Stated, if not nil, are the claims whose promises are obligations. The spec's other claims are checked for
	// comparison: they count only if they are promised and decided.
	Stated []checkers.Claim
	// AimAtPromises keeps aimed runs from checking any other claim.
	AimAtPromises bool
	// Scenarios, if not nil, are the only ones in the plan.
	Scenarios []*catalogue.Entry
	// Pinned names the flags whose values the user chose. No run changes them, except that aimed runs choose
	// variants, targets and times within the kinds of a fault list.
	Pinned []string
	// DefaultFaults is the list from which the spec's faults were selected, or "" if the user named them.
	DefaultFaults string
	// AnyFault means that neither the user nor the setting chose faults. Aimed runs may then add those of [related].
	AnyFault bool
	// Continues means that the campaign has already had the first round, and has its own obligations.
	Continues bool
	Budget

	// Execute makes and classifies a run, on any goroutine; see [Run.Classify].
	Execute func(context.Context, Run) Result
	// Each receives the entered runs on the caller's goroutine, simulated ones in the order of their starts. It returns
	// false to end the series.
	Each func(Result) (proceed bool)
	// Guide, if not nil, replaces Execute and Each. It is called on the caller's goroutine as each run starts, so it may
	// use earlier results to renumber the run, or to make another in its place.
	Guide func(*Run) (execute func(context.Context) Result, each func(Result) (proceed bool))
	// Stopped receives the runs that a deadline or an interrupt has ended without a finding. No further run starts
	// then. The default is [Result.Discard].
	Stopped func(*Result)

	sequence *Sequence // see [Sequence.From]
	from     int
}

func (r *Request) noteStopped(run *Result) {
	if r.Stopped == nil {
		run.Discard()
		return
	}
	r.Stopped(run)
}

// Budget sizes the plan of a request.
type Budget struct {
	// Runs is the number of ordinary runs.
	Runs int
	// Rounds is how often the catalogue is run.
	Rounds int
	// Endless continues with [Further] runs.
	Endless bool
	// Optional means that the campaign can hold without any run of the request.
	Optional bool
	// Flexible adds ordinary runs while chance may explain why too many are undecided.
	Flexible bool
	// Unaimed means that the user has ruled out all aimed runs, and with them the faults that only those have.
	Unaimed bool
	// Limit says why [Series.Admits] refuses aimed runs, unless it does so for lack of time; see [ledger.Plan].
	Limit string
}

// runsPerRound returns the number of ordinary runs for each round of the catalogue.
func runsPerRound(world string) int {
	if experiment.WorldNamed(world).StateMachines {
		return 5
	}
	return 3
}

// RoundsFor returns the rounds that go with a number of ordinary runs.
func RoundsFor(world string, runs int) int { return (runs-1)/runsPerRound(world) + 1 }

func (r *Request) scope() ledger.Scope { return cmp.Or(r.Series.Scope, campaign.ScopeOf(&r.Spec)) }

func (r *Request) world() experiment.World { return experiment.WorldNamed(r.Spec.World) }

// repeatable reports whether a seed determines a run.
func (r *Request) repeatable() bool { return r.world().Simulated }

func (r *Request) includes(e *catalogue.Entry) bool {
	return r.Scenarios == nil || slices.Contains(r.Scenarios, e)
}

func (r *Request) pins(flag string) bool { return slices.Contains(r.Pinned, flag) }

// promises returns a spec whose counted claims are those of the request's obligations.
func (r *Request) promises(s experiment.Spec) experiment.Spec {
	if r.Stated != nil {
		s.Claims, s.Promised = r.Stated, true
	}
	return s
}
