package eventual

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// addition is an add that did not fail.
type addition struct {
	op    int
	delta int64
}

// counter is the operations of one key. Reads are those that returned a value.
type counter struct {
	h        *history.History
	opts     verdict.Options
	deadline time.Time
	key      int32
	adds     []addition // by call
	reads    []int      // by call
	unit     int64      // divides every addition
}

// outcome is what was found on all keys.
type outcome struct {
	res         verdict.Result
	final       int    // final reads that include every acknowledged addition
	unknown     string // the first reason why the claim cannot hold
	unknownCode code.Code
}

// CheckCounters returns the checker of [verdict.EventuallyCounted]. The claim holds only if every
// counter with an acknowledged addition has a final read after all of them.
func CheckCounters(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		h := in.History
		res, fit := view.Answer(verdict.EventuallyCounted, h)
		if !fit {
			return res
		}
		if err := Suits(h, opts); err != nil {
			res.Code, res.Reason = code.Unsuitable, err.Error()
			return res
		}
		var deadline time.Time
		if b.Time > 0 {
			deadline = time.Now().Add(b.Time)
		}
		out, end := outcome{res: res}, endingOf(in)
		for _, k := range view.ByKey(h.Ops) {
			c := &counter{h: h, opts: opts, deadline: deadline, key: k.Key}
			if !c.collect(k) {
				out.cannotHold(code.Unsuitable, "the sum of the additions to %s overflows", view.KeyText(h, k.Key))
				continue
			}

			if end == nil {
				c.checkFinalReads(&out)
			} else {
				c.checkEnding(end, &out)
			}
			c.checkLaggingReads(&out, end != nil)
		}
		return out.result()
	}
}

// Suits returns an error if a history is not one of the counters that the options name.
func Suits(h *history.History, opts verdict.Options) error {
	for i := range h.Ops {
		o := &h.Ops[i]
		if o.F == history.Read || o.F == history.ReadAll {
			continue
		}
		switch delta, ok := number(h, o.Arg); {
		case o.F != history.Add:
			return fmt.Errorf("wrong model: operation %d is a %s, but a counter has only add and read", i, o.F)
		case !ok:
			return fmt.Errorf("wrong model: operation %d adds %s, which is not an integer", i, optext.Value(h, o.Arg))
		case delta < 0 && o.Outcome != history.Fail && opts.Model == verdict.ModelGCounter:
			return fmt.Errorf("wrong model: operation %d adds %d, but a %s only grows; use --model %s", i, delta, opts.Model, verdict.ModelPNCounter)
		}
	}
	return nil
}

// number returns the whole number that a value is. One read of garbage makes texts of all values.
func number(h *history.History, v history.Value) (int64, bool) {
	if len(h.Texts) == 0 {
		return int64(v), v != history.Nil && v != history.Garbage
	}
	n, err := strconv.ParseInt(optext.Text(h, v), 10, 64)
	return n, err == nil
}

// collect reports false if sums of the additions could overflow.
func (c *counter) collect(k view.KeyView) bool {
	initial := c.initial()
	if initial < -maxTotal || initial > maxTotal {
		return false
	}
	total := int64(0)
	for i := range k.Len() {
		o := k.At(i)
		if o.F != history.Add {
			if _, saw := models.CountOf(o, c.opts); saw {
				c.reads = append(c.reads, k.Index(i))
			}
		} else if delta, _ := number(c.h, o.Arg); o.Outcome != history.Fail {
			if delta > maxTotal-total || delta < total-maxTotal {
				return false
			}
			total += max(delta, -delta)
			c.adds, c.unit = append(c.adds, addition{k.Index(i), delta}), models.GCD(c.unit, delta)
		}
	}
	return true
}

func (c *counter) initial() int64 {
	if c.opts.Begins() == history.Nil {
		return 0
	}
	n, _ := number(c.h, c.opts.Begins())
	return n
}

// explains answers whether a read saw base and some of the additions.
func (c *counter) explains(read int, base int64, sums *subsetSums) Answer {
	o := &c.h.Ops[read]
	if o.Out == history.Nil {
		return sums.has(base, 0)
	}
	if n, ok := number(c.h, o.Out); ok && o.F == history.Read {
		return sums.has(base, n)
	}
	return Impossible
}

// checkLaggingReads checks the reads that are not final, and with all also those that are marked as final.
func (c *counter) checkLaggingReads(out *outcome, all bool) {
	reads := slices.DeleteFunc(slices.Clone(c.reads), func(read int) bool { return !all && c.h.Ops[read].Final() })
	slices.SortStableFunc(reads, func(a, b int) int { return cmp.Compare(c.h.Ops[a].Return, c.h.Ops[b].Return) })
	sums, invoked := newSubsetSums(c.unit, c.deadline), 0
	for _, read := range reads {
		for ; invoked < len(c.adds) && c.h.Ops[c.adds[invoked].op].Call <= c.h.Ops[read].Return; invoked++ {
			sums.add(c.adds[invoked].delta)
		}
		out.count(c, read, c.explains(read, c.initial(), sums), func() string {
			if invoked == 0 {
				return fmt.Sprintf("the counter starts at %d, and nothing had been added", c.initial())
			}
			return fmt.Sprintf("no subset of the %s invoked by then sums to that value (minimum %d, maximum %d)",
				textfmt.Plural(invoked, "addition"), c.initial()+sums.least, c.initial()+sums.most)
		})
	}
}

// settled is what a final read has to include, and what it may.
type settled struct {
	sum                int64 // of the initial value and the required additions
	required, optional int
	sums               *subsetSums // of the optional additions
}

func (c *counter) settledAt(read *history.Op) settled {
	s := settled{sum: c.initial(), sums: newSubsetSums(c.unit, c.deadline)}
	for _, add := range c.adds {
		if o := &c.h.Ops[add.op]; o.End() < read.Call {
			s.sum, s.required = s.sum+add.delta, s.required+1
		} else if o.Call <= read.Return {
			s.sums.add(add.delta)
			s.optional++
		}
	}
	return s
}

func (s *settled) String() string {
	text := fmt.Sprintf("the %s acknowledged before this final read sum to %d", textfmt.Plural(s.required, "addition"), s.sum)
	if s.optional > 0 {
		text += fmt.Sprintf(", and no subset of the %s that may have taken effect (%+d to %+d in total) explains the difference",
			textfmt.Plural(s.optional, "other"), s.sums.least, s.sums.most)
	}
	return text
}

// checkFinalReads checks the reads that are marked as final. If none of them follows all
// additions, the last reads of the processes can show that the counter converged, but never that
// it did not.
func (c *counter) checkFinalReads(out *outcome) {
	// The last acknowledgement of a change, and the last event of any addition.
	acknowledged, quiet := int64(view.Beginning), int64(view.Beginning)
	for _, add := range c.adds {
		o := &c.h.Ops[add.op]
		if quiet = max(quiet, o.Call); o.Outcome != history.OK {
			continue
		}
		if quiet = max(quiet, o.Return); add.delta != 0 {
			acknowledged = max(acknowledged, o.Return)
		}
	}
	var atEnd settled // the same for all reads that follow every addition
	settledAt := func(read *history.Op) settled {
		if read.Call <= quiet {
			return c.settledAt(read)
		}
		if atEnd.sums == nil {
			atEnd = c.settledAt(read)
		}
		return atEnd
	}
	final, last := 0, make(map[int32]int)
	for _, read := range c.reads {
		o := &c.h.Ops[read]
		if o.Call > acknowledged {
			last[o.Process] = read
		}
		if o.Final() {
			s := settledAt(o)
			out.count(c, read, c.explains(read, s.sum, s.sums), s.String)
			if o.Call > acknowledged {
				final++
			}
		}
	}
	switch {
	case acknowledged == view.Beginning:
		return
	case len(last) == 0:
		out.cannotHold(code.NoEvidence, "no read of %s began after its last acknowledged addition, so a lost addition would go undetected", view.KeyText(c.h, c.key))
	case final == 0:
		for _, read := range slices.Sorted(maps.Values(last)) {
			if s := settledAt(&c.h.Ops[read]); c.explains(read, s.sum, s.sums) != Possible {
				out.cannotHold(code.NoEvidence, "%s is its last read of %s, and the acknowledged additions sum to %d; the read may be lagging, because it is not marked :final? true",
					view.Describe(c.h, read), view.KeyText(c.h, c.key), s.sum)
			}
		}
		final = len(last)
	}
	out.final += final
}

func (out *outcome) cannotHold(c code.Code, format string, args ...any) {
	if out.unknown == "" {
		out.unknownCode, out.unknown = c, fmt.Sprintf(format, args...)
	}
}

// count records the answer for a read. why explains a violation.
func (out *outcome) count(c *counter, read int, a Answer, why func() string) {
	res := &out.res
	res.Checked++
	switch a {
	case Undecided:
		out.cannotHold(code.Budget, "the additions have too many distinct sums to decide %s; use smaller additions or allow more time", view.Describe(c.h, read))
	case Impossible:
		if res.Violations++; res.Violations == 1 {
			res.Key, res.Ops, res.Rule = c.key, []int{read}, why()
			res.Code, res.Reason = code.WrongCount, fmt.Sprintf("first on %s: %s, but %s", view.KeyText(c.h, c.key), view.Describe(c.h, read), res.Rule)
		}
	}
}

func (out *outcome) result() verdict.Result {
	res := out.res
	switch {
	case res.Violations > 0:
		res.Verdict = verdict.Broken
		res.Reason = fmt.Sprintf("%s of %s broken, %s", textfmt.Count(res.Violations), textfmt.Plural(res.Checked, "read"), res.Reason)
	case out.unknown != "":
		res.Code, res.Reason = out.unknownCode, out.unknown
	case out.final == 0:
		res.Code, res.Reason = code.NoEvidence, "no acknowledged addition changed a counter"
	default:
		res.Verdict = verdict.Held
		res.Reason = fmt.Sprintf("%s, each a sum of additions; %s with every acknowledged addition", textfmt.Plural(res.Checked, "read"), textfmt.Plural(out.final, "final read"))
	}
	return res
}

// Evidence returns the read of a violation and the additions that it is judged by.
func Evidence(h *history.History, ops []int) []int {
	all := slices.Clone(ops)
	for _, read := range ops {
		for i := range h.Ops {
			if o := &h.Ops[i]; o.F == history.Add && o.Key == h.Ops[read].Key && o.Outcome != history.Fail && o.Call <= h.Ops[read].Return {
				all = append(all, i)
			}
		}
	}
	return view.Sorted(all...)
}
