package view

import (
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
)

// InRealTime returns an error if an order, of places in History.Ops, has an operation behind one
// that was called after it had ended.
func InRealTime(h *history.History, order []int) error {
	latest := -1 // by call
	for _, op := range order {
		switch {
		case latest < 0 || h.Ops[op].Call > h.Ops[latest].Call:
			latest = op
		case h.Ops[op].End() < h.Ops[latest].Call:
			return fmt.Errorf("the order has %s before %s", Describe(h, latest), Describe(h, op))
		}
	}
	return nil
}
