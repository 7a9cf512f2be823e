package planner

import (
	"cmp"
	"context"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// mostSteps bounds the sites that get runs of their own.
const mostSteps = 12

const compactOften = "make it compact about every 200 writes"

// A StepFinder returns the steps of a subject's compactions: the sites at which node 0 creates, truncates, renames or
// removes a file under the load of a spec.
type StepFinder func(experiment.Spec) []string

// stepFinder returns a StepFinder that makes one run without faults, at its first call.
func (r *Request) stepFinder(ctx context.Context, l *ledger.Ledger) StepFinder {
	var steps []string
	probed := false
	return func(s experiment.Spec) []string {
		if !probed {
			steps = r.probeSteps(ctx, l, s)
			probed = true
		}
		return steps
	}
}

func (r *Request) probeSteps(ctx context.Context, l *ledger.Ledger, s experiment.Spec) []string {
	s.Claims = []checkers.Claim{checkers.NoCrash}
	out, err := experiment.Execute(ctx, s, r.Options)
	if err != nil || out.Verdict == checkers.Broken {
		// A probe reports no failure, so a run that counts has to repeat its load.
		return []string{string(harness.AfterRename) + "/*"}
	}
	onlyAtStart := func(site harness.Site) bool { return site.Last < int64(s.Before) }
	return r.selectSteps(l, slices.DeleteFunc(out.Run.Account.Sites, onlyAtStart))
}

// selectSteps returns the steps among some sites, the rarest first, and enters what they leave out.
func (r *Request) selectSteps(l *ledger.Ledger, sites []harness.Site) (steps []string) {
	slices.SortStableFunc(sites, func(a, b harness.Site) int { return cmp.Compare(a.Count, b.Count) })
	var writes, compacts bool
	for _, site := range sites {
		switch {
		case isAt(site, harness.AfterWrite):
			writes = true
		case site.Node != 0:
		case isAt(site, harness.AfterCreate):
			steps = append(steps, site.Name)
		case isAt(site, harness.AfterTruncate, harness.AfterRename, harness.AfterRemove):
			steps = append(steps, site.Name)
			compacts = true
		}
	}
	if writes && !compacts {
		l.Omit("%s: compactions, because node 0 renamed, truncated and removed no file (if your server can, %s)",
			r.scope(), compactOften)
	}
	if len(steps) > mostSteps {
		l.Omit("%s: crashes at %s of compactions (a hunt tries more)",
			r.scope(), textfmt.Plural(len(steps)-mostSteps, "further step"))
		return steps[:mostSteps]
	}
	return steps
}

func isAt(site harness.Site, points ...harness.SitePoint) bool {
	return slices.ContainsFunc(points, func(point harness.SitePoint) bool {
		return harness.SitePattern(point + "/*").Match(site.Name)
	})
}
