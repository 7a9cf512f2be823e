package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// What people ask of brokers, in whatever order they deliver: nothing that nobody sent,
// nothing twice, and nothing lost (undelivered.go). Source: Jepsen's checkers total-queue
// and unique-ids. O(n) beside the records that were polled.

// delivers reports whether a history is one of containers, logs or identifiers.
func delivers(h *history.History) bool {
	return slices.Contains(append(verdict.Containers(), verdict.ModelLog, verdict.ModelUniqueIDs), models.GuessModel(h))
}

// tallyKeys judges each key by itself.
func tallyKeys(h *history.History, judge func(*history.History, view.KeyView) tally) []tally {
	keys := view.ByKey(h.Ops)
	found := make([]tally, len(keys))
	view.InParallel(len(found), view.Shares, func(i int) { found[i] = judge(h, keys[i]) })
	return found
}

// offer is how often a value may have been inserted or sent, and the first call of those.
type offer struct {
	times int
	call  int64
}

func offersOf(k view.KeyView) map[history.Value]offer {
	offers := make(map[history.Value]offer)
	for i := k.Len() - 1; i >= 0; i-- {
		if o := k.At(i); (o.F.Inserts() || o.F == history.Send) && o.Outcome != history.Fail {
			offers[o.Arg] = offer{offers[o.Arg].times + 1, o.Call}
		}
	}
	return offers
}

// eachDelivery calls f for each value that was removed, polled or generated. op is a place
// in History.Ops; the offset is history.Nil but in a log.
func eachDelivery(h *history.History, k view.KeyView, f func(op int, offset, value history.Value)) {
	for i := range k.Len() {
		switch o := k.At(i); {
		case o.Out == history.Nil || o.Outcome != history.OK && o.F != history.Poll: // an aborted poll may have records
		case o.F.Removes() || o.F == history.Generate:
			f(k.Index(i), history.Nil, o.Out)
		case o.F == history.Poll:
			seen, _ := h.Polled(o)
			for n := range seen.Len() {
				offset, value := seen.At(n)
				f(k.Index(i), offset, value)
			}
		}
	}
}

// phantomDeliveries counts the deliveries of values that nobody had offered by then.
func phantomDeliveries(h *history.History, k view.KeyView) (t tally) {
	offers := offersOf(k)
	eachDelivery(h, k, func(op int, _, value history.Value) {
		if h.Ops[op].F == history.Generate {
			return // identifiers come from the system
		}
		t.checked++
		if o := offers[value]; o.times == 0 || o.call > h.Ops[op].Return {
			t.add(k.Key, func() (code.Code, []int, string) {
				return code.UnwrittenValue, []int{op}, fmt.Sprintf("%s returned %s, which was never inserted", view.Describe(h, op), h.ValueText(value))
			})
		}
	})
	return t
}

// repeatedDeliveries counts the deliveries of a value beyond the times that it was offered.
// To poll one record again is no new delivery, but to give its offset to another send is.
func repeatedDeliveries(h *history.History, k view.KeyView) (t tally) {
	offers := offersOf(k)
	records := make(map[[2]history.Value]bool)
	deliveries := make(map[history.Value][]int)
	deliver := func(op int, offset, value history.Value) {
		if r := [2]history.Value{offset, value}; offset != history.Nil {
			if records[r] {
				return
			}
			records[r] = true
		}
		t.checked++
		ops := append(deliveries[value], op)
		if deliveries[value] = ops; len(ops) > max(1, offers[value].times) {
			t.add(k.Key, func() (code.Code, []int, string) {
				anomaly := code.Duplicate
				if h.Ops[op].F == history.Generate {
					anomaly = code.DuplicateID
				}
				return anomaly, view.Sorted(slices.Clone(ops)...), fmt.Sprintf("%s has a duplicate of %s, which is also in %s", view.Describe(h, op), h.ValueText(value), view.Describe(h, ops[0]))
			})
		}
	}
	owners := make(map[history.Value]int) // of offsets
	for i := range k.Len() {
		o, op := k.At(i), k.Index(i)
		if o.F != history.Send || o.Outcome != history.OK {
			continue
		}
		first, taken := owners[o.Out]
		if !taken {
			owners[o.Out] = op
			deliver(op, o.Out, o.Arg)
			continue
		}
		t.checked++
		t.add(k.Key, func() (code.Code, []int, string) {
			return code.DuplicateOffset, []int{first, op}, fmt.Sprintf("%s got the same offset as %s", view.Describe(h, op), view.Describe(h, first))
		})
	}
	eachDelivery(h, k, deliver)
	return t
}
