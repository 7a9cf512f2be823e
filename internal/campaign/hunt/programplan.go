package hunt

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// programPlanner plans the runs of whole programs: scenarios in turn, random runs and crash points.
type programPlanner struct {
	simulated
	crashes  *crashSteps // of the block whose runs are being planned
	counting *block      // whose runs are being counted
}

func (p *programPlanner) plan(number int) attempt {
	if number%p.h.Block == 0 {
		p.crashes = p.h.newCrashSteps(number)
	}
	from := p.guide(number)
	w := p.choose(number, &from)
	try := func(ctx context.Context) *observation { return p.h.tryIn(ctx, w, number, from) }
	return p.inTime(p.crashes.before(number, try))
}

// guide returns what a run takes from earlier ones.
func (p *programPlanner) guide(number int) lead {
	if p.h.report.drawn(number) {
		return lead{}
	}
	b := p.blockOf(number)
	if name := b.backlog.retry(p.h.report.required()); name != "" {
		return lead{retry: name}
	}
	from, _ := p.serve(number)
	return from
}

// choose returns the swarm of a run, and completes its lead.
func (p *programPlanner) choose(number int, from *lead) *swarm {
	h, rng := p.h, p.h.rng(number, ofWorkloads)
	if w := h.follow(number, from); w != nil {
		return w
	}
	s, turn := h.sequence().at(number)
	switch s {
	case openingSlot:
		return h.planScenario(h.opening[turn], 0, from)
	case aimedSlot:
		from.aimed = &h.aimed()[turn]
		return h.swarm
	case scenarioSlot:
		name := h.rotation[turn%len(h.rotation)]
		earlier := occurrences(h.rotation, name, turn)
		if slices.Contains(h.opening, name) {
			earlier++
		}
		if !p.blockOf(number).backlog.scenarios[name].inapplicable() {
			return h.planScenario(name, earlier, from)
		}
	}
	w := pick(rng, h.swarms)
	from.due = w.faults.due(h.Base.Seed, turn)
	return w
}

func (p *programPlanner) beforeRun(_ int, s experiment.Spec, _ lead) experiment.Spec {
	return p.h.economize(p.h.swarmOf(new(Record(s))), s)
}

// execute also records the log lines and the code of the nodes.
func (p *programPlanner) execute(
	ctx context.Context, run *experiment.Run, options experiment.Options, o *observation,
) (*trial.Outcome, error) {
	logs := logReader{secrets: redact.New(p.h.Base.Subject.Secrets), seen: map[string]bool{}}
	o.cover = new(instrument.Cover)
	options.Cover, options.LogLines = o.cover, logs.line
	built := false
	options.Built = func() {
		built = true
		if p.h.Run.Built != nil {
			p.h.Run.Built()
		}
	}
	out, err := p.simulated.execute(ctx, run, options, o)
	if !built {
		o.unbuilt = err
	}
	if out != nil {
		o.behaviours, o.cover.Nodes = logs.behaviours(), nil
	}
	return out, err
}

func (p *programPlanner) learn(o *observation) {
	if b := p.blockOf(o.number); b != p.counting {
		p.finish()
		p.counting = b
	}
	if o.failure != nil {
		p.counting.seen.suspect(o)
	}
	p.simulated.learn(o)
}

// finish gives the failures of the report's last block their signatures.
func (p *programPlanner) finish() {
	if blocks := p.h.report.Blocks; p.counting != nil {
		p.counting.seen.sign(blocks[len(blocks)-1].Failures)
	}
}
