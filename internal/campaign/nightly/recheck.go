package nightly

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// repetition is a run to execute, and the known failure that it repeats, if any.
type repetition struct {
	spec  experiment.Spec
	known *campaign.Known
}

// replay rechecks the simulated known failures, and queues the others for their stage.
func (n *night) replay(ctx context.Context, known []campaign.Known, until time.Time) {
	if len(known) == 0 {
		return
	}
	stage, end := n.begin(knownStage)
	defer end()
	for i := 0; i < len(known) && ctx.Err() == nil; i++ {
		if n.left(until) == 0 {
			n.ledger.Gap("%d of %d known failures were not run again: there was no time", len(known)-i, len(known))
			break
		}
		k := &known[i]
		ownsIt := func(s *subject.Subject) bool { return s.Name == k.Test.Subject }
		if !ownsIt(n.cfg.Subject) && slices.ContainsFunc(n.cfg.Others, ownsIt) {
			continue
		}
		n.progress("known failures: %d of %d", i+1, len(known))
		s, err := k.Spec(n.cfg.Subject, campaign.RepeatableBudget)
		switch {
		case err != nil:
			n.ledger.Gap("the known failure of %s cannot be run again: %v", originOf(k), err)
		case !slices.Contains(n.cfg.Worlds, s.World):
			n.ledger.Gap("the known failure of %s was not run again: it needs the %s world", originOf(k), s.World)
		case experiment.Simulated(s.World):
			n.recheckSimulated(ctx, stage, repetition{s, k}, n.share(until, len(known)-i+1))
		default:
			s.Budget = checkers.Budget{}
			n.realTimeKnown = append(n.realTimeKnown, repetition{s, k})
		}
	}
}

func originOf(k *campaign.Known) string { return cmp.Or(k.First, k.Name) }

// recheckSimulated counts the stored run in the stage, and a variation only if it fails.
func (n *night) recheckSimulated(ctx context.Context, stage *Stage, of repetition, until time.Time) {
	n.recheck(ctx, of, until, func(s experiment.Spec, variation bool) executed {
		if variation {
			n.progress("known failures: varying %s", s.Name())
		}
		r := n.execute(ctx, s, experiment.Options{})
		r.known = of.known
		if !variation || len(r.Findings) > 0 {
			n.enter(ctx, stage, &r)
		}
		return r
	})
}

// recheck repeats a known failure, varies it while there is time, and enters the evidence that it is fixed.
func (n *night) recheck(
	ctx context.Context, of repetition, until time.Time, run func(s experiment.Spec, variation bool) executed,
) {
	k, checked := *of.known, of.spec.Answered()
	k.Claims = slices.DeleteFunc(slices.Clone(k.Claims), func(c checkers.Claim) bool {
		return !slices.Contains(checked, c) // see standing
	})
	var latest *executed
	evidence := k.Recheck(ctx, of.spec, func(_ context.Context, s experiment.Spec) (ledger.Run, string) {
		variation := latest != nil
		if variation && n.left(until) <= latest.took {
			return ledger.Run{Stopped: true}, ""
		}
		r := run(s, variation)
		latest = &r
		if r.out == nil {
			return r.Run, ""
		}
		if change := k.Change(r.out.Hash); change != "" && !variation && !r.Stopped {
			n.note("known failure %s of %s: %s", s.Name(), originOf(&k), change)
		}
		return r.Run, r.out.Hash
	})
	for _, c := range of.known.Cases() {
		if _, failing := n.ledger.Cases[c]; failing {
			n.ledger.Know(c, evidence)
		}
	}
}
