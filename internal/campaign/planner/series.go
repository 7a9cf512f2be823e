package planner

import (
	"cmp"
	"context"
	"slices"

	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// Series carries out some requests. It is the only loop that does so.
type Series struct {
	Ledger *ledger.Ledger
	Pool   campaign.Pool
	// Admits, if not nil, is the budget. It reports whether a run may start, which the run then does.
	Admits func(*Run) bool
	// InTurns gives the requests one run each in turn, after their needed ones. Otherwise earlier ones go first.
	InTurns bool

	plans  []*Plan
	scopes map[ledger.Scope]*scopeState
	reruns []campaign.Job
	ended  bool
}

// scopeState is what the plans of one scope share.
type scopeState struct {
	plans            []*Plan
	can              Abilities
	seen             map[runID]bool // probes and aimed runs
	probing, running int
	waitsInVain      int  // see mostWaitsInVain
	served           bool // see [Series.abandonIfSilent]
}

// Add enters the obligations and the runs of a request. It may be called from [Request.Each].
func (s *Series) Add(r Request) *Plan {
	if s.scopes == nil {
		s.scopes = map[ledger.Scope]*scopeState{}
	}
	shared := cmp.Or(s.scopes[r.scope()], &scopeState{seen: map[runID]bool{}})
	s.scopes[r.scope()] = shared
	s.Ledger.Subject = r.Spec.Subject.Name
	p := newPlan(s.Ledger, r, shared)
	shared.plans = append(shared.plans, p)
	s.plans = append(s.plans, p)
	return p
}

// Rerun queues a job that repeats an entered run, for example to save it.
func (s *Series) Rerun(job campaign.Job) { s.reruns = append(s.reruns, job) }

// Run makes runs until none is left that the budget admits. It may be called again with another budget.
func (s *Series) Run(ctx context.Context) {
	s.Pool.Unordered = true
	s.Pool.Run(ctx, func() (job campaign.Job) {
		if s.ended || ctx.Err() != nil {
			return nil
		}
		if len(s.reruns) > 0 {
			job, s.reruns = s.reruns[0], s.reruns[1:]
			return job
		}
		if job := s.open(); job != nil {
			return job
		}

		for i, p := range s.plans {
			if run, ok := p.next(s.admits); ok {
				// A further round is one turn, since only some requests have rounds.
				inRound := run.Priority == Further && run.Entry != nil
				if s.InTurns && run.Priority != Needed && !inRound {
					s.plans = slices.Concat(s.plans[i+1:], s.plans[:i+1])
				}
				return s.start(p, run)
			}
		}
		return nil
	})
}

// open starts the first run of a fault list that the verdict needs. All of those precede any other run, so that an
// interrupted series has a result for each request.
func (s *Series) open() campaign.Job {
	for _, p := range s.plans {
		if p.Optional || !p.unopened() {
			continue
		}
		if run, ok := p.nextOrdinary(s.admits); ok {
			return s.start(p, run)
		}
	}
	return nil
}

// Conclude keeps a series from holding if it has ended early without a failure.
func (s *Series) Conclude(ctx context.Context) {
	switch total := s.Ledger.Total(); {
	case ctx.Err() != nil:
		s.Ledger.Interrupt()
	case s.ended && len(s.Ledger.Failures) == 0:
		s.Ledger.Gap("the series ended after %d of %d runs", total.Runs, total.Planned)
	}
}

func (s *Series) admits(run *Run) bool { return s.Admits == nil || s.Admits(run) }

func (s *Series) start(p *Plan, run Run) campaign.Job {
	if !run.alone {
		run.Index = p.started
		run.Stated = p.Stated
		p.started++
	}
	p.shared.running++

	return func(ctx context.Context) campaign.Delivery {
		if run.alone {
			workpool.Alone(ctx)
		}
		r := p.Execute(ctx, run)
		r.Number = run.Index
		repeat := disturbed(ctx, &run, &r)
		if run.alone {
			r.Unexplained = cmp.Or(r.Unexplained, missedBound(&r))
		}

		return func() bool {
			if repeat {
				p.repeatAlone(run, &r)
				return !s.ended
			}

			proceed := s.enter(p, &run, r)
			s.ended = s.ended || !proceed
			return !s.ended
		}
	}
}

// enter counts a run. One that was stopped, or that the pool drains, counts only if it has a further violation.
func (s *Series) enter(p *Plan, run *Run, r Result) (proceed bool) {
	isNew := func(f ledger.Finding) bool {
		return f.Claim != "" && s.Ledger.Failures[ledger.KeyOf(r.Series.Setting, f.Kind)].Runs == 0
	}
	if (s.ended || r.Stopped) && !slices.ContainsFunc(r.Findings, isNew) {
		if run.alone && run.Priority == Needed && !s.ended {
			s.Ledger.Gap("%s: there was no time to repeat a run that overload had disturbed; "+
				"stop other work, or allow more time", s.Ledger.Label(run.series.Scope))
		}
		p.Dropped(&r)
		return false
	}
	s.Ledger.Add(r.Run)
	p.learn(run, &r)
	s.abandonIfSilent(p, run, &r)
	proceed = p.Each(r)
	if s.Done(p.scope()) { // A large matrix would spend its time on asking finished plans.
		s.Abandon(p.scope())
	}
	return proceed
}

// Abandon starts no further run of a scope. Those that were planned remain omissions.
func (s *Series) Abandon(scope ledger.Scope) {
	shared := s.scopes[scope]
	s.plans = slices.DeleteFunc(s.plans, func(p *Plan) bool { return p.shared == shared })
}

// Done reports whether no run of a scope is left, or under way.
func (s *Series) Done(scope ledger.Scope) bool {
	shared := s.scopes[scope]
	if shared == nil {
		return true
	}
	hasRuns := func(p *Plan) bool { return p.Endless || p.Left() > 0 }
	hasRetry := func(p *Plan) bool { return p.retry() != nil }
	return !slices.ContainsFunc(shared.plans, hasRuns) && !slices.ContainsFunc(shared.plans, hasRetry)
}

// Left estimates how many planned runs have not ended.
func (s *Series) Left() int {
	return xslices.Sum(s.plans, (*Plan).Left)
}
