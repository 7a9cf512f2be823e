package linear

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// What every linearizable counter and bank keeps, whatever is unknown: no read sees
// less than what had certainly been added when it was called, nor more than what may
// have been added when it had ended. An account is a counter that starts at its
// balance. If nobody knows that, every read says between which values it lies, and
// all have to agree. It needs no search: O(n log n) for each account.

// bounded is what the reads of a sum say about its beginning.
type bounded struct {
	low, high         history.Value
	lowFrom, highFrom int32 // places of the reads that say so; noOp: it is known
}

// see takes in a read of a value when between low and high had been added. It is
// false where that contradicts an earlier read.
func (b *bounded) see(value, low, high history.Value, read int32) bool {
	if least := value - high; least > b.low {
		b.low, b.lowFrom = least, read
	}
	if most := value - low; most < b.high {
		b.high, b.highFrom = most, read
	}
	return b.low <= b.high
}

// boundedCounter finds the reads of a counter that no order explains. Its answer is
// Broken, or Unknown.
func boundedCounter(h *history.History, v view.View, opts verdict.Options) Ruling {
	l := newLevels(h, v)
	s, why := SumsOf(h, view.KeyView{View: v})
	if why != "" {
		return NotApplicable("%s", why)
	}
	var reads []seenSum
	for i := range v.Len() {
		o := v.At(i)
		n, saw := models.CountOf(o, opts)
		if o.F != history.Read || !saw {
			continue
		}
		reads = append(reads, seenSum{o, int32(i), n})
		low, high := s.Bounds(o)
		if low, high = low+opts.CountsFrom(), high+opts.CountsFrom(); n < low || n > high {
			l.broken(code.WrongCount, OutOfBounds, []int32{int32(i)}, "%s, but the value must be %s", l.tell(int32(i)), view.Range(low, high))
		}
	}
	l.compared(&s, reads, remainder{rest: opts.CountsFrom(), read: NoOp}, "the counter")
	return l.orSearch("the counter has additions of different sizes")
}

// compared looks at the reads of one sum together.
func (l *levels) compared(s *Sums, reads []seenSum, begins remainder, what string) {
	if l.Verdict == verdict.Broken {
		return
	}
	if a, b, found := s.drift(reads); found {
		l.broken(code.WrongCount, OutOfBounds, []int32{a, b}, "%s after %s: the operations between them cannot change %s by that much", l.tell(b), l.tell(a), what)
		return
	}
	switch a, b, found := s.parity(reads, begins); {
	case found && a == NoOp:
		l.broken(code.WrongCount, OutOfBounds, []int32{b}, "%s: no subset of the earlier changes to %s produces that value", l.tell(b), what)
	case found:
		l.broken(code.WrongCount, OutOfBounds, []int32{a, b}, "%s and %s: no subset of the changes to %s produces the difference", l.tell(a), l.tell(b), what)
	}
}

// orSearch is the ruling where it is Broken; else the rest has to be searched.
func (l *levels) orSearch(why string) Ruling {
	if l.Verdict == verdict.Broken {
		return l.Ruling
	}
	return NotApplicable("%s", why)
}

// decideBank finds the reads of one bank that no order of transfers explains: a
// total that they do not leave as it is, or a balance that they cannot have made.
// Its answer is Broken, or Unknown: the rest has to be searched.
func decideBank(h *history.History, v view.View, opts verdict.Options) Ruling {
	l := newLevels(h, v)
	var reads []int32
	for i := range v.Len() {
		o := v.At(i)
		if o.F != history.ReadAll && o.F != history.Transfer {
			return NotApplicable("%s is neither a transfer nor a read-all", o.F)
		}
		_, ok, err := models.ListOf(h, o, opts)
		if err != nil {
			return NotApplicable("%v", err)
		}
		if ok && o.F == history.ReadAll {
			reads = append(reads, int32(i))
		}
	}
	l.invalidBalances(reads, opts)
	if l.Verdict != verdict.Broken && l.totals(reads, opts) {
		l.accounts(reads, opts)
	}
	return l.orSearch("each balance is possible in isolation")
}

// invalidBalances finds the balances that no transfer can produce.
func (l *levels) invalidBalances(reads []int32, opts verdict.Options) {
	for _, p := range reads {
		list, _, _ := models.ListOf(l.h, l.v.At(int(p)), opts)
		if account := models.InvalidBalance(list, opts.Overdraft); account >= 0 {
			anomaly, what := models.DescribeBalance(l.h, list, account)
			l.broken(anomaly, OutOfBounds, []int32{p}, "%s, in which %s", l.tell(p), what)
		}
	}
}

// totals compares what each read saw in all.
func (l *levels) totals(reads []int32, opts verdict.Options) bool {
	total, known := models.SumOf(opts.Balances), opts.Balances != nil
	first := NoOp
	for _, p := range reads {
		list, _, _ := models.ListOf(l.h, l.v.At(int(p)), opts)
		sum := models.SumOf(list)
		if !known {
			total, known, first = sum, true, p
		}
		switch {
		case sum == total:
		case first == NoOp:
			l.broken(code.WrongTotal, OtherTotal, []int32{p}, "%s, with a total of %s instead of %s", l.tell(p), sum, total)
		default:
			l.broken(code.WrongTotal, OtherTotal, []int32{first, p}, "%s, with a total of %s, and %s, with a total of %s", l.tell(first), total, l.tell(p), sum)
		}
	}
	return l.Verdict != verdict.Broken
}

// accounts looks at each account as at a counter.
func (l *levels) accounts(reads []int32, opts verdict.Options) {
	for account := 0; l.Verdict != verdict.Broken; account++ {
		s, begins := l.flows(account), bounded{low: -1 << 62, high: 1 << 62, lowFrom: NoOp, highFrom: NoOp}
		if account < len(opts.Balances) {
			begins.low, begins.high = opts.Balances[account], opts.Balances[account]
		}
		var seen []seenSum
		for _, p := range reads {
			o := l.v.At(int(p))
			list, _, _ := models.ListOf(l.h, o, opts)
			if account >= len(list) {
				continue
			}
			seen = append(seen, seenSum{o, p, list[account]})
			low, high := s.Bounds(o)
			if !begins.see(list[account], low, high, p) {
				l.outOfBounds(account, &begins, p)
				break
			}
		}
		if len(seen) == 0 {
			return
		}
		start := remainder{modulus: 1, read: NoOp} // anywhere
		if account < len(opts.Balances) {
			start = remainder{rest: opts.Balances[account], read: NoOp}
		}
		l.compared(&s, seen, start, fmt.Sprintf("account %d", account))
	}
}

func (l *levels) outOfBounds(account int, b *bounded, read int32) {
	other := b.lowFrom
	if other == read {
		other = b.highFrom
	}
	what := fmt.Sprintf("%s: no subset of the transfers produces the balance of account %d", l.tell(read), account)
	if other == NoOp || other == read {
		l.broken(code.WrongCount, OutOfBounds, []int32{read}, "%s", what)
		return
	}
	l.broken(code.WrongCount, OutOfBounds, []int32{other, read}, "%s of what %s", what, l.tell(other))
}

// flows are the sums that went to an account and from it.
func (l *levels) flows(account int) Sums {
	var s Sums
	for i := range l.v.Len() {
		o := l.v.At(i)
		if o.F != history.Transfer || o.Outcome == history.Fail {
			continue
		}
		from, to := o.Accounts()
		if from == to {
			continue
		}
		if from == account {
			s.add(o, -o.Arg2)
		}
		if to == account {
			s.add(o, o.Arg2)
		}
	}
	s.run()
	return s
}
