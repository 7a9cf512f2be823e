package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/eventual"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Order defines when one write of a key is older than another.
type Order string

const (
	// RealTime means that a write is older than the writes that it precedes. It is the default.
	RealTime Order = "real-time"
	// SessionOrder means that the initial value is older than all writes, and an acknowledged write is
	// older than the later writes of its session. It is all that sequential consistency implies.
	SessionOrder Order = "session"
)

// SessionOptions configure the checkers of session guarantees.
type SessionOptions struct {
	verdict.Options
	Order Order
}

// older reports whether all of some sources are older than the write at a place.
func (o Order) older(r *register, from sources, than int32) bool {
	if than == none {
		return false
	}
	if o != SessionOrder {
		return from.newest().end < r.op(than).Call
	}
	for _, w := range slices.Backward(from) {
		earlierInSession := w.place < than && r.session(w.place) == r.session(than) && w.end != history.Never
		if !w.initial() && !earlierInSession {
			return false
		}
	}
	return true
}

// ReadYourWritesWith checks read-your-writes: every read has a source that is not older than any earlier
// acknowledged write of its session to the key. It takes O(n) after the index.
func ReadYourWritesWith(opts SessionOptions) verdict.Checker {
	return sessionChecker(verdict.ReadYourWrites, opts, func(index *registerIndex, _ verdict.Budget) verdict.Result {
		return together(index.h, verdict.ReadYourWrites, index.tally(opts.Order.readYourWrites), "read",
			"each returned its session's last write or a newer one", "no session read a key that it had written")
	})
}

func (o Order) readYourWrites(r *register) (t tally) {
	lastWrite := slices.Repeat([]int32{none}, r.sessions)
	for i := range r.places() {
		from, own := r.observed(i), lastWrite[r.session(i)]
		if r.acknowledged(i) {
			lastWrite[r.session(i)] = i
		}
		if len(from) == 0 || own == none {
			continue
		}
		t.checked++
		if !o.older(r, from, own) {
			continue
		}
		t.add(r.Key, func() (code.Code, []int, string) {
			old := from.newest().place
			why := fmt.Sprintf("%s saw %s, older than its own %s", r.describe(i), r.describe(old), r.describe(own))
			return code.MissedOwnWrite, r.proof(i, own, old), why
		})
	}
	return t
}

// sessionChecker returns the checker of a guarantee that applies to registers, collections and counters.
func sessionChecker(
	c verdict.Claim, opts SessionOptions, check func(*registerIndex, verdict.Budget) verdict.Result,
) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		if OfCounters(in.History, opts.Options) {
			return sessionsOfCounters(in.History, c, opts.Options)
		}
		if view.SeveralValues(in.History) && sessionsOverlap(in.History) == "" {
			return checkListings(in, c, opts.Options, "none missing what its session knew", siblingSessionRules[c])
		}
		if growing(in.History) {
			return sessionsOfCollections(in.History, c, opts.Options)
		}
		if why := unfitForSessions(in.History); why != "" {
			return view.Unsuitable(c, why)
		}
		return check(registersOf(in, opts.Options), b)
	}
}

func sessionsOfCounters(h *history.History, c verdict.Claim, opts verdict.Options) verdict.Result {
	if why := view.Malformed(h); why != "" {
		return view.Unsuitable(c, why)
	}
	if why := sessionsOverlap(h); why != "" {
		return view.Unsuitable(c, why)
	}
	return eventual.CheckSessions(h, c, opts)
}

var siblingSessionRules = map[verdict.Claim]listingRule{
	verdict.MonotonicReads: includesEarlierReads,
	verdict.ReadYourWrites: includesWrites(code.MissedOwnWrite, func(write, read *history.Op) bool {
		return write.Process == read.Process
	}),
}

func unfitForSessions(h *history.History) string {
	if why := unfitForRegisters(h); why != "" {
		return why
	}
	return sessionsOverlap(h)
}

// sessionsOverlap names two overlapping operations of one process, or returns "" if there are none.
func sessionsOverlap(h *history.History) string {
	type last struct {
		end int64
		op  int
	}
	number := view.SessionNumbers(h)
	ends := slices.Repeat([]last{{end: view.Beginning}}, number.N)
	for i := range h.Ops {
		o := &h.Ops[i]
		p := &ends[number.Of(o.Process)]
		if o.Call < p.end && h.RecordedTime(o.Call) < h.RecordedTime(p.end) {
			return fmt.Sprintf("operations %s and %s belong to one client and overlap, "+
				"so its session order is undefined", textfmt.Count(p.op), textfmt.Count(i))
		}
		end := o.Return
		if end == history.Never {
			end = o.Call
		}
		*p = last{end: max(p.end, end), op: i}
	}
	return ""
}
