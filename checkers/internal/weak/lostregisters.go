package weak

import (
	"fmt"
	"maps"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// An acknowledged write (or compare-and-set, or delete) w of a register is lost if, at the end,
// every replica holds a value that is older than w: one whose writes had all completed before w
// was called, or the initial value. Whatever is concurrent with w, later than it, or of unknown
// outcome may rightly have replaced it. A deleted value that is back at every replica is the same
// case: an acknowledged delete was lost.
//
// This is what Jepsen's set-full checker calls lost, carried over to registers. Writes that
// vanished and were then overwritten leave no trace at the end, see [DurabilityOptions.Overlap].
//
// If nothing is known of the end, the reads of the recovery phase stand in: w is lost if some of
// them began after w was acknowledged, and each of these saw an older value.

// newest is, of several values that were observed, the one whose write ended
// last: no write called after that end can have been observed, or replaced by
// what was.
type newest struct {
	seen  bool
	last  int64
	value history.Value
	by    int // the read that saw it, -1 for a replica
}

func (n *newest) add(from origins, v history.Value, by int) {
	last := int64(view.Beginning) // a value from nowhere is no excuse
	if w, known := from.find(v); known {
		last = w.last
	}
	if !n.seen || last > n.last {
		*n = newest{seen: true, last: last, value: v, by: by}
	}
}

// newest returns the newest value of a register's ending.
func (e *ending) newest(from origins) (n newest) {
	for _, r := range e.states {
		n.add(from, valueOf(r), -1)
	}
	return n
}

// older says that a register ended with an older value.
func (l *keyLoss) older(v history.Value) string {
	return fmt.Sprintf("at the end the older value %s was found %s", l.h.ValueText(v), l.end.everywhere())
}

func (d *durability) register(k view.KeyView, l *keyLoss) {
	from := originsOf(k.View, d.opts.Begins(), d.scratch)
	d.scratch = from
	final := l.end.newest(from)
	after := func(int64) newest { return final }
	if d.src == inRecovery {
		after, l.end.conclusive = d.recoveryReads(k.View, from), true
	}
	overlapping := func(int64) newest { return newest{} }
	if d.opts.Overlap {
		overlapping = d.oldestReads(k.View, from)
	}
	missedBy := func(write, read int, why string) {
		l.miss(write, func() string { return fmt.Sprintf("%s saw an older value, %s", view.Describe(d.h, read), why) })
		if l.missing == 1 {
			l.proof = view.Sorted(write, read)
		}
	}
	for i := range k.Len() {
		o := k.At(i)
		if _, wrote := view.Writes(o); !wrote || o.Outcome != history.OK {
			continue
		}
		l.acknowledged++
		switch seen, early := after(o.Return), overlapping(o.Return); {
		case early.seen && early.last < o.Call:
			l.end.conclusive = true
			missedBy(k.Index(i), early.by, "although its quorum shares a replica with the write's")
		case !seen.seen:
			l.unseen++
		case seen.last >= o.Call:
		case seen.by < 0:
			l.miss(k.Index(i), func() string { return l.older(seen.value) })
		default:
			missedBy(k.Index(i), seen.by, "as did every later read of the recovery phase")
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

// transactions judges one key of committed transactions. An append is lost if no list has its
// element. A write is lost as that of a plain register is, with the times of its transaction.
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
	var from origins
	writes(func(op int, m history.Mop) {
		if m.F == history.Write {
			from = append(from, origin{value: m.Value, last: d.h.Ops[op].End()})
		}
	})
	final, elements := l.end.newest(from.merged()), setOf(l.end.values())
	writes(func(op int, m history.Mop) {
		switch o := &d.h.Ops[op]; {
		case o.Outcome != history.OK || !l.expect(1):
		case m.F == history.Append && !elements[m.Value]:
			l.miss(op, func() string {
				return fmt.Sprintf("it appended %s, and %s", d.h.ValueText(m.Value), l.end.absent())
			})
		case m.F == history.Write && final.last < o.Call:
			l.miss(op, func() string { return fmt.Sprintf("it wrote %s, and %s", d.h.ValueText(m.Value), l.older(final.value)) })
		}
	})
}

// recoveryReads returns what the reads of the recovery phase that were called
// after t saw.
func (d *durability) recoveryReads(v view.View, from origins) func(t int64) newest {
	start := int64(history.Never)
	for _, p := range d.h.Phases {
		if p.Name == history.PhaseRecovery {
			start = min(start, p.Start)
		}
	}
	return suffix(d.reads(v, start), func(n *newest, read int, value history.Value) { n.add(from, value, read) }, d.opts.Options, d.h)
}

// oldestReads returns, of the reads that were called after t, the one that saw
// the oldest value.
func (d *durability) oldestReads(v view.View, from origins) func(t int64) newest {
	return suffix(d.reads(v, view.Beginning), func(n *newest, read int, value history.Value) {
		w, known := from.find(value)
		if known && (!n.seen || w.last < n.last) {
			*n = newest{seen: true, last: w.last, value: value, by: read}
		}
	}, d.opts.Options, d.h)
}

// reads returns the places in the history of a key's reads called at or after a
// time, by call.
func (d *durability) reads(v view.View, start int64) []int {
	var reads []int
	for i, n := 0, v.Len(); i < n; i++ {
		o := v.At(i)
		if _, saw := d.opts.Observes(o); saw && o.Call >= start {
			reads = append(reads, v.Index(i))
		}
	}
	sort.SliceStable(reads, func(a, b int) bool { return d.h.Ops[reads[a]].Call < d.h.Ops[reads[b]].Call })
	return reads
}

// suffix folds reads from the last to each, and answers for those called after
// a time.
func suffix(reads []int, fold func(n *newest, read int, value history.Value), opts verdict.Options, h *history.History) func(t int64) newest {
	folded := make([]newest, len(reads)+1)
	for i := len(reads) - 1; i >= 0; i-- {
		folded[i] = folded[i+1]
		value, _ := opts.Observes(&h.Ops[reads[i]])
		fold(&folded[i], reads[i], value)
	}
	return func(t int64) newest {
		return folded[sort.Search(len(reads), func(i int) bool { return h.Ops[reads[i]].Call > t })]
	}
}
