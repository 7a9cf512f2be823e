package txn

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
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
		Txns: true,
		Key:  func(_ int32, name string) { h.Keys = append(h.Keys, name) },
		Text: func(_ history.Value, text string) { h.Texts = append(h.Texts, text) },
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
	others, failed, err := otherWrites(read, ops, keys)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	h.Ops = append(h.Ops, with(history.Op{}, others), with(history.Op{Outcome: history.Fail}, failed)) // to be erased
	places := make([]int, len(ops))
	for i := range places {
		places[i] = i
	}
	return Project(h, places), nil
}

// otherWrites returns what other operations than ops were asked to write to some keys, with the
// writes of those that failed apart.
func otherWrites(read func(history.Sink) (cut, err error), ops []int, keys map[int32]bool) (writes, failed history.Txn, err error) {
	asked := make(map[int]history.Txn)
	_, err = read(history.Sink{Txns: true, Event: func(e *history.Event) error {
		switch _, kept := slices.BinarySearch(ops, e.ID); {
		case kept:
		case !e.Done:
			for _, m := range mopsOf(&e.Op, e.Txn) {
				if keys[m.Key] && !m.F.ReadOnly() {
					asked[e.ID] = append(asked[e.ID], m)
				}
			}
		case e.Op.Outcome == history.Fail:
			failed = append(failed, asked[e.ID]...)
			delete(asked, e.ID)
		}
		return nil
	}})
	for _, mops := range asked {
		writes = append(writes, mops...)
	}
	return writes, failed, err
}
