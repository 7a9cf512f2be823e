package txn

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// rewriter makes copies of an index in which each read identifies its writer.
type rewriter struct {
	*index
	dirty   bool
	repeats map[view.ValueAt]*repeat
	omitted map[view.ValueAt]bool // elements of lists
}

// A picker returns the source of the next repeated value that was read, or false to leave it open.
type picker func(reader int32, r *repeat) (version int32, ok bool)

// rewrite returns a copy without the open reads, except that the part of a list before an open element
// still orders its writers. While the copy is built, the numbers of the versions serve as unique values.
func (w rewriter) rewrite(pick picker, l limits) *index {
	x, failed := &index{ended: w.ended, dropped: w.dropped}, w.failedWrites()
	var mops, prefixes history.Txn
	for t := int32(0); t < w.txns.n && x.within(l); t++ {
		mops, prefixes = append(mops[:0], failed[t]...), prefixes[:0]
		for c, k := range w.of(t) {
			if c.kind == write {
				mops = w.addWrite(mops, c.key, c.at)
			} else if m, whole := w.read(t, c, k, pick); whole {
				mops = append(mops, m)
			} else if len(m.List) > 0 {
				prefixes = append(prefixes, m)
			}
		}
		tx := w.txns.at(t)
		op := history.Op{F: history.Transact, Process: tx.process, Call: tx.call, Return: tx.ret, Outcome: tx.outcome}
		x.invoke(&op)
		x.complete(t, &op, append(mops, prefixes...))
		for i := int32(0); int(i) < len(prefixes) && !x.dropped; i++ {
			c := x.accesses.at(x.accesses.n - 1 - i)
			if c.kind == badRead {
				x.misreads = x.misreads[:len(x.misreads)-1]
			}
			c.kind = badRead
		}
	}
	x.opts = w.opts
	for id := range x.keys.n {
		k := x.keys.at(id)
		k.byValue = nil
		for i, v := range k.versions {
			k.versions[i].value = w.value(id, int32(v.value))
		}
	}
	return x
}

// read returns a read up to its first open value, and reports whether it has none.
func (w rewriter) read(t int32, c access, k *key, pick picker) (m history.Mop, whole bool) {
	m, whole = history.Mop{F: history.Read, Key: c.key, Value: history.Nil}, true
	if k.list {
		m.F = history.ReadAll
	}
	for _, v := range k.shown(c) {
		at := w.valueAt(c.key, v)
		if w.omitted[at] {
			continue
		}
		if r := w.repeats[at]; r != nil {
			picked, ok := pick(t, r)
			v, whole = picked, whole && ok
		}
		if whole && k.list {
			m.List = append(m.List, history.Value(v))
		} else if whole && v != initial {
			m.Value = history.Value(v)
		}
	}
	return m, whole
}

func (w rewriter) addWrite(to history.Txn, key, v int32) history.Txn {
	switch k := w.keys.at(key); {
	case k.ambiguous() || w.omitted[w.valueAt(key, v)]:
		return to
	case k.list:
		return append(to, history.Mop{F: history.Append, Key: key, Value: history.Value(v)})
	}
	return append(to, history.Mop{F: history.Write, Key: key, Value: history.Value(v)})
}

// failedWrites returns the writes of failed transactions, which have no accesses.
func (w rewriter) failedWrites() map[int32]history.Txn {
	writes := make(map[int32]history.Txn)
	for id := range w.keys.n {
		k := w.keys.at(id)
		var own []int32
		for i, v := range k.versions {
			if w.aborted(v.writer) {
				own = append(own, int32(i+1))
			}
		}
		slices.SortStableFunc(own, func(u, v int32) int { return cmp.Compare(k.version(u).rank, k.version(v).rank) })
		for _, v := range own {
			writes[k.version(v).writer] = w.addWrite(writes[k.version(v).writer], id, v)
		}
	}
	for i, f := range w.attempts {
		if w.dirty {
			f.version = ^int32(i)
		} else if r := w.repeats[w.valueAt(f.key, f.version)]; r != nil {
			f.version = cmp.Or(r.sources[0].version, f.version)
		}
		writes[f.txn] = w.addWrite(writes[f.txn], f.key, f.version)
	}
	return writes
}
