package monitor

import (
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// copies are the operations of a value that was inserted more than once.
type copies struct {
	insertions []stamp // calls, of elements
	removals   []stamp // ends, of operations
}

// bound judges a container into which some value was inserted twice, so that it is not known
// which removal belongs to which insertion. In O(n log n) it is
//
//   - broken if more removals of a value have ended than insertions have begun;
//   - held if it holds under one guessed pairing, since that linearization is one of the history;
//   - broken if it is without the values that repeat, by projection.
//
// The rest is left to the search. For a multiset without empty removals there is no rest.
func (d discipline) bound(p *pairing) Ruling {
	unique := *p
	unique.elements = slices.DeleteFunc(slices.Clone(p.elements), func(e element) bool { return p.repeated[e.value] != nil })
	values := slices.Sorted(maps.Keys(p.repeated))
	for _, v := range values {
		if r := p.guess(p.repeated[v], d.insert == history.Push); r.Verdict == verdict.Broken {
			return r
		}
	}
	if r := d.decide(p.container()); r.Verdict == verdict.Held {
		return r
	}
	if r := d.decide(unique.container()); r.Verdict == verdict.Broken {
		return r
	}
	return undecided("%s was inserted twice", p.History.ValueText(values[0]))
}

// guess pairs each removal, by end, with the oldest or the newest insertion that has begun.
func (p *pairing) guess(same *copies, newest bool) Ruling {
	sortStamps(same.insertions)
	sortStamps(same.removals)
	var begun []int32
	later := same.insertions
	for k, r := range same.removals {
		for ; len(later) > 0 && later[0].at <= r.at; later = later[1:] {
			begun = append(begun, later[0].of)
		}
		switch last := len(begun) - 1; {
		case last < 0:
			return p.overdrawn(same, k)
		case newest:
			p.join(begun[last], r.of)
			begun = begun[:last]
		default:
			p.join(begun[0], r.of)
			begun = begun[1:]
		}
	}
	return Ruling{Verdict: verdict.Held}
}

// overdrawn reports that no insertion is left for the removal k of a value.
func (p *pairing) overdrawn(same *copies, k int) Ruling {
	last := same.removals[k].of
	ops := []int32{last}
	for i := range k {
		ops = append(ops, same.removals[i].of, p.elements[same.insertions[i].of].insertion)
	}
	return p.broken(code.Duplicate, ops, "including %s, %s had returned that value, but only %s of it had begun", p.describe(last), textfmt.Plural(k+1, "removal"), textfmt.Plural(k, "insertion"))
}
