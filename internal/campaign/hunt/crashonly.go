package hunt

import (
	"cmp"
	"context"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/crashpoints"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/nemesis"
)

// crashOnly is a hunt of programs that tests only crash points. The runs of the explorer replace those of the plan.
type crashOnly struct {
	*hunter
	needs   planner.Needs
	steps   *crashSteps
	queue   []*observation // executed and not yet counted
	covered crashpoints.Coverage
}

// newCrashOnly also replaces the obligations of the plan, which has no scenario.
func (h *hunter) newCrashOnly() *crashOnly {
	p := &crashOnly{hunter: h, needs: h.crashPointNeeds()}
	h.plan.Ledger.Evidence = nil
	h.plan.Require(p.needs)
	return p
}

// attempt returns the explorer's next run. The first call begins the exploration.
func (p *crashOnly) attempt(lacksDeletes bool) attempt {
	if p.steps == nil {
		p.steps = p.newCrashSteps(p.Shard.Index*p.Block, lacksDeletes)
		p.steps.ran = p.enqueue
	}

	return func(ctx context.Context) *observation {
		for len(p.queue) == 0 {
			if p.steps.explorer.Done() || ctx.Err() != nil || p.budget.expired() {
				return nil
			}
			covered, _ := p.steps.step(ctx, 2*crashBudget)
			p.covered.Add(covered)
		}

		o := p.queue[0]
		p.queue = p.queue[1:]
		return o
	}
}

func (p *crashOnly) enqueue(o *observation) {
	o.sourceOnly = o.Status() == tally.Unknown && !o.Excused()
	if o.failure != nil { // the hunt may have no number left for the last run of a step
		p.queue = slices.Insert(p.queue, 0, o)
	} else {
		p.queue = append(p.queue, o)
	}
}

// finish enters the checked states as evidence. A state counts for every kind of crash, because crashes that
// leave the same files share one.
func (p *crashOnly) finish() {
	r := p.report
	if r.Blocks == nil {
		return
	}

	last := r.Blocks[len(r.Blocks)-1]
	last.addCrashPoints(&p.covered)
	for o := range p.needs {
		faults, _ := nemesis.Parse(o.Fault) // It names a valid fault, or none.
		checked := o.Claim == checkers.Converges || crashPointsCheck(o.Claim)
		if checked && slices.ContainsFunc(faults, leavesCrashStates) {
			cmp.Or(last.Ledger, r.evidence).Credit(o, p.evidence(o.Claim))
		}
	}
}

// evidence returns what the checked states show about a claim.
func (p *crashOnly) evidence(claim checkers.Claim) ledger.Evidence {
	c := &p.covered
	if claim == checkers.Converges {
		return ledger.Evidence{Held: c.Upheld[claim]}
	}

	read := c.Served
	if claim == checkers.NoLostWrites || p.crashSpaces(false)[0].Workload().Tunable {
		read += c.Upheld[checkers.NoLostWrites]
	}
	if !concernsData(claim) || read == c.Recovered {
		return ledger.Evidence{Held: c.Recovered + c.Refused}
	}

	e := ledger.Evidence{Held: read, Undecided: c.Recovered - read}
	e.FirstUndecided.Reason = "crash points read data only for no-lost-write, and from a single node only registers"
	return e
}

// crashPointNeeds returns the obligations of a hunt that tests only crash points.
func (h *hunter) crashPointNeeds() planner.Needs {
	w := h.crashSpaces(false)[0]
	faults := w.Faults()
	if w.NamedFaults() == nil {
		faults = slices.DeleteFunc(faults, func(f nemesis.Spec) bool { return f.Kind != "kill" && f.Kind != "power" })
	}

	needs := w.Needs(faults)
	for o := range needs {
		if !crashPointsCheck(o.Claim) && !slices.Contains(h.Base.Claims, o.Claim) {
			needs[o] = ledger.Incidental
		}
	}
	return needs
}

func leavesCrashStates(f nemesis.Spec) bool {
	return f.Kind == "kill" || f.Kind == "power" || f.Overlaps(nemesis.Spec{Kind: "disk", Variant: "bitflip"})
}

// crashPointsCheck reports whether crash points are about a claim: that the node starts, or that it keeps its data.
func crashPointsCheck(c checkers.Claim) bool {
	return concernsData(c) || c == checkers.NoCrash || c == checkers.Recovers
}

func concernsData(c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	return d.Models != nil
}
