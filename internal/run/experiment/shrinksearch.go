package experiment

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/results"
)

// effort adapts the search to what a run of a world costs.
type effort struct {
	tries     func(*shrinker) tries
	replays   bool          // a spec determines its history
	cheap     bool          // candidates that passed are tried again in every round, one run at a time
	phase     time.Duration // how long the load runs before and after the faults of an excerpt
	leastRate float64       // leaves enough operations around a fault for a failure to recur with other randomness
}

// tries is how many attempts each class of candidates gets.
type tries struct {
	fault, faults int // the removal of one episode, and of several
	cluster, rate int
	detail        int // one parameter of the load
	polish        int // a change that only makes the report easier to read
}

var (
	machineEffort = effort{tries: machineTries, replays: true, cheap: true, phase: 2 * time.Second, leastRate: 5}
	programEffort = effort{tries: programTries, replays: true, phase: 2 * time.Second, leastRate: 5}
	realEffort    = effort{tries: realTries, phase: 4 * time.Second, leastRate: 25}
)

const (
	large       = 20              // operations above which a cheap run that no step reduces is tried with more seeds
	rateSample  = 5               // runs on which a rate of recurrence rests
	recipeTries = 3               // runs in real time without the failure, after which a spec is given up
	fewFaults   = 2               // a recipe with more gets all the time for removing faults
	bootCost    = 2 * time.Second // what starting a cluster costs, as a length of load
)

func machineTries(k *shrinker) tries {
	n := k.seeds
	return tries{fault: n + 1, faults: 2, cluster: max(n, 5), rate: n, detail: n, polish: n}
}

// programTries follows the rate of recurrence, because any change reschedules the goroutines. Fewer faults give a bug
// fewer chances. A lighter load gets few attempts, because one that seldom fails would make a poor regression test.
func programTries(k *shrinker) tries {
	if k.fitting {
		return tries{fault: 1, rate: 1, detail: 1}
	}
	// A candidate that fails at a share of the base's rate is missed with at most the probability miss.
	enough := func(share, miss float64) int {
		rate := share * float64(k.base.Failed+1) / float64(k.base.Runs+2)
		return min(int(math.Ceil(math.Log(miss)/math.Log1p(-rate))), 5*int(k.opts.Seeds))
	}
	brief, load := enough(0.5, 0.3), min(enough(1, 0.2), 4)
	return tries{fault: enough(0.5, 0.05), faults: brief, cluster: brief, rate: load, detail: load}
}

func realTries(k *shrinker) tries {
	if len(k.base.episodes) <= fewFaults {
		return tries{fault: 1, faults: 1, rate: 1}
	}
	return tries{fault: recipeTries, faults: recipeTries, rate: 1}
}

// shrinker is the state of a search. In a simulated world its decisions depend on the outcomes of runs and on their
// planned length, never on real time or on the number of workers.
type shrinker struct {
	effort
	ctx        context.Context
	opts       ShrinkOptions
	kind       failure.Kind   // the symptom that every smaller run must have
	promised   bool           // in the original run, and therefore required of every smaller one
	deadline   time.Time      // zero if there is none
	base, best *failing       // the run that the candidates derive from, and the smallest one
	fitting    bool           // candidates keep the base's cut, and must not have more operations
	seeds      int            // how many seeds a cheap candidate gets
	attempts   map[string]int // by the name of the candidate
	maxOps     int            // of the original run
	runs       int
	saved      []*results.Dir // the examples that this search has written
	lastErr    error          // why the latest run could not be carried out
	err        error
}

// A candidate is a smaller run that may have the failure.
type candidate struct {
	name     string
	tries    int
	gain     float64          // weighs its attempts against those of other candidates
	episodes []int            // the positions of its episodes in the original schedule
	lighter  bool             // in real time it must fail twice in a row: a reliable recipe beats a short history
	attempt  func(n int) Spec // n counts from 0
}

// search reports whether it ran out of candidates before it ran out of time. Its first round leaves each candidate
// the whole load, which attempts with other randomness need. Later rounds fit the run to its own history.
func (k *shrinker) search() (complete bool) {
	k.cut()
	k.round()
	if !k.replays {
		complete = k.searching()
		k.sample(k.best, rateSample)
		return complete && k.best.Runs >= rateSample
	}
	k.cut()
	k.base, k.fitting = k.best, true
	for helped := true; !k.over(); helped = k.round() {
		switch {
		case helped && k.cheap:
			clear(k.attempts)
		case helped:
		case k.cheap && k.best.ops > large && uint64(k.seeds) < k.opts.Seeds:
			k.seeds *= 5
		default:
			return true
		}
	}
	return false
}

// round takes each step for as long as it helps, and reports whether any did.
func (k *shrinker) round() (helped bool) {
	was := k.base
	steps := []func() []candidate{k.fewerOps, k.fewerFaults, k.otherClusters, k.fewerFaults, k.lighterLoads}
	for i, step := range steps {
		for k.searching() && k.first(step()) {
			if k.fitting {
				k.cut()
			}
		}
		// The rate of recurrence decides after how many attempts the remaining faults count as necessary.
		if i == 1 && k.replays && !k.cheap && len(k.base.episodes) > 1 {
			k.sample(k.base, rateSample)
		}
	}
	return k.base != was
}

// cut stops the clients at the violation. That nearly always succeeds, so it ignores the deadline.
func (k *shrinker) cut() {
	deadline := k.deadline
	k.deadline = time.Time{}
	k.first(k.cutAt(k.base.needed))
	k.deadline = deadline
}

func (k *shrinker) over() bool {
	late := !k.deadline.IsZero() && !time.Now().Before(k.deadline)
	return late || k.err != nil || k.ctx.Err() != nil
}

// searching reports whether there is time for another candidate. Once a recipe has few faults, the second
// half of the time belongs to measuring its rate.
func (k *shrinker) searching() bool {
	return !k.over() && (k.replays || len(k.base.episodes) > fewFaults || time.Until(k.deadline) > k.opts.Time/2)
}

// patience returns after how many runs without a gain a step ends. More faults offer more ways to remove some. Runs
// in real time have few attempts anyway, and cheap ones can afford all of theirs.
func (k *shrinker) patience() int {
	if k.cheap || !k.replays {
		return math.MaxInt
	}
	return int(k.opts.Seeds) * (1 + len(k.base.episodes))
}

// first makes the remaining attempts of the candidates until one has the failure, which becomes the
// base, or until the patience ends. An attempt ranks by what its candidate has cost by then, divided by the
// candidate's gain.
func (k *shrinker) first(candidates []candidate) (found bool) {
	type attempt struct {
		*candidate
		n    int
		spec Spec
		rank float64
	}
	var queue []attempt
	for i := range candidates {
		c, cost := &candidates[i], 0.0
		for n := range c.tries {
			s := c.attempt(n)
			cost += (s.Duration() + bootCost).Seconds()
			queue = append(queue, attempt{c, n, s, cost / c.gain})
		}
	}
	slices.SortStableFunc(queue, func(a, b attempt) int { return cmp.Compare(a.rank, b.rank) })
	next := maps.Clone(k.attempts) // candidates of one name share their attempts
	queue = slices.DeleteFunc(queue, func(a attempt) bool {
		made := a.n < next[a.name]
		next[a.name] = max(next[a.name], a.n+1)
		return made
	})
	base := k.base
	spec := func(i int) Spec {
		s := queue[i].spec
		if !k.replays {
			return k.frugal(Narrowed(s))
		}
		if s.Seed != base.spec.Seed { // it has no history to preserve
			return Narrowed(s)
		}
		return s
	}
	earlier := k.runs
	proceed := func() bool { return k.searching() && k.runs-earlier < k.patience() }
	k.execute(len(queue), spec, true, func(i int, f *failing) bool {
		a := queue[i]
		k.attempts[a.name]++
		if f == nil || (k.fitting && f.ops > base.ops) {
			return proceed()
		}
		if k.fitting && k.endsInLostWrite(f) && !k.endsInLostWrite(base) {
			return proceed()
		}
		// Without its fault, a frequent failure may give way to a rare one of another cause, which needs more load.
		if k.cheap && len(f.episodes) < len(base.episodes) && f.needed > k.best.ops {
			return proceed()
		}
		f.episodes, f.Failed, f.Runs = a.episodes[:len(f.episodes)], 1, a.n+1
		if k.replays && a.n == 0 { // the same randomness says nothing about the rate
			f.Failed, f.Runs = base.Failed, base.Runs
		}
		if a.lighter && !k.replays {
			k.sample(f, 2)
			if f.Failed < 2 {
				return proceed()
			}
		}
		k.accept(f)
		return false
	})
	return k.base != base
}

// endsInLostWrite reports whether the violation of a run is a lost write. Stopping the clients early turns many a stale
// read into one, which saves only that read, and would make the original run worth keeping; see [Difference].
func (k *shrinker) endsInLostWrite(f *failing) bool {
	return f.Example.Result(k.kind.Claim).Code == "lost-write"
}

// accept makes a run the base. It is also the best one unless that is smaller, as it may be until the base is cut.
func (k *shrinker) accept(f *failing) {
	size := func(f *failing) []int { return []int{len(f.episodes), f.spec.Nodes, f.ops} }
	k.base = f
	if k.best == nil || !k.replays || slices.Compare(size(f), size(k.best)) <= 0 {
		k.best = f
	}
}

func (k *shrinker) result() Shrunk {
	s := Shrunk{Spec: k.best.spec, Claim: k.kind.Claim, Ops: k.best.ops, Faults: len(k.best.episodes), Runs: k.runs}
	if !k.replays {
		s.Recurrence = &k.best.Recurrence
	}
	return s
}
