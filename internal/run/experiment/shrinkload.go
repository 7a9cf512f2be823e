package experiment

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
)

// variation returns the candidate that changes the base from the start of the load. A fork at that
// time keeps how the cluster started, such as which node leads.
//
// It gets few attempts: a lighter load that seldom has the failure would make a poor regression test.
func (p *programShrinker) variation(name string, gain float64, change func(*Spec)) candidate {
	s := p.base.spec
	s.Schedule = slices.Clone(s.Schedule)
	change(&s)
	return candidate{name: name, tries: min(p.triesFor(1, 0.2), 4), gain: gain,
		episodes: p.base.episodes, attempt: func(n int) Spec {
			if n%2 == 0 && n > 0 {
				return reseeded(s, n)
			}
			return forked(narrowed(s), 0, n)
		}}
}

// lighterLoads returns the candidates with fewer clients, operations or keys, shorter phases, or
// default workload parameters. The gains put clients first, and large steps before small ones.
func (p *programShrinker) lighterLoads() (all []candidate) {
	base := &p.base.spec
	add := func(what string, value any, gain float64, change func(*Spec)) {
		c := p.variation(fmt.Sprint(what, " ", value), gain, change)
		if !slices.ContainsFunc(all, func(d candidate) bool { return d.name == c.name }) {
			all = append(all, c)
		}
	}
	for _, n := range []int{base.Nodes, 2, 1, base.Clients / 4, base.Clients / 2} {
		if n > 0 && n < base.Clients {
			add("clients", n, 4*(1-float64(n)/float64(base.Clients)), func(s *Spec) { s.Clients = n })
		}
	}
	for _, by := range []float64{8, 2} {
		if rate := base.Rate / by; rate >= slowestRate {
			add("rate", rate, 3*(1-1/by), func(s *Spec) { s.Rate = rate })
		}
	}
	if base.Keys > 1 {
		add("keys", 1, 1, func(s *Spec) { s.Keys = 1 })
	}
	if base.Before > compactBefore {
		add("before", compactBefore, 1, func(s *Spec) { s.Before = compactBefore })
	}
	if len(base.Schedule) > 0 && base.Schedule[0].At > compactBefore {
		lead := base.Schedule[0].At
		add("lead", lead, 1, func(s *Spec) {
			for i := range s.Schedule {
				s.Schedule[i].At -= lead
			}
			s.During -= lead
		})
	}
	for i, e := range base.Schedule {
		if half := e.For / 2; half >= base.OpTimeout && !base.Freeze {
			add(fmt.Sprint("episode ", p.base.episodes[i]), half, 0.5, func(s *Spec) {
				end := scheduleEnd(s.Schedule)
				s.Schedule[i].For = half
				s.During -= end - scheduleEnd(s.Schedule)
			})
		}
	}
	for i, param := range base.resettable() {
		if !param.value().IsZero() {
			add("simplification", i, 0.5, func(s *Spec) { s.resettable()[i].value().SetZero() })
		}
	}
	return all
}

// slowestRate is the lowest rate that is tried, in operations per second.
const slowestRate = 5

// smallerClusters returns the candidates with fewer nodes. The base's episodes name nodes, so each
// attempt draws its own, and no more of them.
func (p *programShrinker) smallerClusters() (all []candidate) {
	for _, smaller := range withFewerNodes(narrowed(p.base.spec)) {
		attempt := func(n int) Spec {
			s := smaller
			s.Seed, s.Forks, s.Schedule = s.Seed+uint64(n), nil, nil
			drawn, _ := s.Faults() // if none can be drawn, the attempt has none
			s.Schedule = append([]harness.Episode{}, drawn[:min(len(drawn), len(p.base.episodes))]...)
			return s
		}
		all = append(all, candidate{name: fmt.Sprint("nodes ", smaller.Nodes), tries: p.triesFor(0.5, 0.3),
			gain:     float64(p.base.spec.Nodes - smaller.Nodes),
			episodes: p.base.episodes, attempt: attempt})
	}
	return all
}

// narrowerList returns the candidate whose fault list has only the kinds that are left, if it differs.
func (p *programShrinker) narrowerList() []candidate {
	if narrowed(p.base.spec).Nemesis == p.base.spec.Nemesis {
		return nil
	}
	return []candidate{p.variation("list", 1, func(*Spec) {})}
}

// cutLoad stops the clients at the violation. It comes late, because attempts with other
// randomness need the rest of the load. If the violation needs later operations, the cut moves back.
func (p *programShrinker) cutLoad() {
	var all []candidate
	for _, part := range []int{0, 1, 4} { // eighths of the rest
		s := p.base.spec
		if s.MaxOps = p.base.ops + (p.best.Ops-p.base.ops)*part/8; s.MaxOps > 0 && s.MaxOps < p.best.Ops {
			all = append(all, candidate{name: fmt.Sprint("operations ", s.MaxOps, s.Rate), tries: 1, gain: 1,
				episodes: p.base.episodes, attempt: func(int) Spec { return s }})
		}
	}
	p.first(all)
}

// sparserLoads returns the candidates that spread fewer operations over the same time. They get one
// attempt each, and make the report of a common failure very short.
func (p *programShrinker) sparserLoads() (all []candidate) {
	for _, by := range []int{4, 2} {
		s := p.base.spec
		if s.Rate, s.MaxOps = s.Rate/float64(by), p.best.Ops/by+1; s.Rate > 0 && s.MaxOps < p.best.Ops {
			all = append(all, candidate{name: fmt.Sprint("operations ", s.MaxOps, s.Rate), tries: 1, gain: 1,
				episodes: p.base.episodes, attempt: func(int) Spec { return s }})
		}
	}
	return all
}
