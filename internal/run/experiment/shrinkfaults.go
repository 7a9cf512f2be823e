package experiment

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/nemesis"
)

// fewerFaults returns the candidates with fewer episodes. Most bugs need one or two faults near the counterexample,
// so guesses at those accompany the halves, quarters, … of delta debugging.
func (k *shrinker) fewerFaults() []candidate {
	all, t, n := k.earlierEnds(), k.tries(k), len(k.base.episodes)
	run, result := k.base.Example.Run, k.base.Example.Result(k.kind.Claim)
	suspects := slices.DeleteFunc(violation.Suspects(run.History, run.Account, &result),
		func(i int) bool { return i >= n }) // an action after an outage is no episode
	guess := func(likelihood float64, kept ...int) {
		all = append(all, k.subset(t.faults, likelihood, func(i int) bool { return slices.Contains(kept, i) })...)
	}
	guess(1 / float64(1+4*len(suspects)))
	guesses, kinds := 0.0, map[string]bool{}
	for rank, i := range suspects {
		if kind := k.base.spec.Schedule[i].Fault.Kind(); rank < 4 || !kinds[kind] {
			guesses++
			kinds[kind] = true
			guess(math.Pow(guesses, -1.5), i)
			guess(math.Pow(guesses, -1.5), suspects[0], i)
		}
	}
	for size := 4; size < 2*len(suspects); size *= 2 {
		guess(1, suspects[:min(size, len(suspects))]...)
	}
	for size := n / 2; size >= 1; size /= 2 {
		tries := t.faults
		if size == 1 {
			tries = t.fault
		}
		for from := 0; from < n; from += size {
			keep := func(i int) bool { return i < from || i >= from+size }
			likelihood := 1.0
			if len(suspects) > 0 && !keep(suspects[0]) {
				likelihood = 0.25
			}
			all = append(all, k.subset(tries, likelihood, keep)...)
		}
	}
	return all
}

// earlierEnds returns the runs that are identical to the base until the violation, and end soon after it. They keep
// 0, 1, 2, 4, … of the later episodes, in case the violation depends on what follows its operations.
func (k *shrinker) earlierEnds() (all []candidate) {
	b := k.base
	for later := 0; later == 0 || b.begun+later < len(b.episodes); later = max(1, 2*later) {
		s, n := b.spec, b.begun+later
		s.Schedule = s.Schedule[:n]
		s.During = min(s.During, max(scheduleEnd(s.Schedule), b.at+s.OpTimeout/10, time.Millisecond))
		s.Recovery = k.recovery(max(k.phase, b.at-b.spec.During+s.OpTimeout/10))
		if n < len(b.episodes) || s.Duration() < b.spec.Duration()*4/5 {
			all = append(all, k.prefix(s)...)
		}
	}
	return all
}

// recovery returns the base's recovery phase, shortened to the given length if that is allowed.
func (k *shrinker) recovery(length time.Duration) time.Duration {
	s := &k.base.spec
	if k.kind.Claim == checkers.Recovers || s.fixedPhases { // the length is part of what is checked
		return s.Recovery
	}
	return min(s.Recovery, length)
}

func scheduleEnd(schedule []harness.Episode) time.Duration {
	return xslices.Max(schedule, func(e harness.Episode) time.Duration { return e.At + e.For })
}

// subset returns the candidates that keep some episodes of the base, with their lengths, targets and overlaps. There
// is none if that saves little, or if an episode needs a membership change that is removed.
//
// An excerpt omits the time of the removed episodes, which makes it cheap. Where runs replay, some attempts leave the
// episodes in place, so that the run is identical up to the first removal, and the system has aged as much.
func (k *shrinker) subset(tries int, likelihood float64, keep func(i int) bool) []candidate {
	base := k.uncut(k.base.spec)
	if a := k.base.Example.Run.Account; !k.replays && a != nil && a.Leadership != nil {
		base = withFixedLengths(base, a.Leadership.Failover)
	}
	c, inPlace, excerpt := candidate{tries: tries}, base, base
	inPlace.Schedule, excerpt.Schedule, excerpt.Forks = []harness.Episode{}, []harness.Episode{}, nil
	var shift, keptEnd, end time.Duration
	firstRemoved, membersDiffer := len(base.Schedule), false
	for i, e := range base.Schedule {
		previousEnd, reconfigures := min(end, e.At), nemesis.SpecOf(e.Fault).Reconfigures()
		end = max(end, e.At+e.For)
		switch {
		case !keep(i):
			firstRemoved, membersDiffer = min(firstRemoved, i), membersDiffer || reconfigures
			continue
		case membersDiffer && (reconfigures || reachesSpare(e, base.Nodes)):
			return nil
		case len(c.episodes) == 0:
			shift, excerpt.Before = e.At, min(base.Before+e.At-previousEnd, k.phase)
		default:
			shift += max(0, previousEnd-keptEnd)
		}
		c.episodes, inPlace.Schedule = append(c.episodes, k.base.episodes[i]), append(inPlace.Schedule, e)
		keptEnd = max(keptEnd, e.At+e.For)
		e.At -= shift
		excerpt.Schedule = append(excerpt.Schedule, e)
	}
	tail := max(0, min(k.base.at, base.During)-end)
	excerpt.During = max(scheduleEnd(excerpt.Schedule)+tail, min(base.During, time.Second))
	excerpt.Recovery = k.recovery(max(k.phase, 2*base.OpTimeout))
	removed := len(base.Schedule) - len(c.episodes)
	if removed == 0 && excerpt.Duration() >= base.Duration()*2/3 {
		return nil
	}
	c.name, c.gain = fmt.Sprint("episodes ", c.episodes), likelihood*max(float64(removed), 0.5)
	c.attempt = func(n int) Spec {
		switch {
		case !k.replays || removed == 0:
			return reseeded(excerpt, n)
		case firstRemoved > 0 && n%2 == 0: // the earlier episodes may have prepared the failure
			return forked(inPlace, base.Before+base.Schedule[firstRemoved].At, n)
		case firstRemoved == 0 && n%4 == 1:
			return forked(inPlace, base.Before+base.Schedule[0].At, n-1)
		}
		return reseeded(excerpt, n-1)
	}
	if k.replays || len(c.episodes) > fewFaults {
		return []candidate{c}
	}
	atLeader, changed := aimedAtLeader(excerpt)
	if !changed {
		return []candidate{c}
	}
	aimed := c
	aimed.name, aimed.attempt = "aimed "+c.name, func(n int) Spec { return reseeded(atLeader, n) }
	c.gain *= 0.4
	return []candidate{aimed, c}
}

func reachesSpare(e harness.Episode, nodes int) bool {
	return slices.ContainsFunc(e.Candidates(), func(f harness.Fault) bool {
		return slices.ContainsFunc(harness.Reach(f), func(n int) bool { return n >= nodes })
	})
}

// Narrowed returns s with only the entries of its fault list that its schedule uses, if that is valid. The list
// affects the deployment, so the history may change.
func Narrowed(s Spec) Spec {
	listed, err := s.FaultList()
	unused := func(entry nemesis.Spec) bool {
		return !slices.ContainsFunc(s.Schedule, func(e harness.Episode) bool {
			f, told := nemesis.SpecOf(e.Fault), entry.Told()
			return f == told || (told.Variant == "" && entry.Overlaps(f))
		})
	}
	narrow := s
	narrow.Nemesis = nemesis.List(slices.DeleteFunc(slices.Clone(nemesis.OnNodes(listed, s.Nodes)), unused))
	if err != nil || narrow.Nemesis == s.Nemesis || narrow.Validate() != nil {
		return s
	}
	return narrow
}

// otherClusters returns the candidates without membership changes or with fewer nodes. The base's episodes name nodes,
// so each attempt draws its own, and no more of them.
func (k *shrinker) otherClusters() (all []candidate) {
	base, episodes := k.uncut(k.base.spec), k.base.episodes
	add := func(other Spec) {
		attempt := func(n int) Spec {
			s := reseeded(other, n)
			s.Schedule = nil
			s.SetDuration(max(s.Duration(), WorldNamed(s.World).Campaign.Duration)) // room for whole episodes
			drawn, _ := s.Faults()                                                  // if none can be drawn, the attempt has none
			s.Schedule = append([]harness.Episode{}, drawn[:min(len(drawn), len(episodes))]...)
			s.Before, s.During, s.Recovery = other.Before, max(other.During, scheduleEnd(s.Schedule)), other.Recovery
			return s
		}
		all = append(all, candidate{name: fmt.Sprint("nodes ", other.Nodes), tries: k.tries(k).cluster,
			gain: float64(1 + base.Nodes - other.Nodes), episodes: episodes, attempt: attempt})
	}
	listed, _ := base.FaultList() // the run has validated the list
	if slices.ContainsFunc(listed, nemesis.Spec.Reconfigures) {
		steady := base
		steady.Nemesis = nemesis.List(slices.DeleteFunc(slices.Clone(listed), nemesis.Spec.Reconfigures))
		add(steady)
	}
	if !k.opts.SameNodes {
		for _, smaller := range withFewerNodes(Narrowed(base)) {
			add(smaller)
		}
	}
	return all
}

// fewestNodes is the smallest cluster that has a majority without one of its nodes.
const fewestNodes = 3

// withFewerNodes returns the spec on each smaller cluster, the smallest first. It returns none if the
// quorums are not the setting's defaults.
func withFewerNodes(was Spec) (smaller []Spec) {
	r, w, ok := DefaultQuorums(was)
	if !ok || cmp.Or(was.R, r) != r || cmp.Or(was.W, w) != w {
		return nil
	}
	for nodes := fewestNodes; nodes < was.Nodes; nodes++ {
		s := was
		s.R, s.W = 0, 0
		s.Nodes = nodes
		if set, _ := s.setting(); !declaresN(set) { // otherwise the promises may depend on N
			s.N = min(s.N, nodes)
		}
		if s.MakeRoom(); s.Nodes == nodes {
			smaller = append(smaller, s)
		}
	}
	return smaller
}
