package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// causes is what happened to one key with several values, by place in its view.
type causes struct {
	view.KeyView
	h       *history.History
	by      map[history.Value]int // the write of a value
	over    [][]int               // the writes that a write or delete replaces
	twice   int                   // the second write of a value; -1 if there is none
	deletes []int

	// Buffers of accounted.
	done []bool
	open []int
}

func causesOf(h *history.History, k view.KeyView) *causes {
	c := &causes{KeyView: k, h: h, by: make(map[history.Value]int), over: make([][]int, k.Len()), twice: -1}
	last := make(map[int32]int) // ReadAll by process
	for i, n := 0, k.Len(); i < n; i++ {
		o := k.At(i)
		switch {
		case o.F == history.ReadAll:
			if o.Outcome == history.OK {
				last[o.Process] = i
			}
			continue
		case o.Outcome == history.Fail:
			continue
		case o.F != history.Delete:
			if _, again := c.by[o.Arg]; again && c.twice < 0 {
				c.twice = i
			}
			c.by[o.Arg] = i
		default:
			c.deletes = append(c.deletes, i)
		}
		if read, ok := last[o.Process]; ok && o.F != history.Add { // a process does one thing at a time
			c.over[i] = c.appendWrites(nil, c.listOf(read))
		}
	}
	return c
}

// listOf returns what an ok ReadAll saw.
func (c *causes) listOf(i int) history.List {
	o := c.At(i)
	if o.Out < 0 || int64(o.Out) >= int64(len(c.h.Lists)) {
		return nil
	}
	return c.h.Lists[o.Out]
}

// appendWrites appends the writes of values, without those from nowhere.
func (c *causes) appendWrites(all []int, l history.List) []int {
	all = slices.Grow(all, len(l))
	for _, v := range l {
		if w, ok := c.by[v]; ok {
			all = append(all, w)
		}
	}
	return all
}

// accounted returns the writes that a set of values accounts for, together with the
// deletes that were called no later than a time. The result is valid until the next call.
func (c *causes) accounted(seen history.List, until int64) []bool {
	done := append(c.done[:0], make([]bool, c.Len())...)
	open := c.appendWrites(c.open, seen)
	for _, i := range c.deletes {
		if c.At(i).Call <= until {
			open = append(open, c.over[i]...)
		}
	}
	for len(open) > 0 {
		w := open[len(open)-1]
		open = open[:len(open)-1]
		if !done[w] {
			done[w] = true
			open = append(open, c.over[w]...)
		}
	}
	c.done, c.open = done, open
	return done
}

// siblings judges NoLostWrites: an acknowledged write is lost if all values
// that are found in the end do not account for it.
func (d *durability) siblings(k view.KeyView, l *keyLoss) {
	c := causesOf(d.h, k)
	if c.twice >= 0 {
		twice := twiceWritten(verdict.Result{}, c)
		l.proof, l.unfit = twice.Ops, twice.Reason
		return
	}
	final := slices.Compact(slices.Sorted(slices.Values(l.end.values())))
	there := c.accounted(final, history.Never)
	for i := range k.Len() {
		if c.acknowledged(i) && l.expect(1) && !there[i] {
			l.miss(k.Index(i), func() string {
				return fmt.Sprintf("at the end the nodes have %s: neither that write nor one that replaced it", d.h.ListText(final, d.h.ValueText))
			})
		}
	}
}

func (c *causes) acknowledged(i int) bool {
	o := c.At(i)
	return o.Outcome == history.OK && (o.F == history.Write || o.F == history.Add)
}

func twiceWritten(res verdict.Result, c *causes) verdict.Result {
	res.Verdict, res.Key, res.Ops = verdict.Unknown, c.Key, []int{c.Index(c.twice)}
	res.Code, res.Reason = code.Unsuitable, fmt.Sprintf("%s: %s repeats an earlier value, so the writes cannot be distinguished", view.KeyText(c.h, c.Key), view.Describe(c.h, c.Index(c.twice)))
	return res
}

// siblingsFresh judges FreshReads: what a read sees accounts for every write that
// was acknowledged before it began.
func siblingsFresh(in verdict.Input, selected func(*history.Op) bool) verdict.Result {
	h := in.History
	res, fit := view.Answer(verdict.FreshReads, h)
	if !fit {
		return res
	}
	why := ""
	for _, k := range view.ByKey(h.Ops) {
		c := causesOf(h, k)
		if c.twice >= 0 {
			return twiceWritten(res, c)
		}
		for i, n := 0, k.Len(); i < n; i++ {
			read := c.At(i)
			if read.F != history.ReadAll || read.Outcome != history.OK || !selected(read) {
				continue
			}
			res.Checked++
			seen := c.accounted(c.listOf(i), read.Return)
			for w := range i {
				if seen[w] || !c.acknowledged(w) || c.At(w).Return >= read.Call {
					continue
				}
				if res.Violations++; res.Violations == 1 {
					res.Key, res.Ops = k.Key, view.Sorted(k.Index(w), k.Index(i))
					why = fmt.Sprintf("%s saw neither the value of %s, which had completed %s earlier, nor a write that replaced it", view.Describe(h, k.Index(i)), view.Describe(h, k.Index(w)), view.Span(h.RecordedTime(read.Call)-h.RecordedTime(c.At(w).Return)))
				}
				break
			}
		}
	}
	switch {
	case res.Checked == 0:
		res.Code, res.Reason = code.NoEvidence, "the history has no ok reads"
	case res.Violations == 0:
		res.Verdict = verdict.Held
		res.Reason = fmt.Sprintf("%s saw every completed write, or one that replaced it", textfmt.Plural(res.Checked, "read"))
	default:
		res.Verdict, res.Code = verdict.Broken, code.StaleRead
		res.Reason = fmt.Sprintf("%s of %s broken, first on %s: %s", textfmt.Count(res.Violations), textfmt.Plural(res.Checked, "read"), view.KeyText(h, res.Key), why)
	}
	return res
}
