package linear

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/minheap"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// What every linearizable history of registers keeps, also where values repeat and
// outcomes are unknown. It needs no search: O(n log n).
//
//   - A value that is seen was there before: somebody wrote it, or a
//     compare-and-set made it of one that was.
//   - A transaction sees what it wrote itself.
//   - A value that one operation alone can have written is in force without a break
//     from its first observation to its last. So the zone conditions hold between
//     such values (see decideZones), and no operation that is known to have written
//     or seen another value lies inside such a zone.

// necessary judges the registers that steps are of. Its answer is Broken, or Unknown.
func necessary(h *history.History, v view.View, steps []models.Step, initial history.Value) Ruling {
	z := Zones{History: h, View: view.View{Ops: h.Ops}}
	for i := range steps {
		if key, is := contradictsItself(&steps[i]); is {
			op := steps[i].Op
			z.First(ReadFromNowhere, []int32{int32(op)}, func() (code.Code, string) {
				return code.Internal, fmt.Sprintf("%s saw a value of %s different from the one that it had written or read", view.Describe(h, op), view.KeyText(h, key))
			})
		}
	}
	first := births(steps, initial)
	for i := range steps {
		s := &steps[i]
		s.Touched(func(at view.ValueAt, wrote, sure bool) {
			o, known := first[at]
			switch {
			case wrote || !sure || at.Value == initial:
			case !known:
				z.First(ReadFromNowhere, []int32{int32(s.Op)}, func() (code.Code, string) {
					return view.Unwritten(v, at.Value), view.Describe(h, s.Op) + " saw a value that no operation could have written" + view.FailedWriter(h, v, at.Value)
				})
			case o.since > s.End:
				z.BeforeWrite(s.Op, &Cluster{Write: o.op})
			}
		})
	}
	if z.Found.Violations == 0 {
		for _, clusters := range writersOf(steps).clusters(steps, initial) {
			z.decide(clusters)
		}
	}
	if r := z.ruling(); r.Verdict == verdict.Broken {
		return r
	}
	return NotApplicable("every value that was read could have been written")
}

// contradictsItself finds a register of which a transaction saw another value than it
// had just written or seen there: nothing comes between.
func contradictsItself(s *models.Step) (key int32, is bool) {
	last := make(map[int32]history.Value, len(s.Txn))
	for _, t := range s.Txn {
		if t.Read && !t.Known {
			continue
		}
		if v, known := last[t.Key]; t.Read && known && v != t.Value {
			return t.Key, true
		}
		last[t.Key] = t.Value
	}
	return 0, false
}

// birth is a value and when it can have been there first.
type birth struct {
	at    view.ValueAt
	since int64
	op    int32 // that wrote it
}

func (b *birth) before(other *birth) bool { return b.since < other.since }

// births finds when each value can have been there first. A compare-and-set makes
// its value of one that was there, so this is a search for shortest ways.
func births(steps []models.Step, initial history.Value) map[view.ValueAt]birth {
	made := make(map[view.ValueAt][]birth) // by compare-and-sets, of a value
	next := minheap.Heap[birth]{
		Items: []birth{{at: view.ValueAt{Value: initial}, since: view.Beginning}},
		Less:  (*birth).before,
	}
	for i := range steps {
		s := &steps[i]
		if s.F == history.CAS && s.Txn == nil {
			from := view.ValueAt{Value: s.Arg}
			made[from] = append(made[from], birth{view.ValueAt{Value: s.Arg2}, s.Call, int32(s.Op)})
			continue
		}
		s.Touched(func(at view.ValueAt, wrote, _ bool) {
			if wrote {
				next.Items = append(next.Items, birth{at, s.Call, int32(s.Op)})
			}
		})
	}
	next.Init()
	first := make(map[view.ValueAt]birth)
	for len(next.Items) > 0 {
		o := next.Pop()
		if _, known := first[o.at]; known {
			continue
		}
		first[o.at] = o
		for _, m := range made[o.at] {
			next.Push(birth{m.at, max(m.since, o.since), m.op})
		}
	}
	return first
}

// writerCount is how many operations may have written each value.
type writerCount map[view.ValueAt]int

func writersOf(steps []models.Step) writerCount {
	n := make(writerCount)
	for i := range steps {
		steps[i].Touched(func(at view.ValueAt, wrote, _ bool) {
			if wrote {
				n[at]++
			}
		})
	}
	return n
}

// clusters returns those of each register, in the order in which registers come. A
// value with one writer has one; each operation that is known to have written or
// seen another value is one by itself.
func (n writerCount) clusters(steps []models.Step, initial history.Value) [][]Cluster {
	place := make(map[int32]int)
	var all [][]Cluster
	single := make(map[view.ValueAt]int)
	for i := range steps {
		s := &steps[i]
		op := int32(s.Op)
		s.Touched(func(at view.ValueAt, wrote, sure bool) {
			if !wrote && !sure {
				return
			}
			key, known := place[at.Key]
			if !known {
				key = len(all)
				place[at.Key], all = key, append(all, nil)
			}
			if n[at] > 1 || at.Value == initial && n[at] > 0 {
				if s.Known {
					all[key] = append(all[key], Cluster{Value: at.Value, Finish: s.End, Start: s.Call, Write: op, First: op, Last: op})
				}
				return
			}
			c, known := single[at]
			if !known {
				c = len(all[key])
				single[at] = c
				all[key] = append(all[key], Cluster{Value: at.Value, Finish: history.Never, Start: view.Beginning, Write: NoOp, First: NoOp, Last: NoOp, unread: true})
				if at.Value == initial {
					all[key][c].Finish = view.Beginning
				}
			}
			all[key][c].touch(op, s, wrote)
		})
	}
	for _, clusters := range all {
		slices.SortStableFunc(clusters, func(a, b Cluster) int { return cmp.Compare(a.Start, b.Start) })
	}
	return all
}

// touch adds an operation that wrote the value of a cluster or saw it.
func (c *Cluster) touch(op int32, s *models.Step, wrote bool) {
	if wrote {
		c.Write = op
	}
	c.unread = c.unread && !s.Known
	if end := s.End; end < c.Finish || c.First == NoOp && c.Finish != view.Beginning {
		c.Finish, c.First = end, op
	}
	if s.Call > c.Start {
		c.Start, c.Last = s.Call, op
	}
}
