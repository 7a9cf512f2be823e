package weak

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// causes records which writes replaced which on a key with siblings; see [view.SeveralValues].
// Operations are indices into the view, and -1 is none.
//
// A value that was written repeatedly stands for all of its writes that had been called when it was
// read. As in a set, one copy of the value accounts for all of them.
type causes struct {
	view.KeyView
	h         *history.History
	latest    map[history.Value]int // the last write of a value
	previous  []int                 // by write: the previous write of its value
	context   []int                 // by write or delete: the read whose values it replaces
	seen      [][]int               // by read: the writes of its values
	deletes   []int
	reads     []int                   // the successful ones
	replacers map[history.Value][]int // the writes and deletes whose context has a value
	isList    bool                    // each addition needs its own copy

	contextless map[int]bool // see [contextless]

	// Buffers of accounted.
	done []bool
	open []int
}

func causesOf(h *history.History, k view.KeyView) *causes {
	c := &causes{
		KeyView: k, h: h, latest: make(map[history.Value]int), seen: make([][]int, k.Len()),
		replacers: make(map[history.Value][]int),
		previous:  slices.Repeat([]int{-1}, k.Len()), context: slices.Repeat([]int{-1}, k.Len()),
	}
	lastRead := make(map[int32]int) // by process
	for i := range k.Len() {
		o := k.At(i)
		if o.F == history.ReadAll && o.Outcome == history.OK {
			lastRead[o.Process] = i
			c.reads = append(c.reads, i)
		}
		if o.F == history.ReadAll || o.Outcome == history.Fail {
			continue
		}
		if read, ok := lastRead[o.Process]; ok && o.F != history.Add {
			c.context[i] = read
			for _, v := range c.listOf(read) {
				c.replacers[v] = append(c.replacers[v], i)
			}
		}
		if o.F == history.Delete {
			c.deletes = append(c.deletes, i)
			continue
		}
		if earlier, ok := c.latest[o.Arg]; ok {
			c.previous[i] = earlier
		}
		c.latest[o.Arg] = i
	}
	return c
}

// listOf returns the values of an ok read.
func (c *causes) listOf(read int) history.List {
	o := c.At(read)
	if o.Out < 0 || int64(o.Out) >= int64(len(c.h.Lists)) {
		return nil
	}
	return c.h.Lists[o.Out]
}

// writesOf returns, for each value, its last write that was called by a time, or -1.
func (c *causes) writesOf(values history.List, by int64) []int {
	writes := make([]int, len(values))
	for i, v := range values {
		w, written := c.latest[v]
		if !written {
			w = -1
		}
		for w >= 0 && c.At(w).Call > by {
			w = c.previous[w]
		}
		writes[i] = w
	}
	return writes
}

// seenBy returns the writes of a read's values.
func (c *causes) seenBy(read int) []int {
	if read < 0 {
		return nil
	}
	if c.seen[read] == nil {
		c.seen[read] = c.writesOf(c.listOf(read), c.At(read).Return)
		for i, w := range c.seen[read] {
			// A session's next write follows its read, despite equal times.
			if w > read && c.At(w).Process == c.At(read).Process && c.At(w).Call >= c.At(read).Return {
				c.seen[read][i] = c.previous[w]
			}
		}
	}
	return c.seen[read]
}

// accounted marks the visible writes, the deletes that were called by a time, and all writes that those
// replaced, directly or not. The result is valid until the next call.
func (c *causes) accounted(visible []int, by int64) []bool {
	done := append(c.done[:0], make([]bool, c.Len())...)
	open := append(c.open, visible...)
	for _, i := range c.deletes {
		if c.At(i).Call <= by {
			open = append(open, i)
		}
	}
	for len(open) > 0 {
		w := open[len(open)-1]
		open = open[:len(open)-1]
		for ; w >= 0 && !done[w]; w = c.previous[w] {
			done[w] = true
			if read := c.context[w]; read >= 0 && !done[read] {
				done[read] = true
				open = append(open, c.seenBy(read)...)
			}
		}
	}
	c.done, c.open = done, open
	return done
}

func (c *causes) acknowledged(i int) bool {
	o := c.At(i)
	return o.Outcome == history.OK && (o.F == history.Write || o.F == history.Add)
}

// mostReplacements is the number of writes for which a counterexample states what they replaced.
const mostReplacements = 8

// explain shows that the visible writes do not account for a missing one. It returns indices into
// History.Ops, and a sentence with the values that each write replaced.
func (c *causes) explain(missing int, visible []int) (ops []int, rule string) {
	ops = []int{c.Index(missing)}
	var clauses []string
	visited := map[int]bool{-1: true}
	for queue := slices.Clone(visible); len(queue) > 0; queue = queue[1:] {
		w := queue[0]
		if visited[w] {
			continue
		}
		visited[w] = true
		ops = append(ops, c.Index(w))
		read, replaced := c.context[w], "nothing"
		if len(c.seenBy(read)) > 0 {
			replaced = c.h.ListText(c.listOf(read), c.h.ValueText)
			// A read that ended before the missing write began cannot lead to it.
			if c.At(read).Return >= c.At(missing).Call && len(clauses) < mostReplacements {
				ops = append(ops, c.Index(read))
				queue = append(queue, c.seenBy(read)...)
			}
		}
		clauses = append(clauses, c.h.ValueText(c.At(w).Arg)+" replaced "+replaced)
	}
	if len(clauses) > mostReplacements {
		clauses = append(clauses[:mostReplacements], "…")
	}
	rule = c.h.ValueText(c.At(missing).Arg) + " is missing, and no delete or remaining value replaced it"
	if len(clauses) > 0 {
		rule += ": " + strings.Join(clauses, "; ")
	}
	return view.Sorted(ops...), rule
}

// siblings: an acknowledged write is lost if the final values and the deletes do not account for it.
func (d *durability) siblings(k view.KeyView, l *keyLoss) {
	c := causesOf(d.h, k)
	c.contextless = d.contextless
	final := slices.Compact(slices.Sorted(slices.Values(l.end.values())))
	visible := c.writesOf(final, history.Never)
	accounted := c.accounted(visible, history.Never)
	for i := range k.Len() {
		if !c.acknowledged(i) || !l.expect(1) || accounted[i] {
			continue
		}
		l.missing++
		if l.missing == 1 {
			l.proof, l.rule = c.explain(i, visible)
			l.what = view.Describe(d.h, k.Index(i))
			l.why = fmt.Sprintf("at the end the nodes have %s: neither that write nor one that replaced it",
				d.h.ListText(final, d.h.ValueText))
		}
	}

	for _, del := range c.deletes {
		if c.removesSomething(del) && l.expect(1) {
			c.checkDelete(del, visible, l)
		}
	}
}
