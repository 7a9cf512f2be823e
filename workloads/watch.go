package workloads

import (
	"slices"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// watching are the workloads of stores with change feeds.
var watching = []Workload{{
	Name: checkers.ModelWatch, Doc: "writes with revisions, and watches that resume, lag and start ahead", NeedsWatch: true,
	Model:  checkers.ModelWatch,
	Kinds:  []history.F{history.Query, history.Update},
	Claims: append([]checkers.Claim{checkers.Recovers}, checkers.FeedClaims()...),
	Also:   []checkers.Claim{checkers.Converges},
	Judge: func(o *checkers.JudgeOptions) {
		o.Linearizable.Model, o.Tested.OpenKinds = checkers.ModelWatch, []string{watchop.Write, watchop.Poll}
	},
	Make: func(o Options) Layered { return Layered{Workload: watchLoad(o)} },
}}

// The mix of the workload "watch".
const (
	watchPrefix  = "w"
	watcherShare = 0.35 // of operations, if a watcher is due
	readShare    = 0.1  // of the others
	deleteShare  = 0.3  // of changes
	txnShare     = 0.25 // of writes
	onceShare    = 0.05 // of puts
)

// watchLoad uses a fixed set of keys. The key after them is their prefix, which in the history also stands
// for the keys that are written once.
func watchLoad(o Options) harness.Workload {
	o.setDefaults()
	keys := keyNames(watchPrefix, o.Window)
	g := &watchGenerator{keys: keys, healed: o.Healed}
	return harness.Workload{Name: checkers.ModelWatch, Model: watchop.Model, Keys: append(slices.Clip(keys), watchPrefix), Generator: gen.Rate(o.Rate, g)}
}

// watchGenerator gives every worker one watch. Only the first half of the workers also write and read:
// a write that times out closes its client, and the streams of the others must outlast a fault. After
// the faults, the others write only at nodes without a writer, to show that those have recovered too.
type watchGenerator struct {
	keys   []string
	healed time.Duration

	can      watchop.Abilities // known once a watch was opened
	watchers []watcher         // by worker; copied on change
	watches  int               // opened so far
	values   int               // written so far
	latest   int64             // the highest revision of a write or an event
}

// Next implements [gen.Generator].
func (g *watchGenerator) Next(c gen.Context) (gen.Op, gen.State, gen.Generator) {
	if c.Idle.Empty() {
		return gen.Op{}, gen.Pending, g
	}
	next, r := *g, c.Rand(0)
	if next.watchers == nil {
		next.watchers = make([]watcher, c.First+c.Workers)
	}
	healed := g.healed > 0 && c.Time >= int64(g.healed) && !c.FaultsPending
	regular := next.watchers[c.First:][:(c.Workers+1)/2]
	var due, writers []int
	soonest := c.Idle.Nth(0)
	for n := range c.Idle.Count() {
		worker := c.Idle.Nth(n)
		if next.watchers[worker].due <= c.Time {
			due = append(due, worker)
		}
		if next.watchers[worker].due < next.watchers[soonest].due {
			soonest = worker
		}
		sameNode := func(w watcher) bool { return w.node == next.watchers[worker].node }
		if worker < c.First+len(regular) || healed && !slices.ContainsFunc(regular, sameNode) {
			writers = append(writers, worker)
		}
	}
	op := gen.Op{F: history.Query, Time: c.Time}
	var in watchop.Input
	switch {
	case writers != nil && (due == nil || r.Float64() >= watcherShare):
		op.Worker, in = writers[r.IntN(len(writers))], next.access(&r)
	case due != nil:
		op.Worker = due[r.IntN(len(due))]
		in = next.step(op.Worker, op.Time, &r)
	default:
		op.Worker, op.Time = soonest, next.watchers[soonest].due
		in = next.step(op.Worker, op.Time, &r)
	}
	key := in.Key
	switch in.Kind {
	case watchop.Write:
		op.F, key = history.Update, in.Changes[0].Key
	case watchop.Poll:
		key = next.watchers[op.Worker].key
	}
	op.Key, op.Input = g.keyNumber(key), gen.Request{Kind: in.Kind, JSON: watchop.Encode(in)}
	op.Route = uint64(slices.Index(watchRoutes, in.Kind))
	return op, gen.Ready, &next
}

// watchRoutes lists the kinds by [gen.Op.Route].
var watchRoutes = []string{watchop.Write, watchop.Read, watchop.Open, watchop.Poll}

func (g *watchGenerator) keyNumber(key string) int32 {
	n, err := strconv.Atoi(key[len(watchPrefix):])
	if err != nil {
		n = len(g.keys)
	}
	return int32(n)
}

// access draws a write, or a read of a recent revision.
func (g *watchGenerator) access(r *gen.Rand) watchop.Input {
	first := r.IntN(len(g.keys))
	if g.can.Reads && g.latest > 0 && r.Float64() < readShare {
		return watchop.Input{Kind: watchop.Read, Request: watch.Request{Key: g.keys[first]}, At: max(1, g.latest-distance(r))}
	}
	in, size := watchop.Input{Kind: watchop.Write}, 1
	if g.can.Transactions && r.Float64() < txnShare {
		size = min(2+r.IntN(2), len(g.keys))
	}
	for i := range size {
		c := watch.Change{Key: g.keys[(first+i)%len(g.keys)], Delete: r.Float64() < deleteShare}
		if !c.Delete {
			g.values++
			c.Value = strconv.Itoa(g.values)
			if r.Float64() < onceShare { // no later write can hide or excuse the loss of its event
				c.Key = watchPrefix + "-once" + c.Value
			}
		}
		in.Changes = append(in.Changes, c)
	}
	return in
}

// farthest bounds the distance between the latest revision and that of a read or a watch.
const (
	farthestBits = 9
	farthest     = 1 << farthestBits
)

// distance draws a number of revisions below farthest, with every order of magnitude equally likely.
func distance(r *gen.Rand) int64 { return int64(r.IntN(1 << r.IntN(farthestBits+1))) }

// Update implements [gen.Generator].
func (g *watchGenerator) Update(_ gen.Context, d gen.Completion) gen.Generator {
	next, kind := *g, watchRoutes[d.Route]
	if g.watchers[d.Worker].node != d.Node {
		next.edit(d.Worker).node = d.Node
	}
	var out *watchop.Output
	if d.Outcome == history.OK {
		out = watchop.DecodeOutput(d.Output)
	}
	switch {
	case kind == watchop.Open || kind == watchop.Poll:
		next.observe(d.Worker, kind, out, d.Call)
	case out != nil:
		next.latest = max(next.latest, out.Revision)
	case d.Outcome == history.Info: // the runner closes the client, and the stream with it
		next.edit(d.Worker).id = 0
	}
	return &next
}

// edit returns a worker's watcher in a fresh copy of all watchers.
func (g *watchGenerator) edit(worker int) *watcher {
	g.watchers = slices.Clone(g.watchers)
	return &g.watchers[worker]
}
