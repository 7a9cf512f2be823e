package nightly

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/subject"
)

// Known is an entry of failing.json: a run that once broke a promise. It is run again every night,
// also after the bug was fixed.
type Known struct {
	Test    results.Test     `json:"test"`
	Claims  []checkers.Claim `json:"claims"` // that were broken
	First   string           `json:"first"`  // the date on which it was found
	Last    string           `json:"last"`   // the last date on which it was broken
	Command string           `json:"command"`
}

// readKnown returns the list of earlier nightly runs, and the regression cases that hunts have saved
// in the same directory.
func readKnown(dir string) (listed, cases []campaign.Known, err error) {
	if listed, err = campaign.ReadList(dir); err == nil {
		cases, err = campaign.ReadCorpus(filepath.Join(dir, campaign.CasesDir))
	}
	return listed, cases, err
}

// replay runs the known failures until the time is up.
func (n *night) replay(ctx context.Context, known []campaign.Known, until time.Time) {
	stage, end := n.begin(knownStage)
	defer end()
	for i := 0; i < len(known) && ctx.Err() == nil; i++ {
		if n.cfg.now().After(until) {
			n.summary.doubt("%d of %d known failures were not run again: there was no time", len(known)-i, len(known))
			break
		}
		k := &known[i]
		if k.Test.Subject != n.cfg.Subject.Name && slices.ContainsFunc(n.cfg.Others, func(s *subject.Subject) bool { return s.Name == k.Test.Subject }) {
			continue
		}
		n.progress("known failures: %d of %d", i+1, len(known))
		if err := n.replayOne(ctx, stage, k); err != nil {
			n.summary.doubt("%v", err)
		}
	}
}

func (n *night) replayOne(ctx context.Context, stage *Stage, k *campaign.Known) error {
	origin := cmp.Or(k.First, k.Name)
	s, err := k.Spec(n.cfg.Subject, campaign.RepeatableBudget)
	switch {
	case err != nil:
		return fmt.Errorf("the known failure of %s cannot be run again: %w", origin, err)
	case !slices.Contains(n.cfg.Worlds, s.World):
		return fmt.Errorf("the known failure of %s was not run again: it needs the %s world", origin, s.World)
	case !experiment.Simulated(s.World):
		s.Budget = checkers.Budget{}
		n.runOnceInRealTime(ctx, stage, s)
		return nil
	}
	r := n.execute(ctx, s, experiment.Options{})
	if r.known = k; r.err != nil && ctx.Err() != nil {
		return nil
	}
	if r.out != nil {
		if change := k.Change(r.out.Hash); change != "" {
			n.summary.Notes = append(n.summary.Notes, fmt.Sprintf("known failure %s of %s: %s", s.Name(), origin, change))
		}
	}
	if stage.add(&r) {
		return n.save(ctx, stage, &r)
	}
	return nil
}

// mostAlike bounds the known failures of one bug. Every nightly run begins with them, so a bug that
// stays unfixed would otherwise fill the budget.
const mostAlike = 3

// learn adds the failures of this nightly run to the list.
func (n *night) learn(listed []campaign.Known) []campaign.Known {
	for _, f := range n.summary.Failures {
		if len(f.Claims) == 0 {
			continue // the run itself failed
		}
		at := slices.IndexFunc(listed, func(k campaign.Known) bool {
			return k.Command == f.Command || f.known != nil && k.Name == f.known.Name
		})
		if at < 0 {
			alike := 0
			for _, k := range listed {
				if k.Test.Setting == f.Test.Setting && k.Test.Plan.Nemesis == f.Test.Plan.Nemesis && slices.Equal(k.Claims, f.Claims) {
					alike++
				}
			}
			if alike >= mostAlike || f.known != nil { // a regression case has its own file
				continue
			}
			at, listed = len(listed), append(listed, campaign.Known{Test: f.Test, First: n.cfg.Date, Command: f.Command})
		}
		listed[at].Last, listed[at].Claims, listed[at].Test.HistoryHash = n.cfg.Date, f.Claims, f.Test.HistoryHash
	}
	return listed
}
