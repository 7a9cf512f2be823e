package triage

import (
	"crypto/sha256"
	"encoding/json"
	"path"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// A recipe is equal for comparable tests.
type recipe [sha256.Size]byte

func recipeOf(t *results.Test) recipe {
	plan, schedule := t.Plan, t.Schedule
	plan.Claims, plan.Checker = nil, ""
	if !experiment.Simulated(t.World) {
		if plan.Seed = 0; !t.Small {
			schedule = nil
		}
	}
	text, _ := json.Marshal([]any{t.Subject, t.World, plan, schedule}) // All of it was read from JSON.
	return sha256.Sum256(text)
}

// A pass is runs in which claims held. The claim "" means that the whole run held.
type pass struct {
	Source
	claims     []checkers.Claim
	runs       int
	conclusive bool // see Evidence
	accepted   bool // see Evidence
}

type night struct {
	Source
	summary *nightly.Summary
}

// nightlyPasses returns the unsaved passes in real time that are comparable with an occurrence.
func (l *Log) nightlyPasses(o *Occurrence) (all []pass) {
	if experiment.Simulated(o.Test.World) {
		return nil
	}
	for _, n := range l.nights {
		// An inexact count may be of another subject, unless the same series of nightly runs found the failure.
		runs, exact := nightly.CountPasses(n.summary, o.Test, o.Claim())
		if runs > 0 && (exact || o.series == path.Dir(n.Path)) {
			all = append(all, pass{Source: n.Source, claims: []checkers.Claim{o.Claim()}, runs: runs})
		}
	}
	return all
}

// Evidence is the later passes of a test that had failed.
type Evidence struct {
	Latest Source
	Passes int
	// Simulated means that the passes had the seed and the schedule of the failing run.
	Simulated bool
	// Conclusive means that the ledger of a campaign shows the failure to be fixed.
	Conclusive bool
	// Accepted means that one simulated pass suffices: the failure was an error, or a campaign of an earlier
	// release reported it as resolved.
	Accepted bool
	// Before the passes, Failed of Runs recorded runs of the test failed.
	Failed, Runs int
}

// Suffices reports whether the test would have failed again without a change.
func (e Evidence) Suffices() bool {
	switch {
	case e.Conclusive:
		return true
	case e.Simulated: // any edit can move a violation to other seeds
		return e.Accepted
	}
	return ledger.Recheck{Held: e.Passes, Needed: ledger.PassesNeeded(e.Failed, e.Runs)}.Sufficient()
}

// A deployment needs its own evidence.
type deployment struct {
	world, setting string
	n, r, w        int
}

type failingTest struct {
	deployment
	recipe         recipe
	claim          checkers.Claim
	failed         int
	saved, unsaved []pass
}

// failingTests are the distinct tests in which a failure has occurred.
type failingTests []*failingTest

func (all *failingTests) add(o *Occurrence, l *Log) {
	t, key := o.Test, recipeOf(o.Test)
	for _, x := range *all {
		if x.recipe == key && x.claim == o.Claim() {
			x.failed++
			if o.series != "" {
				x.unsaved = l.nightlyPasses(o)
			}
			return
		}
	}
	*all = append(*all, &failingTest{deployment{t.World, t.Setting, t.N, t.R, t.W}, key, o.Claim(), 1,
		l.passes.of(t, key), l.nightlyPasses(o)})
}

// evidence returns the passes in a period without failures, and whether they suffice for every deployment.
func (all failingTests) evidence(after, until time.Time) (found []Evidence, fixed bool) {
	cleared := map[deployment]bool{}
	for _, t := range all {
		e := Evidence{Failed: t.failed, Runs: t.failed}
		for _, p := range slices.Concat(t.saved, t.unsaved) {
			switch {
			case !slices.Contains(p.claims, t.claim) || p.When.After(until):
			case !p.When.After(after):
				e.Runs += p.runs
			default:
				e.Passes += p.runs
				e.Conclusive = e.Conclusive || p.conclusive
				e.Accepted = e.Accepted || p.accepted || t.claim == ""
				if p.When.After(e.Latest.When) {
					e.Latest = p.Source
				}
			}
		}
		if e.Passes > 0 {
			e.Simulated = experiment.Simulated(t.world)
			found = append(found, e)
			cleared[t.deployment] = cleared[t.deployment] || e.Suffices()
		}
	}
	return found, !slices.ContainsFunc(all, func(t *failingTest) bool { return !cleared[t.deployment] })
}
