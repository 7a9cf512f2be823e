package hunt

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// A search chooses and executes the runs of one kind of hunt. It decides no verdict. Attempts, beforeRun and
// execute run on the workers; the other methods are never called concurrently.
type search interface {
	// start returns the pool for the runs. Calling stop cancels those that are under way.
	start(ctx context.Context, stop func()) (campaign.Pool, error)
	// plan returns the next run, or nil if there is no time for it.
	plan(number int) attempt
	// beforeRun returns the final spec of a run that was drawn.
	beforeRun(number int, s experiment.Spec, from lead) experiment.Spec
	// execute executes a run, and adds to the observation what only this world shows.
	execute(context.Context, *experiment.Run, experiment.Options, *observation) (*trial.Outcome, error)
	// learn receives the counted runs in order.
	learn(*observation)
	// finish completes the report.
	finish()
}

// An attempt executes a planned run. It returns nil if the hunt has ended meanwhile.
type attempt func(context.Context) *observation

// simulated is what the planners of state machines and of programs share. Their runs depend only on the seed and
// on earlier runs of the same block.
type simulated struct {
	h      *hunter
	began  time.Time      // of the first planned run
	blocks map[int]*block // those with runs under way, by index
}

// A block is what its runs have shown so far.
type block struct {
	seen    *contrast
	targets targets
	backlog *backlog
}

func (p *simulated) start(context.Context, func()) (campaign.Pool, error) {
	return campaign.Pool{Jobs: p.h.Jobs, Window: MostJobs}, nil
}

func (p *simulated) blockOf(number int) *block {
	if p.blocks == nil {
		p.blocks = map[int]*block{}
	}
	index := number / p.h.Block
	if p.blocks[index] == nil {
		p.blocks[index] = &block{seen: newContrast(), backlog: newBacklog(p.h.duties)}
	}
	return p.blocks[index]
}

// serve returns a lead for an unmet obligation, if there is one. Those that do not block the verdict wait until
// the first runs of the block, which meet most of them, have been counted.
func (p *simulated) serve(number int) (lead, bool) {
	b := p.blockOf(number).backlog
	if from, ok := b.serve(b.evidence.Blocking()); ok || number%p.h.Block < 2*MostJobs {
		return from, ok
	}
	return b.serve(b.evidence.Unmet())
}

func (p *simulated) hasTime() bool { return p.h.For == 0 || budgetclock.Since(p.began) < p.h.For }

// inTime returns an attempt that does not begin after Config.For.
func (p *simulated) inTime(try attempt) attempt {
	if p.began.IsZero() {
		p.began = budgetclock.Now()
	}
	return func(ctx context.Context) *observation {
		if !p.hasTime() {
			return nil
		}
		return try(ctx)
	}
}

func (p *simulated) execute(
	ctx context.Context, run *experiment.Run, options experiment.Options, _ *observation,
) (*trial.Outcome, error) {
	if s := run.Spec(); p.h.Log != nil && !s.Told() { // no command repeats it, only the plan in its entry
		options.Replay = []string{}
	}
	return run.Execute(ctx, options)
}

func (p *simulated) learn(o *observation) {
	b := p.blockOf(o.number)
	b.seen.add(o)
	b.targets.add(o)
	b.backlog.add(o)
	if last := (o.number+1)%p.h.Block == 0; last {
		delete(p.blocks, o.number/p.h.Block)
	}
}
