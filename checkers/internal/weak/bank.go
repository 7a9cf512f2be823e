package weak

import (
	"cmp"
	"fmt"
	"iter"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// BankOptions say what a bank must keep.
type BankOptions struct {
	// Total is what all accounts of a key hold together; 0 means the sum of the initial balances or,
	// if those are unknown, the sum that most reads of the key saw.
	Total history.Value
	// Overdraft allows accounts below zero.
	Overdraft bool
}

// BankWith judges whether money is conserved: every read of all balances of a
// bank (a key) sees the same total, and no account below zero. A read without
// accounts has the total 0, and a balance that is not a number is a violation.
//
// Source: the bank test of Jepsen (jepsen.tests.bank), which finds violations of
// snapshot isolation and lost updates. Transfers move money from one account to
// another, so whatever took effect and in whichever order, an atomic read sees
// the same sum. It looks at reads alone; whether a transfer was lost as a whole
// is for linearizability to say. O(n) beside the balances.
func BankWith(opts BankOptions, reading verdict.Options) verdict.Checker {
	opts.Overdraft = opts.Overdraft || reading.Overdraft
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		h := in.History
		if why := unfitForBanks(h); why != "" {
			return view.Unsuitable(verdict.Conserved, why)
		}
		found := tallyKeys(h, func(h *history.History, k view.KeyView) tally { return bank(h, k, opts, reading) })
		return together(h, verdict.Conserved, found, "read", "all with the same total", "no balances were read")
	}
}

// unfitForBanks returns why a history cannot be one of banks.
func unfitForBanks(h *history.History) string {
	if why := view.Malformed(h); why != "" {
		return why
	}
	if len(h.Texts) > 0 {
		return view.NotNumbers("bank", h)
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		switch o.F {
		case history.Add:
			return fmt.Sprintf("operation %d adds an element, so this is a history of sets, not of banks", i)
		case history.ReadAll:
			if o.Outcome == history.OK && o.Out != history.Nil && (o.Out < 0 || int64(o.Out) >= int64(len(h.Lists))) {
				return fmt.Sprintf("operation %d refers to list %s of %d: the history is damaged", i, o.Out, len(h.Lists))
			}
			if balances, _ := seenList(h, o); models.SumOverflows(balances) {
				return fmt.Sprintf("the total of the balances in operation %d does not fit in 64 bits", i)
			}
		}
	}
	return ""
}

func bank(h *history.History, k view.KeyView, opts BankOptions, reading verdict.Options) tally {
	t := tally{key: k.Key}
	given := opts.Total != 0 || len(reading.Balances) > 0
	total, known := cmp.Or(opts.Total, models.SumOf(reading.Balances)), true
	if !given {
		total, known = usualTotal(h, k)
	}
	for i := range k.Len() {
		balances, saw := seenList(h, k.At(i))
		unrecorded := k.At(i).Out == history.Nil && reading.NilRead == verdict.NilAny
		if !saw || unrecorded || (len(balances) == 0 && !known) {
			continue
		}
		t.checked++
		at, sum := k.Index(i), models.SumOf(balances)
		if sum != total && models.InvalidBalance(balances, true) < 0 {
			t.add(k.Key, func() (code.Code, []int, string) {
				proof := []int{at}
				if !given {
					proof = view.Sorted(append(readsOfTotal(h, k, total, at), at)...)
				}
				why := fmt.Sprintf("%s, with a total of %s instead of %s", view.Describe(h, at), sum, total)
				if len(balances) == 0 {
					why += ", because it returned no accounts"
				}
				return code.WrongTotal, proof, why
			})
		} else if account := models.InvalidBalance(balances, opts.Overdraft); account >= 0 {
			t.add(k.Key, func() (code.Code, []int, string) {
				anomaly, what := models.DescribeBalance(h, balances, account)
				return anomaly, []int{at}, view.Describe(h, at) + ", in which " + what
			})
		}
	}
	return t
}

// totals yields the index and the total of each read that has accounts, all with numeric balances.
func totals(h *history.History, k view.KeyView) iter.Seq2[int, history.Value] {
	return func(yield func(int, history.Value) bool) {
		for i := range k.Len() {
			l, _ := seenList(h, k.At(i))
			if len(l) > 0 && models.InvalidBalance(l, true) < 0 && !yield(k.Index(i), models.SumOf(l)) {
				return
			}
		}
	}
}

// readsOfTotal returns the fewest reads that make a total the usual one beside a read that
// deviates: one that precedes it, or else two.
func readsOfTotal(h *history.History, k view.KeyView, total history.Value, deviating int) (reads []int) {
	for at, sum := range totals(h, k) {
		if sum != total {
			continue
		}
		if reads = append(reads, at); at < deviating || len(reads) == 2 {
			break
		}
	}
	return reads
}

// usualTotal returns the most frequent of the [totals], or the earliest of several, if there is one.
func usualTotal(h *history.History, k view.KeyView) (best history.Value, ok bool) {
	seen := make(map[history.Value]int)
	for _, sum := range totals(h, k) {
		seen[sum]++
	}
	for _, sum := range totals(h, k) {
		if !ok || seen[sum] > seen[best] {
			best, ok = sum, true
		}
	}
	return best, ok
}
