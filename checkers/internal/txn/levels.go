package txn

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
)

// tier orders the isolation levels: each forbids all that those below it do.
type tier uint8

const (
	readUncommitted tier = iota
	readCommitted
	atomicView
	readAtomic
	causal
	parallelSnapshot
	snapshot
	serializable
	tiers
)

var tierClaims = [tiers]verdict.Claim{verdict.ReadUncommitted, verdict.ReadCommitted, verdict.MonotonicAtomicView,
	verdict.ReadAtomic, verdict.Causal, verdict.ParallelSnapshotIsolation, verdict.SnapshotIsolation, verdict.Serializable}

// form is which orders count as dependencies beside those through data.
type form uint8

const (
	plain form = iota
	session
	strict
	forms
)

func (f form) of(c verdict.Claim) verdict.Claim {
	switch f {
	case session:
		return c.Session()
	case strict:
		return c.Strict()
	}
	return c
}

type level struct {
	tier tier
	form form
}

func (l level) implies(m level) bool { return l.tier >= m.tier && l.form >= m.form }

// levelSet has a bit for each level.
type levelSet uint32

func (l level) bit() levelSet { return 1 << (uint8(l.form)*uint8(tiers) + uint8(l.tier)) }

// implied returns the level and all weaker ones.
func (l level) implied() (s levelSet) {
	for f := range l.form + 1 {
		for t := range l.tier + 1 {
			s |= level{t, f}.bit()
		}
	}
	return s
}

var levels = func() map[verdict.Claim]level {
	m := make(map[verdict.Claim]level)
	for f := range forms {
		for t := range tiers {
			m[f.of(tierClaims[t])] = level{t, f}
		}
		// Adya's PL-2.99 and PL-3 differ only in reads by predicate, which histories do not have.
		m[f.of(verdict.RepeatableRead)] = level{serializable, f}
	}
	return m
}()

// IsLevel reports whether a claim is an isolation level.
func IsLevel(c verdict.Claim) bool {
	_, ok := levels[c]
	return ok
}

// label is the kind of an edge.
type label uint8

const (
	wr label = iota
	rw
	process
	realTime
	ww // shown by a list, or from the initial version
	// lacked is a ww edge to an element that a list lacks, where either outcome is unknown. Under
	// read uncommitted it says nothing: that transaction may have been seen, and then rolled back.
	// So it is with all ww edges of a list from which a retried value was read.
	lacked

	// The others are ww edges of registers, by the rule that infers them.
	afterRead     // a transaction read one version and wrote the other
	processWrite  // a process met one version, and later wrote the other
	processRead   // or read it
	realTimeWrite // a transaction met one version, and one that began later wrote the other
	realTimeRead  // or read it
	sawBefore     // a transaction saw the writer of one version, and then read the other
	sawAfter      // or had read it
	sawCause      // the writer of one version was visible to a reader of the other; see visibility.go
)

// labels is a set of them.
type labels uint16

const allLabels = ^labels(0)

func (s labels) has(l label) bool { return s&(1<<l) != 0 }

// assumption returns what has to be declared for a rule to hold at every level, if anything does.
func (l label) assumption() verdict.Assumption {
	switch l {
	case afterRead:
		return verdict.WritesFollowReadsInTxn
	case processWrite, processRead:
		return verdict.SequentialKeys
	case realTimeWrite, realTimeRead:
		return verdict.LinearizableKeys
	}
	return ""
}

func declaredBy(opts verdict.Options) (s labels) {
	for l := afterRead; l <= realTimeRead; l++ {
		if slices.Contains(opts.Assume, l.assumption()) {
			s |= 1 << l
		}
	}
	return s
}

// What each form adds. From parallel snapshot isolation on, a level implies the rules of its
// form: the opposite order of the two versions would be a G0 or G1c for a rule that ends in a
// write, and a G-single for one that ends in a read.
var (
	formEdges  = [forms]labels{0, 1 << process, 1<<process | 1<<realTime}
	writeRules = [forms]labels{1 << afterRead, 1<<afterRead | 1<<processWrite, 1<<afterRead | 1<<processWrite | 1<<realTimeWrite}
	readRules  = [forms]labels{viewRules, viewRules | 1<<processRead, viewRules | 1<<processRead | 1<<realTimeRead}
)

const viewRules = 1<<sawBefore | 1<<sawAfter

// dependencies returns all labels but rw that count from parallel snapshot isolation on.
func dependencies(f form, declared labels) labels {
	return 1<<ww | 1<<lacked | 1<<wr | declared | formEdges[f] | writeRules[f] | readRules[f]
}

// pattern is a kind of cycle, and the weakest level that forbids it.
type pattern struct {
	level       level
	first, rest labels // of one edge, and of the others
	nonadjacent bool   // no two rw edges follow each other
	// indirect cycles refute the level by contradiction: either they are there, or a G-single is.
	// They are told only if nothing else is found.
	indirect bool
	decided  bool
}

// patterns returns all that is searched for. The snapshot levels are characterised by A. Cerone
// and A. Gotsman, "Analysing snapshot isolation", JACM 65(2), 2018.
func patterns(declared labels, registers bool) []pattern {
	all := make([]pattern, 0, 10*forms)
	for f := range forms {
		writes := 1<<ww | declared | formEdges[f]
		flow := writes | 1<<wr | 1<<lacked
		withRW := func(deps labels, indirect bool) {
			all = append(all,
				pattern{level: level{parallelSnapshot, f}, first: 1 << rw, rest: deps, nonadjacent: true, indirect: indirect},
				pattern{level: level{snapshot, f}, first: 1 << rw, rest: deps | 1<<rw, nonadjacent: true, indirect: indirect},
				pattern{level: level{serializable, f}, first: 1 << rw, rest: deps | 1<<rw, indirect: indirect})
		}
		all = append(all,
			pattern{level: level{readUncommitted, f}, first: 1<<ww | declared, rest: writes},
			pattern{level: level{readCommitted, f}, first: 1<<wr | 1<<lacked, rest: flow})
		withRW(flow|writeRules[f], false)
		if registers {
			inferred := dependencies(f, declared)
			all = append(all, pattern{level: level{atomicView, f}, first: 1 << sawBefore, rest: flow | 1<<sawBefore})
			withRW(inferred, true)
			all = append(all, pattern{level: level{parallelSnapshot, f}, first: readRules[f], rest: inferred, indirect: true})
		}
	}
	return all
}
