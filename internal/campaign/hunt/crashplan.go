package hunt

import (
	"cmp"
	"context"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/crashpoints"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/nemesis"
)

// crashPlanner plans a hunt of programs that tests only crash points. Its runs are those of the explorer.
type crashPlanner struct {
	programPlanner
	queue   []*observation // executed and not yet counted
	covered crashpoints.Coverage
}

func (p *crashPlanner) start(context.Context, func()) (campaign.Pool, error) {
	p.crashes = p.h.newCrashSteps(p.h.Shard.Index * p.h.Block)
	p.crashes.ran = func(o *observation) {
		o.sourceOnly = o.run.Status() == tally.Unknown
		if o.failure != nil { // the hunt may have no number left for the last run of a step
			p.queue = slices.Insert(p.queue, 0, o)
		} else {
			p.queue = append(p.queue, o)
		}
	}
	return campaign.Pool{Jobs: 1, Window: 1}, nil
}

func (p *crashPlanner) plan(int) attempt {
	p.began = cmp.Or(p.began, budgetclock.Now())
	return func(ctx context.Context) (o *observation) {
		for len(p.queue) == 0 {
			if p.crashes.explorer.Done() || ctx.Err() != nil || !p.hasTime() {
				return nil
			}
			covered, _ := p.crashes.step(ctx, 2*crashBudget)
			p.covered.Add(covered)
		}
		o, p.queue = p.queue[0], p.queue[1:]
		return o
	}
}

// finish enters the checked states as evidence. A state counts for every kind of crash, because crashes that
// leave the same files share one.
func (p *crashPlanner) finish() {
	p.programPlanner.finish()
	r := p.h.report
	if r.Blocks == nil {
		return
	}
	r.Blocks[len(r.Blocks)-1].addCrashPoints(&p.covered)
	for o, d := range p.h.duties {
		checked := o.Claim == checkers.Converges || p.h.crashPointsCheck(o.Claim, d)
		if checked && slices.ContainsFunc(d.faults, leavesCrashStates) {
			r.currentLedger().Credit(o, p.evidence(o.Claim))
		}
	}
}

// evidence returns what the checked states show about a claim.
func (p *crashPlanner) evidence(claim checkers.Claim) ledger.Evidence {
	c := &p.covered
	if claim == checkers.Converges {
		return ledger.Evidence{Held: c.Upheld[claim]}
	}
	read := c.Served
	if claim == checkers.NoLostWrites || p.h.mainCrashSwarm().registerRank() > 0 {
		read += c.Upheld[checkers.NoLostWrites]
	}
	if !concernsData(claim) || read == c.Recovered {
		return ledger.Evidence{Held: c.Recovered + c.Refused}
	}
	e := ledger.Evidence{Held: read, Undecided: c.Recovered - read}
	e.FirstUndecided.Reason = "crash points read data only for no-lost-write, and from a single node only registers"
	return e
}

func leavesCrashStates(f nemesis.Spec) bool {
	return f.Kind == "kill" || f.Kind == "power" || f.Overlaps(nemesis.Spec{Kind: "disk", Variant: "bitflip"})
}

// crashPointsCheck reports whether crash points are about a claim: that the node starts, or that it keeps the
// data of their main workload.
func (h *hunter) crashPointsCheck(c checkers.Claim, d duty) bool {
	if concernsData(c) {
		return slices.Contains(d.swarms, h.mainCrashSwarm())
	}
	return c == checkers.NoCrash || c == checkers.Recovers
}

func (h *hunter) mainCrashSwarm() *swarm {
	return slices.MaxFunc(h.swarms, func(a, b *swarm) int { return a.registerRank() - b.registerRank() })
}

func concernsData(c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	return d.Models != nil
}
