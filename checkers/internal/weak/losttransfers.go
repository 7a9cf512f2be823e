package weak

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/eventual"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// bank: transfers are lost if no state has the balances that the acknowledged ones produce, together
// with some of unknown outcome.
func (d *durability) bank(k view.KeyView, l *keyLoss) {
	done, open := opsOf(k, history.OK, history.Transfer), opsOf(k, history.Info, history.Transfer)
	mayOverwrite := d.opts.LostUpdates && len(done)+len(open) > 1
	if mayOverwrite || !l.expect(len(done)) {
		return
	}
	initial := d.initialBalances(k)
	want := slices.Clone(initial)
	for _, op := range slices.Concat(done, open) {
		from, to := d.h.Ops[op].Accounts()
		if from < 0 || max(from, to) >= len(want) {
			l.unfit = "the initial balances of the accounts are not known: begin with a read of all accounts"
			return
		}
	}
	for _, op := range done {
		transferOf(&d.h.Ops[op]).apply(want, 1)
	}
	transfers := make([]transfer, len(open))
	for i, op := range open {
		transfers[i] = transferOf(&d.h.Ops[op])
	}
	undecided := ""
	for _, r := range l.end.states {
		found := r.Values
		if !r.Present {
			found = initial
		}
		if d.opts.Balances == nil {
			found = padded(found, len(want))
		}
		switch reaches(want, transfers, found) {
		case eventual.Possible:
			l.lacking = ""
			return
		case eventual.Undecided:
			undecided = "the transfers of unknown outcome have too many combinations"
		case eventual.Impossible:
			if r.Present && !d.byAccount && mayBeSorted(want, transfers, found) {
				l.lacking = "the final balances are wrong, unless an early version of assay stored them sorted"
			}
		}
	}
	if undecided != "" || l.lacking != "" {
		l.undecided = undecided
		return
	}
	l.end.conclusive = l.end.conclusive && (d.fresh || !l.end.differ)
	why := fmt.Sprintf("the final balances are %s, but the acknowledged transfers produce %s",
		d.h.ListText(l.end.states[0].Values, history.Value.String), d.h.ListText(want, history.Value.String))
	if len(open) > 0 {
		why += fmt.Sprintf("; %s of unknown outcome cannot explain that", textfmt.Plural(len(open), "transfer"))
	}
	l.missSome(1, done, "transfer", why)
}

// initialBalances returns the configured balances, or else those of the last read before any transfer, or nil.
func (d *durability) initialBalances(k view.KeyView) (initial history.List) {
	if d.opts.Balances != nil {
		return d.opts.Balances
	}

	firstTransfer := history.Never
	accounts := 0
	for i := k.Len() - 1; i >= 0; i-- {
		o := k.At(i)
		if o.F == history.Transfer && o.Outcome != history.Fail {
			firstTransfer = o.Call
			initial = nil
		}
		if o.F != history.ReadAll || o.Outcome != history.OK {
			continue
		}

		balances := view.Accesses(d.h, o)[0].List
		accounts = max(accounts, len(balances))
		if len(initial) == 0 && o.Return < firstTransfer && models.InvalidBalance(balances, true) < 0 {
			initial = balances
		}
	}
	if len(initial) == 0 {
		return nil
	}
	return padded(initial, accounts)
}

// padded returns the balances of at least n accounts. An omitted account has the balance 0.
func padded(balances history.List, n int) history.List {
	return slices.Concat(balances, make(history.List, max(0, n-len(balances))))
}

// MayTransfer reports whether some of the transfers may lead from one list of balances to another.
func MayTransfer(from, to history.List, ops []*history.Op) bool {
	const mostAccounts = 1 << 16 // bounds the memory of the search
	accounts := max(len(from), len(to))
	var open []transfer
	for _, o := range ops {
		t := transferOf(o)
		if t.from < 0 || t.to > mostAccounts {
			return true
		}
		accounts = max(accounts, t.to+1)
		open = append(open, t)
	}
	return reaches(padded(from, accounts), open, padded(to, accounts)) != eventual.Impossible
}

// A transfer moves an amount, which may be negative, to an account whose number is not lower.
type transfer struct {
	from, to int
	amount   history.Value
}

func transferOf(o *history.Op) transfer {
	from, to := o.Accounts()
	if from > to {
		return transfer{to, from, -o.Arg2}
	}
	return transfer{from, to, o.Arg2}
}

// apply changes the balances. The sign -1 undoes that.
func (t transfer) apply(balances history.List, sign history.Value) {
	balances[t.from] -= sign * t.amount
	balances[t.to] += sign * t.amount
}

// mayBeSorted reports whether found may be the sorted result of applying some transfers to the balances.
func mayBeSorted(balances history.List, open []transfer, found history.List) bool {
	const mostTried = 16
	switch {
	case !slices.IsSorted(found) || !sameMoney(balances, found):
		return false
	case len(open) == 0:
		return slices.Equal(slices.Sorted(slices.Values(balances)), found)
	case len(open) > mostTried:
		return found[0] != found[len(found)-1]
	}
	after := slices.Clone(balances)
	open[0].apply(after, 1)
	return mayBeSorted(balances, open[1:], found) || mayBeSorted(after, open[1:], found)
}

func sameMoney(balances, found history.List) bool {
	numeric := models.InvalidBalance(found, true) < 0
	return numeric && len(found) == len(balances) && models.SumOf(found) == models.SumOf(balances)
}

// mostDeadEnds bounds a transferSearch. It suffices for any 17 transfers, and usually for hundreds.
const mostDeadEnds = 1 << 18

// transferSearch is a depth-first search for transfers that bring the excess of every account to 0.
type transferSearch struct {
	excess     history.List
	gain, loss history.List // by account: the most that the remaining transfers can add and subtract
	deadEnds   map[string]bool
}

// reaches answers whether some of the open transfers lead from the balances to those found.
func reaches(balances history.List, open []transfer, found history.List) eventual.Answer {
	if !sameMoney(balances, found) {
		return eventual.Impossible
	}
	n := len(balances)
	s := transferSearch{slices.Clone(balances), make(history.List, n), make(history.List, n), map[string]bool{}}
	for account, balance := range found {
		s.excess[account] -= balance
	}
	for _, t := range open {
		s.widen(t, 1)
	}
	// In this order the accounts are completed one by one, so a wrong choice fails early.
	slices.SortStableFunc(open, func(a, b transfer) int { return a.from - b.from })
	return s.search(open)
}

// widen adds a transfer to the remaining ones. The sign -1 removes it.
func (s *transferSearch) widen(t transfer, sign history.Value) {
	if t.amount < 0 {
		t = transfer{t.to, t.from, -t.amount}
	}
	s.loss[t.from] += sign * t.amount
	s.gain[t.to] += sign * t.amount
}

func (s *transferSearch) search(open []transfer) eventual.Answer {
	state := binary.AppendVarint(nil, int64(len(open)))
	balanced := true
	for account, excess := range s.excess {
		if excess > s.loss[account] || -excess > s.gain[account] {
			return eventual.Impossible
		}
		balanced = balanced && excess == 0
		state = binary.AppendVarint(state, int64(excess))
	}
	switch {
	case balanced:
		return eventual.Possible
	case len(open) == 0 || s.deadEnds[string(state)]:
		return eventual.Impossible
	case len(s.deadEnds) >= mostDeadEnds:
		return eventual.Undecided
	}
	t := open[0]
	choices := [2]history.Value{0, 1}
	if (s.pressure(t.from) > s.pressure(t.to)) == (t.amount > 0) {
		choices = [2]history.Value{1, 0}
	}
	s.widen(t, -1)
	for _, times := range choices {
		t.apply(s.excess, times)
		answer := s.search(open[1:])
		if answer != eventual.Impossible {
			return answer
		}
		t.apply(s.excess, -times)
	}
	s.widen(t, 1)
	s.deadEnds[string(state)] = true
	return eventual.Impossible
}

// pressure is 1 for an account that must lose all that it can, and 0 for one that must gain all that it can.
func (s *transferSearch) pressure(account int) float64 {
	return float64(s.excess[account]+s.gain[account]) / float64(max(1, s.loss[account]+s.gain[account]))
}
