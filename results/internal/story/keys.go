package story

import "github.com/assay-chaos/assay/harness/history"

// usedKeys counts the keys that some operation names. The key table of a run also has keys that the
// workload never reached.
func usedKeys(h *history.History) int {
	used := make(map[int32]bool)
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.F != history.Transact {
			used[o.Key] = true
			continue
		}
		for _, m := range h.TxnOf(o) {
			used[m.Key] = true
		}
	}
	return len(used)
}

// onSeveralKeys reports whether some operations have one key each, and not all the same one.
func onSeveralKeys(h *history.History, ops []int) bool {
	several := false
	for _, i := range ops {
		if h.Ops[i].F == history.Transact {
			return false
		}
		several = several || h.Ops[i].Key != h.Ops[ops[0]].Key
	}
	return several && h.Model == ""
}
