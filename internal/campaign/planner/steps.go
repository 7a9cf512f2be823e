package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// mostSteps bounds the sites that get runs of their own.
const mostSteps = 12

const compactOften = "make it compact about every 200 writes"

// compactionsBeyond names an untested feature together with its remedy, because short reports omit the reasons.
func compactionsBeyond(tested []harness.Site) string {
	feature := "snapshots or compactions"
	if len(tested) > 0 {
		names := xslices.Map(tested, func(site harness.Site) string { return textfmt.Printable(site.Name) })
		feature += " apart from crashes at " + textfmt.List(names)
	}
	return feature + " (set their threshold to about 200 writes)"
}

// probeSteps plans a probe for each procedure, with the load of the first entry that can crash a node in it.
func (p *prober) probeSteps() {
	a := p.fitter(0, Abilities{}.known)
	a.asConfigured = true
	if rare := (nemesis.Spec{Kind: "kill", Variant: "rare"}); !a.reachesFiles(rare) {
		if a.wholeKind("kill") != nil || a.wholeKind("power") != nil {
			p.lacks("crashes at file operations", experiment.CheckDefault(p.Spec, rare).Error())
		}
		return
	}

	probed := map[catalogue.Procedure]bool{}
	for i, e := range catalogue.FirstRound(p.Spec.World) {
		if e.Sites == "" || probed[e.During] {
			continue
		}
		if runs, err := a.fit(e, p.seedOf(0, i), ""); err == nil {
			probed[e.During] = true
			p.probeProcedure(e.During, runs[0].Spec)
		}
	}
}

// probeProcedure plans the probe of a procedure, which has the load of a run.
func (p *prober) probeProcedure(of catalogue.Procedure, run experiment.Spec) {
	s := withFaults(run, nil)
	switch of {
	case catalogue.Compaction:
		a := p.fitter(0, Abilities{}.known)
		s.Burst = 0
		a.set(&s, "duration", "8s")
		a.set(&s, "rate", "200")
	case catalogue.Recovery: // It has too few writes for a compaction.
		s.Nemesis = "kill:part=lead@0s-2ms@first=10-writes@then=serving"
	case catalogue.Failover:
		s.Nemesis = "partition:part=lead@0s-2ms@until=230-writes@then=30-writes"
	}
	setting, _ := s.Subject.Setting(s.Setting) // the spec is valid
	// If the setting leaves out a variant, the probe uses the first of the others.
	s.Nemesis, _, _ = strings.Cut(setting.Felt(s.Nemesis), ",")
	if of == catalogue.Action {
		listed, _ := run.FaultList() // The run is valid.
		s = withFaults(s, xslices.Filter(listed, func(f nemesis.Spec) bool { return f.Kind == harness.ActionKind }))
	}
	s.CountSites = !experiment.Simulated(s.World)

	feature := "crashes at each step of " + of.WithArticle()
	entry := probeEntry(string(of)+"-probe", feature, "The run records the file operations of "+of.WithArticle()+".")
	learn := func(r *Result) {
		if !p.has(feature, r) {
			return
		}
		if s.CountSites && len(r.Outcome.Run.Account.Sites) == 0 {
			p.lacks(feature, "no file operation was observed, which requires FUSE and files in the data directory")
			return
		}

		faults, started := r.Outcome.Run.History.Faults, firstService(r.Outcome.Run.History)
		unrelated := func(site harness.Site) bool {
			if len(faults) == 0 {
				return site.Last < started+int64(s.Before)
			}
			otherNode := of == catalogue.Recovery && !slices.Contains(faults[0].Nodes, site.Node)
			return site.Last < faults[0].Start || otherNode
		}
		p.learnSteps(of, slices.DeleteFunc(slices.Clone(r.Outcome.Run.Account.Sites), unrelated))
	}
	p.add(Run{Spec: s, Entry: entry, Learn: learn})
}

// firstService returns when the first served operation returned, or 0.
func firstService(h *history.History) int64 {
	return xslices.Find(h.Ops, func(op history.Op) bool { return op.Served() }).Return
}

// learnSteps keeps the rarest steps among the sites that a probe has passed, each with a node that performs it.
func (p *prober) learnSteps(of catalogue.Procedure, sites []harness.Site) {
	writes := func(site harness.Site) bool { return isAt(site, harness.AfterWrite) }
	compacts := func(site harness.Site) bool {
		return site.Shrinks || isAt(site, harness.AfterRename, harness.AfterRemove)
	}
	onlyGrows := of == catalogue.Compaction && slices.ContainsFunc(sites, writes) && !slices.ContainsFunc(sites, compacts)
	if onlyGrows {
		sites = slices.DeleteFunc(sites, func(site harness.Site) bool { return isAt(site, harness.AfterTruncate) })
	}

	var steps []harness.Site
	slices.SortStableFunc(sites, func(a, b harness.Site) int { return cmp.Compare(a.Count, b.Count) })
	for _, site := range sites {
		known := slices.ContainsFunc(steps, func(step harness.Site) bool { return step.Name == site.Name })
		if changesFile(site) && !known {
			steps = append(steps, site)
		}
	}
	if further := len(steps) - mostSteps; further > 0 {
		p.lacks("crashes at "+textfmt.Plural(further, "further step")+" of "+of.WithArticle(),
			"only the crash points of a hunt try that many")
		steps = steps[:mostSteps]
	}
	if onlyGrows {
		p.lacks(compactionsBeyond(steps), "no node renamed, shortened or removed a file under load")
	}

	if p.can.Steps == nil {
		p.can.Steps = map[catalogue.Procedure][]harness.Site{}
	}
	p.can.Steps[of] = steps
}

// stepsFor returns the sites at which a scenario has runs.
func (can Abilities) stepsFor(e *catalogue.Entry) []harness.Site {
	return slices.DeleteFunc(slices.Clone(can.Steps[e.During]), func(s harness.Site) bool { return !e.Sites.Match(s.Name) })
}

func changesFile(site harness.Site) bool {
	return isAt(site, harness.AfterCreate, harness.AfterTruncate, harness.AfterRename, harness.AfterRemove)
}

func isAt(site harness.Site, points ...harness.SitePoint) bool {
	return slices.ContainsFunc(points, func(point harness.SitePoint) bool {
		return harness.SitePattern(point + "/*").Match(site.Name)
	})
}
