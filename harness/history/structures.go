package history

import "fmt"

// Inserts reports whether the function puts Op.Arg into a container: a queue, a stack, a
// priority queue or a multiset.
func (f F) Inserts() bool { return f == Enqueue || f == Push }

// Removes reports whether the function takes Op.Out out of a container.
func (f F) Removes() bool { return f == Dequeue || f == Pop }

// HasRemoves reports whether the history has a [Remove], so that it is one of sets that may shrink.
// The history may be nil.
func (h *History) HasRemoves() bool {
	if h == nil {
		return false
	}
	for i := range h.Ops {
		if h.Ops[i].F == Remove {
			return true
		}
	}
	return false
}

// ReturnsList reports whether Op.Out is an index into History.Lists.
func (f F) ReturnsList() bool { return f == ReadAll || f == Poll }

// Records is the answer to a [Poll]: offset, value, offset, value, …
type Records List

// Len returns the number of records.
func (r Records) Len() int { return (len(r) + 1) / 2 }

// At returns the i-th record. An offset without a value has [Garbage].
func (r Records) At(i int) (offset, value Value) {
	if 2*i+1 == len(r) {
		return r[2*i], Garbage
	}
	return r[2*i], r[2*i+1]
}

// Polled returns the records that a [Poll] saw, and whether it says that the log had
// no more: it does if it returned fewer than it asked for.
func (h *History) Polled(o *Op) (r Records, end bool) {
	if o.Out >= 0 && int64(o.Out) < int64(len(h.Lists)) {
		r = Records(h.Lists[o.Out])
	}
	return r, Value(r.Len()) < o.Limit()
}

// validArguments validates the arguments of an operation on a container, a log or a max-register, or of a remove.
func (h *History) validArguments(o *Op) error {
	switch {
	case o.F == Raise && len(h.Texts) > 0:
		return fmt.Errorf("a %v needs numeric values, but the history has text values", o.F)
	case o.F == Poll && (o.Arg < 0 || o.Arg2 < finalPoll-largestLimit):
		return fmt.Errorf("polls %v records from offset %v; neither may be negative", o.Arg2, o.Arg)
	case o.F == Poll:
		return nil
	case o.Arg == Nil && o.F != Send: // a record may have no value
		return fmt.Errorf("%v of nil: a value is required", o.F)
	}
	return h.validValue(o.Arg)
}
