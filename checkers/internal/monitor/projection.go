package monitor

import (
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// projection says which parts of a container's history are closed: those with all operations
// of a value or none, and with the k earliest wildcards if k of their insertions may be orphans.
//
// Project a linearization of the whole on the values and the empty removals of such a part,
// without the unknown insertions that nobody returned. It is legal and uses at most k
// wildcards, for which the earliest can stand. So the part is linearizable.
type projection struct {
	ops       []history.Op
	byValue   map[history.Value][]int32
	wildcards []stamp
	// part is the one that was last asked about, and orphans are those in it.
	part, orphans []int32
}

func containerNeeds(in Input) Needs {
	p := &projection{ops: in.Ops, byValue: make(map[history.Value][]int32)}
	for i := range in.Len() {
		o, op := in.At(i), int32(in.Index(i))
		if v, ok := elementOf(o); ok {
			p.byValue[v] = append(p.byValue[v], op)
		} else if o.Outcome == history.Info {
			p.wildcards = append(p.wildcards, stamp{o.Call, op})
		}
	}
	sortStamps(p.wildcards)
	return p.needs
}

// elementOf returns the value that an operation inserts or has returned.
func elementOf(o *history.Op) (history.Value, bool) {
	if o.F.Inserts() {
		return o.Arg, true
	}
	return o.Out, o.Outcome == history.OK && o.Out != history.Nil
}

func (p *projection) needs(op int32, part []int32) []int32 {
	v, ok := elementOf(&p.ops[op])
	if !ok {
		return nil
	}
	needs := p.byValue[v]
	if op != needs[0] {
		needs = needs[:1] // which needs the others
	}
	if len(part) != len(p.part) || &part[0] != &p.part[0] {
		p.part, p.orphans = part, slices.DeleteFunc(slices.Clone(part), func(i int32) bool { return !p.mayBeOrphan(i) })
	}
	if k, orphan := slices.BinarySearch(p.orphans, op); orphan && k < len(p.wildcards) {
		return append(slices.Clip(needs), p.wildcards[k].of)
	}
	return needs
}

func (p *projection) mayBeOrphan(op int32) bool {
	o := &p.ops[op]
	same := p.byValue[o.Arg]
	if _, ours := slices.BinarySearch(same, op); !ours || !o.F.Inserts() || o.Outcome != history.OK {
		return false
	}
	return len(same) != 2 || p.ops[same[0]].F == p.ops[same[1]].F
}
