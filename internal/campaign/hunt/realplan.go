package hunt

import (
	"cmp"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// This file plans the runs of a hunt in docker or local. Such a hunt has time for only a few runs and
// cannot repeat one, so it has no guided runs, and each run is planned from the results of all earlier ones.

// inRealTime reports whether the nodes are real processes.
func (q *Question) inRealTime() bool { return !experiment.Simulated(q.World) }

// Timings are what a hunt has measured of a real system. Each is 0 until it is measured.
type Timings struct {
	// Start is the shortest time until a new cluster served. The first start may include building an image.
	Start time.Duration `json:"start_ns,omitempty"`
	// Failover is the time from a fault on the leader until another node served writes: the largest median of a run.
	Failover time.Duration `json:"failover_ns,omitempty"`
}

func (t *Timings) add(other Timings) {
	t.Start = cmp.Or(min(t.Start, other.Start), t.Start, other.Start)
	t.Failover = max(t.Failover, other.Failover)
}

// longestScaled bounds the duration that timings can give a run.
const longestScaled = 3 * time.Minute

// duration returns the length of a run in which a fault without a timing lasts 0.6 to 1.5 failovers,
// and whose start takes at most a third of its time.
func (t Timings) duration() time.Duration { return min(max(8*t.Failover, 2*t.Start), longestScaled) }

// agenda is the state from which the next run in real time is planned.
type agenda struct {
	deadline time.Time // zero: none
	timings  Timings
	shortest time.Duration  // of the runs so far, from start to verdict
	planned  map[string]int // runs by scenario; "" counts the random ones
	later    int            // runs after those of the required scenarios
	turn     int            // the position in the rotation
	aimed    int            // runs so far
	futile   bool           // no further run can make the hunt hold
}

func (a *agenda) add(o *observation) {
	a.timings.add(o.timings)
	if a.shortest == 0 || o.took < a.shortest {
		a.shortest = o.took
	}
}

// hasTime reports whether another run may end before the deadline.
func (a *agenda) hasTime() bool {
	return a.deadline.IsZero() || budgetclock.Until(a.deadline) > a.shortest
}

// duration returns the length of a scaled run. It leaves half of the remaining time for extensions.
func (a *agenda) duration() time.Duration {
	d := a.timings.duration()
	if !a.deadline.IsZero() {
		d = min(d, budgetclock.Until(a.deadline)/2-a.timings.Start)
	}
	return d.Truncate(time.Second)
}

// stopIfFutile ends a hunt whose power faults cannot reach the data, unless it is to keep going.
func (p *realPlanner) stopIfFutile(o *observation) {
	if o.misplaced == "" || o.run.Untested == "" {
		return
	}
	p.h.report.evidence.Gap("%s", o.misplaced)
	p.agenda.futile = !p.h.KeepGoing
}

// randomEvery is the interval of random runs after the required scenarios.
const randomEvery = 4

func (a *agenda) untried(scenario string) bool { return a.planned[scenario] == 0 }

// requiredScenario returns a required scenario that has had no run, or none that counted. Otherwise it returns "".
func (p *realPlanner) requiredScenario() string {
	a, required := &p.agenda, p.h.report.required()
	if i := slices.IndexFunc(required, a.untried); i >= 0 {
		return required[i]
	}
	return p.backlog.retry(required)
}

// nextScenario returns a scenario, or "" for a random run. Each optional one has a run, and then all take turns.
func (p *realPlanner) nextScenario() string {
	h, a := p.h, &p.agenda
	a.later++
	randomTurn := h.Scenarios == "" && a.later%randomEvery == 0
	if h.rotation == nil || randomTurn {
		return ""
	}
	opening := h.report.opening()
	if i := slices.IndexFunc(opening, a.untried); i >= 0 {
		return opening[i]
	}
	a.turn++
	return h.rotation[(a.turn-1)%len(h.rotation)]
}

// choose returns the swarm and the lead of the next run. The required scenarios come first, and then the
// obligations that block the verdict. Random runs take the other kinds of fault in turn.
func (p *realPlanner) choose(number int) (*swarm, lead) {
	h, name, rng := p.h, p.requiredScenario(), p.h.rng(number, ofWorkloads)
	if name == "" && h.Scenarios == "" {
		if from, ok := p.backlog.serve(p.backlog.evidence.Blocking()); ok {
			return from.serves[0].swarm.lasting(p.agenda.duration()), from
		}
	}
	if name == "" && number%2 == 0 {
		if from, ok := h.aimedLead(p.agenda.aimed); ok {
			p.agenda.aimed++
			return h.swarm, from
		}
	}
	if name == "" {
		name = p.nextScenario()
	}
	earlier := p.agenda.planned[name]
	p.agenda.planned[name]++
	if name == "" {
		w := pick(rng, h.swarms)
		return w.lasting(p.agenda.duration()), lead{due: w.faults.due(h.Base.Seed, earlier)}
	}
	able := h.able(name)
	if earlier == 0 {
		able = able[:1]
	}
	w := pick(rng, able)
	f := *w.scenarioNamed(name)
	if earlier == 0 { // the subject as it is configured
		f.load = slices.DeleteFunc(slices.Clone(f.load), func(c choice) bool { return f.Load[c.flag] == nil })
	}
	first := f.firstFault(earlier)
	if !first.NeedsLeader() { // a fault on the leader waits for the failover by itself
		w = w.lasting(p.agenda.duration())
	}
	from := lead{scenario: &f, first: first, turn: &turn{h.Base.Seed, earlier, earlier}}
	return w.withFailover(p.agenda.timings.Failover), from
}

// lasting returns a swarm whose runs last at least d, unless the user or a scenario sets their duration.
func (w *swarm) lasting(d time.Duration) *swarm {
	if !w.lengthens || d <= w.base.Duration() {
		return w
	}
	longer := *w
	longer.base.SetDuration(d)
	longer.free = slices.DeleteFunc(slices.Clone(w.free), func(c choice) bool { return c.flag == "duration" })
	return &longer
}

// withFailover returns a swarm whose scenarios are stretched for a measured failover time.
func (w *swarm) withFailover(took time.Duration) *swarm {
	measured := *w
	measured.survey.failover = func() time.Duration { return took }
	return &measured
}

// leaderlessOrder moves the required built-in scenarios that need no leader before the others.
func leaderlessOrder(scenarios []scenario) []scenario {
	rank := func(s scenario) int {
		if s.own || s.named || (!s.Optional && !s.Rows[0][0].NeedsLeader()) {
			return 0
		}
		return 1
	}
	return slices.SortedStableFunc(slices.Values(scenarios), func(a, b scenario) int { return rank(a) - rank(b) })
}

// disablesMajority reports whether a variant makes most nodes faulty at once.
func disablesMajority(f nemesis.Spec) bool {
	if f.Traits().Any(harness.Partitions) {
		return f.Variant == "ring"
	}
	return f.Variant == "all" || f.Variant == "majority"
}
