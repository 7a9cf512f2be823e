package weak

import (
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
)

// The kinds of histories that are judged apart.
type kind uint8

const (
	ofNeither kind = iota
	ofRegisters
	ofCollections // sets and lists
	ofDeliveries  // containers, logs and identifiers
)

// kindOf says what a history is of, or why it is of neither.
func kindOf(h *history.History) (kind, string) {
	if delivers(h) {
		return ofDeliveries, ""
	}
	why := unfitForRegisters(h)
	if why == "" {
		return ofRegisters, ""
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		switch o.F {
		case history.Add:
		case history.ReadAll:
			if o.Outcome == history.OK && o.Out != history.Nil && (o.Out < 0 || int64(o.Out) >= int64(len(h.Lists))) {
				return ofNeither, fmt.Sprintf("operation %d refers to list %s of %d: the history is damaged", i, o.Out, len(h.Lists))
			}
		default:
			return ofNeither, why
		}
	}
	return ofCollections, ""
}

// seenList returns what a read of all saw; false if it was no such read, or did
// not end well. A key that is absent is an empty list.
func seenList(h *history.History, o *history.Op) (history.List, bool) {
	if o.F != history.ReadAll || o.Outcome != history.OK {
		return nil, false
	}
	if o.Out == history.Nil {
		return nil, true
	}
	return h.Lists[o.Out], true
}
