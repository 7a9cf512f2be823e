package planner

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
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
	// Studies are those on which a run of a [Sequence] depends.
	Studies []*Study

	series ledger.Series
	round  int
	alone  bool   // it repeats a disturbed run
	step   string // the site of its crash, if the entry has Sites
	// essential are the faults without whose effect the run has not reached the situation of its scenario.
	essential []string
	// nodesBelowN, if not 0, is the size that its scenario asks for. It has more nodes, because N replicas need them.
	nodesBelowN int
	// mayStall means that a correct store may serve nothing under its faults, so a wait in vain is no omission.
	mayStall bool
	// namedFaults means that the user has asked for its faults, so it is an error if the machine lacks one.
	namedFaults bool
	// unsupported, if not nil, returns why the subject lacks what a probe tries, or "". No promise covers such a run.
	unsupported func(*Result) string
}

// IsProbe reports whether the plan depends on the result of the run.
func (r *Run) IsProbe() bool { return r.Learn != nil }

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

	unsupported string // see Run
}

// Discard removes the run's directory.
func (r *Result) Discard() {
	if r.Dir != nil {
		_ = os.RemoveAll(r.Dir.Path()) // a directory that remains is harmless
	}
}

// Classify returns the result for what experiment.Execute returned.
func (r *Run) Classify(ctx context.Context, out *trial.Outcome, err error) Result {
	var counts func(checkers.Claim) bool
	if r.Stated != nil {
		promised := Promises(&r.Spec)
		counts = func(c checkers.Claim) bool {
			meant := slices.Contains(r.Stated, c) || r.decides(c)
			return promised(c) && (meant || out.Result(c).Verdict != checkers.Unknown)
		}
	}
	run := campaign.Classify(ctx, &r.Spec, out, err, counts)
	run.Series = cmp.Or(r.series, run.Series)
	if r.Entry != nil {
		r.Mark(&run, err)
	}
	result := Result{
		Run: run, Spec: r.Spec, Entry: r.Entry, Flags: r.Flags, Outcome: out, Err: err,
		Logged: campaign.LoggedPatterns(out),
	}

	if r.unsupported != nil {
		result.unsupported = r.unsupported(&result)
	}
	if result.unsupported != "" {
		withdraw(&result.Run, result.unsupported)
	}
	return result
}

// withdraw removes the verdicts of a run that needed something which the subject or the machine does not offer.
func withdraw(run *ledger.Run, reason string) {
	run.Untested = reason
	run.Unexplained = ""
	run.Findings = nil
	run.Answers = nil
	run.Uncounted = nil
}

// Reached reports whether a run of a scenario has met all its conditions, and its essential faults took effect.
func (r *Run) Reached(run *ledger.Run) bool {
	missed := func(fault string) bool { return !slices.Contains(run.Verified, fault) }
	missedSite := r.step != "" && run.SitesUnreached
	return run.MissedStep == "" && !missedSite && len(run.Verified) > 0 && !slices.ContainsFunc(r.essential, missed)
}

// Mark moves the result of a scenario or a probe to its series, and withdraws what it does not show. err is the error
// that ended the run.
func (r *Run) Mark(run *ledger.Run, err error) {
	run.Series = r.series
	machineLacksFault := errors.Is(err, errors.ErrUnsupported) || errors.Is(err, node.ErrNoFaultyDisks)
	if machineLacksFault && !r.namedFaults && run.Status() == tally.Failed {
		if !run.Series.Extra {
			run.Series = ledger.Series{Scope: run.Series.Scope, Name: r.Entry.Name, Extra: true, Situation: r.Entry.Situation}
		}
		withdraw(run, run.Reason())
		return
	}
	if r.Entry.Aimed() || r.IsProbe() {
		r.markAimed(run)
	}
}

func (r *Run) markAimed(run *ledger.Run) {
	// A light load may not reach every node within the bound of recovers, and one on a single key may overwrite every
	// write. That says nothing about the other claims.
	run.Answers = slices.DeleteFunc(run.Answers, func(a ledger.Answer) bool {
		overwritten := a.Claim == checkers.NoLostWrites && !r.Entry.Exposes(a.Claim)
		withoutDeletes := a.Claim == checkers.NoResurrections && r.Spec.Deletes == 0
		return (a.Claim == checkers.Recovers || overwritten || withoutDeletes) && a.Verdict == checkers.Unknown
	})
	if r.Entry.Named { // The hunt counts how often it has reached its situation.
		return
	}

	missing := slices.IndexFunc(r.essential, func(f string) bool { return slices.Contains(run.Unverified, f) })
	missedFile := r.step != "" && missing >= 0 && slices.Contains(run.Unverified, "disk")
	switch {
	case r.Entry.During == catalogue.Recovery && run.SitesUnreached: // the other faults only prepare that crash
		run.Untested = "the restarted node did not reach that step"
	case r.Entry.During == catalogue.Failover && run.SitesUnreached:
		run.Untested = "the former leader did not reach that step"
	case r.Entry.During == catalogue.Action && run.SitesUnreached:
		run.Untested = "no action reached that step on the leader"
	case r.step != "" && run.SitesUnreached, missedFile:
		run.Untested = "the server did not reach that step in time; " + compactOften
	case run.Untested != "" && len(run.Verified) == 0 && len(run.Unverified) > 0:
		run.Untested = "no fault was seen to take effect"
	case run.MissedStep != "" && !r.mayStall:
		run.Untested = run.MissedStep + " in time"
	case missing >= 0:
		run.Untested = r.essential[missing] + " did not take effect"
	}
	for i, a := range run.Answers {
		if run.Untested != "" && a.Verdict == checkers.Held {
			run.Answers[i].Verdict = checkers.Unknown
		}
	}
}
