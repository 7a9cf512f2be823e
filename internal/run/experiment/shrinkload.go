package experiment

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/domain/optionlist"
)

// prefix returns the candidate that repeats the start of the base's history, if runs replay. It ranks before others.
func (k *shrinker) prefix(s Spec) []candidate {
	if !k.replays {
		return nil
	}
	name := fmt.Sprint(k.base.Example.Hash, s.MaxOps, len(s.Schedule), s.Duration())
	attempt := func(int) Spec { return s }
	return []candidate{{name: name, tries: 1, gain: math.Inf(1), episodes: k.base.episodes, attempt: attempt}}
}

// cutAt returns the candidate that stops the clients after some operations, if the base has more.
func (k *shrinker) cutAt(ops int) []candidate {
	s := k.base.spec
	if ops <= 0 || ops >= min(k.base.ops, cmp.Or(s.MaxOps, math.MaxInt)) {
		return nil
	}
	s.MaxOps = ops
	return k.prefix(s)
}

// uncut returns s with the limit on operations of the original run, unless the search is fitting.
func (k *shrinker) uncut(s Spec) Spec {
	if !k.fitting {
		s.MaxOps = k.maxOps
	}
	return s
}

// fewerOps returns the cuts of a bisection. The reported violation may not be the first, or need later operations.
func (k *shrinker) fewerOps() (all []candidate) {
	for fewer := k.base.ops / 2; fewer > 0 && k.fitting; fewer /= 2 {
		if k.tries(k).polish > 0 || fewer > large {
			all = append(all, k.cutAt(k.base.ops-fewer)...)
		}
	}
	return all
}

// variation returns the candidate that changes the base from the start of the load. A fork at that
// time keeps how the cluster started, such as which node leads.
func (k *shrinker) variation(name string, tries int, gain float64, change func(*Spec)) candidate {
	s := k.uncut(k.base.spec)
	s.Schedule = slices.Clone(s.Schedule)
	change(&s)
	attempt := func(n int) Spec {
		if n%2 == 1 && k.replays {
			return forked(s, 0, n)
		}
		return reseeded(s, n)
	}
	return candidate{name: name, tries: tries, gain: gain, episodes: k.base.episodes, lighter: true, attempt: attempt}
}

// lighterLoads returns the candidates with fewer clients, operations or keys, shorter times, or default parameters.
// The gains put large steps before small ones.
func (k *shrinker) lighterLoads() []candidate {
	all, base, t := k.shorterTimes(), k.base.spec, k.tries(k)
	add := func(what string, value any, tries int, gain float64, change func(*Spec)) {
		all = append(all, k.variation(fmt.Sprint(what, " ", value), tries, gain, change))
	}
	if list := Narrowed(base).Nemesis; list != base.Nemesis {
		add("list", list, t.detail, 16, func(s *Spec) { s.Nemesis = list })
	}
	rate, clients := min(base.Rate, max(base.Rate/4, k.leastRate)), min(base.Clients, max(base.Clients/2, base.Nodes))
	if rate < base.Rate || clients < base.Clients {
		add("plain", clients, t.rate, 2.7, func(s *Spec) {
			s.Rate, s.Clients, s.Deletes, s.Skew, s.Speculate, s.MoveEvery = rate, clients, 0, 0, false, 0
		})
	}
	for _, n := range []int{base.Nodes, 2, base.Clients / 4, base.Clients / 2, min(base.Clients-1, 5)} {
		if n > 1 && n < base.Clients {
			add("clients", n, t.detail, 4*(1-float64(n)/float64(base.Clients)), func(s *Spec) { s.Clients = n })
		}
	}
	if base.Clients > 1 && k.fitting { // it comes late, because most failures need more operations of a single client
		add("clients", 1, t.detail, 0.2, func(s *Spec) { s.Clients = 1 })
	}
	for _, n := range []int{1, 2, base.Keys / 2} {
		if n > 0 && n < base.Keys {
			add("keys", n, t.detail, 4/float64(n), func(s *Spec) { s.Keys = n })
		}
	}
	for _, by := range []float64{8, 2} {
		rate := base.Rate / by
		// Clients that pause for longer than the run lasts prolong it, which matters unless runs are cheap.
		busy := rate*base.Duration().Seconds() >= float64(base.Clients)
		if k.cheap {
			busy = base.Rate*base.Duration().Seconds() >= 1
		}
		if rate >= k.leastRate || (k.fitting && busy) {
			add("rate", rate, t.rate, 3*(1-1/by), func(s *Spec) { s.Rate = rate })
		}
	}
	for _, by := range []int{4, 2} { // the load ends when it did, so it does not overwrite a lost write
		if ops := k.base.ops/by + 1; k.fitting && base.Rate > 0 && ops < min(k.base.ops, base.MaxOps) {
			add("sparse", ops, t.rate, 1.4, func(s *Spec) { s.Rate, s.MaxOps = s.Rate/float64(by), ops })
		}
	}
	for i, p := range base.resettable() {
		if !p.value().IsZero() {
			add("reset", i, t.detail, 0.2, func(s *Spec) { s.resettable()[i].value().SetZero() })
		}
	}
	options, _ := optionlist.Parse(base.With) // the run has validated the list
	for i, entry := range options {
		rest := slices.Delete(slices.Clone(options), i, i+1)
		add("without", entry, t.polish, 0.1, func(s *Spec) { s.With = rest.String() })
	}
	if base.Zones != "" {
		add("zones", "", t.polish, 0.1, func(s *Spec) { s.Zones = "" })
	}
	if !base.PlainDelays && k.fitting {
		add("delays", "", t.polish, 0.1, func(s *Spec) { s.PlainDelays = true })
	}
	return all
}

// shorterTimes returns the candidates with a shorter phase or episode, or with earlier episodes. A change shifts all
// later events, so a violation may be absent at one length and present at a shorter one.
func (k *shrinker) shorterTimes() (all []candidate) {
	base, t := &k.base.spec, k.tries(k)
	// Halving down to the coarse length is worth more than polish.
	shorten := func(what string, was, coarse time.Duration, set func(*Spec, time.Duration)) {
		for _, d := range []time.Duration{was / 16, was / 4, was / 2, was / 4 * 3} {
			tries := t.polish
			if d == was/2 && d >= coarse {
				tries = t.detail
			} else if d < time.Millisecond || !k.fitting {
				continue
			}
			gain := 1 - float64(d)/float64(was)
			all = append(all, k.variation(fmt.Sprint(what, " ", d), tries, gain, func(s *Spec) { set(s, d) }))
		}
	}
	for i, e := range base.Schedule {
		shorten(fmt.Sprint("episode ", k.base.episodes[i]), e.For, max(base.OpTimeout, time.Second),
			func(s *Spec, d time.Duration) { s.Schedule[i].For = d })
	}
	if len(base.Schedule) > 0 && base.Schedule[0].At > 0 {
		lead := base.Schedule[0].At
		start := func(s *Spec, at time.Duration) {
			for i := range s.Schedule {
				s.Schedule[i].At -= lead - at
			}
		}
		all = append(all, k.variation("no lead", t.detail, 1, func(s *Spec) { start(s, 0) }))
		shorten("lead", lead, math.MaxInt64, start)
	}
	shorten("before", base.Before, time.Second, func(s *Spec, d time.Duration) { s.Before = d })
	shorten("during", base.During, math.MaxInt64, func(s *Spec, d time.Duration) { s.During = d })
	if k.recovery(0) == 0 {
		shorten("recovery", base.Recovery, math.MaxInt64, func(s *Spec, d time.Duration) { s.Recovery = d })
	}
	return all
}
