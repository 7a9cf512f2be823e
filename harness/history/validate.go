package history

import (
	"errors"
	"fmt"
	"slices"
)

// maxText bounds one name or text, so that an event always fits a chunk.
const maxText = 1 << 28 // bytes

// Validate returns an error if a history violates the invariants that its readers rely on: calls ascend, indexes are in
// range, no operation returns before its call, and outputs match outcomes. Histories from a [Recorder], [Decode] or
// package exchange are valid.
func (h *History) Validate() error {
	for _, table := range [][]string{h.Keys, h.Texts, h.Errors, h.Nodes, h.Accounts} {
		for _, s := range table {
			if len(s) > maxText {
				return fmt.Errorf("a name or text of %d bytes; the limit is %d", len(s), maxText)
			}
		}
	}
	if len(h.Errors) > 0 && h.Errors[0] != "" {
		return fmt.Errorf("error 0 is %q; it must be empty, because it stands for no error", h.Errors[0])
	}
	for i, t := range h.Txns {
		if err := h.validTxn(t); err != nil {
			return fmt.Errorf("transaction %d: %w", i, err)
		}
	}
	for i, l := range h.Lists {
		if err := h.validStoredList(l); err != nil {
			return fmt.Errorf("list %d: %w", i, err)
		}
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		err := h.validInvoke(o)
		if err == nil && o.completed() {
			err = h.validComplete(o)
		}
		if err == nil && i > 0 && h.Ops[i-1].Call > o.Call {
			err = errors.New("called before the preceding operation")
		}
		if err != nil {
			return fmt.Errorf("operation %d: %w", i, err)
		}
	}
	for i := range h.Faults {
		if i > 0 && h.Faults[i-1].Start > h.Faults[i].Start {
			return fmt.Errorf("fault %d starts before the preceding fault", i)
		}
	}
	for i := range h.Phases {
		p := &h.Phases[i]
		if p.Start > p.End {
			return fmt.Errorf("phase %q ends before it starts", p.Name)
		}
		if i > 0 && h.Phases[i-1].End != p.Start {
			return fmt.Errorf("phase %q does not start where phase %q ends", p.Name, h.Phases[i-1].Name)
		}
	}
	return nil
}

// validInvoke validates the fields that an invocation sets.
func (h *History) validInvoke(o *Op) error {
	if o.Key < 0 || int(o.Key) >= len(h.Keys) {
		return fmt.Errorf("key %d, but there are %d keys", o.Key, len(h.Keys))
	}
	if o.Call < 0 || o.Call == Never {
		return fmt.Errorf("called at %d ns, which is out of range", o.Call)
	}
	switch o.F {
	case Read, ReadAll, Delete, Acquire, Release, Dequeue, Pop, Generate:
	case Enqueue, Push, Send, Poll, Raise, Remove:
		return h.validArguments(o)
	case Update, Query:
		return h.validOpen(o.Arg, o.Arg2)
	case Write, Add:
		return h.validValue(o.Arg)
	case Transfer:
		from, to := o.Accounts()
		if o.Arg < 0 || from > MaxAccount {
			return fmt.Errorf("transfers between accounts %d and %d; use two accounts from 0 to %d", from, to, MaxAccount)
		}
		if len(h.Texts) > 0 || o.Arg2 <= 0 {
			return fmt.Errorf("transfers %v; the amount must be positive", o.Arg2)
		}
	case CAS:
		if err := h.validValue(o.Arg); err != nil {
			return err
		}
		return h.validValue(o.Arg2)
	case Append:
		if o.Arg < 0 || int64(o.Arg) >= int64(len(h.Texts)) {
			return fmt.Errorf("appends text %v, but there are %d texts", o.Arg, len(h.Texts))
		}
	case Transact:
		if o.Arg < 0 || int64(o.Arg) >= int64(h.txnCount()) {
			return fmt.Errorf("refers to transaction %v, but there are %d", o.Arg, h.txnCount())
		}
	default:
		return fmt.Errorf("unknown function %v", o.F)
	}
	return nil
}

// validComplete validates the fields that a completion sets.
func (h *History) validComplete(o *Op) error {
	switch {
	case o.Outcome > Fail:
		return fmt.Errorf("unknown outcome %d", o.Outcome)
	case o.Return < o.Call:
		return fmt.Errorf("called at %d ns, but returned earlier, at %d ns", o.Call, o.Return)
	case o.Return == Never && o.Outcome != Info:
		return fmt.Errorf("%v, but it never returned", o.Outcome)
	case int(o.Err) >= max(1, len(h.Errors)):
		return fmt.Errorf("error %d, but there are %d", o.Err, len(h.Errors))
	case o.Out == Nil && o.F == Transact && o.Outcome == OK:
		return errors.New("ok, but what the transaction read is unknown")
	case o.Out == Nil && (o.F == Send || o.F == Generate) && o.Outcome == OK:
		return fmt.Errorf("ok, but the output of the %v is unknown", o.F)
	case o.F.Open() && o.Outcome == OK:
		return h.validOpen(o.Out)
	case o.Out == Nil, o.marked():
		return nil
	case !hasOut(o.F, o.Outcome) && !o.keepsOut():
		return fmt.Errorf("%v: a %v has no output", o.Outcome, o.F)
	case o.F != Transact:
		return h.validOutput(o)
	case o.Out < 0 || int64(o.Out) >= int64(h.txnCount()):
		return fmt.Errorf("returns transaction %v, but there are %d", o.Out, h.txnCount())
	}
	return nil
}

// hasOut reports whether an operation with this outcome can have an output.
func hasOut(f F, outcome Outcome) bool {
	switch f {
	case Read, ReadAll, Dequeue, Pop, Send, Poll, Generate, Transact, Update, Query:
		return outcome == OK
	case CAS:
		return outcome == Fail
	}
	return false
}

// validValue validates a value of a read, a write or a compare-and-set. Where a history has texts, these values are
// texts.
func (h *History) validValue(v Value) error {
	if v != Nil && len(h.Texts) > 0 && (v < 0 || int64(v) >= int64(len(h.Texts))) {
		return fmt.Errorf("text %v, but there are %d texts", v, len(h.Texts))
	}
	return nil
}

// numeric reports whether the operation holds a value that is a number, in a history
// that has no texts so far. No text may follow, or the number would become one.
func (h *History) numeric(o *Op) bool {
	if len(h.Texts) > 0 {
		return false
	}
	switch o.F {
	case Write, Add, Remove, CAS, Transfer, Enqueue, Push, Send, Poll, Raise:
		return true
	case Read, Dequeue, Pop, Generate:
		return o.Out != Nil
	}
	return false
}

func (l List) numeric() bool {
	return slices.ContainsFunc(l, func(v Value) bool { return v != Nil })
}

func (h *History) validList(l List) error {
	if len(h.Texts) == 0 {
		return nil // every number is valid
	}
	for _, v := range l {
		if err := h.validValue(v); err != nil {
			return err
		}
	}
	return nil
}

var errMixed = errors.New("a text value in a history of numbers; a history has only one kind of value")
