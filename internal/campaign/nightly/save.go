package nightly

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// unfinished is the gap in every summary but the last.
const unfinished = "the nightly run has not finished: it is still running, or it was aborted"

// report returns the summary so far, with further gaps.
func (n *night) report(gaps ...string) *Summary {
	s := n.summary
	s.Ledger = &ledger.Ledger{Gaps: gaps}
	s.Ledger.Merge(&n.ledger)
	s.Doubts, s.Skipped = s.Ledger.Doubts(), s.Ledger.Omissions()
	s.Enough = n.roundBudget(n.budgetFor(len(s.Doubts) > 0))
	s.CrossCheck = s.Ledger.AllCells().CrossCheck
	s.Took = n.cfg.now().Sub(n.start)
	return &s
}

// checkpoint writes the known failures and the summary, so that nothing is lost if the process is killed.
func (n *night) checkpoint() {
	listErr := campaign.UpdateList(n.cfg.Dir, n.rememberFailures)
	n.saveErr = cmp.Or(n.saveErr, listErr, n.report(unfinished).write(n.dir, n.earlier))
}

// publish stores and announces the failures that have no saved run. It repeats a simulated run to give it a directory.
func (n *night) publish(ctx context.Context) {
	ctx = context.WithoutCancel(ctx)
	n.regroup()
	for i, g := range n.current {
		s := g.example()
		if s.published {
			continue
		}
		s.published = true
		n.checkpoint()
		if n.cfg.Found != nil {
			n.cfg.Found(n.summary.Failures[i])
		}
		if !experiment.Simulated(s.spec.World) {
			continue
		}

		o := campaign.SaveOptions{Root: n.runsDir()}
		o.Run.Small = s.example.Test.Small
		saved, err := campaign.Save(ctx, s.spec, o)
		if saved.Dir == nil {
			n.saveErr = cmp.Or(n.saveErr, fmt.Errorf("running %s again for its counterexample: %w", s.spec.Name(), err))
			continue
		}
		n.adopt(ctx, s, &saved, err)
		n.checkpoint()
	}
}

// adopt makes a saved run the example of a sighting.
func (n *night) adopt(ctx context.Context, s *sighting, saved *campaign.Saved, runErr error) {
	r := n.classify(ctx, planner.Run{Spec: saved.Spec}, saved.Outcome, runErr)
	r.Dir = saved.Dir
	s.example.describe(&r)
	s.published = true
	n.saved = append(n.saved, filepath.ToSlash(saved.Dir.Path()))
}

// removeUnusedRuns removes the saved runs that have turned out to be further examples of a failure.
func (n *night) removeUnusedRuns() {
	n.checkpoint()
	for _, path := range n.saved {
		if !n.summary.refersTo(path) {
			n.saveErr = cmp.Or(n.saveErr, os.RemoveAll(path))
		}
	}
}

// commitOf returns the git commit of a subject's file, or else of the working directory. It is "" outside a checkout.
func commitOf(s *subject.Subject) string {
	dir := ""
	if flag := s.FileFlag(); len(flag) == 2 {
		dir = filepath.Dir(flag[1])
	}
	commit := gitOutput(dir, "describe", "--always", "--exclude=*", "--abbrev=12")

	// Nightly runs and CI caches rewrite a committed list of failures, which is no change to the store.
	exceptList := ":(top,exclude,glob)**/" + campaign.ListFile
	changes := gitOutput(dir, "status", "--porcelain", "--untracked-files=no", "--", ":/", exceptList)
	if commit != "" && changes != "" {
		return commit + "-dirty"
	}
	return commit
}

// gitOutput returns what a git command prints, which is nothing outside a checkout.
func gitOutput(dir string, args ...string) string {
	git := exec.Command("git", args...)
	git.Dir = dir
	out, _ := git.Output()
	return strings.TrimSpace(string(out))
}
