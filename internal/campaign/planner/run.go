package planner

import (
	"cmp"
	"context"
	"os"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

// Priority says how much the verdict depends on a run.
type Priority int

const (
	Planned Priority = iota // it is named as an omission if it is not made
	Needed                  // the campaign cannot hold without it
	Further                 // it only uses spare time
)

// Run is a planned run.
type Run struct {
	Spec experiment.Spec
	// Entry is the scenario of the run, and nil in an ordinary run.
	Entry *catalogue.Entry
	// Flags are those in which the run differs from the request's spec, apart from its seed.
	Flags    string
	Priority Priority
	// Index counts the earlier runs of the request.
	Index int
	// Stated is [Request.Stated].
	Stated []checkers.Claim

	// Learn receives the result of a probe. It is nil in other runs.
	Learn func(*Result)
	topic Topic
	// extended means that the probe repeats one which ended before the store had served for long.
	extended bool
	// lacking, if not nil, returns an excuse if the subject lacks what a probe tries.
	lacking func(*Result) ledger.Excuse
	// defect, if not nil, returns [ledger.Ending.Defect] for what a probe tries.
	defect func(*trial.Outcome) string

	series  ledger.Series
	space   *Space // nil in an ordinary run
	slot    slot
	purpose purpose // of a retry
	alone   bool    // it repeats a run that overload has disturbed

	step string // the site of its crash, if the entry has Sites
	// essential are the faults without whose effect the run has not reached the situation of its scenario.
	essential []string
	// nodesBelowN, if not 0, is the size that its scenario asks for. It has more nodes, because N replicas need them.
	nodesBelowN int
	// mayStall means that a correct store may serve nothing under its faults, so a wait in vain is no omission.
	mayStall bool
	// namedFaults means that the user has asked for its faults, so it is an error if the machine lacks one.
	namedFaults bool
}

// IsProbe reports whether the plan depends on the result of the run.
func (r *Run) IsProbe() bool { return r.Learn != nil }

// IsRepetition reports whether the run takes the place and the Index of one that overload has disturbed.
func (r *Run) IsRepetition() bool { return r.alone }

// Result is a run that has ended. Outcome and Dir may be nil.
type Result struct {
	ledger.Run
	Spec    experiment.Spec
	Entry   *catalogue.Entry
	Flags   string
	Outcome *trial.Outcome
	Err     error
	Dir     *results.Dir
	// Logged are the expected log patterns that the run matched.
	Logged []string
	// Cover is nil unless the front end has measured the coverage of the nodes' code.
	Cover *instrument.Cover
	// CPU is optional.
	CPU time.Duration
}

// Discard removes the run's directory, unless the report of an excuse refers to it.
func (r *Result) Discard() {
	if r.Dir != nil && !r.Reported() {
		_ = os.RemoveAll(r.Dir.Path()) // a directory that remains is harmless
	}
}

// Classify returns the result for what experiment.Execute returned.
func (r *Run) Classify(ctx context.Context, out *trial.Outcome, err error) Result {
	e := campaign.EndingOf(ctx, &r.Spec, out, err)
	e.Counts = r.counts(out)

	aimed := r.Entry != nil && (r.Entry.Aimed() || r.IsProbe())
	if aimed {
		e.Optional = r.needNotDecide
	}
	if aimed && !r.Entry.Named { // A hunt counts how often a named scenario has reached its situation.
		e.Missed = r.missed
	}
	if out != nil && err == nil {
		e.Defect = r.defectIn(out)
	}
	e.Explores = r.space != nil && r.space.explores
	e.Drawn = e.Missed == nil && e.Explores && r.space.NamedFaults() == nil

	result := Result{
		Run: campaign.ClassifyEnding(&r.Spec, out, e), Spec: r.Spec, Entry: r.Entry, Flags: r.Flags, Outcome: out, Err: err,
		Logged: campaign.LoggedPatterns(out),
	}
	result.Series = cmp.Or(r.series, result.Series)
	result.Excuse = r.excuseFor(&result)

	// Such a run says nothing about the series on which the verdict rests. Its scenario is named as not tested.
	if result.Excused() && !result.Series.Extra {
		e := cmp.Or(r.Entry, &catalogue.Entry{Name: "a cluster of one node"})
		result.Series = ledger.Series{Scope: result.Series.Scope, Name: e.Name, Extra: true, Situation: e.Situation}
	}
	if result.Reported() || result.Unexplained != "" {
		result.Command = results.JoinCommand(commandOf(&r.Spec, out))
	}
	return result
}

func commandOf(s *experiment.Spec, out *trial.Outcome) []string {
	if out != nil {
		return out.Record().Replay
	}
	return s.Command()
}

// counts returns [ledger.Ending.Counts].
func (r *Run) counts(out *trial.Outcome) func(checkers.Claim) bool {
	if out != nil && r.space != nil && r.space.explores {
		return r.space.countsIn(&r.Spec, out)
	}
	if r.Stated == nil {
		return nil
	}

	promised := Promises(&r.Spec)
	return func(c checkers.Claim) bool {
		meant := slices.Contains(r.Stated, c) || r.decides(c)
		return promised(c) && (meant || out.Result(c).Verdict != checkers.Unknown)
	}
}

// needNotDecide selects the claims that an aimed run may leave unknown. A light load may not reach every node within the
// bound of recovers, one on a single key may overwrite every write, and a short one may end within the bound of staleness.
// That says nothing about the other claims.
func (r *Run) needNotDecide(c checkers.Claim) bool {
	overwritten := c == checkers.NoLostWrites && !r.Entry.Exposes(c)
	withoutDeletes := c == checkers.NoResurrections && r.Spec.Deletes == 0
	return c == checkers.Recovers || c == checkers.BoundedStaleness || overwritten || withoutDeletes
}

// Reached reports whether a run of a scenario has met all its conditions, and its essential faults took effect.
func (r *Run) Reached(run *ledger.Run) bool {
	missed := func(fault string) bool { return !slices.Contains(run.Verified, fault) }
	missedSite := r.step != "" && run.SitesUnreached
	return run.MissedStep == "" && !missedSite && len(run.Verified) > 0 && !slices.ContainsFunc(r.essential, missed)
}

// missed is [ledger.Ending.Missed] for an aimed run.
func (r *Run) missed(run *ledger.Run) string {
	missing := slices.IndexFunc(r.essential, func(f string) bool { return slices.Contains(run.Unverified, f) })
	missedFile := r.step != "" && missing >= 0 && slices.Contains(run.Unverified, "disk")

	switch {
	case r.Entry.During == catalogue.Recovery && run.SitesUnreached: // the other faults only prepare that crash
		return "the restarted node did not reach that step"
	case r.Entry.During == catalogue.Failover && run.SitesUnreached:
		return "the former leader did not reach that step"
	case r.Entry.During == catalogue.Action && run.SitesUnreached:
		return "no action reached that step on the leader"
	case r.step != "" && run.SitesUnreached, missedFile:
		return "the server did not reach that step in time; " + compactOften
	case run.Untested != "" && len(run.Verified) == 0 && len(run.Unverified) > 0:
		return "no fault was seen to take effect"
	case run.MissedStep != "" && !r.mayStall:
		return run.MissedStep + " in time"
	case missing >= 0:
		return r.essential[missing] + " did not take effect"
	}
	return ""
}
