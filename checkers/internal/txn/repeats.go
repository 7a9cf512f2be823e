package txn

import (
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
// Otherwise each write is a version of its own, and a read with several sources is ambiguous. The history is
// first analysed without those reads of registers and without those elements of lists. What is broken then is
// broken, and attribution.go decides the rest.

// attempt is a write by a failed transaction of a value that has another write.
type attempt struct {
	versionOf
	txn int32
}

// versionOf names a version of a key.
type versionOf struct{ key, version int32 }

func (x *index) aborted(t int32) bool { return t != nobody && x.txns.at(t).outcome == history.Fail }

// noteRetry notes that a failed transaction also wrote a version.
func (x *index) noteRetry(v versionOf, failed int32) {
	x.attempts = append(x.attempts, attempt{v, failed})
	if x.retried == nil {
		x.retried = make(map[versionOf]bool)
	}
	x.retried[v] = true
}

func (x *index) noteRepeat(key int32, value history.Value) {
	if x.repeated == nil {
		x.repeated = make(map[view.ValueAt]bool)
	}
	x.repeated[view.ValueAt{Key: key, Value: value}] = true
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
				if r := repeats[at]; r != nil && !found[at] && a.noteAmbiguous(t, r) {
					found[at] = true
				}
			}
		}
	}
	return found
}

// noteAmbiguous reports whether a read by transaction t has several sources, and records that.
func (a *analysis) noteAmbiguous(t int32, r *repeat) bool {
	sources := r.sources
	if len(sources) == 1 {
		return false
	}
	a.ambiguous = true
	for i := 0; i < len(sources) && !a.dependent; i++ {
		a.dependent = sources[i].txn != t && sources[i].txn != nobody
	}
	return true
}

// dropAmbiguous replaces the analysis's index by one without what ambiguous values leave open.
func (a *analysis) dropAmbiguous() {
	if len(a.repeated) == 0 {
		return
	}
	repeats := a.repeats(false)
	if len(repeats) == 0 || !a.affords(a.bytes()) {
		return
	}
	a.noteMixedKeys() // which the copy does not have
	w := rewriter{index: a.index, repeats: repeats, omitted: a.ambiguousElements(repeats)}
	a.index = w.rewrite(func(t int32, r *repeat) (int32, bool) {
		return r.sources[0].version, !a.noteAmbiguous(t, r)
	}, a.limits)
	a.failed = a.unfit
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

// dependsOnRetry reports whether a form of read uncommitted holds only if a retried value was read from the
// attempt that failed.
func (a *analysis) dependsOnRetry(l level) bool {
	if l.tier != readUncommitted || len(a.readRetry) == 0 {
		return false
	}
	_, cyclic := a.core.components(1<<ww | 1<<lacked | a.declared | formEdges[l.form])
	return cyclic || a.excused
}
