package weak

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/parallel"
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
	return parallel.Map(len(keys), view.Shares, func(i int) tally { return judge(h, keys[i]) })
}

// eachDelivery calls f for each value that was removed, polled or generated. op is a place
// in History.Ops; the offset is history.Nil but in a log.
func eachDelivery(h *history.History, k view.KeyView, f func(op int, offset, value history.Value)) {
	for i := range k.Len() {
		switch o := k.At(i); {
		case o.Out == history.Nil:
		case o.Outcome != history.OK && o.F != history.Poll: // an aborted poll may have records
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

// phantomDeliveries checks no-phantom on a container or log: each delivered value has an insertion that
// did not fail and was called before the delivery returned.
func phantomDeliveries(h *history.History, k view.KeyView) (t tally) {
	offered := offersOf(k)
	eachDelivery(h, k, func(op int, _, value history.Value) {
		if h.Ops[op].F == history.Generate {
			return // identifiers come from the system
		}
		t.checked++
		if !offered.explain(offered.numberOf(value), 1, h.Ops[op].Return) {
			t.add(k.Key, func() (code.Code, []int, string) {
				_, ops, why := describePhantom(h, k, op, value, "inserted")
				return code.UnwrittenValue, ops, why // known failures are matched by this code
			})
		}
	})
	return t
}

// A delivery is one copy of a value: a removed element, a generated identifier or a record of a log.
type delivery struct {
	op    int
	value history.Value
	by    int64 // the latest time at which its insertion can have been called
}

// repeatedDeliveries checks no-duplicate on a container, a log or identifiers. Whenever n > 1 copies of
// a value have been delivered, n insertions of it have been called that did not fail. In addition, no
// two sends receive the same offset.
func repeatedDeliveries(h *history.History, k view.KeyView) (t tally) {
	deliveries := deliveriesOf(h, k, sendsOfOffsets(h, k, &t))
	t.checked += len(deliveries)
	offered := offersOf(k)
	numbers := make([]int32, len(deliveries))
	for i, d := range deliveries {
		numbers[i] = offered.numberOf(d.value)
	}
	copies := make([]int32, len(offered.calls))
	for _, n := range numbers {
		copies[n]++
	}
	var repeated []delivery
	for i, d := range deliveries {
		if copies[numbers[i]] > 1 {
			repeated = append(repeated, d)
		}
	}
	slices.SortStableFunc(repeated, func(a, b delivery) int { return cmp.Compare(a.by, b.by) })
	delivered := make(map[history.Value][]int)
	for _, d := range repeated {
		ops := append(delivered[d.value], d.op)
		delivered[d.value] = ops
		if len(ops) == 1 || offered.explain(offered.numberOf(d.value), len(ops), d.by) {
			continue
		}
		t.add(k.Key, func() (code.Code, []int, string) {
			anomaly := code.Duplicate
			if h.Ops[d.op].F == history.Generate {
				anomaly = code.DuplicateID
			}
			why := fmt.Sprintf("%s has a duplicate of %s, which is also in %s",
				view.Describe(h, d.op), h.ValueText(d.value), view.Describe(h, ops[0]))
			return anomaly, view.Sorted(append(offered.invoked(d.value, d.by), ops...)...), why
		})
	}
	return t
}

// sendsOfOffsets returns the first acknowledged send of each offset, and counts the others as violations.
func sendsOfOffsets(h *history.History, k view.KeyView, t *tally) (sends []int) {
	acknowledged := opsOf(k, history.OK, history.Send)
	owners := make(map[history.Value]int, len(acknowledged))
	for _, op := range acknowledged {
		offset := h.Ops[op].Out
		if !isOffset(offset) {
			continue
		}
		first, taken := owners[offset]
		if !taken {
			owners[offset] = op
			sends = append(sends, op)
			continue
		}
		t.checked++
		t.add(k.Key, func() (code.Code, []int, string) {
			why := fmt.Sprintf("%s got the same offset as %s", view.Describe(h, op), view.Describe(h, first))
			return code.DuplicateOffset, []int{first, op}, why
		})
	}
	return sends
}

func isOffset(v history.Value) bool { return v != history.Nil && v != history.Garbage }

// deliveriesOf returns the records of some sends, and all other deliveries whose values could be read.
// A record is one delivery, however often it is polled.
func deliveriesOf(h *history.History, k view.KeyView, sends []int) []delivery {
	all := make([]delivery, 0, k.Len())
	records := make(map[record]int, len(sends)) // indices into all
	for _, op := range sends {
		o := &h.Ops[op]
		records[record{o.Out, o.Arg}] = len(all)
		all = append(all, delivery{op, o.Arg, o.Call})
	}
	eachDelivery(h, k, func(op int, offset, value history.Value) {
		if value == history.Garbage {
			return
		}
		d := delivery{op, value, h.Ops[op].Return}
		at, known := records[record{offset, value}]
		switch {
		case offset == history.Nil:
			all = append(all, d)
		case !known:
			records[record{offset, value}] = len(all)
			all = append(all, d)
		case d.by < all[at].by:
			all[at] = d
		}
	})
	return all
}
