package hunt

import (
	"cmp"
	"context"

	"github.com/assay-chaos/assay/internal/run/experiment"
)

// machinePlanner plans the runs of state machines: random ones, and those that earlier runs guide.
type machinePlanner struct{ simulated }

func (p *machinePlanner) plan(number int) attempt {
	from := p.guide(number)
	w := p.choose(number, &from)
	return p.inTime(func(ctx context.Context) *observation { return p.h.tryIn(ctx, w, number, from) })
}

// guide returns what a run takes from earlier ones.
func (p *machinePlanner) guide(number int) lead {
	b := p.blockOf(number)
	if p.h.report.drawn(number) {
		return lead{}
	}
	const first, every = MostJobs + 4, 6 // every second guided run of the first block
	if from, ok := p.h.aimedAt(number, first, every); ok {
		return from
	}
	if from, ok := p.serve(number); ok {
		return from
	}
	return b.targets.next()
}

// choose returns the swarm of a run, and completes its lead.
func (p *machinePlanner) choose(number int, from *lead) *swarm {
	return cmp.Or(p.h.follow(number, from), p.h.swarm)
}

func (p *machinePlanner) beforeRun(_ int, s experiment.Spec, _ lead) experiment.Spec { return s }

func (p *machinePlanner) finish() {}
