package txn

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// analysis is what follows from an index, for all levels at once. It does not change the index.
type analysis struct {
	*index
	names    *history.History // for its keys and texts
	numbers  []int            // of the transactions in a larger history; nil: their own
	limits   limits
	declared labels

	committed  []bool
	judged     int             // how many are
	seenBy     map[int32]int32 // for one of unknown outcome, a transaction that read from it
	lists      []listFacts     // by key
	finalWrite map[int32]map[int32]int32

	// precedences are the orders of versions that no read of a list shows whole, and readers are
	// the reads of versions that they may follow.
	precedences []precedence
	readers     []reader
	junctions   []junction
	suspects    []int32 // may have lost an update or made a fractured read

	core, nonadjacent *graph
	patterns          []pattern
	findings          []*finding
	implicated        paged[levelSet] // by transaction: the weakest levels that it breaks
	refuted           levelSet
	proved            levelSet // hold under some order of versions, unless a pattern is yet to be found
	visible           levelSet // pass the test of visibility.go
	replayed          bool     // replay.go has had its turn
	solved            int      // edges that the searches for requested levels have looked at

	whole      *index   // with the ambiguous reads
	ambiguous  bool     // it has some
	dependent  bool     // one of them may be from another transaction
	attributed levelSet // hold with them
	tooHard    bool     // a short search did not decide a level that nobody requested

	readRetry map[int32]bool // keys from which a retried value was read
	excused   bool           // that may explain an anomaly of read uncommitted

	usedKeys  int
	unordered bool   // two appenders of a list were never read
	skipped   string // why a key or a value was left out
	failed    string // why the analysis did not finish
}

// finding is an example of an anomaly. A cycle is found as steps, which become arcs when it is told.
type finding struct {
	level    level
	indirect bool
	name     verdict.AnomalyName
	steps    []step
	cycle    []arc
	txns     []int32
	evidence string
	told     *verdict.Anomaly

	// ofVisibility marks a finding of visibility.go. Stronger levels have other names for the same.
	ofVisibility bool
	via          map[link][]arc // for a sawCause edge, how its source is visible to the reader
}

// limits is a budget that has begun.
type limits struct {
	verdict.Budget
	began  time.Time
	passed *verdict.Limit // the bound that has run out, if any
}

func begin(b verdict.Budget) limits { return limits{b, time.Now(), new(verdict.Limit)} }

func (l limits) late() bool { return l.Time > 0 && time.Since(l.began) > l.Time }

// exceeded returns which bound is passed by a check that needs so many bytes, "" if none is.
func (l limits) exceeded(bytes int) string {
	switch {
	case l.Memory > 0 && uint64(bytes) > l.Memory:
		l.pass(verdict.MemoryLimit)
		return fmt.Sprintf("the memory budget of %s ran out", textfmt.Bytes(l.Memory))
	case l.late():
		return l.outOfTime()
	}
	return ""
}

const outOfWork = "the work budget ran out"

func (l limits) outOfTime() string {
	l.pass(verdict.TimeLimit)
	return "the time budget ran out"
}

func (l limits) pass(bound verdict.Limit) {
	if l.passed != nil {
		*l.passed = bound
	}
}

// stride is after how many transactions a long loop looks at the budget.
const stride = 1 << 10

func analyze(x *index, names *history.History, numbers []int, l limits) *analysis {
	a := &analysis{index: x, whole: x, names: names, numbers: numbers, limits: l,
		declared: declaredBy(x.opts), failed: x.unfit}
	if err := x.opts.Validate(); err != nil {
		a.failed = err.Error()
	}
	for _, phase := range []func(){a.dropAmbiguous, a.noteMixedKeys, a.findRetries, a.findCommitted, a.inspectLists, a.inspectReads,
		a.orderRegisters, a.join, a.findCore, a.inspectSuspects, a.prepareSearches} {
		if a.affords(0) {
			phase()
		}
	}
	return a
}

// affords reports whether the analysis may go on and take so many bytes more.
func (a *analysis) affords(bytes int) bool {
	if a.failed == "" {
		bytes += a.bytes() + len(a.committed) + 32*len(a.lists) + 24*cap(a.precedences) + 12*cap(a.readers) + 48*cap(a.junctions)
		a.failed = a.limits.exceeded(bytes)
	}
	return a.failed == ""
}

func (a *analysis) findCommitted() {
	a.committed, a.seenBy = make([]bool, a.txns.n), make(map[int32]int32)
	for t := range a.txns.n {
		if a.committed[t] = a.txns.at(t).outcome == history.OK; !a.committed[t] {
			for c, k := range a.of(t) {
				a.committed[t] = a.committed[t] || k.version(c.at).seen
			}
		}
		if a.committed[t] {
			a.judged++
		}
	}
	for id := range a.whole.keys.n {
		if len(a.whole.keys.at(id).versions) > 0 {
			a.usedKeys++
		}
	}
}

func (a *analysis) isCommitted(t int32) bool { return t != nobody && a.committed[t] }

func (a *analysis) isOK(t int32) bool { return t != nobody && a.txns.at(t).outcome == history.OK }

// noteSeen remembers why a transaction of unknown outcome counts as committed.
func (a *analysis) noteSeen(writer, reader int32) {
	if writer != nobody && a.txns.at(writer).outcome == history.Info {
		a.seenBy[writer] = reader
	}
}

// installed reports whether a version is one that others may read.
func (a *analysis) installed(k *key, v int32) bool {
	return v == initial || k.version(v).final && a.isCommitted(k.version(v).writer)
}

// wrote returns the last version that a transaction wrote of a key, initial if there is none.
func (a *analysis) wrote(t, key int32) (v int32) {
	const short = 16
	if a.txns.at(t).n <= short {
		for c := range a.of(t) {
			if c.kind == write && c.key == key {
				v = c.at
			}
		}
		return v
	}
	if a.finalWrite == nil {
		a.finalWrite = make(map[int32]map[int32]int32)
	}
	if a.finalWrite[t] == nil {
		a.finalWrite[t] = make(map[int32]int32)
		for c := range a.of(t) {
			if c.kind == write {
				a.finalWrite[t][c.key] = c.at
			}
		}
	}
	return a.finalWrite[t][key]
}

func (a *analysis) implicate(l level, t int32) {
	for a.implicated.n <= t {
		a.implicated.add(0)
	}
	*a.implicated.at(t) |= l.bit()
	a.refuted |= l.bit()
}

// report counts an anomaly of the first of some transactions, which the others help to show. It
// returns a finding to be described if it is the first of its name and tier, and else nil.
func (a *analysis) report(name verdict.AnomalyName, from tier, txns ...int32) *finding {
	a.implicate(level{from, plain}, txns[0])
	if slices.ContainsFunc(a.findings, func(f *finding) bool { return f.name == name && f.level.tier == from }) {
		return nil
	}
	f := &finding{level: level{from, plain}, name: name, txns: slices.Clone(txns)}
	a.findings = append(a.findings, f)
	return f
}

func (a *analysis) prepareSearches() {
	if a.core.nodes() >= maxNodes/2 {
		a.failed = tooLarge
	}
	// The core, twice that for the nonadjacent graph, and a searcher's 20 bytes a node of that.
	if a.core.nodes() > 0 && a.affords(3*a.core.bytes()+40*int(a.core.nodes())) {
		a.nonadjacent, a.patterns = a.core.nonadjacent(), patterns(a.declared, a.registers)
	}
	for i := range a.patterns {
		if p := &a.patterns[i]; p.level.tier == readUncommitted && len(a.readRetry) > 0 {
			p.first, p.rest = p.first&^a.declared, p.rest&^a.declared
		}
	}
}

func (a *analysis) refutes(l level) bool { return a.refuted&l.implied() != 0 }

// decide searches until a level is refuted or known not to be. It returns why it could not.
func (a *analysis) decide(l level) (why string) {
	for i := range a.patterns {
		if p := &a.patterns[i]; !p.decided && l.implies(p.level) && !a.refutes(l) {
			if !a.limits.late() {
				a.search(p, true)
			}
			if !p.decided {
				return a.limits.exceeded(0)
			}
		}
	}
	if l.tier.hasVisibility() {
		if why := a.inspectVisibility(l, true); why != "" {
			return why
		}
	}
	a.tryReplay(l)
	why = a.solveClaim(l)
	why = cmp.Or(a.failed, a.skipped, why)
	if why != "" || a.refutes(l) || !(a.ambiguous || a.dependsOnRetry(l)) {
		return why
	}
	if a.attributed&l.bit() == 0 {
		a.attribute(level{max(l.tier, readCommitted), strict}) // it implies l, and leaves fewer sources
	}
	return a.attribute(l)
}

// tryReplay looks for a strictly serial order, if a level would otherwise need a search.
func (a *analysis) tryReplay(l level) {
	top := level{serializable, strict}
	if a.replayed || a.refutes(top) || (a.exact(l) && !a.ambiguous) {
		return
	}
	effort := briefReplay
	if a.ambiguous {
		effort = thoroughReplay
	}
	a.replayed = true
	if a.affords(48*int(a.txns.n)+16*int(a.accesses.n)) && a.whole.replay(effort, a.limits) != nil {
		a.proved, a.attributed = top.implied(), top.implied()
	}
}

// survey searches for every pattern, as far as linear work allows, and then for orders of versions.
func (a *analysis) survey() *analysis {
	for i := range a.patterns {
		if !a.limits.late() {
			a.search(&a.patterns[i], false)
		}
	}
	a.solve()
	a.surveyVisibility()
	return a
}
