package weak

import (
	"cmp"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// none is the absence of an index.
const none int32 = -1

// write is an operation that may have stored a value in a register, or the initial value.
type write struct {
	call, end int64 // view.Beginning for the initial value; end is history.Never if the outcome is unknown
	place     int32 // in the view of the key; none for the initial value
	// newest is the write that ended last, of this one and the earlier writes of its value. It is an index
	// into the writes of that value.
	newest int32
}

func (w *write) initial() bool { return w.place == none }

// sources are the writes that a read can have observed: those of its value that did not fail and were
// called before it returned. They are ordered by call, so operations that are appended to a history never
// change the sources of a read.
type sources []write

// newest returns the source that ended last. A write that follows it follows all sources.
func (s sources) newest() *write { return &s[s[len(s)-1].newest] }

// firstSince returns the index of the first source that had not ended before t, or len(s) if all had.
func (s sources) firstSince(t int64) int {
	return sort.Search(len(s), func(i int) bool { return s[s[i].newest].end >= t })
}

// calledBy returns the sources that were called no later than t.
func (s sources) calledBy(t int64) sources {
	if len(s) == 0 || s[len(s)-1].call <= t {
		return s
	}
	return s[:sort.Search(len(s), func(i int) bool { return s[i].call > t })]
}

// initially is the number of the initial value in a writeTable.
const initially int32 = 0

// writeTable numbers the values of one register, and lists the writes of each.
type writeTable struct {
	values []history.Value // by number
	writes []write         // grouped by the number of their value
	start  []int32         // by number: where its group begins, and one more for the end
	slots  []int32         // an open-addressing hash table of numbers plus one; several times faster than a map
}

func newWriteTable(v view.View, initial history.Value) writeTable {
	expected := v.Len()*5/8 + 1
	writes, written := make([]write, 1, expected), make([]history.Value, 1, expected)
	writes[0], written[0] = write{call: view.Beginning, end: view.Beginning, place: none}, initial
	for i := range v.Len() {
		o := v.At(i)
		if value, wrote := view.Writes(o); wrote {
			writes = append(writes, write{call: o.Call, end: o.End(), place: int32(i)})
			written = append(written, value)
		}
	}
	size := 4
	for size < 2*len(writes) {
		size *= 2
	}
	t := writeTable{values: written[:0], writes: writes, slots: make([]int32, size)} // add compacts written in place
	numbers := make([]int32, len(writes), len(writes)+1)
	for i, value := range written {
		numbers[i] = t.add(value)
	}
	if t.repeats() {
		t.group(numbers)
	} else {
		t.start = append(numbers, int32(len(numbers)))
	}
	return t
}

// repeats reports whether some value has several writes. The initial value counts as one.
func (t *writeTable) repeats() bool { return len(t.values) < len(t.writes) }

// group orders the writes by value and call. numbers has the value of each write.
func (t *writeTable) group(numbers []int32) {
	t.writes, t.start = groupBy(t.writes, len(t.values), func(i int) int32 { return numbers[i] })
	for number := range int32(len(t.values)) {
		same := t.of(number)
		sortByTime(same, func(w write) int64 { return w.call })
		same.findNewest()
	}
}

func (s sources) findNewest() {
	newest := 0
	for i := range s {
		if s[i].end >= s[newest].end {
			newest = i
		}
		s[i].newest = int32(newest)
	}
}

// add returns the number of a value, which may be new.
func (t *writeTable) add(v history.Value) int32 {
	slot := t.slot(v)
	if *slot == 0 {
		t.values = append(t.values, v)
		*slot = int32(len(t.values))
	}
	return *slot - 1
}

// number returns the number of a value, or none if it was never written.
func (t *writeTable) number(v history.Value) int32 { return *t.slot(v) - 1 }

// slot keeps blocks of consecutive values together, which saves cache misses because workloads count up.
func (t *writeTable) slot(v history.Value) *int32 {
	const block = 16
	mask := uint64(len(t.slots) - 1)
	hash := uint64(v) / block * 0x9e3779b97f4a7c15
	first := (hash ^ hash>>32) + uint64(v)%block
	for k := first & mask; ; k = (k + block + 1) & mask { // an odd step visits every slot
		if s := t.slots[k]; s == 0 || t.values[s-1] == v {
			return &t.slots[k]
		}
	}
}

// of returns all writes of a value, given by its number.
func (t *writeTable) of(number int32) sources {
	if number == none {
		return nil
	}
	return t.writes[t.start[number]:t.start[number+1]]
}

// groupBy is a stable counting sort into n groups. Group g is sorted[start[g]:start[g+1]].
func groupBy[T any](items []T, n int, groupOf func(i int) int32) (sorted []T, start []int32) {
	start = make([]int32, n+1)
	for i := range items {
		start[groupOf(i)+1]++
	}
	for g := range n {
		start[g+1] += start[g]
	}
	next := slices.Clone(start)
	sorted = make([]T, len(items))
	for i := range items {
		g := groupOf(i)
		sorted[next[g]] = items[i]
		next[g]++
	}
	return sorted, start
}

// sortByTime is a stable sort that is fast on sorted input.
func sortByTime[T any](items []T, time func(T) int64) {
	byTime := func(a, b T) int { return cmp.Compare(time(a), time(b)) }
	if !slices.IsSortedFunc(items, byTime) {
		slices.SortStableFunc(items, byTime)
	}
}
