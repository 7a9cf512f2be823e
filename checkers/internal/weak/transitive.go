package weak

import (
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/parallel"
)

// A write depends on the acknowledged writes that its session made before it (monotonic-writes), or on
// the writes that its session read before it (writes-follow-reads), on any key. A claim holds if each read
// can be given one of its sources, so that a session that has observed a write never afterwards observes a
// write that is older than one of its dependencies. On the key of that write, it must not observe a dependency
// either. A write that was observed took effect, even if it timed out. Observing a write also requires the
// dependencies of its dependencies, though only a direct one is known to be older on the same key.
//
// A check takes O(n log n + n·s) in the worst case, where s is the number of sessions that use a key.

// MonotonicWritesWith checks that the writes of a session become visible in their order.
func MonotonicWritesWith(opts SessionOptions) verdict.Checker {
	return dependencyRule{
		claim: verdict.MonotonicWrites, anomaly: code.NonMonotonicWrite, verb: "had written",
		held: "none older than a write that preceded an observed write", list: writtenDependencies,
	}.checker(opts)
}

// WritesFollowReadsWith checks that a write becomes visible after what its session had read.
func WritesFollowReadsWith(opts SessionOptions) verdict.Checker {
	return dependencyRule{
		claim: verdict.WritesFollowReads, anomaly: code.CausalityViolation, verb: "had read",
		held: "none older than a read that preceded an observed write", list: readDependencies,
	}.checker(opts)
}

type dependencyRule struct {
	claim      verdict.Claim
	anomaly    code.Code
	verb, held string
	list       func(*keyDependencies, Order) []dependency
}

func (rule dependencyRule) checker(opts SessionOptions) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		if why := unfitForSessions(in.History); why != "" {
			return view.Unsuitable(rule.claim, why)
		}
		index := registersOf(in, opts.Options)
		reads := newSessionReads(index)
		return index.decide(opts.Order, b, func(attribute attributor) verdict.Result {
			keys := parallel.Map(len(index.keys), view.Shares, func(i int) keyDependencies {
				return rule.index(&index.keys[i], attribute, opts.Order, reads.processes)
			})
			return together(index.h, rule.claim, rule.checkSessions(keys, reads, opts.Order), "read",
				rule.held, "no session read after observing a write")
		})
	}
}

func (rule dependencyRule) index(r *register, by attributor, order Order, processes *view.Numbering) keyDependencies {
	k := keyDependencies{register: r, sourcesOf: by(r), writers: r.soleWriters()}
	k.arrange(rule.list(&k, order), processes)
	if rule.claim == verdict.WritesFollowReads {
		k.findReorderings(k.bySession, order)
	} else if len(k.byCall) < len(k.writes)-1 { // without timed-out writes, binds finds all reorderings
		reads := readDependencies(&k, order)
		grouped, _ := groupBy(reads, k.sessions, func(i int) int32 { return reads[i].session })
		k.findReorderings(grouped, order)
	}
	return k
}

// checkSessions divides the sessions among a few readers.
func (rule dependencyRule) checkSessions(keys []keyDependencies, reads sessionReads, order Order) []tally {
	sessions := reads.processes.N
	found := make([]tally, min(4*view.Shares, sessions))
	parallel.For(len(found), view.Shares, func(part int) {
		r := reader{rule: rule, order: order, keys: keys, reads: reads, observed: make([]observation, sessions)}
		for i := range r.observed {
			r.observed[i].reader = none
		}
		for process := part; process < sessions; process += len(found) {
			r.process = int32(process)
			r.check(reads.of(process), &found[part])
		}
	})
	return found
}

// reader checks the reads of one session at a time.
type reader struct {
	rule     dependencyRule
	order    Order
	keys     []keyDependencies
	reads    sessionReads
	horizon  int64 // reads that returned earlier cannot lead to a violation
	process  int32
	observed []observation // by writing process
}

// observation is the latest write of a process that a reader has certainly observed.
type observation struct {
	reader      int32        // the observation is void for other readers
	write, read int32        // indices into the history
	via         *observation // of the write that depends on this one, unless the reader read it itself
}

func (r *reader) check(reads []location, t *tally) {
	observedAny := false
	r.horizon = r.horizonOf(reads)
	for _, at := range reads {
		k := &r.keys[at.key]
		from := k.sourcesOf(at.place)
		if observedAny {
			t.checked++
			if d := r.missed(k, at.place, from); d != nil {
				o := r.observed[k.process[d.session]]
				t.add(k.Key, func() (code.Code, []int, string) { return r.report(k, at.place, d, o) })
			} else if k.reordered != nil && k.reordered[at.place].dependency != nil {
				d, o := k.reordered[at.place].dependency, k.reordered[at.place].observation
				t.add(k.Key, func() (code.Code, []int, string) { return r.report(k, at.place, d, o) })
			}
		}
		observedAny = observedAny || k.writers.sole(from)
		r.observe(at, nil)
	}
}

// observe records the write that a read returned, and then those that its writer had read.
func (r *reader) observe(at location, via *observation) {
	k := &r.keys[at.key]
	from := k.sourcesOf(at.place)
	if !k.writers.sole(from) {
		return
	}
	writer, write := k.process[k.session(from[0].place)], int32(k.Index(int(from[0].place)))
	o, known := &r.observed[writer], none
	if o.reader == r.process {
		known = o.write
	}
	if write <= known {
		return
	}
	*o = observation{reader: r.process, write: write, read: r.index(at), via: via}
	if r.horizon == history.Never {
		return
	}
	via = new(*o)
	reads := r.reads.of(int(writer))
	before := sort.Search(len(reads), func(i int) bool { return r.index(reads[i]) > write })
	for _, read := range slices.Backward(reads[:before]) {
		if i := r.index(read); i < known || k.h.RecordedTime(k.h.Ops[i].Return) < r.horizon {
			break
		}
		r.observe(read, via)
	}
}

func (r *reader) index(at location) int32 { return int32(r.keys[at.key].Index(int(at.place))) }

// horizonOf returns the call of the first write that one of some reads missed although it had been read before. A
// linearizable history has none, so it needs no indirect dependencies.
func (r *reader) horizonOf(reads []location) int64 {
	horizon := history.Never
	switch {
	case r.rule.claim != verdict.WritesFollowReads:
		return horizon
	case r.order == SessionOrder:
		return view.Beginning
	}
	for _, at := range reads {
		k := &r.keys[at.key]
		call := k.h.RecordedTime(k.op(at.place).Call)
		newer := calledAfter(k.byCall, k.sourcesOf(at.place).newest().end)
		for i := 0; i < len(newer) && k.h.RecordedTime(newer[i].call) <= min(call, horizon-1); i++ {
			if k.h.RecordedTime(k.op(newer[i].place).Return) <= call {
				horizon = k.h.RecordedTime(newer[i].call)
			}
		}
	}
	return horizon
}

// binds reports whether a dependency applies to a read with the given sources.
func (r *reader) binds(k *keyDependencies, d *dependency, from sources) bool {
	o := &r.observed[k.process[d.session]]
	if o.reader != r.process {
		return false
	}
	op := int32(k.Index(int(d.place)))
	if op == o.write {
		return k.writers.sole(from) && k.session(from[0].place) == d.session
	}
	return op < o.write
}

// missed returns a dependency that applies to a read and is newer than all its sources, or nil.
func (r *reader) missed(k *keyDependencies, read int32, from sources) *dependency {
	if r.order == SessionOrder {
		for i := range k.bySession {
			if d := &k.bySession[i]; r.binds(k, d, from) && r.order.older(k.register, from, d.write) {
				return d
			}
		}
		return nil
	}
	call := k.h.RecordedTime(k.op(read).Call)
	newer := calledAfter(k.byCall, from.newest().end)
	for i := 0; i < len(newer) && k.h.RecordedTime(newer[i].call) <= call; i++ {
		if i > k.sessions {
			return r.missedBySession(k, from)
		}
		if r.binds(k, &newer[i], from) {
			return &newer[i]
		}
	}
	return nil
}

// missedBySession is faster for a very stale read: it tries the first newer dependency of each session.
func (r *reader) missedBySession(k *keyDependencies, from sources) *dependency {
	for s := range k.sessions {
		newer := calledAfter(k.bySession[k.sessionStart[s]:k.sessionStart[s+1]], from.newest().end)
		if len(newer) > 0 && r.binds(k, &newer[0], from) {
			return &newer[0]
		}
	}
	return nil
}

func calledAfter(all []dependency, t int64) []dependency {
	return all[sort.Search(len(all), func(i int) bool { return all[i].call > t }):]
}

func (r *reader) report(k *keyDependencies, read int32, d *dependency, o observation) (code.Code, []int, string) {
	old := k.sourcesOf(read).newest().place
	ops := append(k.proof(read, old, d.place, d.write), int(o.write), int(o.read))
	observed := view.Describe(k.h, int(o.write))
	if o.via != nil {
		observed = "a write that depends on " + observed
	}
	for link := o.via; link != nil; link = link.via {
		ops = append(ops, int(link.write), int(link.read))
	}
	value := "a newer value"
	if d.write == old {
		value = "that value"
	}
	why := fmt.Sprintf("%s saw %s, but its session had observed %s, whose session %s %s before it: %s",
		k.describe(read), k.describe(old), observed, r.rule.verb, value, k.describe(d.place))
	return r.rule.anomaly, view.Sorted(ops...), why
}
