// Package planner turns a request into obligations and runs.
//
// A front end describes what to test as a [Request]. A [Planner] enters its obligations into a ledger, and yields
// these runs in order:
//
//  1. One ordinary run with all faults of the request, and one without each fault that suspends a promise.
//  2. The aimed runs: the entries of package catalogue, fitted to the subject and the user's choices (aim.go).
//  3. Ordinary runs with further seeds.
//  4. Ordinary runs for the obligations that still lack evidence.
//
// An ordinary run has the request's load and a random schedule. The verdict can rest on those runs alone, so an aimed
// run that does not suit a subject is named, and never makes the verdict unknown.
package planner

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/clientcheck"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// Request is what a front end wants tested in one setting and world.
type Request struct {
	// Spec is the first ordinary run.
	Spec experiment.Spec
	// Scope is where the evidence goes. The default is the spec's setting and world.
	Scope ledger.Scope
	// Pinned names the flags whose values the user chose. No run changes them, except that aimed runs choose
	// variants, targets and times within the kinds of a fault list.
	Pinned []string
	// DefaultFaults is the list from which the spec's faults were selected, or "" if the user named them.
	DefaultFaults string
	// AnyFault means that neither the user nor the setting chose faults. Aimed runs may then add those of [related].
	AnyFault bool
	// RunProbe executes a run whose outcome the plan depends on, and enters it like any aimed run. It is called on the
	// planner's goroutine. If it is nil, probes are executed with Options, and are not entered.
	RunProbe func(context.Context, Run) (*trial.Outcome, error)
	Options  experiment.Options
	Budget
}

// Budget bounds the runs of a request.
type Budget struct {
	// Runs is the number of ordinary runs.
	Runs int
	// Rounds is how often the catalogue is run.
	Rounds int
	// Brief leaves out the optional entries of the catalogue.
	Brief bool
	// Until continues with further seeds and rounds up to this time.
	Until time.Time
	// Short limits the runs in all to Runs, apart from probes and those that a verdict needs.
	Short bool
	// Chosen means that the user chose Runs or Until. Short then limits only the aimed runs.
	Chosen bool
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

// RunsToReach returns a number of ordinary runs, at least 2, whose rounds include an aimed run. first is the seed of
// the request.
func RunsToReach(aimed *experiment.Spec, first uint64) int {
	round := int((aimed.Seed - first) / seedsPerRound)
	return max(2, round*runsPerRound(aimed.World)+1)
}

func (r *Request) scope() ledger.Scope { return cmp.Or(r.Scope, campaign.ScopeOf(&r.Spec)) }

func (r *Request) pins(flag string) bool { return slices.Contains(r.Pinned, flag) }

// Run is a planned run.
type Run struct {
	Spec experiment.Spec
	// Entry is the scenario of an aimed run, and nil in an ordinary one.
	Entry *catalogue.Entry
	// Flags are those in which an aimed run differs from an ordinary one.
	Flags string

	step  string // the site of its crash, if the entry has Steps
	probe bool
}

// Classify classifies what experiment.Execute returned for the run; see [campaign.Classify].
func (r *Run) Classify(
	ctx context.Context, out *trial.Outcome, err error, counts func(checkers.Claim) bool,
) ledger.Run {
	run := campaign.Classify(ctx, &r.Spec, out, err, counts)
	if r.Entry == nil {
		return run
	}
	r.MarkAimed(&run)
	machineLacksFault := errors.Is(err, errors.ErrUnsupported) || errors.Is(err, node.ErrNoFaultyDisks)
	subjectLacksOperation := r.probe && errors.Is(err, clientcheck.ErrClient)
	if (machineLacksFault || subjectLacksOperation) && run.Status() == tally.Failed {
		run.Untested = run.Reason()
		run.Findings = nil
	}
	return run
}

// MarkAimed moves the result of an aimed run to the extra series of its entry.
func (r *Run) MarkAimed(run *ledger.Run) {
	run.Series.Name, run.Series.Extra = r.Entry.Name, true
	if r.step != "" {
		run.Series.Name += " at " + r.step
	}
	run.Series.OneSided = r.probe || r.Spec.MaxOps > 0 // such a load ends before the recovery
	// A light load may not reach every node within the bound of recovers, which says nothing about the other claims.
	run.Answers = slices.DeleteFunc(run.Answers, func(a ledger.Answer) bool {
		return a.Claim == checkers.Recovers && a.Verdict == checkers.Unknown
	})
	switch {
	case r.Entry.InRecovery && run.SitesUnreached: // the other faults only prepare that crash
		run.Untested = "the restarted node did not reach that step"
	case r.step != "" && run.SitesUnreached:
		run.Untested = "the server did not reach that step in time; " + compactOften
	case run.Untested != "" && len(run.Verified) == 0 && len(run.Unverified) > 0:
		run.Untested = "no fault was seen to take effect"
	}
}
