package exchange

import (
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// noteCollection keeps one collection that the reads of a key returned, preferably one that is not empty.
func (r *reads) noteCollection(key int32, d foreign.Datum) {
	if !d.Collection() || len(r.samples[key].Items) > 0 {
		return
	}
	if r.samples == nil {
		r.samples = make(map[int32]foreign.Datum)
	}
	r.samples[key] = d
}

// refuseScans rejects a history in which a read returns the contents of other keys. No model has such a read, and as
// a read of its own key it would show values that nobody wrote. The returned line locates the error.
func (b *builder) refuseScans() (line int, err error) {
	transfers := func(o history.Op) bool { return o.F == history.Transfer }
	if b.own.ours || len(b.reads.samples) == 0 || slices.ContainsFunc(b.h.Ops, transfers) {
		return 0, nil
	}

	written := b.writtenKeys()
	for _, key := range slices.Sorted(maps.Keys(b.reads.samples)) {
		if d := b.reads.samples[key]; b.isScan(b.keys.List[key], d, written) {
			return d.Line, fmt.Errorf("a read of %v covers several keys, which assay cannot check: "+
				"record one read for each key, or record all operations as transactions, like [[:r k1 v1] [:r k2 v2]]", d)
		}
	}
	return 0, nil
}

// isScan reports whether a collection that was read from a key holds other keys.
func (b *builder) isScan(key string, d foreign.Datum, written map[string]bool) bool {
	if key == "" && !written[key] {
		return len(written) > 0
	}
	if (key != "" && written[key]) || b.wasWritten(d) {
		return false
	}

	entries := d.Items
	if d.Kind == foreign.KindMap {
		entries = nil
		for entry := range slices.Chunk(d.Items, 2) {
			entries = append(entries, list(entry...))
		}
	}
	return slices.ContainsFunc(entries, func(entry foreign.Datum) bool {
		if !isPair(entry) {
			return false
		}
		name, _ := entry.Items[0].Identity()
		writtenAsPair := d.Kind == foreign.KindMap && b.wasWritten(entry)
		return (name != "" && written[name]) || writtenAsPair
	})
}

// writtenKeys returns the names of the keys that some operation may change.
func (b *builder) writtenKeys() map[string]bool {
	written := make(map[string]bool)
	for i := range b.h.Ops {
		o := &b.h.Ops[i]
		if o.F != history.Transact && !o.F.ReadOnly() {
			written[b.keys.List[o.Key]] = true
		}
		for _, m := range b.h.TxnOf(o) {
			if !m.F.ReadOnly() {
				written[b.keys.List[m.Key]] = true
			}
		}
	}
	return written
}
