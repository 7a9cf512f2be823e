package planner

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// mostSteps bounds the sites that get runs of their own.
const mostSteps = 12

const compactOften = "make it compact about every 200 writes"

// A procedure changes files in steps. A step is a site at which node 0 creates, truncates, renames or removes a file.
type procedure string

const compaction, recovery procedure = "compaction", "recovery"

func procedureOf(e *catalogue.Entry) procedure {
	if e.InRecovery {
		return recovery
	}
	return compaction
}

// probeSteps plans a probe for each procedure, with the load of the first entry that can crash a node in it.
func (p *prober) probeSteps() {
	a := p.aimer(0, Abilities{})
	probed := map[procedure]bool{}
	for i, e := range catalogue.Aimed(p.Spec.World) {
		if e.Steps == "" || probed[procedureOf(e)] {
			continue
		}
		if runs := a.fit(e, a.seed(i), ""); runs != nil {
			probed[procedureOf(e)] = true
			p.probeProcedure(procedureOf(e), withFaults(runs[0].Spec, nil))
		}
	}
}

func (p *prober) probeProcedure(of procedure, s experiment.Spec) {
	if of == recovery {
		const operations = 40 // too few for a compaction
		s.Nemesis = "kill:quick:n0@1x"
		s.Rate, s.Burst = operations/s.Duration().Seconds(), 0
	}
	name := string(of)
	p.add(probeEntry(name+"-probe", "The run records the file operations of a "+name+"."), s, func(r *Result) {
		if r.Err != nil || r.Status() == tally.Broken {
			p.lacks("crashes at each step of a "+name, "the run that finds the steps failed or was stopped")
			return
		}
		onlyAtStart := func(site harness.Site) bool { return site.Last < int64(s.Before) }
		p.learnSteps(of, slices.DeleteFunc(slices.Clone(r.Outcome.Run.Account.Sites), onlyAtStart))
	})
}

// learnSteps keeps the rarest steps among the sites that a probe has passed.
func (p *prober) learnSteps(of procedure, sites []harness.Site) {
	writes := func(site harness.Site) bool { return isAt(site, harness.AfterWrite) }
	compacts := func(site harness.Site) bool { return isStep(site) && !isAt(site, harness.AfterCreate) }
	if of == compaction && slices.ContainsFunc(sites, writes) && !slices.ContainsFunc(sites, compacts) {
		p.lacks("compactions", "node 0 renamed, truncated and removed no file (if your server can, "+compactOften+")")
	}
	if others := stepsOfOtherNodes(sites); of == compaction && len(others) > 0 {
		p.lacks("crashes at "+textfmt.Plural(len(others), "step")+" such as "+textfmt.Printable(others[0]),
			"only node 0 is crashed")
	}
	var steps []string
	slices.SortStableFunc(sites, func(a, b harness.Site) int { return cmp.Compare(a.Count, b.Count) })
	for _, site := range sites {
		if isStep(site) {
			steps = append(steps, site.Name)
		}
	}
	if further := len(steps) - mostSteps; further > 0 {
		p.lacks("crashes at "+textfmt.Plural(further, "further step")+" of a "+string(of),
			"only the crash points of a hunt try that many")
		steps = steps[:mostSteps]
	}
	if p.can.Steps == nil {
		p.can.Steps = map[procedure][]string{}
	}
	p.can.Steps[of] = steps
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

func isStep(site harness.Site) bool { return site.Node == 0 && changesFile(site) }

func changesFile(site harness.Site) bool {
	return isAt(site, harness.AfterCreate, harness.AfterTruncate, harness.AfterRename, harness.AfterRemove)
}

func isAt(site harness.Site, points ...harness.SitePoint) bool {
	return slices.ContainsFunc(points, func(point harness.SitePoint) bool {
		return harness.SitePattern(point + "/*").Match(site.Name)
	})
}
