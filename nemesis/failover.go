package nemesis

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// leaderTarget returns the target that selects the leader, or "" if the schedule is not fitted to failovers.
func (c Cluster) leaderTarget() string {
	switch {
	case !c.FitFailover || c.Nodes < 2:
		return ""
	case slices.Contains(c.States(), leader):
		return statePrefix + leader
	case c.led():
		return leader
	}
	return ""
}

func (s Spec) aimsAtLeader() bool { return s.Has(leader) || s.Has(statePrefix+leader) }

// setsLength reports whether the timing determines how long its episodes last.
func (t Timing) setsLength() bool { return t.fixed() || t.Every > 0 }

// rigid reports whether an entry relies on its times, or on overlapping with another entry.
func (s Spec) rigid() bool {
	return s.When.setsLength() || s.Limit.Beyond() || s.Traits().Any(harness.IgnoresSyncs)
}

// disables reports whether a fault keeps nodes from their peers for as long as its episode lasts.
func disables(f harness.Fault) bool {
	return traitsOf(f).Any(harness.Partitions|harness.Kills|harness.Pauses) &&
		downOf(f) == 0 && !atSite(f) && !harness.StrikesClients(f) && !SpecOf(f).Reconfigures()
}

// deposes reports whether a fault that is aimed at the leader separates it from a majority.
func deposes(f harness.Fault) bool {
	p, cuts := f.(*Partition)
	return disables(f) && !(cuts && (p.Shape == shapeBridge || p.Shape == shapeRing))
}

// extension returns the fields UntilFailover and FailoverFactor of an episode.
func (l *plan) extension(p *planned) (untilFailover bool, factor float64) {
	if l.cluster.leaderTarget() == "" || p.when.setsLength() || !disables(p.fault) {
		return false, 0
	}
	if l.specs[p.spec].aimsAtLeader() && deposes(p.fault) {
		return true, 0
	}
	// A fault on a disk or a link may need the time after this episode to take effect.
	needsNodesBack := func(q planned) bool {
		end := p.at + p.length
		return q.at < end && end < q.at+q.length && !disables(q.fault) && !traitsOf(q.fault).Any(harness.SkewsClock)
	}
	stopsAll := p.kind.Stops && len(p.fault.Nodes()) >= l.nodes // no failure detector runs meanwhile
	if stopsAll || p.follows != "" || slices.ContainsFunc(l.specs, Spec.rigid) ||
		slices.ContainsFunc(l.out, needsNodesBack) {
		return false, 0
	}
	return false, float64(50+p.rng.IntN(101)) / 100
}

// scheduleFitted is schedulePhase, but the phase opens with a failover if the list allows a fault on the leader and
// requests none. That fault has the first eighth of the phase to itself, so that it measures the failover time.
func (c Cluster) scheduleFitted(possible func(Spec) bool, seed uint64, specs []Spec, length time.Duration) (
	[]harness.Episode, error) {
	plain, err := c.schedulePhase(possible, seed, specs, length)
	if err != nil || c.leaderTarget() == "" || slices.ContainsFunc(specs, Spec.rigid) ||
		slices.ContainsFunc(plain, func(e harness.Episode) bool { return e.UntilFailover }) {
		return plain, err
	}
	reserved := length / 8
	opening := c.openingFailover(possible, seed, specs, reserved/2)
	if opening == nil {
		return plain, nil
	}
	rest, err := c.schedulePhase(possible, seed, specs, length-reserved)
	if err != nil || !hasKindsOf(rest, plain) {
		return plain, nil // the list needs the whole phase
	}
	for i := range rest {
		rest[i].At += reserved
	}
	return append(opening, rest...), nil
}

// hasKindsOf reports whether a schedule has every kind of fault that another one has.
func hasKindsOf(schedule, other []harness.Episode) bool {
	return !slices.ContainsFunc(other, func(o harness.Episode) bool {
		return !slices.ContainsFunc(schedule, func(e harness.Episode) bool { return e.Fault.Kind() == o.Fault.Kind() })
	})
}

// openingFailover returns one episode that disables the leader, if some entry could have drawn that fault by chance.
// It prefers a partition, under which the old leader keeps running.
func (c Cluster) openingFailover(possible func(Spec) bool, seed uint64, specs []Spec, length time.Duration,
) []harness.Episode {
	for _, kind := range []string{partitionKind.Name, killKind.Name, pauseKind.Name, powerKind.Name} {
		i := slices.IndexFunc(specs, func(s Spec) bool {
			return builtin(s.Kind) == kind && (s.Variant == "" || s.Variant == "one") && s.Options == "" &&
				s.When == Timing{}
		})
		if i < 0 || length <= 0 {
			continue
		}
		l := newPlan(possible, []Spec{{Kind: kind, Options: c.leaderTarget()}}, c.Nodes, length, 0)
		l.cluster = c
		p := l.blank(0, rand.New(rand.NewPCG(seed, 0)))
		if p.name, p.length = "failover", length; !l.place(p) {
			continue
		}
		if episodes, err := l.episodes(); err == nil && episodes[0].UntilFailover {
			episodes[0].Aim.Optional = true
			if specs[i].hidden(specs) {
				episodes[0].Entry = specs[i].what().String()
			}
			return episodes
		}
	}
	return nil
}
