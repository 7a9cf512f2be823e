package crashpoints

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// writes has the operations of a history of registers that may have changed a key.
type writes struct {
	keys  []string
	byKey [][]history.Op
}

// writesOf returns nil unless the history is of plain registers.
func writesOf(h *history.History) *writes {
	w := &writes{keys: h.Keys, byKey: make([][]history.Op, len(h.Keys))}
	for _, op := range h.Ops {
		switch op.F {
		case history.Read:
		case history.Write, history.CAS, history.Delete:
			if op.Outcome != history.Fail {
				w.byKey[op.Key] = append(w.byKey[op.Key], op)
			}
		default:
			return nil
		}
	}
	return w
}

// calls has the times at which the operations of a history began, ascending.
type calls []int64

func callsOf(h *history.History) calls {
	return xslices.Map(h.Ops, func(op history.Op) int64 { return op.Call })
}

// invokedBy returns how many operations had begun by a time.
func (c calls) invokedBy(t time.Duration) int {
	n, _ := slices.BinarySearch(c, int64(t)+1)
	return n
}

// An expectation has the values that a key may have.
type expectation struct {
	key     string
	index   int32
	allowed []history.Value
}

// at returns an expectation for each key that had an acknowledged write by a time. A write is allowed unless
// an acknowledged one began after it had ended.
func (w *writes) at(crash time.Duration) (all []expectation) {
	for key, ops := range w.byKey {
		latest := int64(-1) // the last call of an acknowledged write
		for _, op := range ops {
			if op.Acknowledged() && op.Return <= int64(crash) {
				latest = max(latest, op.Call)
			}
		}
		if latest < 0 {
			continue
		}
		e := expectation{key: w.keys[key], index: int32(key)}
		for _, op := range ops {
			if op.Call <= int64(crash) && op.End() >= latest {
				stored, _ := optext.Writes(&op)
				e.allowed = append(e.allowed, stored)
			}
		}
		all = append(all, e)
	}
	return all
}
