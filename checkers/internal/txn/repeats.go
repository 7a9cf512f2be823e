package txn

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A value that is written to a key more than once does not identify its writer. There are two cases.
//
// If only one of the writers may have committed, as after a retry, the value is that writer's. To
// read it from another would be a G1a, so this is sound from read committed on. Under read
// uncommitted the keys of such values order nothing.
//
// Otherwise each write is a version of its own. A read that ended when only one of the writes had begun
// observed that write. Any other read of the value is ambiguous, and the history is analysed without those
// reads of registers and without those elements of lists. What is broken then is broken, and the rest is
// unknown.

// versionOf names a version of a key.
type versionOf struct{ key, version int32 }

func (x *index) aborted(t int32) bool { return t != nobody && x.txns.at(t).outcome == history.Fail }

// noteRetry notes that a failed transaction also wrote a version.
func (x *index) noteRetry(v versionOf, failed int32) {
	if x.retried == nil {
		x.retried = make(map[versionOf]int32)
	}
	if other, known := x.retried[v]; !known || x.txns.at(failed).call < x.txns.at(other).call {
		x.retried[v] = failed
	}
}

func (x *index) noteRepeat(key int32, value history.Value) {
	if x.repeated == nil {
		x.repeated = make(map[view.ValueAt]bool)
	}
	x.repeated[view.ValueAt{Key: key, Value: value}] = true
}

// repeat describes a value that several possibly committed writes gave to one key.
type repeat struct {
	first, second int64 // the two earliest calls of its writers
	read          bool
}

func (r *repeat) addWriter(call int64) {
	r.second = min(r.second, max(r.first, call))
	r.first = min(r.first, call)
}

// onlyFirstBy reports whether exactly one writer had begun at a time.
func (r *repeat) onlyFirstBy(end int64) bool { return r.first <= end && end < r.second }

// readRepeats returns the repeated values that were read.
func (x *index) readRepeats() map[view.ValueAt]*repeat {
	found, keys := make(map[view.ValueAt]*repeat), make(map[int32]bool)
	for at := range x.repeated {
		keys[at.Key] = true
		found[at] = &repeat{first: history.Never, second: history.Never}
		if k := x.keys.at(at.Key); k.register && at.Value == x.opts.Begins() {
			found[at].addWriter(view.Beginning)
			found[at].read = k.readInitial
		}
	}
	for key := range keys {
		for _, v := range x.keys.at(key).versions {
			if r := found[view.ValueAt{Key: key, Value: v.value}]; r != nil {
				r.addWriter(x.txns.at(v.writer).call)
				r.read = r.read || v.seen
			}
		}
	}
	maps.DeleteFunc(found, func(_ view.ValueAt, r *repeat) bool { return !r.read })
	return found
}

// ambiguousFor reports whether a read by transaction t does not identify the writer of a value. The repeat
// is nil if the value has one writer.
func (x *index) ambiguousFor(t int32, r *repeat) bool {
	return r != nil && (x.unsorted || !r.onlyFirstBy(x.txns.at(t).ret))
}

// ambiguousElements returns the elements of lists that have an ambiguous read.
func (a *analysis) ambiguousElements(repeats map[view.ValueAt]*repeat) map[view.ValueAt]bool {
	found, lists := make(map[view.ValueAt]bool), make([]bool, a.keys.n)
	for at := range repeats {
		lists[at.Key] = a.keys.at(at.Key).list
	}
	for t := range a.txns.n {
		for c, k := range a.of(t) {
			if c.kind == write || !lists[c.key] {
				continue
			}
			for _, v := range k.elements(c) {
				at := view.ValueAt{Key: c.key, Value: k.version(v).value}
				if a.ambiguousFor(t, repeats[at]) {
					found[at] = true
				}
			}
		}
	}
	return found
}

// dropAmbiguous replaces the analysis's index by one without what ambiguous values leave open. The new
// index is built in the order of calls, so each remaining read is attributed to the first writer.
func (a *analysis) dropAmbiguous() {
	repeats := a.readRepeats()
	if len(repeats) == 0 || !a.affords(a.bytes()) {
		return
	}
	rest, failedWrites := &index{opts: a.opts, ended: a.ended, dropped: a.dropped}, a.failedWrites()
	elements := a.ambiguousElements(repeats)
	for t := range a.txns.n {
		if t%stride == 0 && !a.affords(rest.bytes()) {
			return
		}
		var mops history.Txn
		for _, m := range slices.Concat(failedWrites[t], a.mopsOf(t)) {
			m.List = slices.DeleteFunc(m.List, func(v history.Value) bool {
				return elements[view.ValueAt{Key: m.Key, Value: v}]
			})
			at := view.ValueAt{Key: m.Key, Value: m.Value}
			ambiguousRead := m.F == history.Read && a.ambiguousFor(t, repeats[at])
			ambiguousAppend := m.F == history.Append && elements[at]
			switch {
			case !ambiguousRead && !ambiguousAppend:
				mops = append(mops, m)
			case a.skipped == "":
				a.skipped = fmt.Sprintf("%s receives the value %s more than once, so a read does not identify its "+
					"writer (%s); the rest has no anomaly",
					a.keyText(m.Key), a.names.ValueText(m.Value), verdict.UniqueValues)
			}
		}
		tx := a.txns.at(t)
		op := history.Op{F: history.Transact, Process: tx.process, Call: tx.call, Return: tx.ret, Outcome: tx.outcome}
		rest.invoke(&op)
		rest.complete(t, &op, mops)
	}
	a.noteMixedKeys() // which rest does not have
	a.index = rest
}

// mopsOf restores the micro-operations of a transaction from its accesses.
func (a *analysis) mopsOf(t int32) (mops history.Txn) {
	for c, k := range a.of(t) {
		switch {
		case c.kind == write:
			mops = append(mops, k.mop(c.key, c.at))
		case k.list:
			m := history.Mop{F: history.ReadAll, Key: c.key, Value: history.Nil}
			for _, v := range k.elements(c) {
				m.List = append(m.List, k.version(v).value)
			}
			mops = append(mops, m)
		default:
			mops = append(mops, history.Mop{F: history.Read, Key: c.key, Value: a.value(c.key, c.at)})
		}
	}
	return mops
}

// mop returns the write of a version.
func (k *key) mop(id, v int32) history.Mop {
	m := history.Mop{F: history.Write, Key: id, Value: k.version(v).value}
	if k.list {
		m.F = history.Append
	}
	return m
}

// failedWrites returns the writes of failed transactions, which have no accesses.
func (x *index) failedWrites() map[int32]history.Txn {
	writes := make(map[int32]history.Txn)
	for id := range x.keys.n {
		k := x.keys.at(id)
		if k.ambiguous() {
			continue
		}
		var own []int32
		for i, v := range k.versions {
			if x.aborted(v.writer) {
				own = append(own, int32(i+1))
			}
		}
		slices.SortStableFunc(own, func(v, w int32) int { return cmp.Compare(k.version(v).rank, k.version(w).rank) })
		for _, v := range own {
			writes[k.version(v).writer] = append(writes[k.version(v).writer], k.mop(id, v))
		}
	}
	inOrder := func(v, w versionOf) int { return cmp.Or(cmp.Compare(v.key, w.key), cmp.Compare(v.version, w.version)) }
	for _, v := range slices.SortedFunc(maps.Keys(x.retried), inOrder) {
		if k := x.keys.at(v.key); !k.ambiguous() {
			writes[x.retried[v]] = append(writes[x.retried[v]], k.mop(v.key, v.version))
		}
	}
	return writes
}

// noteMixedKeys notes why a key is left out altogether, if one is.
func (a *analysis) noteMixedKeys() {
	for id := int32(0); id < a.keys.n && a.skipped == ""; id++ {
		if a.keys.at(id).ambiguous() {
			a.skipped = a.keyText(id) + " is used both as a list and as a register"
		}
	}
}

// findRetries notes the keys from which a retried value was read.
func (a *analysis) findRetries() {
	a.readRetry = make(map[int32]bool)
	for v := range a.retried {
		if a.keys.at(v.key).version(v.version).seen {
			a.readRetry[v.key] = true
		}
	}
}

// ordering returns the label of the ww edges that a list shows.
func (a *analysis) ordering(key int32) label {
	if a.readRetry[key] {
		return lacked
	}
	return ww
}

// reportOn is report for an anomaly of one key that a read of an aborted write might explain.
func (a *analysis) reportOn(key int32, name verdict.AnomalyName, from tier, txns ...int32) *finding {
	if from == readUncommitted && a.readRetry[key] {
		from, a.excused = readCommitted, true
	}
	return a.report(name, from, txns...)
}

// inspectRetry reports a read of a retried value that had ended before the retry began.
func (a *analysis) inspectRetry(t, key, v int32) {
	failed, retried := a.retried[versionOf{key, v}]
	if !retried {
		return
	}
	retry, end := a.writer(key, v), a.txns.at(t).ret
	if a.aborted(retry) || end >= a.txns.at(retry).call || end < a.txns.at(failed).call {
		return
	}
	a.excused = a.excused || a.keys.at(key).list // the list does not show the position of the retry
	if f := a.report(verdict.G1a, readCommitted, t, failed, retry); f != nil {
		f.evidence = fmt.Sprintf("%s, written by %s, which failed; %s wrote it again only later", a.readText(t, key, v), a.name(failed), a.name(retry))
	}
}

// dependsOnRetry returns why a form of read uncommitted is undecided, or "" if it is not: it holds
// only if a retried value was read from the attempt that failed.
func (a *analysis) dependsOnRetry(l level) string {
	if l.tier != readUncommitted || len(a.readRetry) == 0 || a.failed != "" {
		return ""
	}
	if _, cyclic := a.core.components(1<<ww | 1<<lacked | a.declared | formEdges[l.form]); !cyclic && !a.excused {
		return ""
	}
	return fmt.Sprintf("a failed transaction and a second one wrote the same value to %s, and the verdict depends on which write was read",
		a.keyText(slices.Min(slices.Collect(maps.Keys(a.readRetry)))))
}
