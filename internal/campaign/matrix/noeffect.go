package matrix

import (
	"cmp"
	"fmt"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// noteIgnoredQuorums reports the rows that differ only in R and W, and have the same histories and availability.
func (w *sweep) noteIgnoredQuorums() {
	var keys []string
	labels := map[string][]string{}
	for i, r := range w.rows {
		row, hashes := r.row, ""
		cost := w.m.Setups[i].Cost
		faulted := cost.Served != nil // Without a fault, a store that waits for every live replica needs no quorum.
		for _, cl := range tried(r.cells) {
			hashes += cl.firstHash
			faulted = faulted || len(w.m.Ledger.Cells[cl.key(false)].Healed) > 0
		}
		key := fmt.Sprintln(row.spec.Setting, row.sizes.N, row.detail, hashes, *cmp.Or(cost.Served, new(0.0)))
		labels[key] = append(labels[key], row.label)
		if faulted && hashes != "" && len(labels[key]) == 2 {
			keys = append(keys, key)
		}
	}
	for _, key := range keys {
		w.m.Notes = append(w.m.Notes, "Changing R and W had no effect: the first run of each mix has the same "+
			"history in "+textfmt.List(labels[key])+". Check that the store applies its quorums.")
	}
}
