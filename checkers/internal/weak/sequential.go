package weak

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Sequential consistency of each key on its own: is there one order of all
// operations on the key in which every read sees the last write before it, and
// every session's operations stand in the session's order? Real time does not
// matter. (L. Lamport, "How to make a multiprocessor computer that correctly
// executes multiprocess programs", IEEE Transactions on Computers 28(9), 1979;
// of each location on its own it is called coherence, or cache consistency:
// J. Goodman, "Cache consistency and sequential consistency", 1989.)
//
// It says nothing about several keys together: sequential consistency, unlike
// linearizability, does not compose. To decide it for a whole history is
// NP-complete even where every value is written once (Gibbons and Korach,
// "Testing shared memories", SIAM Journal on Computing 26(4), 1997), but for one
// register whose values are written once it is not, and that is what is done
// here, in O(n) after the index:
//
// In such an order a write and the reads of its value stand together, up to the
// next write. So the order is one of values, and it exists iff no value has to be
// before itself: the initial value is before all others, and a session that used
// one value and then another puts the first before the second. A compare-and-set
// that took effect puts its new value right behind the old one: both are one
// block, in which sessions may not go back.
//
// Where a value was written twice, or deleted, the key is searched (seqsearch.go),
// and may stay undecided.

// seqEdge says that one block is before another, because a session used the
// first and then the second.
type seqEdge struct {
	to          int32
	first, then int32 // the operations, places in the view
}

// SequentialWith judges whether each key on its own is sequentially consistent.
// Its rate is that of keys.
func SequentialWith(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		res := verdict.Result{Claim: verdict.Sequential, Key: -1}
		if why := unfitForSessions(in.History); why != "" {
			res.Code, res.Reason = code.Unsuitable, why
			return res
		}
		index := registersOf(in, opts)
		found := make([]linear.Ruling, len(index.keys))
		var deadline time.Time
		if b.Time > 0 {
			deadline = time.Now().Add(b.Time)
		}
		view.InParallel(len(found), view.Shares, func(i int) {
			if found[i] = sequential(index.h, &index.keys[i], opts); found[i].Verdict == verdict.Unknown {
				found[i] = searchSequential(index.h, &index.keys[i], opts, deadline)
			}
		})
		return sequentially(index, found, res)
	}
}

func sequentially(index *registerIndex, found []linear.Ruling, res verdict.Result) verdict.Result {
	undecided, why := 0, ""
	for i := range found {
		f, r := &found[i], &index.keys[i]
		switch f.Verdict {
		case verdict.Unknown:
			if undecided++; undecided == 1 {
				why = view.KeyText(index.h, r.Key) + ": " + f.Why
			}
			continue
		case verdict.Broken:
			if res.Violations++; res.Violations == 1 {
				res.Key, res.Ops, res.Code, res.Reason = r.Key, f.Proof, f.Code, f.Why
			}
		}
		res.Checked += r.Len()
	}
	decided := len(found) - undecided
	if decided > 0 {
		res.Rate = verdict.RateOf(res.Violations, decided, "key")
	}
	switch {
	case res.Violations > 0:
		res.Verdict = verdict.Broken
		res.Reason = fmt.Sprintf("%s, first %s: %s", res.Rate, view.KeyText(index.h, res.Key), res.Reason)
	case len(found) == 0:
		res.Code, res.Reason = code.NoEvidence, "the history has no operations"
	case undecided > 0:
		res.Code, res.Reason = code.Budget, fmt.Sprintf("%s; %s of %s were decided and held", why, textfmt.Count(decided), textfmt.Plural(len(found), "key"))
	default:
		res.Verdict = verdict.Held
		res.Reason = fmt.Sprintf("%s on %s, each with an order that is consistent with all its sessions", textfmt.Plural(res.Checked, "operation"), textfmt.Plural(len(found), "key"))
	}
	return res
}

// blocks are the values of a key in the order in which compare-and-sets tie them
// together.
type blocks struct {
	of    []int32 // by version: its block, which is its first version
	place []int32 // by version: its place in the block
	live  []bool  // by version: it took effect
	from  []int32 // by version: what its compare-and-set replaced; noLink
}

func sequential(h *history.History, r *register, opts verdict.Options) linear.Ruling {
	if refused := linear.WronglyRefused(h, r.View, opts); refused.Verdict == verdict.Broken {
		return refused
	}
	for v := range r.versions {
		if x := &r.versions[v]; x.writes > 1 || int32(v) == initially && x.writes > 0 {
			return linear.NotApplicable("%s was written more than once, or is also the initial value", x.value)
		}
	}
	for i, n := 0, r.Len(); i < n; i++ {
		o := r.At(i)
		if opts.Differs(o) {
			return linear.NotApplicable("a failed compare-and-set shows only what the value was not")
		}
		if r.ver[i] == sawUnknown {
			return linear.Ruling{Verdict: verdict.Broken, Code: view.Unwritten(r.View, o.Out), Violations: 1, Proof: []int{r.Index(i)},
				Why: view.Describe(h, r.Index(i)) + " saw a value that was never written" + view.FailedWriter(h, r.View, o.Out)}
		}
	}
	b, bad := tie(h, r)
	if bad != nil {
		return *bad
	}
	edges, bad := precedence(h, r, b)
	if bad != nil {
		return *bad
	}
	if cycle := shortCycle(edges); cycle != nil {
		return tellCycle(h, r, cycle)
	}
	return linear.Ruling{Verdict: verdict.Held}
}

// tie makes the blocks.
func tie(h *history.History, r *register) (*blocks, *linear.Ruling) {
	n := len(r.versions)
	b := &blocks{of: make([]int32, n), place: make([]int32, n), live: make([]bool, n), from: make([]int32, n)}
	b.live[initially] = true
	for v := range n {
		b.from[v] = linear.NoLink
	}
	var byValue map[history.Value]int32
	for i, n := 0, r.Len(); i < n; i++ {
		o := r.At(i)
		if v := r.ver[i]; v >= 0 && (o.Outcome == history.OK || !r.wrote(i)) {
			b.live[v] = true
		}
		if r.wrote(i) && o.F == history.CAS {
			if byValue == nil {
				byValue = make(map[history.Value]int32, n)
				for v := range r.versions {
					byValue[r.versions[v].value] = int32(v)
				}
			}
			b.from[r.ver[i]] = linear.FromNothing
			if from, known := byValue[o.Arg]; known {
				b.from[r.ver[i]] = from
			}
		}
	}
	for v := range n {
		b.of[v] = int32(v)
	}
	if byValue == nil {
		return b, nil
	}
	// What a compare-and-set that took effect started from took effect too.
	for v := range n {
		for u := int32(v); b.live[u] && b.from[u] >= 0 && !b.live[b.from[u]]; u = b.from[u] {
			b.live[b.from[u]] = true
		}
	}
	next := make([]int32, n)
	for v := range next {
		next[v] = linear.NoLink
	}
	for v := range n {
		from := b.from[v]
		if !b.live[v] || from == linear.NoLink {
			continue
		}
		w := r.versions[v].write
		if from == linear.FromNothing {
			return nil, &linear.Ruling{Verdict: verdict.Broken, Code: code.UnwrittenValue, Violations: 1, Proof: r.proof(w), Why: view.Describe(h, r.Index(int(w))) + " expected a value that was never written"}
		}
		if next[from] != linear.NoLink {
			other := r.versions[next[from]].write
			return nil, &linear.Ruling{Verdict: verdict.Broken, Code: code.LostUpdate, Violations: 1, Proof: r.proof(w, other),
				Why: fmt.Sprintf("%s and %s replaced the same value", view.Describe(h, r.Index(int(other))), view.Describe(h, r.Index(int(w))))}
		}
		next[from] = int32(v)
	}
	walked := make([]bool, n)
	for v := range n {
		if !b.live[v] || b.from[v] != linear.NoLink {
			continue
		}
		for u, k := int32(v), int32(0); u != linear.NoLink; u, k = next[u], k+1 {
			b.of[u], b.place[u], walked[u] = int32(v), k, true
		}
	}
	for v := range n {
		if b.live[v] && !walked[v] {
			w := r.versions[v].write
			return nil, &linear.Ruling{Verdict: verdict.Broken, Code: code.NotSequential, Violations: 1, Proof: r.proof(w, r.versions[b.from[v]].write),
				Why: view.Describe(h, r.Index(int(w))) + " is part of a cycle of compare-and-sets"}
		}
	}
	return b, nil
}

// precedence returns , by block, the blocks that must come later.
func precedence(h *history.History, r *register, b *blocks) ([][]seqEdge, *linear.Ruling) {
	edges := make([][]seqEdge, len(r.versions))
	last := make([]int32, r.sessions) // the session's last operation that counts
	for s := range last {
		last[s] = -1
	}
	first := b.of[initially]
	for i, n := 0, r.Len(); i < n; i++ {
		ver := r.ver[i]
		if ver < 0 || !b.live[ver] || !b.counts(r, i) {
			continue
		}
		s := r.session[i]
		before := last[s]
		last[s] = int32(i)
		if r.At(i).Outcome == history.Info {
			last[s] = before // it may take effect after what its session did later
		}
		if before < 0 {
			continue
		}
		old := r.ver[before]
		switch from, to := b.of[old], b.of[ver]; {
		case from == to:
			// In one block: no way back, and no read before its write.
			if b.place[ver] < b.place[old] || old == ver && r.wrote(i) {
				return nil, &linear.Ruling{Verdict: verdict.Broken, Code: code.NotSequential, Violations: 1, Proof: r.proof(before, int32(i), r.versions[old].write, r.versions[ver].write),
					Why: fmt.Sprintf("%s precedes %s in its session, but must follow it", view.Describe(h, r.Index(int(before))), view.Describe(h, r.Index(i)))}
			}
		case to == first:
			return nil, &linear.Ruling{Verdict: verdict.Broken, Code: code.NotSequential, Violations: 1, Proof: r.proof(before, int32(i), r.versions[old].write),
				Why: fmt.Sprintf("%s follows %s in its session, but the initial value precedes all others", view.Describe(h, r.Index(i)), view.Describe(h, r.Index(int(before))))}
		case from != first:
			edges[from] = append(edges[from], seqEdge{to: to, first: before, then: int32(i)})
		}
	}
	return edges, nil
}

// counts reports whether an operation has a place in the order: one of unknown
// outcome whose value nobody saw need not have happened.
func (b *blocks) counts(r *register, i int) bool {
	return !r.wrote(i) || b.live[r.ver[i]]
}

func tellCycle(h *history.History, r *register, cycle []seqEdge) linear.Ruling {
	f := linear.Ruling{Verdict: verdict.Broken, Code: code.NotSequential, Violations: 1}
	text := ""
	for i, e := range cycle {
		f.Proof = append(f.Proof, r.Index(int(e.first)), r.Index(int(e.then)))
		for _, at := range []int32{e.first, e.then} {
			f.Proof = append(f.Proof, r.proof(r.versions[r.ver[at]].write)...)
		}
		if i < 3 {
			if i > 0 {
				text += "; but "
			}
			text += fmt.Sprintf("%s came before %s", view.Describe(h, r.Index(int(e.first))), view.Describe(h, r.Index(int(e.then))))
		}
	}
	if len(cycle) > 3 {
		text += fmt.Sprintf(" (and %s more steps that complete the cycle)", textfmt.Count(len(cycle)-3))
	}
	f.Proof, f.Why = view.Sorted(f.Proof...), "no order of the values is consistent with all sessions: "+text
	return f
}
