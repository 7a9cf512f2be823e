package history

import "fmt"

// A batch is one operation of another tool that stands for several of ours: a transaction of a
// Kafka client, or the drain of a queue. Its parts are sends, polls or dequeues. They are
// adjacent in History.Ops and share Process, Call and Return, which is the one exception to the
// rule that a process has one operation in flight.
//
// A part of a Kafka transaction keeps what the client learned, whatever the outcome: a poll that
// is not OK may have records, and a send of unknown outcome may have an offset. A send that
// completed without an offset is of unknown outcome, and its Out is [Absent].

// Part returns the position of an operation in its batch, from 1, or 0 if it belongs to none.
func (o *Op) Part() int {
	if o.Arg2 >= 0 || o.Arg2 < -maxParts || o.F != Send && o.F != Poll && o.F != Dequeue {
		return 0
	}
	return int(-o.Arg2)
}

const maxParts = 1<<31 - 1

// SetPart makes a send, a poll or a dequeue the n-th part of a batch, counted from 1. The
// position is stored in Arg2, so such a poll has no limit.
func (o *Op) SetPart(n int) { o.Arg2 = -Value(n) }

// ContinuesBatch reports whether operation i belongs to the same batch as the one before it.
func (h *History) ContinuesBatch(i int) bool {
	if i == 0 || h.Ops[i].Part() < 2 {
		return false
	}
	o, before := &h.Ops[i], &h.Ops[i-1]
	return before.Part() > 0 && before.Part() < o.Part() &&
		before.Process == o.Process && before.Call == o.Call && before.Return == o.Return
}

// Batch returns operation i and the parts of its batch that follow it.
func (h *History) Batch(i int) []Op {
	end := i + 1
	for end < len(h.Ops) && h.ContinuesBatch(end) {
		end++
	}
	return h.Ops[i:end]
}

// FoundEmpty reports whether a removal found its container empty. Some clients record that as a
// failure, whose Out is then [Absent].
func (o *Op) FoundEmpty() bool {
	return o.F.Removes() && (o.Outcome == OK && o.Out == Nil || o.Outcome == Fail && o.Out == Absent)
}

// finalPoll is the Arg2 of a final poll without a limit. A limit is subtracted from it.
const (
	finalPoll    = -maxParts - 1
	largestLimit = 1 << 62
)

// Final reports whether a read, a poll or a transaction is a final one: the test waited for the system to converge
// before it.
func (o *Op) Final() bool {
	if o.F == Poll {
		return o.Arg2 <= finalPoll
	}
	return o.Arg2 == 1 && (o.F == Read || o.F == ReadAll || o.F == Transact)
}

// SetFinal marks a read as final. The mark is stored in Arg2, so a poll must already have its limit.
func (o *Op) SetFinal() {
	if o.F == Poll {
		o.Arg2 = finalPoll - min(o.Limit(), largestLimit)
		return
	}
	o.Arg2 = 1
}

// Limit returns how many records a [Poll] asks for, or 0 if it accepts any number.
func (o *Op) Limit() Value {
	if o.Arg2 <= finalPoll {
		return finalPoll - o.Arg2
	}
	return max(0, o.Arg2)
}

// keepsOut reports whether an operation that is not OK can have an output nevertheless.
func (o *Op) keepsOut() bool {
	return o.FoundEmpty() || o.Part() > 0 && (o.F == Poll || o.F == Send && o.Outcome == Info)
}

// validStoredList validates a list before it is known which operation saw it. The even positions
// of a poll's list hold offsets, so they are left to validOutput.
func (h *History) validStoredList(l List) error {
	if len(l)%2 == 1 {
		return h.validList(l)
	}
	for i := 1; i < len(l) && len(h.Texts) > 0; i += 2 {
		if err := h.validValue(l[i]); err != nil {
			return err
		}
	}
	return nil
}

// validOutput validates the Out of an operation that has one and is no transaction.
func (h *History) validOutput(o *Op) error {
	switch {
	case o.F == Send || o.FoundEmpty():
		return nil // an offset or a mark, never a text
	case !o.F.ReturnsList():
		return h.validValue(o.Out)
	case o.Out < 0 || int64(o.Out) >= int64(len(h.Lists)):
		return fmt.Errorf("returns list %v, but there are %d", o.Out, len(h.Lists))
	case o.F == ReadAll:
		return h.validList(h.Lists[o.Out])
	}
	return nil
}
