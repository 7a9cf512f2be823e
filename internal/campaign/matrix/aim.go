package matrix

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// Each row gets the planner's aimed runs after its ordinary ones, whether or not its claims are promised. An aimed run
// belongs to the cell with the fewest kinds of fault that include its own.
//
// The widest mixes request runs first. Runs of servers are costly, so there the others request none. With state
// machines, the narrower mixes follow. A quick matrix gives them only what the earlier runs have left open, unless
// those have broken a promise: the row must then show each fault that breaks it.

// extraRun is an aimed run, a supplement or a cost run that a cell shows.
type extraRun struct {
	judged
	spec  experiment.Spec
	flags string // in which it differs from the cell's ordinary runs
}

// request describes a cell to the planner.
func (c *Config) request(cl *cell) planner.Request {
	r := planner.Request{Spec: c.spec(cl.row, cl.mix, 0), Scope: cl.row.scope(), Pinned: c.Pinned}
	r.AnyFault = c.ExtendMixes && nemesis.IsAll(cl.mix.Nemesis) && !c.named(cl.row, cl.mix)
	r.Options.Building = c.Building
	if !c.DefaultNodes {
		r.Pinned = append(slices.Clip(r.Pinned), "nodes")
	}
	return r
}

// rowAims plans the aimed runs of a row.
type rowAims struct {
	cells   []*cell // by their number of fault kinds, ascending
	can     planner.Abilities
	planned map[aimedRun]bool
	narrow  []*cell // those that wait for the results of the others
}

// aimedRun identifies a run. Its seed stands for the scenario and the round.
type aimedRun struct {
	seed   uint64
	faults string
}

// aimWide returns the first aimed runs of a row.
func (w *sweep) aimWide(ctx context.Context, r *rowRuns) []campaign.Job {
	cells := slices.DeleteFunc(tried(r.cells), func(cl *cell) bool { return cl.mix == rollbackMix })
	if !w.Aim || len(cells) == 0 {
		return nil
	}
	slices.SortStableFunc(cells, func(a, b *cell) int { return len(a.kinds) - len(b.kinds) })
	first := w.request(cells[0])
	first.RunProbe = func(ctx context.Context, probe planner.Run) (*trial.Outcome, error) {
		cl := cmp.Or(narrowest(cells, &probe.Spec), cells[0])
		i := len(cl.runs) + cl.added
		cl.added++
		run, out := w.runSpec(ctx, cl, i, probe)
		if run.done {
			w.progress.Of++
			w.enter(cl, &run)
			w.addExtra(ctx, cl, i, &extraRun{run, probe.Spec, probe.Flags}, out)
		}
		return out, run.err
	}
	r.aims = rowAims{cells: cells, can: first.Probe(ctx, w.m.Ledger), planned: map[aimedRun]bool{}}
	var wide []*cell
	for i, cl := range cells {
		includes := func(wider *cell) bool { return !wider.exploratory && wider.includes(cl.kinds) }
		switch {
		case !slices.ContainsFunc(cells[i+1:], includes):
			wide = append(wide, cl)
		case !experiment.WorldNamed(w.Base.World).StateMachines:
		case len(cl.kinds) == 0: // faults may hide a violation that needs none
			wide = append(wide, cl)
		default:
			r.aims.narrow = append(r.aims.narrow, cl)
		}
	}
	return w.aimedJobs(r, wide)
}

// aimedJobs returns the aimed runs that some cells of a row request.
func (w *sweep) aimedJobs(r *rowRuns, cells []*cell) (jobs []campaign.Job) {
	a := &r.aims
	entries := w.entries(a.cells)
	for _, cl := range cells {
		request := w.request(cl)
		rounds := planner.RoundsFor(w.Base.World, w.Runs)
		request.Brief = rounds == 1 && slices.Contains(a.narrow, cl) && !hasBrokenPromise(entries)
		if request.Brief {
			w.m.Ledger.Omit("most aimed runs under single faults, which need more than 5 runs per cell")
		}
		for round := range rounds {
			for _, run := range request.Aim(round, a.can) {
				id, home := aimedRun{run.Spec.Seed, run.Spec.Nemesis}, cl
				if narrow := narrowest(a.cells, &run.Spec); narrow != nil && len(narrow.kinds) < len(cl.kinds) {
					home = narrow
				}
				if w.addedDiskLoss(cl.mix) && slices.Contains(a.narrow, home) { // it loses no data
					continue
				}
				run.Spec.Claims = home.openClaims(entries[home], &run.Spec)
				needsRun := func(c checkers.Claim) bool {
					return run.Entry.Exposes(c) && !(request.Brief && a.withstood(c, &run))
				}
				if !a.planned[id] && slices.ContainsFunc(run.Spec.Claims, needsRun) {
					a.planned[id] = true
					jobs = append(jobs, w.extraJob(r, home, run))
				}
			}
		}
	}
	return jobs
}

func hasBrokenPromise(entries map[*cell]map[checkers.Claim]results.Cell) bool {
	for _, claims := range entries {
		for _, e := range claims {
			if e.Expected == results.Holds && e.Broken > 0 {
				return true
			}
		}
	}
	return false
}

// withstood reports whether a claim held in an earlier run of a scenario and round, and none of those runs broke it.
// If the scenario has no faults of its own, the earlier run must have had those of the next one.
func (a *rowAims) withstood(claim checkers.Claim, next *planner.Run) (held bool) {
	for _, cl := range a.cells {
		for _, earlier := range cl.extra {
			if earlier.spec.Seed != next.Spec.Seed {
				continue
			}
			if earlier.breaks(claim) {
				return false
			}
			missing := func(kind string) bool { return !slices.Contains(earlier.proved, kind) }
			similar := len(next.Entry.Rows) > 0 || !slices.ContainsFunc(kindsOf(&next.Spec), missing)
			// A light load often cannot decide recovers, whatever the faults are.
			unviolated := claim == checkers.Recovers && slices.Contains(earlier.spec.Claims, claim)
			passed := unviolated || earlier.result(claim).Verdict == checkers.Held
			if similar && passed {
				held = true
			}
		}
	}
	return held
}

// kindsOf returns the distinct kinds of fault of a run.
func kindsOf(s *experiment.Spec) (kinds []string) {
	faults, _ := s.FaultList() // an invalid list fails the run
	for _, f := range faults {
		kinds = append(kinds, f.Kind)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// includes reports whether the cell's mix permits any fault of some kinds.
func (cl *cell) includes(kinds []string) bool {
	restricted := strings.ContainsAny(cl.mix.Nemesis, ":@")
	missing := func(kind string) bool { return restricted || !slices.Contains(cl.kinds, kind) }
	return !slices.ContainsFunc(kinds, missing)
}

// narrowest returns the cell with the fewest kinds of fault that include those of a run, or nil.
func narrowest(cells []*cell, s *experiment.Spec) (found *cell) {
	kinds := kindsOf(s)
	for _, cl := range cells {
		eligible := !cl.exploratory && cl.includes(kinds)
		if eligible && (found == nil || len(cl.kinds) < len(found.kinds)) {
			found = cl
		}
	}
	return found
}

// entries returns what the runs of some cells have shown about each claim so far.
func (c *Config) entries(cells []*cell) map[*cell]map[checkers.Claim]results.Cell {
	all := map[*cell]map[checkers.Claim]results.Cell{}
	for _, cl := range cells {
		all[cl] = map[checkers.Claim]results.Cell{}
		for _, claim := range c.judged(&cl.row) {
			all[cl][claim], _ = c.entry(cl, claim) // fill reports the error
		}
	}
	return all
}

// openClaims returns the claims of an aimed run that it can still show something about in a cell. A silent canary must
// stay silent, and a run may not break a promise of the cell that does not apply to the run.
func (cl *cell) openClaims(entries map[checkers.Claim]results.Cell, s *experiment.Spec) []checkers.Claim {
	promised := planner.Promises(s)
	return slices.DeleteFunc(slices.Clone(s.Claims), func(claim checkers.Claim) bool {
		e := entries[claim]
		inCell, inRun := e.Expected == results.Holds, promised(claim) && !cl.exploratory
		if inCell != inRun {
			return inCell
		}
		return e.Broken > 0 || e.State() == results.Silent
	})
}

func (w *sweep) extraJob(r *rowRuns, cl *cell, planned planner.Run) campaign.Job {
	r.waiting++
	i := len(cl.runs) + cl.added
	cl.added++
	return func(ctx context.Context) campaign.Delivery {
		run, out := w.runSpec(ctx, cl, i, planned)
		if !run.done {
			return nil
		}
		return w.counted(func() {
			w.enter(cl, &run)
			w.addExtra(ctx, cl, i, &extraRun{run, planned.Spec, planned.Flags}, out)
			r.waiting--
			w.advance(ctx, r)
		})
	}
}

// addExtra gives a cell a run that is not one of its ordinary ones.
func (w *sweep) addExtra(ctx context.Context, cl *cell, number int, run *extraRun, out *trial.Outcome) {
	cl.extra = append(cl.extra, run)
	w.noteViolations(ctx, cl, witness{number, &run.judged, run.spec, out})
}

// countExtra adds the extra runs to an entry, up to the first violation.
func (cl *cell) countExtra(e *results.Cell, claim checkers.Claim) {
	for _, r := range cl.extra {
		switch {
		case e.Broken > 0:
			continue
		case r.breaks(claim):
			e.Broken, e.Aim = 1, cmp.Or(r.flags, "another seed")
		case !slices.Contains(r.spec.Claims, claim):
			continue
		case r.verdict.Status() == tally.Failed:
			e.Failed++
			e.Cause = fmt.Sprintf("seed %d with %s failed: %v", r.spec.Seed, r.flags, r.err)
			continue
		case r.err != nil || r.result(claim).Verdict != checkers.Held:
			continue
		case e.Expected == results.Holds: // its count is that of --runs, and the ledger has the further evidence
			continue
		}
		e.Runs++
		e.Aimed++
		e.Ops += r.ops
	}
}
