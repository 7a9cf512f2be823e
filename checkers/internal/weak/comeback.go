package weak

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Values that come back. A value was replaced: another write that was called
// after all its writes had ended was acknowledged, and a read saw that write's
// value. If a later read sees the old value again, without a new write of it, it
// is back. A store that repeats a write it has already carried out, or takes an
// old record from a replica that was away, does so.
//
// This is stricter than being stale: what replaced the value was not only
// acknowledged but seen. So every regular register keeps it. O(n log n).
//
// no-resurrection is the case that users meet most: what replaced the value was a
// delete, and the key had been seen to be absent.

// NoComebacksWith judges whether values stay replaced, deletes aside.
func NoComebacksWith(opts verdict.Options) verdict.Checker {
	return comebackChecker(verdict.NoComebacks, opts, false)
}

// NoResurrectionsWith judges whether deleted values stay deleted.
func NoResurrectionsWith(opts verdict.Options) verdict.Checker {
	return comebackChecker(verdict.NoResurrections, opts, true)
}

func comebackChecker(claim verdict.Claim, opts verdict.Options, deletes bool) verdict.Checker {
	held, none := "none returned a value after its replacement was observed", "no read observed a replaced value, so none could reappear"
	if deletes {
		held, none = "none returned a value after its deletion was observed", "no read observed a deletion, so no deleted value could reappear"
	}
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		if why := unfitForRegisters(in.History); why != "" {
			return view.Unsuitable(claim, why)
		}
		index := registersOf(in, opts)
		found := make([]tally, len(index.keys))
		view.InParallel(len(found), view.Shares, func(i int) { found[i] = comebacks(index.h, &index.keys[i], deletes) })
		return together(index.h, claim, found, "read", held, none)
	}
}

// replaced is a write that was acknowledged and seen.
type replaced struct {
	call  int64
	since int64 // it was acknowledged and seen
	write int32 // places in the view
	seen  int32
}

func comebacks(h *history.History, r *register, deletes bool) tally {
	var t tally
	anomaly := code.RevertedWrite
	if deletes {
		anomaly = code.Resurrection
	}
	all := replacements(r, deletes)
	if len(all) == 0 {
		return t
	}
	byCall := func(a, b replaced) int { return cmp.Compare(a.call, b.call) }
	if !slices.IsSortedFunc(all, byCall) {
		slices.SortStableFunc(all, byCall)
	}
	earliest := all[0].since
	calls := make([]int64, len(all))
	for k := len(all) - 1; k >= 0; k-- {
		calls[k] = all[k].call
		earliest = min(earliest, all[k].since)
		if k+1 < len(all) && all[k+1].since < all[k].since {
			all[k].since, all[k].write, all[k].seen = all[k+1].since, all[k+1].write, all[k+1].seen
		}
	}
	for i, n := 0, r.Len(); i < n; i++ {
		ver, saw := r.read(i)
		o := r.At(i)
		if !saw || o.Call <= earliest {
			continue
		}
		t.checked++
		v := &r.versions[ver]
		k := sort.Search(len(calls), func(a int) bool { return calls[a] > v.last })
		if k == len(all) || all[k].since >= o.Call {
			continue
		}
		by := all[k]
		t.add(r.Key, func() (code.Code, []int, string) {
			return anomaly, r.proof(int32(i), by.write, by.seen, v.write), fmt.Sprintf("%s saw %s, although %s had replaced it and %s had observed that",
				view.Describe(h, r.Index(i)), r.name(h, ver), view.Describe(h, r.Index(int(by.write))), view.Describe(h, r.Index(int(by.seen))))
		})
	}
	return t
}

// replacements lists the acknowledged writes that were seen: deletes, or all
// others.
func replacements(r *register, deletes bool) []replaced {
	if deletes {
		return seenDeletes(r)
	}
	// By version: the read of it that ended first.
	seen := make([]int32, len(r.versions))
	for v := range seen {
		seen[v] = -1
	}
	for i, n := 0, r.Len(); i < n; i++ {
		if ver, saw := r.read(i); saw && (seen[ver] < 0 || r.At(i).Return < r.At(int(seen[ver])).Return) {
			seen[ver] = int32(i)
		}
	}
	var all []replaced
	for i, n := 0, r.Len(); i < n; i++ {
		o := r.At(i)
		if !r.wrote(i) || o.Outcome != history.OK || o.F == history.Delete || r.versions[r.ver[i]].writes > 1 || seen[r.ver[i]] < 0 {
			continue
		}
		s := seen[r.ver[i]]
		all = append(all, replaced{call: o.Call, since: max(o.Return, r.At(int(s)).Return), write: int32(i), seen: s})
	}
	return all
}

// seenDeletes pairs each delete with the read that first saw the key absent after
// it was called. It may have seen an earlier delete: what counts is that the key
// was absent then.
func seenDeletes(r *register) []replaced {
	type absent struct {
		call, end int64
		read      int32
	}
	var reads []absent
	for i, n := 0, r.Len(); i < n; i++ {
		if ver, saw := r.read(i); saw && r.versions[ver].value == history.Nil {
			reads = append(reads, absent{r.At(i).Call, r.At(i).Return, int32(i)})
		}
	}
	slices.SortStableFunc(reads, func(a, b absent) int { return cmp.Compare(a.call, b.call) })
	for k := len(reads) - 2; k >= 0; k-- {
		if reads[k+1].end <= reads[k].end {
			reads[k].end, reads[k].read = reads[k+1].end, reads[k+1].read
		}
	}
	var all []replaced
	for i, n := 0, r.Len(); i < n; i++ {
		o := r.At(i)
		if o.F != history.Delete || o.Outcome != history.OK {
			continue
		}
		k := sort.Search(len(reads), func(a int) bool { return reads[a].call >= o.Call })
		if k < len(reads) {
			all = append(all, replaced{call: o.Call, since: max(o.Return, reads[k].end), write: int32(i), seen: reads[k].read})
		}
	}
	return all
}
