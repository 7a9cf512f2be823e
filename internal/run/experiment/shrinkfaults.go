package experiment

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// The phases around the faults of a compact run. Recovery is extended until the system serves.
const (
	compactBefore   = time.Second
	compactRecovery = 2 * time.Second
)

// removeFaults ends the run at the violation, and then removes episodes until each one that is left
// has had its attempts.
func (p *programShrinker) removeFaults() {
	for !p.over() {
		p.first(p.earlierEnds())
		if !p.first(p.subsets()) && (len(p.base.episodes) < 2 || !p.sampleRate()) {
			return
		}
	}
}

// earlierEnds returns the runs that are identical to the base until the violation, and end soon after
// it. The first has no later episode. The others keep 1, 2, 4, … of them, in case the violation
// depends on what follows its operations.
func (p *programShrinker) earlierEnds() (all []candidate) {
	b := p.base
	for later := 0; later == 0 || b.begun+later < len(b.episodes); later = max(1, 2*later) {
		s, n := b.spec, b.begun+later
		s.Schedule = s.Schedule[:n]
		s.During = min(s.During, max(scheduleEnd(s.Schedule), b.at+s.OpTimeout/10, time.Millisecond))
		s.Recovery = p.recovery(b.at - b.spec.During + s.OpTimeout/10)
		if n < len(b.episodes) || s.Duration() < b.spec.Duration()*4/5 {
			all = append(all, candidate{name: fmt.Sprint("end ", b.episodes[:n], s.Seed, s.Forks, s.Duration()),
				tries: 1, gain: 1, episodes: b.episodes,
				attempt: func(int) Spec { return s }})
		}
	}
	return all
}

// recovery returns a short recovery phase of at least the given length, but no longer than the base's.
func (p *programShrinker) recovery(least time.Duration) time.Duration {
	s := &p.base.spec
	if p.claim == checkers.Recovers || s.fixedPhases { // the length is part of what is checked
		return s.Recovery
	}
	return min(s.Recovery, max(compactRecovery, least))
}

func scheduleEnd(schedule []harness.Episode) (end time.Duration) {
	for _, e := range schedule {
		end = max(end, e.At+e.For)
	}
	return end
}

// subsets returns the candidates with fewer episodes. Most bugs need one or two faults shortly before
// the violation, so a few guesses accompany the halves, quarters, … of delta debugging.
func (p *programShrinker) subsets() (all []candidate) {
	schedule := p.base.spec.Schedule
	n := len(schedule)
	// One fault gives a bug fewer chances than several, so removals assume half of the base's rate.
	thorough, brief := p.triesFor(0.5, 0.05), p.triesFor(0.5, 0.3)
	add := func(tries int, likelihood float64, keep func(i int) bool) {
		c, ok := p.subset(keep)
		if !ok {
			return
		}
		c.tries, c.gain = tries, likelihood*float64(n-len(c.episodes))
		if i := slices.IndexFunc(all, func(d candidate) bool { return d.name == c.name }); i >= 0 {
			all[i].tries, all[i].gain = max(all[i].tries, c.tries), max(all[i].gain, c.gain)
		} else {
			all = append(all, c)
		}
	}
	if n == 1 {
		add(p.triesFor(1, 0.2), 1, func(int) bool { return false })
		return all
	}
	guesses, kinds := 0, map[string]bool{}
	for only, e := range slices.Backward(schedule) {
		if kind := e.Fault.Kind(); only >= n-3 || !kinds[kind] {
			guesses++
			kinds[kind] = true
			add(brief, 1/float64(guesses*guesses), func(i int) bool { return i == only })
		}
	}
	for last := 2; last < n; last *= 2 {
		add(brief, 1, func(i int) bool { return i >= n-last })
	}
	for size := n / 2; size >= 1; size /= 2 {
		tries := brief
		if size == 1 {
			tries = thorough
		}
		for from := 0; from < n; from += size {
			likelihood := 1.0
			if from+size >= n { // it removes the episode that is closest to the violation
				likelihood = 0.25
			}
			add(tries, likelihood, func(i int) bool { return i < from || i >= from+size })
		}
	}
	return all
}

// subset returns the candidate that keeps some episodes of the base. It is not ok if it removes
// none, or if its episodes need a membership change that it removes.
//
// Its attempts alternate between two layouts. In place, the episodes keep their times, so the run is
// identical up to the first removal, and the system has aged as much at each fault. The compact layout
// omits the time of the removed episodes, which makes the attempt cheaper.
func (p *programShrinker) subset(keep func(i int) bool) (c candidate, ok bool) {
	base := p.base.spec
	inPlace, compact := base, base
	inPlace.Schedule, compact.Schedule = []harness.Episode{}, []harness.Episode{}
	var shift, keptEnd, end time.Duration
	firstRemoved, membersDiffer := -1, false
	for i, e := range base.Schedule {
		previousEnd := min(end, e.At)
		end = max(end, e.At+e.For)
		reconfigures := nemesis.SpecOf(e.Fault).Reconfigures()
		if !keep(i) {
			if membersDiffer = membersDiffer || reconfigures; firstRemoved < 0 {
				firstRemoved = i
			}
			continue
		}
		if membersDiffer && (reconfigures || reachesSpare(e, base.Nodes)) {
			return c, false
		}
		c.episodes, inPlace.Schedule = append(c.episodes, p.base.episodes[i]), append(inPlace.Schedule, e)
		shift += max(0, previousEnd-keptEnd)
		keptEnd = max(keptEnd, e.At+e.For)
		e.At -= shift
		compact.Schedule = append(compact.Schedule, e)
	}
	if firstRemoved < 0 {
		return c, false
	}
	compact.Before, compact.Recovery, compact.Forks = min(base.Before, compactBefore), p.recovery(0), nil
	compact.During = max(scheduleEnd(compact.Schedule)+base.During-end, min(base.During, compactBefore))
	removal := base.Before + base.Schedule[firstRemoved].At
	c.name = fmt.Sprint("episodes ", c.episodes)
	c.attempt = func(n int) Spec {
		switch {
		case firstRemoved > 0 && n%2 == 0: // the earlier episodes may have prepared the failure
			return forked(inPlace, removal, n)
		case n == 0:
			return compact
		case n%4 == 2:
			return forked(inPlace, removal, n-2)
		}
		return reseeded(compact, n)
	}
	return c, true
}

func reachesSpare(e harness.Episode, nodes int) bool {
	return slices.ContainsFunc(e.Candidates(), func(f harness.Fault) bool {
		return slices.ContainsFunc(harness.Reach(f), func(n int) bool { return n >= nodes })
	})
}
