package txn

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Excerpt is [Project] of a stored history, whose operations are numbered as by [CheckStream]. It
// reads the history twice: for these operations, and for what the others wrote to their keys.
func Excerpt(read func(history.Sink) (cut, err error), ops []int) (*history.History, error) {
	h := &history.History{Errors: []string{""}, Ops: make([]history.Op, len(ops))}
	with := func(o history.Op, mops history.Txn) history.Op {
		at := history.Value(len(h.Txns))
		h.Txns = append(h.Txns, mops)
		o.F, o.Arg, o.Out, o.Err = history.Transact, at, at, 0
		return o
	}
	keys := make(map[int32]bool)
	_, err := read(history.Sink{
		Txns:    true,
		Untimed: func() { h.Untimed = true },
		Key:     func(_ int32, name string) { h.Keys = append(h.Keys, name) },
		Text:    func(_ history.Value, text string) { h.Texts = append(h.Texts, text) },
		Event: func(e *history.Event) error {
			if i, kept := slices.BinarySearch(ops, e.ID); kept {
				mops := mopsOf(&e.Op, e.Txn).Clone()
				h.Ops[i] = with(e.Op, mops)
				for _, m := range mops {
					keys[m.Key] = true
				}
			}
			return nil
		},
	})
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	inFlight := make(map[int]int) // the places of the other writers, by ID
	_, err = read(history.Sink{Txns: true, Event: func(e *history.Event) error {
		_, kept := slices.BinarySearch(ops, e.ID)
		if at, isWriter := inFlight[e.ID]; isWriter {
			h.Ops[at].Outcome = e.Op.Outcome
			delete(inFlight, e.ID)
		}
		if kept || e.Done {
			return nil
		}
		if writes := writesTo(keys, mopsOf(&e.Op, e.Txn)); writes != nil {
			inFlight[e.ID] = len(h.Ops)
			h.Ops = append(h.Ops, with(e.Op, writes))
		}
		return nil
	}})
	if err != nil {
		return nil, err
	}
	places := make([]int, len(ops))
	for i := range places {
		places[i] = i
	}
	return Project(h, places), nil
}

func writesTo(keys map[int32]bool, mops history.Txn) history.Txn {
	return xslices.Filter(mops, func(m history.Mop) bool { return keys[m.Key] && !m.F.ReadOnly() })
}
