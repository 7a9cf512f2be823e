package planner

import (
	"cmp"
	"context"
	"slices"

	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// Series carries out some requests. It is the only loop that does so.
type Series struct {
	Ledger *ledger.Ledger
	Pool   campaign.Pool
	// Admits, if not nil, is the budget. It reports whether a run may start, which the run then does.
	Admits func(*Run) bool
	// InTurns gives each scope a run with faults, and then the requests one run each in turn, after their needed ones.
	// Otherwise earlier requests go first.
	InTurns bool

	plans  []*Plan
	scopes map[ledger.Scope]*scopeState
	reruns []campaign.Job

	ended   bool // by [Request.Each]
	stopped bool // a run was stopped, so no further one starts
}

// scopeState is what the plans of one scope share.
type scopeState struct {
	plans   []*Plan
	can     Abilities
	seen    map[runID]bool // probes and aimed runs
	probing map[Topic]int  // the probes that have not ended
	running int

	faulted     bool // a run with faults has started
	served      bool // see [Series.abandonIfSilent]
	waitsInVain int  // see mostWaitsInVain
}

// idle reports whether no further run of the scope can provide evidence, except for retries.
func (s *scopeState) idle() bool {
	busy := func(p *Plan) bool { return !p.stalled && p.Left() > 0 }
	return s.running == 0 && !slices.ContainsFunc(s.plans, busy)
}

// Add enters the obligations and the runs of a request. It may be called from [Request.Each].
func (s *Series) Add(r Request) *Plan {
	if s.scopes == nil {
		s.scopes = map[ledger.Scope]*scopeState{}
	}
	shared := cmp.Or(s.scopes[r.scope()], &scopeState{seen: map[runID]bool{}, probing: map[Topic]int{}})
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
		if s.ended || s.stopped || ctx.Err() != nil {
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

// open starts an ordinary run that precedes all others, so that a series that ends early has a result for each setting,
// and for each request that its verdict needs.
func (s *Series) open() campaign.Job {
	firstFaults := func(p *Plan) bool {
		return s.InTurns && !p.shared.faulted && !p.Series.Extra && p.shares[p.ordinary].Spec.Nemesis != ""
	}
	needed := func(p *Plan) bool { return !p.Optional }

	for _, precedes := range []func(*Plan) bool{firstFaults, needed} {
		for _, p := range s.plans {
			if !p.unopened() || !precedes(p) {
				continue
			}
			if run, ok := p.nextOrdinary(s.admits); ok {
				return s.start(p, run)
			}
		}
	}
	return nil
}

// Conclude keeps a series from holding if it has ended early without a failure.
func (s *Series) Conclude(ctx context.Context) {
	switch total := s.Ledger.Total(); {
	case ctx.Err() != nil:
		s.Ledger.Interrupt()
	case (s.ended || s.stopped) && len(s.Ledger.Failures) == 0:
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
	p.shared.faulted = p.shared.faulted || run.Spec.Nemesis != ""

	execute := func(ctx context.Context) Result { return p.Execute(ctx, run) }
	each := p.Each
	if p.Guide != nil {
		execute, each = p.Guide(&run)
	}

	return func(ctx context.Context) campaign.Delivery {
		if run.alone {
			workpool.Alone(ctx)
		}

		r := execute(ctx)
		r.Number = run.Index
		if r.Excuse.Kind == "" && !run.alone {
			r.Excuse = overloadExcuse(ctx, &run, &r)
		}
		return func() bool {
			p.shared.running--
			s.record(p, &run, r, each)
			return !s.ended
		}
	}
}

// record adds a run to the ledger, and passes it on. The runs that the pool drains after the end depend on timing, so
// those are added only if they have a violation that the ledger lacks. Such a campaign does not hold.
func (s *Series) record(p *Plan, run *Run, r Result, each func(Result) bool) {
	isNew := func(f ledger.Finding) bool {
		return f.Claim != "" && s.Ledger.Failures[ledger.KeyOf(r.Series.Setting, f.Kind)].Runs == 0
	}
	if s.ended && !slices.ContainsFunc(r.Failures(), isNew) {
		r.Discard()
		return
	}

	if r.Dir != nil && (r.Reported() || r.Unexplained != "") {
		r.Path = r.Dir.Path()
	}
	s.Ledger.Add(r.Run)
	s.noteRepetition(run, &r)

	switch {
	case r.Status() == tally.Interrupted:
		s.stopped = true
		p.noteStopped(&r)
	case r.Excused() && r.Excuse.Kind == ledger.Overload:
		p.repeatAlone(*run, &r)
	default:
		s.deliver(p, run, r, each)
	}
}

// deliver passes a run that counts to its plan and to the front end.
func (s *Series) deliver(p *Plan, run *Run, r Result, each func(Result) bool) {
	if run.Priority == Further { // It was no omission while it had not ended.
		s.Ledger.Plan(r.Series, ledger.Plan{Planned: 1})
	}

	p.learn(run, &r)
	s.abandonIfSilent(p, run, &r)
	s.ended = !each(r) || s.ended
	if s.Done(p.scope()) { // A large matrix would spend its time on asking finished plans.
		s.Abandon(p.scope())
	}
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
	hasRuns := func(p *Plan) bool { return p.Endless || p.explores() || p.Left() > 0 }
	hasRetry := func(p *Plan) bool { return len(p.dueRetries(true)) > 0 }
	return !slices.ContainsFunc(shared.plans, hasRuns) && !slices.ContainsFunc(shared.plans, hasRetry)
}

// Left estimates how many planned runs have not ended.
func (s *Series) Left() int {
	return xslices.Sum(s.plans, (*Plan).Left)
}
