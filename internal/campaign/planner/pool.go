package planner

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// A pool is the faults of the scenarios that are not aimed.
type pool struct {
	groups [][]nemesis.Spec // random runs draw each as often as any other
	rare   []nemesis.Spec   // possible, but not in random runs
	named  bool             // the user has listed the faults: each entry is a group, and is used unchanged
	// notDurable is why only the user's scenarios have faults on files. It is nil if others may.
	notDurable error
}

// newPool returns the faults that the request lists or, if nobody chose them, all that the world can inject.
func (w *Space) newPool() (p pool, err error) {
	if !w.AnyFault {
		all := w.Spec
		all.Claims = w.Calm.Claimed() // Possibly no claim is promised under all faults at once.
		w.grow(&all)
		run, err := all.Resolve()
		if err != nil {
			return p, err
		}
		return pool{groups: slices.Collect(slices.Chunk(run.Faults(), 1)), named: true}, nil
	}

	p.notDurable = experiment.CheckDefault(w.Calm, nemesis.Spec{Kind: "power"})
	abilities, err := w.Calm.AssumedAbilities()
	for _, a := range abilities {
		f := a.Fault
		onFiles := f.Traits().Any(harness.OnFiles)
		if a.Refusal != nil || (onFiles && !w.StoresFiles) {
			continue
		}
		if w.isRare(f) || (onFiles && p.notDurable != nil) {
			p.rare = append(p.rare, f)
			continue
		}

		// All membership changes share one group, because most runs would otherwise have one.
		at := slices.IndexFunc(p.groups, func(g []nemesis.Spec) bool {
			return g[0].Kind == f.Kind || (g[0].Reconfigures() && f.Reconfigures())
		})
		if at < 0 {
			p.groups = append(p.groups, []nemesis.Spec{f})
		} else {
			p.groups[at] = append(p.groups[at], f)
		}
	}
	return p, err
}

// isRare reports whether a correct system may fail under a fault that comes at a random time.
func (w *Space) isRare(f nemesis.Spec) bool {
	const damage = harness.IgnoresSyncs | harness.Corrupts | harness.Zeroes | harness.Truncates | harness.RollsBack

	traits := f.Traits()
	switch world := w.world(); {
	case world.StateMachines: // Disk errors are possible only for a state machine that handles them.
		return traits.Any(harness.NotHunted) && !traits.Any(harness.FailsDisk)
	case world.Simulated: // Servers have to recover from a failing disk, exhausted resources and any power loss.
		return traits.Any(damage)
	case w.staysSurvivable && traits.Any(harness.Partitions) && f.Variant == "ring":
		return true
	case w.staysSurvivable && !traits.Any(harness.Partitions) && (f.Variant == "all" || f.Variant == "majority"):
		return true
	}
	return traits.Any(harness.NotHunted | harness.AtSite)
}

func (p *pool) faults() []nemesis.Spec { return slices.Concat(p.groups...) }

// timed reports whether the user has given the timing or the count of a fault.
func (p *pool) timed() bool {
	return slices.ContainsFunc(p.faults(), func(f nemesis.Spec) bool { return f.When != nemesis.Timing{} })
}

// actions returns the names of the operator actions.
func (p *pool) actions() (names []string) {
	for _, f := range p.faults() {
		if f.Kind == harness.ActionKind && f.Variant != "" {
			names = append(names, f.Variant)
		}
	}
	return names
}

// plain reports whether an entry has no target, strength or timing.
func plain(f nemesis.Spec) bool { return f == f.Told() }

// namesOf returns the kinds and variants of some faults.
func namesOf(faults []nemesis.Spec) (names []string) {
	for _, f := range faults {
		names = xslices.AppendNew(names, f.Told().String())
	}
	return names
}

// Faults returns the faults of random runs.
func (w *Space) Faults() []nemesis.Spec { return w.pool.faults() }

// faultsNamed returns those that have a kind, or a [ledger.FaultName].
func (w *Space) faultsNamed(name string) []nemesis.Spec {
	return xslices.Filter(w.pool.faults(), func(f nemesis.Spec) bool { return isNamed(f, name) })
}

// RandomFaults returns the kinds and variants that random runs draw from.
func (w *Space) RandomFaults() []string { return namesOf(w.pool.faults()) }

// NamedFaults returns the [ledger.FaultName] of each fault that the user has named.
func (w *Space) NamedFaults() []string {
	if w.DefaultFaults != "" {
		return nil
	}
	return xslices.SortedSet(xslices.Map(w.pool.faults(), ledger.FaultName))
}

// Offer returns the entry that stands for a fault of a scenario, if a run may inject it. A fault that the user has
// named with a size, a strength or a time is used as it was named. chosen means that the user has asked for the
// scenario.
func (w *Space) Offer(wanted nemesis.Spec, chosen bool) (_ nemesis.Spec, ok bool) {
	if wanted.Traits().Any(harness.OnFiles) && (!w.StoresFiles || (w.pool.notDurable != nil && !chosen)) {
		return wanted, false
	}
	if !w.led { // Any one node stands in.
		wanted.Options = strings.NewReplacer("leader", "one", "state=follower", "one").Replace(wanted.Options)
		if wanted.Variant == "one" && wanted.Options == "one" {
			wanted.Options = ""
		}
	}

	available := w.pool.faults()
	if chosen || !w.world().StateMachines {
		available = append(available, w.pool.rare...)
	}
	for _, f := range available {
		asNamed := w.pool.named && !plain(f)
		if !asNamed && f.Overlaps(wanted) {
			return wanted, true
		}

		// In real time the verdict rests on a few scenarios, so a fault on other nodes cannot stand in.
		sameNodes := (f.NeedsLeader() && wanted.NeedsLeader()) || (f.Variant == wanted.Variant && f.Options == wanted.Options)
		if asNamed && f.Told().Overlaps(wanted.Told()) && (sameNodes || w.repeatable()) {
			return f, true
		}
	}
	return wanted, false
}

// Allows reports whether a fault is within the kinds, sizes and times that the user has requested.
func (w *Space) Allows(f nemesis.Spec) bool {
	within := func(listed nemesis.Spec) bool { return listed == f || (plain(listed) && listed.Overlaps(f)) }
	return !w.pool.named || slices.ContainsFunc(w.pool.faults(), within)
}

// MayTarget reports whether a fault may be aimed at any nodes at any time. One that the user has named with a size, a
// time or a limit may not.
func (w *Space) MayTarget(f nemesis.Spec) bool {
	return slices.ContainsFunc(w.pool.faults(), func(g nemesis.Spec) bool { return g == f || (!w.pool.named && g.Told() == f) })
}

// survivable is the limit of what the setting declares that it survives.
var survivable = nemesis.Limit{Word: "survivable"}

// extremePeriod is the interval of the random runs that have all faults that the user has listed, or else none.
const extremePeriod = 16

// drawFaults returns the faults of a random run, or the due ones with a target. A run has only a few, because faults
// that are all enabled at once suppress each other. One of them is taken in turn, so that a few runs have every kind.
//
// Source: Groce, Zhang, Eide, Chen, Regehr, Swarm testing, ISSTA 2012.
func (w *Space) drawFaults(rng *rand.Rand, turn int, due []nemesis.Spec) (faults []nemesis.Spec) {
	groups := w.pool.groups
	switch {
	case due != nil:
		groups = [][]nemesis.Spec{due}
	case len(groups) == 0, w.pool.named && turn%extremePeriod == 0:
		return w.pool.faults()
	case !w.pool.named && turn%extremePeriod == extremePeriod-1:
		return nil
	}

	inTurn := int((w.Spec.Seed + uint64(turn)) % uint64(len(groups)))
	others := rng.Perm(len(groups))[:min(pick(rng, []int{0, 0, 1, 1, 2, 2, 2, 3}), len(groups))]
	for i, group := range groups { // An entry may follow an earlier one, so they keep their order.
		if i == inTurn || slices.Contains(others, i) {
			faults = append(faults, w.drawTarget(rng, pick(rng, group)))
		}
	}
	if w.staysSurvivable {
		return limited(faults, survivable)
	}
	return faults
}

// drawTarget draws the nodes and the frequency of a fault. Not every kind accepts these, and then stays as it is.
func (w *Space) drawTarget(rng *rand.Rand, f nemesis.Spec) nemesis.Spec {
	if w.pool.named || f.Reconfigures() {
		return f
	}

	targets, period := []string{"", "", "majority", "all"}, 500*time.Millisecond
	switch world := w.world(); {
	case !world.Simulated && w.led:
		targets, period = []string{"", "", "leader"}, 0
	case !world.Simulated:
		targets, period = []string{""}, 0
	case !world.StateMachines:
		period = 2 * time.Second // Each episode costs two bursts of operations.
	}

	if target := pick(rng, targets); target != "" {
		f, _ = f.With(target)
	}
	if f.Traits().Any(harness.LosesUnsynced) && rng.IntN(2) == 0 {
		f, _ = f.With("5ms") // The node restarts while the requests that it has answered are in flight.
	}
	if period > 0 && rng.IntN(3) == 0 {
		f, _ = f.Every(period)
	}
	return f
}
