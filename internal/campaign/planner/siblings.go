package planner

import (
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// removesASibling reports whether a node stopped returning a sibling that no write can have replaced. That is the only
// sign of a working delete, because concurrent clients rarely leave a key empty.
func removesASibling(h *history.History) bool {
	for i := range h.Ops {
		earlier := &h.Ops[i]
		for _, v := range siblingsRead(h, earlier) {
			isGone := func(later history.Op) bool {
				sameReplica := later.Key == earlier.Key && later.Node == earlier.Node
				return sameReplica && isListing(&later) && later.Call > earlier.Return &&
					!slices.Contains(siblingsRead(h, &later), v)
			}

			at := slices.IndexFunc(h.Ops, isGone)
			if at >= 0 && !mayBeReplaced(h, earlier.Key, v, h.Ops[at].Return) {
				return true
			}
		}
	}
	return false
}

// mayBeReplaced reports whether a client had read a sibling and then called a write of its key, before some time.
func mayBeReplaced(h *history.History, key int32, v history.Value, before int64) bool {
	hasRead := map[int32]bool{}
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Key != key || op.Call > before {
			continue
		}

		if op.F == history.Write && hasRead[op.Process] {
			return true
		}
		if slices.Contains(siblingsRead(h, op), v) {
			hasRead[op.Process] = true
		}
	}
	return false
}

func isListing(op *history.Op) bool { return op.F == history.ReadAll && op.Outcome == history.OK }

// siblingsRead returns the values that an operation has read. An absent key has no list.
func siblingsRead(h *history.History, op *history.Op) history.List {
	if !isListing(op) || op.Out < 0 {
		return nil
	}
	return h.Lists[op.Out]
}
