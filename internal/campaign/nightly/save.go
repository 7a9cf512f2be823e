package nightly

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
)

// unfinished is the gap in every summary but the last.
const unfinished = "the nightly run has not finished: it is still running, or it was aborted"

// report returns the summary so far, with further gaps.
func (n *night) report(gaps ...string) *Summary {
	s := n.summary
	s.Ledger = &ledger.Ledger{Gaps: gaps}
	s.Ledger.Merge(&n.ledger)
	s.Doubts, s.Skipped = s.Ledger.Doubts(), s.Ledger.Omissions()
	s.Took = n.cfg.now().Sub(n.start)
	for i := range s.Failures {
		f := &s.Failures[i]
		f.Runs = max(1, n.ledger.Failures[f.key()].Runs)
	}
	return &s
}

// checkpoint writes the known failures and the summary, so that nothing is lost if the process is killed.
func (n *night) checkpoint() {
	listErr := campaign.UpdateList(n.cfg.Dir, n.rememberFailures)
	n.saveErr = cmp.Or(n.saveErr, listErr, n.report(unfinished).write(n.dir, n.earlier))
}

// publish stores and announces a failure. It then repeats a simulated run to give it a directory.
func (n *night) publish(ctx context.Context, f *Failure) {
	n.checkpoint()
	if n.cfg.Found != nil {
		n.cfg.Found(*f)
	}
	if f.original == nil {
		return
	}
	ctx = context.WithoutCancel(ctx)
	saved, err := campaign.Save(ctx, f.original.spec, campaign.SaveOptions{Root: n.runsDir()})
	if saved.Dir == nil {
		n.saveErr = cmp.Or(n.saveErr, fmt.Errorf("running %s again for its counterexample: %w", f.Test.Name, err))
		return
	}
	n.adopt(ctx, f, &saved, err)
}

// adopt makes a saved run the example of a failure.
func (n *night) adopt(ctx context.Context, f *Failure, saved *campaign.Saved, runErr error) {
	r := newExecuted(ctx, planner.Run{Spec: saved.Spec}, saved.Outcome, runErr)
	r.dir = saved.Dir
	f.describe(&r)
	n.checkpoint()
}

// toShrink returns the simulated violations that wait for shrinking. A known one was shrunk when it was found.
func (n *night) toShrink() (waiting []*Failure) {
	for i := range n.summary.Failures {
		if f := &n.summary.Failures[i]; f.original != nil && f.Claims != nil && f.known == nil {
			waiting = append(waiting, f)
		}
	}
	return waiting
}

// shrinkFailures divides the remaining time among the waiting failures.
func (n *night) shrinkFailures(ctx context.Context) {
	waiting := n.toShrink()
	for i, f := range waiting {
		n.progress("shrinking: %s", f.Cell)
		left := n.left(n.deadline())
		share := (left - min(left/2, n.savingTime())) / time.Duration(len(waiting)-i)
		if err := n.shrink(ctx, f, share*4/5); err != nil { // The rest is for measuring the failure's rate.
			n.note("%s was not shrunk: %v", f.Path, err)
		}
		f.original = nil
	}
}

// shrink replaces the saved run of a failure with a smaller one.
func (n *night) shrink(ctx context.Context, f *Failure, limit time.Duration) error {
	if limit <= 0 || ctx.Err() != nil {
		return errors.New("there was no time")
	}
	s, kind := f.original.spec, f.key().Kind
	s.Claims = []checkers.Claim{kind.Claim}
	o := campaign.SaveOptions{Root: n.runsDir(), Claim: kind.Claim, MustShrink: true}
	o.Time = limit * 4 / 5 // Save may need the rest to measure the failure's rate
	o.Seeds, o.Jobs = hunt.ShrinkSeeds, n.cfg.Workers
	saved, err := campaign.Save(ctx, s, o)
	if saved.Dir == nil {
		return err
	}
	if saved.Outcome == nil || !kind.In(saved.Outcome.Results) {
		why := cmp.Or(err, errors.New("the smaller run has another failure"))
		return errors.Join(why, os.RemoveAll(saved.Dir.Path()))
	}
	if saved.Runs > 1 {
		f.ShrunkTo = saved.Ops
	}
	replaced := f.Path
	n.adopt(ctx, f, &saved, err)
	n.saveErr = cmp.Or(n.saveErr, os.RemoveAll(replaced))
	return nil
}
