package nightly

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// replay rechecks the known failures.
func (n *night) replay(ctx context.Context, until time.Time) {
	if len(n.entries) == 0 {
		return
	}
	_, end := n.begin(knownStage)
	defer end()
	for i, e := range n.entries {
		ownsIt := func(s *subject.Subject) bool { return s.Name == e.Test.Subject }
		if ctx.Err() != nil || (!ownsIt(n.cfg.Subject) && slices.ContainsFunc(n.cfg.Others, ownsIt)) {
			continue
		}
		n.progress("known failures: %d of %d", i+1, len(n.entries))
		s, err := e.Spec(n.cfg.Subject, campaign.RepeatableBudget)
		if err == nil {
			e.ingredients = ingredient.Of(&s)
		}
		_, noSetting := n.cfg.Subject.Setting(e.Test.Setting)
		closed, origin := e.Passed != "", originOf(&e.Known)
		switch {
		case e.open && noSetting != nil:
			e.retired = "the subject no longer has the setting " + e.Test.Setting
		case closed && (err != nil || !slices.Contains(n.cfg.Worlds, s.World)):
		case err != nil:
			n.ledger.Gap("the known failure of %s cannot be run again: %v", origin, err)
		case !slices.Contains(n.cfg.Worlds, s.World):
			n.ledger.Gap("the known failure of %s was not run again: it needs %s", origin, label.World(s.World))
		case closed && !n.fits(&s, until):
			n.expect(s.World, "the reproducers of some fixed failures", []string{s.Setting}, "")
		case !n.fitsAtAll(&s):
			n.ledger.Gap("the known failure of %s was not run again: there was no time", origin)
		default:
			waiting := xslices.Count(n.entries[i:], func(e *entry) bool { return e.Passed == "" })
			n.repeat(ctx, e, s, n.share(until, waiting+1))
		}
	}
}

func originOf(k *campaign.Known) string { return cmp.Or(k.First, k.Name) }

// repeat counts the stored run, and a simulated variation only if it fails. It then compares the rate of a simulated
// failure that has recurred with the stored one.
func (n *night) repeat(ctx context.Context, e *entry, spec experiment.Spec, until time.Time) {
	simulated := experiment.Simulated(spec.World)
	if !simulated {
		spec.Budget = checkers.Budget{}
	}
	n.recheck(ctx, e, spec, until, func(s experiment.Spec, variation bool) planner.Result {
		n.progress("known failures: %s", s.Name())
		r := n.executePlanned(ctx, planner.Run{Spec: s})
		if simulated { // Passes in real time are counted in the stage of their world.
			r.Cell.Group = knownStage
		}
		r.Series.Name = r.Cell.Name + " (known failure)"
		// A shrunk run may be too short to hold a claim, so it counts only if it is decided.
		r.Ignored = (simulated || r.Activity.Small) && r.Status() == tally.Unknown
		r.Cell.Extra = r.Ignored
		if !simulated || !variation || len(r.Findings) > 0 {
			n.enter(ctx, &r, e)
		}
		return r
	})
	if !simulated || e.repeated == nil || campaign.SelfEvident(e.symptom()) {
		return
	}
	ctx, cancel := n.withDeadline(ctx, until)
	defer cancel()
	rate := e.Remeasure(ctx, spec, e.symptom())
	sameHistory := e.repeated.example.Test.HistoryHash == e.Test.HistoryHash
	e.moreFrequent = clearlyBelow(e.Test.Recurrence, rate)
	e.lessFrequent = !sameHistory && clearlyBelow(rate, e.Test.Recurrence)
}

// recheck repeats a known failure, varies it while there is time, and enters the evidence that it is fixed.
func (n *night) recheck(
	ctx context.Context, e *entry, spec experiment.Spec, until time.Time,
	run func(s experiment.Spec, variation bool) planner.Result,
) {
	k := e.Known
	k.Claims = xslices.Intersect(k.Claims, spec.Answered()) // A shrunk run checks only one claim.
	var latest *planner.Result
	e.evidence = k.Recheck(ctx, spec, func(_ context.Context, s experiment.Spec) (ledger.Run, string) {
		variation := latest != nil
		if variation && (e.Passed != "" || n.left(until) <= latest.Elapsed) {
			return ledger.Run{Stopped: true}, ""
		}
		r := run(s, variation)
		latest = &r
		if !r.Stopped {
			e.passed = len(r.Findings) == 0
		}
		if r.Outcome == nil {
			return r.Run, ""
		}
		if change := k.Change(r.Outcome.Hash); change != "" && !variation && !r.Stopped && e.Passed == "" {
			n.note("known failure %s of %s: %s", cmp.Or(k.Label, s.Name()), originOf(&k), change)
		}
		return r.Run, r.Outcome.Hash
	})
	if e.open {
		for _, c := range e.Cases() {
			n.ledger.Know(c, e.evidence)
		}
	}
}
