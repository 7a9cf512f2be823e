package hunt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// recheckKnown runs the regression cases that the hunt covers.
func (h *hunter) recheckKnown(ctx context.Context) error {
	corpus, err := campaign.ReadCorpus(h.Known)
	if err != nil {
		return err
	}
	if h.report.inRealTime() { // a shrunk recipe goes before the run that it came from
		slices.SortStableFunc(corpus, func(a, b campaign.Known) int { return cmp.Compare(a.Test.During, b.Test.During) })
	}
	began := budgetclock.Now()
	for _, k := range corpus {
		k.Test.Claims = k.Claims
		if !h.covers(&k.Test) {
			continue
		}
		// A pattern of an earlier command line is not a claim of this hunt.
		k.Test.LogNever = h.Base.LogNever
		if k.Claims[0] == checkers.NoForbiddenLog && !slices.Contains(h.Base.Watched(), k.Claims[0]) {
			continue
		}
		var run *experiment.Run
		s, err := k.Spec(h.Base.Subject, h.Base.Budget)
		if err == nil {
			run, err = s.Resolve()
		}
		if err != nil {
			return fmt.Errorf("a known failure cannot be run again: %w (delete the file if it no longer applies)", err)
		}
		if !h.plan.SpaceOf(&k.Test).Counts(run, k.Claims[0]) {
			continue
		}
		if h.report.inRealTime() && h.Run.Logf != nil {
			h.Run.Logf("known failure %s", k.Name)
		}
		h.recheck(ctx, &k, s, began)
		// In real time each further case would take another cluster.
		if ctx.Err() != nil || (h.report.inRealTime() && h.report.over()) {
			break
		}
	}
	return nil
}

// recheck enters what has become of a known failure. Runs that pass are no evidence for the hunt's obligations.
// Variations end after half of Config.For.
func (h *hunter) recheck(ctx context.Context, k *campaign.Known, s experiment.Spec, began time.Time) {
	r, first := h.report, true
	r.Known = append(r.Known, k.Name)
	evidence := k.Recheck(ctx, s, func(ctx context.Context, s experiment.Spec) (ledger.Run, string) {
		if !first && h.For > 0 && budgetclock.Since(began) > h.For/2 {
			return ledger.Run{Stopped: true}, ""
		}
		o := h.observe(ctx, h.plan.RunOf(s))
		if change := k.Change(o.hash); first && change != "" && !o.Stopped {
			h.note("Known failure %s: %s.", k.Name, change)
		}
		first = false
		if o.failure == nil {
			o.Discard()
			return o.Run, o.hash
		}
		o.failure.Case, o.Number = k.Name, -1
		r.Regressions = append(r.Regressions, *o.failure)
		r.evidence.Add(o.Run)
		h.announce(o)
		return o.Run, o.hash
	})
	for _, c := range k.Cases() {
		r.evidence.Know(c, evidence)
	}
}

// standingText returns a sentence for the known cases of each standing. A case with several failures has the worst.
func standingText(l *ledger.Ledger) (sentences []string) {
	listed := map[string]bool{}
	for _, standing := range []ledger.Standing{ledger.StillFailing, ledger.NotReproduced, ledger.Fixed} {
		var names []string
		for _, c := range l.Cases.Keys() {
			if !listed[c.Name] && l.Standing(c) == standing {
				listed[c.Name] = true
				names = append(names, c.Name)
			}
		}
		if names != nil {
			sentences = append(sentences, fmt.Sprintf("Known and %s: %s.", standing, textfmt.List(names)))
		}
	}
	return sentences
}

// covers reports whether a regression case matches the hunt's setting, workload, claims and faults.
func (h *hunter) covers(t *results.Test) bool {
	s := &h.Base
	if t.Subject != s.Subject.Name || t.World != s.World || t.Setting != s.Setting || len(t.Claims) == 0 {
		return false
	}
	quorums := (s.R == 0 || quorum.Of(s.R, t.N) == t.R) && (s.W == 0 || quorum.Of(s.W, t.N) == t.W)
	faults, invalid := t.FaultList() // an invalid list is reported when the case is run
	unrequested := func(f nemesis.Spec) bool { return !h.plan.Main().Allows(f) }
	return h.plan.SpaceOf(t) != nil && quorums && (invalid != nil || !slices.ContainsFunc(faults, unrequested)) &&
		(s.Claims == nil || slices.Contains(s.Answered(), t.Claims[0]))
}
