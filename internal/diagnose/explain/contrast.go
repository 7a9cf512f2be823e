package explain

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results/rundir"
)

// contrast collects equally many failing and passing continuations that otherwise differ as little as
// possible.
//
// The best pairs fork at the start of the window and have the same faults. If those nearly always fail,
// passing ones come from other variants and targets of the window's faults, so that code which handles
// any such fault does not stand out; or else from omitting the faults. If they nearly always pass,
// failing ones come from the end of the window.
type contrast struct {
	// forFailing and forPassing are the sources of each outcome, the best first.
	forFailing, forPassing []*rundir.Source
	failing, passing       int
}

const (
	// A source is given up when fewer than one in patience of its continuations have the outcome that is needed.
	patience = 6
	// maxCompared bounds the continuations of a ranking, whose counts stay in memory.
	maxCompared = 200
)

// next returns the source of the next continuation, or nil if none yields the outcome that is needed.
func (c *contrast) next() *rundir.Source {
	sources, yield := c.forFailing, func(s *rundir.Source) int { return s.Failing }
	if c.passing < c.failing {
		sources, yield = c.forPassing, func(s *rundir.Source) int { return s.Passing }
	}
	for _, s := range sources {
		if s.Failing+s.Passing < patience*(yield(s)+1)-1 {
			return s
		}
	}
	best := slices.MaxFunc(sources, func(a, b *rundir.Source) int { return yield(a) - yield(b) })
	if yield(best) == 0 {
		if best = sources[len(sources)-1]; best.Failing+best.Passing >= 3*patience {
			return nil
		}
	}
	return best
}

func (c *contrast) add(s *rundir.Source, failed bool) {
	if failed {
		s.Failing, c.failing = s.Failing+1, c.failing+1
	} else {
		s.Passing, c.passing = s.Passing+1, c.passing+1
	}
}

// compare runs continuations with coverage, and ranks the functions.
func (x *explainer) compare(ctx context.Context) *rundir.Ranking {
	from, to := time.Duration(0), x.end()
	same, after := &rundir.Source{Kind: rundir.SameFaults}, &rundir.Source{Kind: rundir.AfterWindow}
	other, none := &rundir.Source{Kind: rundir.OtherFaults}, &rundir.Source{Kind: rundir.NoFaults}
	c := contrast{forFailing: []*rundir.Source{same}, forPassing: []*rundir.Source{same}}
	r := &rundir.Ranking{Until: to, Sources: []rundir.Source{}}
	if w := x.result.Window; w != nil {
		from, to = w.From, w.To
		c.forFailing = append(c.forFailing, after)
		r.Since, r.Until = from, min(r.Until, max(x.healed(from, to), x.evident())+x.margin()/2)
	}
	episodes := x.episodesBetween(from, to)
	if len(episodes) > 0 {
		c.forPassing = append(c.forPassing, other, none)
	}

	var counts tally
	first := x.started
	x.pool.Run(ctx, func() campaign.Job {
		source := c.next()
		if source == nil || x.spent(x.started) >= 1 || x.started-first >= maxCompared {
			return nil
		}
		s := x.forkAt(from)
		switch source {
		case other:
			s.Schedule = redraw(s, episodes)
			fallthrough
		case same:
			s.Cutoff.Faults = x.gapAfter(to)
		case after:
			s = x.forkAt(to)
		}
		cover := &instrument.Cover{Since: r.Since, Until: r.Until}
		return x.continuation(s, cover, func(v outcome) {
			if v != otherCode { // it may have the same cause
				c.add(source, v == failed)
				counts.add(cover, v == failed)
			}
			x.report(true)
		})
	})
	for _, s := range []*rundir.Source{same, other, none, after} {
		if s.Failing+s.Passing > 0 {
			r.Sources = append(r.Sources, *s)
		}
	}
	r.Failing, r.Passing = c.failing, c.passing
	r.Functions, r.Executed = rank(&counts)
	return r
}

// episodesBetween returns the indices in the schedule of the faults that began from one time to before another.
func (x *explainer) episodesBetween(from, to time.Duration) (episodes []int) {
	if x.run.Account == nil {
		return nil
	}
	planned := x.run.Account.Planned
	for i, p := range planned[:min(len(planned), len(x.spec.Schedule))] {
		if p.ID != nil && slices.ContainsFunc(x.run.History.Faults, func(f history.Fault) bool {
			return f.ID == *p.ID && int64(from) <= f.Start && f.Start < int64(to)
		}) {
			episodes = append(episodes, i)
		}
	}
	return episodes
}

// gapAfter returns the time halfway to the next fault, or 0 if there is none. As a cutoff, it still
// admits the earlier faults when a continuation starts them a little later.
func (x *explainer) gapAfter(at time.Duration) time.Duration {
	for _, f := range x.run.History.Faults {
		if start := time.Duration(f.Start); start >= at {
			return max(1, at+(start-at)/2)
		}
	}
	return 0
}

// redraw returns the schedule of a continuation in which some episodes have other faults of the same
// kind. An episode stays as it is if the run's fault list yields no replacement.
func redraw(s experiment.Spec, episodes []int) []harness.Episode {
	donor := s
	donor.Schedule, donor.Seed = nil, s.Forks[len(s.Forks)-1].Seed
	donor.SetDuration(max(s.Duration(), 10*time.Second)) // a shrunk run may be too short to draw faults for
	drawn, _ := donor.Faults()
	schedule := slices.Clone(s.Schedule)
	for _, i := range episodes {
		e := &schedule[i]
		j := slices.IndexFunc(drawn, func(d harness.Episode) bool { return d.Fault.Kind() == e.Fault.Kind() })
		// A change of membership depends on the earlier ones, and determines the number of machines.
		if _, changes := e.Fault.(harness.Reconfiguration); j >= 0 && !changes {
			e.Fault, e.Aim, e.Entry, e.Traits = drawn[j].Fault, drawn[j].Aim, drawn[j].Entry, drawn[j].Traits
			drawn = slices.Delete(drawn, j, j+1)
		}
	}
	if nemesis.Spares(s.Nodes, schedule) != nemesis.Spares(s.Nodes, s.Schedule) {
		return s.Schedule
	}
	return schedule
}
