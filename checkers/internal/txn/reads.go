package txn

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/verdict"
)

// inspectReads reports the anomalies that one read shows, and collects the readers.
func (a *analysis) inspectReads() {
	for _, r := range a.misreads {
		if !a.keys.at(r.key).ambiguous() {
			a.reportMisread(r)
		}
	}
	for t := range a.txns.n {
		for r, k := range a.of(t) {
			if r.kind != write {
				a.inspectRead(t, r, k)
			}
		}
	}
}

func (a *analysis) inspectRead(t int32, r access, k *key) {
	facts := &a.lists[r.key]
	if facts.flaws != nil {
		a.reportFlaws(t, r, facts.flaws[r.order])
	}
	if !k.list && r.at != initial {
		a.noteSeen(k.version(r.at).writer, t)
		a.inspectSource(t, r.key, r.at)
	}
	switch v, next, ok := a.observed(t, r, k); {
	case !ok:
	case a.installed(k, v):
		if k.register || facts.unread && next == initial {
			a.readers = append(a.readers, reader{r.key, v, t})
		}
	case k.version(v).writer != nobody && !k.version(v).final:
		w := k.version(v).writer
		if f := a.report(verdict.G1b, readCommitted, t, w); f != nil {
			f.evidence = fmt.Sprintf("%s, an intermediate state: %s later changed the key again", a.readText(t, r.key, v), a.name(w))
		}
	}
}

// inspectSource reports a read of a version that no committed transaction wrote.
func (a *analysis) inspectSource(t, key, v int32) {
	switch w := a.writer(key, v); {
	case w == nobody && a.ended: // before the end its writer may yet come
		if f := a.report(verdict.GarbageRead, readUncommitted, t); f != nil {
			f.evidence = a.readText(t, key, v) + ", which was never written"
		}
	case w != nobody && !a.committed[w]:
		if f := a.report(verdict.G1a, readCommitted, t, w); f != nil {
			f.evidence = fmt.Sprintf("%s, written by %s, which failed", a.readText(t, key, v), a.name(w))
		}
	}
}

func (a *analysis) reportFlaws(t int32, r access, at flaws) {
	k := a.keys.at(r.key)
	seen := k.elements(r)
	for _, i := range [...]int32{at.garbage, at.aborted} {
		if i < r.at {
			a.inspectSource(t, r.key, seen[i])
		}
	}
	if at.duplicate < r.at {
		v := seen[at.duplicate]
		if f := a.reportOn(r.key, verdict.DuplicateElements, readUncommitted, t, k.version(v).writer); f != nil {
			f.evidence = a.readText(t, r.key, v) + " twice in one list"
		}
	}
	switch main := k.orders[a.lists[r.key].main]; {
	case at.okFork < r.at:
		a.reportFork(readUncommitted, reader{r.key, seen[at.okFork], t}, reader{r.key, at.rival, main.reader})
	case at.fork < r.at:
		a.reportFork(readCommitted, reader{r.key, seen[at.fork], t}, reader{r.key, main.versions[at.fork], main.reader})
	}
	switch {
	case at.okSkip < r.at:
		a.reportSkip(readUncommitted, reader{r.key, seen[at.okSkip], t})
	case at.skip < r.at:
		a.reportSkip(readCommitted, reader{r.key, seen[at.skip], t})
	}
}

func (a *analysis) reportFork(from tier, r, s reader) {
	if f := a.reportOn(r.key, verdict.IncompatibleOrder, from, r.txn, s.txn, a.writer(r.key, r.version), a.writer(s.key, s.version)); f != nil {
		f.evidence = fmt.Sprintf("%s where %s read %s, so neither list is a prefix of the other", a.readText(r.txn, r.key, r.version), a.name(s.txn), a.valueText(s.key, s.version))
	}
}

func (a *analysis) reportSkip(from tier, r reader) {
	w := a.writer(r.key, r.version)
	if f := a.reportOn(r.key, verdict.IncompatibleOrder, from, r.txn, w); f != nil {
		f.evidence = fmt.Sprintf("%s, but not after the element that %s had appended before it", a.readText(r.txn, r.key, r.version), a.name(w))
	}
}

func (a *analysis) reportMisread(r misread) {
	if r.future != 0 {
		if f := a.report(verdict.FutureRead, readCommitted, r.txn); f != nil {
			f.evidence = a.readText(r.txn, r.key, r.future) + ", before writing it"
		}
		return
	}
	switch f, k := a.report(verdict.Internal, readCommitted, r.txn), a.keys.at(r.key); {
	case f == nil:
	case k.list:
		f.evidence = fmt.Sprintf("%s appended to %s, and then read a list that does not end with its own append", a.name(r.txn), a.keyText(r.key))
		for _, v := range k.elements(r.access)[max(0, r.at-r.writes):] {
			f.txns = append(f.txns, k.version(v).writer)
		}
	default:
		f.evidence = a.readText(r.txn, r.key, r.at) + ", instead of its own preceding write"
		f.txns = append(f.txns, a.writer(r.key, r.at))
	}
}
