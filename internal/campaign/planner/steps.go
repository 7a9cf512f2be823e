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

// A StepFinder returns the steps of a compaction or a recovery, given a spec without faults. A step is a site at which
// node 0 creates, truncates, renames or removes a file.
type StepFinder func(experiment.Spec) []string

// StepFinders returns finders that probe the subject when they are first called, and enter their omissions into l.
func (r *Request) StepFinders(ctx context.Context, l *ledger.Ledger) (compaction, recovery StepFinder) {
	compaction = findOnce(func(s experiment.Spec) []string { return r.probeCompactions(ctx, l, s) })
	recovery = findOnce(func(s experiment.Spec) []string { return r.probeRecovery(ctx, l, s) })
	return compaction, recovery
}

// findOnce returns a StepFinder that repeats the first result of find.
func findOnce(find StepFinder) StepFinder {
	var steps []string
	found := false
	return func(s experiment.Spec) []string {
		if !found {
			steps = find(s)
			found = true
		}
		return steps
	}
}

func (r *Request) probeCompactions(ctx context.Context, l *ledger.Ledger, s experiment.Spec) []string {
	sites, ok := r.sitesOf(ctx, l, s, "compaction")
	if !ok { // A hunt does not enter its probes, so an aimed run has to repeat the load.
		return []string{string(harness.AfterRename) + "/*"}
	}
	return r.compactionSteps(l, sites)
}

func (r *Request) compactionSteps(l *ledger.Ledger, sites []harness.Site) []string {
	writes := func(site harness.Site) bool { return isAt(site, harness.AfterWrite) }
	compacts := func(site harness.Site) bool { return isStep(site) && !isAt(site, harness.AfterCreate) }
	if slices.ContainsFunc(sites, writes) && !slices.ContainsFunc(sites, compacts) {
		l.Omit("%s: compactions, because node 0 renamed, truncated and removed no file (if your server can, %s)",
			r.scope(), compactOften)
	}
	if others := stepsOfOtherNodes(sites); len(others) > 0 {
		l.Omit("%s: crashes at %s that node 0 did not perform, such as %s",
			r.scope(), textfmt.Plural(len(others), "step"), textfmt.Printable(others[0]))
	}
	return r.rarestSteps(l, sites, "compaction")
}

// stepsOfOtherNodes returns the names of the sites that would be steps if node 0 had passed them, in sorted order.
func stepsOfOtherNodes(sites []harness.Site) (names []string) {
	own := map[string]bool{}
	for _, site := range sites {
		if isStep(site) {
			own[site.Name] = true
		}
	}
	for _, site := range sites {
		if changesFile(site) && !own[site.Name] {
			names = append(names, site.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// probeRecovery restarts node 0 under a load that is too light for a compaction.
func (r *Request) probeRecovery(ctx context.Context, l *ledger.Ledger, s experiment.Spec) []string {
	const operations = 40
	s.Nemesis = "kill:quick:n0@1x"
	s.Rate, s.Burst = operations/s.Duration().Seconds(), 0
	sites, ok := r.sitesOf(ctx, l, s, "recovery")
	if !ok {
		return nil
	}
	return r.rarestSteps(l, sites, "recovery")
}

// sitesOf makes a run, and returns the sites that were passed from its fault phase on. If the run fails or is
// stopped, it enters the procedure as an omission.
func (r *Request) sitesOf(
	ctx context.Context, l *ledger.Ledger, s experiment.Spec, procedure string,
) (sites []harness.Site, ok bool) {
	out, err := r.probe(ctx, s, procedure+"-probe", "The run records the file operations of a "+procedure+".")
	if err != nil || out.Verdict == checkers.Broken {
		l.Omit("%s: crashes at each step of a %s, because the run that finds the steps failed or was stopped",
			r.scope(), procedure)
		return nil, false
	}
	onlyAtStart := func(site harness.Site) bool { return site.Last < int64(s.Before) }
	return slices.DeleteFunc(out.Run.Account.Sites, onlyAtStart), true
}

// rarestSteps returns the steps among the sites of a procedure, and enters those beyond mostSteps as an omission.
func (r *Request) rarestSteps(l *ledger.Ledger, sites []harness.Site, procedure string) (steps []string) {
	slices.SortStableFunc(sites, func(a, b harness.Site) int { return cmp.Compare(a.Count, b.Count) })
	for _, site := range sites {
		if isStep(site) {
			steps = append(steps, site.Name)
		}
	}
	if len(steps) > mostSteps {
		l.Omit("%s: crashes at %s of a %s (the crash points of a hunt try more)",
			r.scope(), textfmt.Plural(len(steps)-mostSteps, "further step"), procedure)
		return steps[:mostSteps]
	}
	return steps
}

func isStep(site harness.Site) bool { return site.Node == 0 && changesFile(site) }

func changesFile(site harness.Site) bool {
	return isAt(site, harness.AfterCreate, harness.AfterTruncate, harness.AfterRename, harness.AfterRemove)
}

func isAt(site harness.Site, points ...harness.SitePoint) bool {
	return slices.ContainsFunc(points, func(point harness.SitePoint) bool {
		return harness.SitePattern(point + "/*").Match(site.Name)
	})
}
