package weak

import (
	"fmt"
	"maps"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// An acknowledged write (or compare-and-set, or delete) w of a register is lost if, at the end,
// every replica holds a value that is older than w: one whose writes had all completed before w
// was called, or the initial value. Whatever is concurrent with w, later than it, or of unknown
// outcome may rightly have replaced it. A deleted value that is back at every replica is the same
// case: an acknowledged delete was lost. A value is also older than a compare-and-set that replaced it.
//
// This is what Jepsen's set-full checker calls lost, carried over to registers. Writes that
// vanished and were then overwritten leave no trace at the end, see [DurabilityOptions.Overlap].
//
// If nothing is known of the end, the reads of the recovery phase stand in: w is lost if some of
// them began after w was acknowledged, and each of these saw an older value. In an imported history,
// the reads that are marked as final do.

// sighting is a value that a read or a replica had. It shows that the writes called after last are missing.
type sighting struct {
	seen  bool
	last  int64 // the end of its newest source; view.Beginning if it has none
	value history.Value
	call  int64 // of the read; history.Never for a replica
	by    int   // the read, or -1 for a replica
}

// finalSighting returns a register's final value before any write has been attributed to it.
func (e *ending) finalSighting() sighting {
	if len(e.states) == 0 {
		return sighting{}
	}
	return sighting{seen: true, last: view.Beginning, value: valueOf(e.states[0]), by: -1}
}

// sightings returns the distinct final values of a register.
func (e *ending) sightings(v view.View) (all []sighting) {
	for _, state := range e.states {
		s := sighting{seen: true, last: view.Beginning, value: valueOf(state), call: history.Never, by: -1}
		if slices.ContainsFunc(all, func(other sighting) bool { return other.value == s.value }) {
			continue
		}
		for i := range v.Len() {
			if value, wrote := view.Writes(v.At(i)); wrote && value == s.value {
				s.last = max(s.last, v.At(i).End())
			}
		}
		all = append(all, s)
	}
	return all
}

// attribute makes a write the source of the final sighting, if it is newer and some node has its value.
func (e *ending) attribute(final *sighting, value history.Value, end int64) {
	for i := range e.states {
		if end > final.last && valueOf(e.states[i]) == value {
			final.last, final.value = end, value
		}
	}
}

// older says that a register ended with an older value.
func (l *keyLoss) older(v history.Value) string {
	return fmt.Sprintf("at the end the older value %s was found %s", l.h.ValueText(v), l.end.everywhere())
}

func (d *durability) register(k view.KeyView, l *keyLoss) {
	var finals []sighting
	others := "as did every later read of the recovery phase"
	switch d.src {
	case inRecovery:
		finals = d.recoveryReads(k.View)
		l.end.conclusive = true
	case byMarks:
		finals, l.end.silent = d.markedReads(k.View)
		l.end.conclusive, others = l.end.silent == 0, "as did the last final read of every other reader"
	default:
		finals = l.end.sightings(k.View)
	}
	after := bestAfter(finals, func(a, b int64) bool { return a > b })
	swaps := swapChainsOf(k.View, d.opts.Begins())
	// replacedAll reports whether a compare-and-set replaced each final value that time alone does not show to be older.
	replacedAll := func(i int) bool {
		o := k.At(i)
		return !slices.ContainsFunc(finals, func(s sighting) bool {
			return s.call > o.Return && s.last >= o.Call && !swaps.replaced(i, s.value)
		})
	}
	overlapping := func(int64) sighting { return sighting{} }
	if d.opts.Overlap {
		overlapping = d.oldestReads(k.View)
	}
	missedBy := func(write, read int, why string) {
		l.miss(write, func() string { return fmt.Sprintf("%s saw an older value, %s", view.Describe(d.h, read), why) })
		if l.missing == 1 {
			l.proof = view.Sorted(write, read)
		}
	}
	for i := range k.Len() {
		o := k.At(i)
		if _, wrote := view.Writes(o); !wrote || !o.Acknowledged() {
			continue
		}
		l.acknowledged++
		switch seen, early := after(o.Return), overlapping(o.Return); {
		case early.seen && early.last < o.Call:
			l.end.conclusive = true
			missedBy(k.Index(i), early.by, "although its quorum shares a replica with the write's")
		case !seen.seen:
			l.unseen++
		case seen.last >= o.Call && !(swaps.replaced(i, seen.value) && replacedAll(i)):
		case seen.by < 0:
			l.miss(k.Index(i), func() string { return l.older(seen.value) })
		default:
			missedBy(k.Index(i), seen.by, others)
		}
	}
}

// txnWritesByKey returns for each key the transactions that may have written it.
func txnWritesByKey(h *history.History) (keys []view.KeyView) {
	writers := make(map[int32][]int32)
	for i := range h.Ops {
		if h.Ops[i].Outcome == history.Fail {
			continue
		}
		for _, m := range h.TxnOf(&h.Ops[i]) {
			if w := writers[m.Key]; !m.F.ReadOnly() && (len(w) == 0 || w[len(w)-1] != int32(i)) {
				writers[m.Key] = append(w, int32(i))
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(writers)) {
		keys = append(keys, view.KeyView{Key: key, View: view.View{Ops: h.Ops, Idx: writers[key]}})
	}
	return keys
}

// transactions judges one key of committed transactions. Some list must have a copy of an element for each
// append. A write is lost as that of a plain register is, with the times of its transaction, whose
// intermediate values are older than its last.
func (d *durability) transactions(k view.KeyView, l *keyLoss) {
	writes := func(each func(op int, m history.Mop)) {
		for i := range k.Len() {
			for _, m := range d.h.TxnOf(k.At(i)) {
				if m.Key == k.Key && !m.F.ReadOnly() {
					each(k.Index(i), m)
				}
			}
		}
	}
	final := l.end.finalSighting()
	for i := range k.Len() {
		for _, m := range slices.Backward(d.h.TxnOf(k.At(i))) {
			if m.Key == k.Key && m.F == history.Write {
				l.end.attribute(&final, m.Value, k.At(i).End())
				break
			}
		}
	}
	writers := 0 // of the final value
	writes(func(_ int, m history.Mop) {
		if m.Value == final.value {
			writers++
		}
	})
	unique := writers == 1 && !l.end.differ && final.value != d.opts.Begins()
	copies, inState := make(map[history.Value]int), make(map[history.Value]int)
	for _, state := range l.end.states {
		clear(inState)
		for _, v := range state.Values {
			inState[v]++
			copies[v] = max(copies[v], inState[v])
		}
	}
	writes(func(op int, m history.Mop) {
		switch o := &d.h.Ops[op]; {
		case o.Outcome != history.OK || !l.expect(1):
		case m.F == history.Append && copies[m.Value] > 0:
			copies[m.Value]--
		case m.F == history.Append:
			l.miss(op, func() string {
				return fmt.Sprintf("it appended %s, and %s", d.h.ValueText(m.Value), l.end.absent())
			})
		case m.F == history.Write && (final.last < o.Call || (unique && replaces(d.h.TxnOf(o), k.Key, final.value))):
			l.miss(op, func() string { return fmt.Sprintf("it wrote %s, and %s", d.h.ValueText(m.Value), l.older(final.value)) })
		}
	})
}

// replaces reports whether a transaction's first access to a key reads a value that the transaction does not write.
func replaces(txn history.Txn, key int32, value history.Value) bool {
	first := txn[slices.IndexFunc(txn, func(m history.Mop) bool { return m.Key == key })]
	restores := func(m history.Mop) bool { return m.Key == key && m.F == history.Write && m.Value == value }
	return first.F == history.Read && first.Value == value && !slices.ContainsFunc(txn, restores)
}

// recoveryReads returns the reads of the recovery phase.
func (d *durability) recoveryReads(v view.View) []sighting {
	start := int64(history.Never)
	for _, p := range d.h.Phases {
		if p.Name == history.PhaseRecovery {
			start = min(start, p.Start)
		}
	}
	inRecovery := func(o *history.Op, _ sources) bool { return o.Call >= start }
	return d.sightings(v, inRecovery)
}

// markedReads returns the last final read that each reader answered. silent counts those that answered none.
func (d *durability) markedReads(v view.View) (reads []sighting, silent int) {
	asked, last := make(map[[2]int32]bool), make(map[[2]int32]*history.Op)
	for i := range v.Len() {
		if o := v.At(i); o.Final() {
			asked[view.FinalReader(o)] = true
			if _, saw := d.opts.Observes(o); saw {
				last[view.FinalReader(o)] = o
			}
		}
	}
	isLast := func(o *history.Op, _ sources) bool { return last[view.FinalReader(o)] == o }
	return d.sightings(v, isLast), len(asked) - len(last)
}

// oldestReads returns the oldest written value that the reads saw after a time.
func (d *durability) oldestReads(v view.View) func(t int64) sighting {
	written := func(_ *history.Op, from sources) bool { return len(from) > 0 }
	return bestAfter(d.sightings(v, written), func(a, b int64) bool { return a < b })
}

// sightings lists the selected reads of a key by call.
func (d *durability) sightings(v view.View, selected func(*history.Op, sources) bool) []sighting {
	table := newWriteTable(v, d.opts.Begins())
	var all []sighting
	for i := range v.Len() {
		o := v.At(i)
		value, saw := d.opts.Observes(o)
		if !saw {
			continue
		}
		from := table.of(table.number(value)).calledBy(o.Return)
		if !selected(o, from) {
			continue
		}
		s := sighting{seen: true, last: view.Beginning, value: value, call: o.Call, by: v.Index(i)}
		if len(from) > 0 {
			s.last = from.newest().end
		}
		all = append(all, s)
	}
	sortByTime(all, func(s sighting) int64 { return s.call })
	return all
}

// bestAfter returns a function that finds, among the reads called after t, the one with the best last.
func bestAfter(reads []sighting, better func(a, b int64) bool) func(t int64) sighting {
	best := make([]sighting, len(reads)+1)
	for i, s := range slices.Backward(reads) {
		best[i] = best[i+1]
		if !best[i].seen || better(s.last, best[i].last) {
			best[i] = s
		}
	}
	return func(t int64) sighting {
		return best[sort.Search(len(reads), func(i int) bool { return reads[i].call > t })]
	}
}
