package hunt

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// pool is the faults that the swarm chooses among.
type pool struct {
	groups  [][]nemesis.Spec // each is drawn as often as any other
	rare    []nemesis.Spec   // possible, but drawn only by scenarios
	period  time.Duration    // of a fault that is frequent; 0: none is
	targets []string         // that an entry draws from
	named   bool             // the user has listed the faults: each entry is a group, and is used unchanged
	// requested has the [ledger.FaultName] of each fault that the user has listed.
	requested []string
	// notDurable is why neither random runs nor built-in scenarios have faults on files. It is nil if they may.
	notDurable error
}

// newPool returns the faults that the base lists or, without a list, all that the world can inject.
// Without abilities, it assumes that the machine has all that the world needs.
func (w *swarm) newPool(abilities []experiment.Ability) (p pool, err error) {
	if all := w.base; all.Nemesis != "" {
		byName := !nemesis.IsAll(all.Nemesis)
		if !byName {
			all.Adjust(experiment.DropFaults)
		}
		all.Claims = w.calm.Claimed() // possibly no claim is promised under all faults at once
		run, err := w.fit(&all)
		if err != nil {
			return p, err
		}
		p = pool{groups: slices.Collect(slices.Chunk(run.Faults(), 1)), named: true}
		for _, f := range run.Faults() {
			if byName {
				p.requested = append(p.requested, ledger.FaultName(f))
			}
		}
		slices.Sort(p.requested)
		p.requested = slices.Compact(p.requested)
		return p, nil
	}
	if abilities == nil {
		abilities, err = w.calm.AssumedAbilities()
	}
	var possible []nemesis.Spec
	for _, a := range abilities {
		if a.Refusal == nil {
			possible = append(possible, a.Fault)
		}
	}
	return w.strategy.pool(w, possible), err
}

// addAll adds faults, of which only scenarios have the rare ones.
func (p *pool) addAll(faults []nemesis.Spec, rare func(nemesis.Spec) bool) {
	for _, f := range faults {
		if rare(f) {
			p.rare = append(p.rare, f)
		} else {
			p.add(f)
		}
	}
}

// names returns the faults of random runs, by kind and variant.
func (p *pool) names() (all []string) {
	for _, f := range slices.Concat(p.groups...) {
		if name := f.Told().String(); !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all
}

// add puts a fault in the group of its kind. All membership changes share one group: otherwise most runs would
// have one.
func (p *pool) add(f nemesis.Spec) {
	for i, group := range p.groups {
		if group[0].Kind == f.Kind || group[0].Reconfigures() && f.Reconfigures() {
			p.groups[i] = append(group, f)
			return
		}
	}
	p.groups = append(p.groups, []nemesis.Spec{f})
}

// draw returns a nemesis list, mostly of one to three entries.
func (p *pool) draw(rng *rand.Rand) []nemesis.Spec {
	most := pick(rng, []int{1, 1, 2, 2, 2, 3, 3, 4})
	switch rare := rng.IntN(16) == 0; {
	case rare && p.named:
		most = len(p.groups)
	case rare:
		most = 0
	}
	chosen := rng.Perm(len(p.groups))[:min(most, len(p.groups))]
	slices.Sort(chosen) // an entry may follow an earlier one
	var list []nemesis.Spec
	for _, i := range chosen {
		list = append(list, p.entry(rng, p.groups[i]))
	}
	return list
}

// faultsPerTurn is how many faults a random run of servers has.
const faultsPerTurn = 3

// due returns the faults of a turn. All kinds appear once before any appears again, and each time with
// their next variant, so that a few runs have all kinds. It returns nil if the user has named the faults.
func (p *pool) due(seed uint64, turn int) (faults []nemesis.Spec) {
	if p.named || p.groups == nil {
		return nil
	}
	var kinds [][]nemesis.Spec
	for _, f := range slices.Concat(p.groups...) {
		i := slices.IndexFunc(kinds, func(variants []nemesis.Spec) bool { return variants[0].Kind == f.Kind })
		if i < 0 {
			i, kinds = len(kinds), append(kinds, nil)
		}
		kinds[i] = append(kinds[i], f)
	}
	for place := turn * faultsPerTurn; place < (turn+1)*faultsPerTurn; place++ {
		round := seed + uint64(place/len(kinds))
		variants := kinds[rand.New(rand.NewPCG(round, ofTurns)).Perm(len(kinds))[place%len(kinds)]]
		if f := variants[round%uint64(len(variants))]; !slices.Contains(faults, f) {
			faults = append(faults, f)
		}
	}
	return faults
}

// entries returns a nemesis list of some faults, and draws their targets and frequency.
func (p *pool) entries(rng *rand.Rand, faults []nemesis.Spec) []nemesis.Spec {
	var list []nemesis.Spec
	for i := range faults {
		list = append(list, p.entry(rng, faults[i:i+1]))
	}
	return list
}

// entry draws a fault of a group, with its target and frequency.
func (p *pool) entry(rng *rand.Rand, group []nemesis.Spec) nemesis.Spec {
	f := pick(rng, group)
	if p.named || f.Reconfigures() {
		return f
	}
	// Not every kind accepts these: f then stays as it is.
	if target := pick(rng, p.targets); target != "" {
		f, _ = f.With(target)
	}
	downtimes := []string{""}
	if f.Traits().Any(harness.LosesUnsynced) { // restart while the requests that the node has answered are in flight
		downtimes = append(downtimes, "5ms")
	}
	if downtime := pick(rng, downtimes); downtime != "" {
		f, _ = f.With(downtime)
	}
	if period := pick(rng, []time.Duration{0, 0, p.period}); period > 0 {
		f, _ = f.Every(period)
	}
	return f
}

// allows reports whether every fault of a list is within the kinds, sizes and times that the user requested.
func (p *pool) allows(list []nemesis.Spec) bool {
	return !p.named || !slices.ContainsFunc(list, func(f nemesis.Spec) bool {
		return !slices.ContainsFunc(p.groups,
			func(group []nemesis.Spec) bool { return group[0] == f || plain(group[0]) && group[0].Overlaps(f) })
	})
}

// plain reports whether an entry has no target, strength or timing.
func plain(f nemesis.Spec) bool { return f == f.Told() }

// timed reports whether the user has specified the timing or the count of a fault.
func (p *pool) timed() bool {
	return p.named && slices.ContainsFunc(p.groups,
		func(group []nemesis.Spec) bool { return group[0].When != nemesis.Timing{} })
}

// aims reports whether a fault may be aimed at any nodes at any time. One that the user has named with
// a size, a time or a limit may not.
func (p *pool) aims(f nemesis.Spec) bool {
	return slices.ContainsFunc(slices.Concat(p.groups...),
		func(g nemesis.Spec) bool { return g == f || !p.named && g.Told() == f })
}
