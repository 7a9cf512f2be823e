package weak

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// BankOptions say what a bank must keep.
type BankOptions struct {
	// Total is what all accounts of a key hold together; 0: what most reads of
	// that key saw, or of equally many sums the one seen first.
	Total history.Value
	// Overdraft allows accounts below zero.
	Overdraft bool
}

// BankWith judges whether money is conserved: every read of all balances of a
// bank (a key) sees the same total, and no account below zero.
//
// Source: the bank test of Jepsen (jepsen.tests.bank), which finds violations of
// snapshot isolation and lost updates. Transfers move money from one account to
// another, so whatever took effect and in whichever order, an atomic read sees
// the same sum. It looks at reads alone; whether a transfer was lost as a whole
// is for linearizability to say. O(n) beside the balances.
func BankWith(opts BankOptions) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		h := in.History
		if why := unfitForBanks(h); why != "" {
			return view.Unsuitable(verdict.Conserved, why)
		}
		keys := view.ByKey(h.Ops)
		found := make([]tally, len(keys))
		view.InParallel(len(found), view.Shares, func(i int) { found[i] = bank(h, keys[i], opts) })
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
		}
	}
	return ""
}

func bank(h *history.History, k view.KeyView, opts BankOptions) tally {
	t := tally{key: k.Key}
	total := opts.Total
	if total == 0 {
		total = usualTotal(h, k)
	}
	for i, n := 0, k.Len(); i < n; i++ {
		balances, _ := seenList(h, k.At(i))
		if len(balances) == 0 {
			continue
		}
		t.checked++
		sum, low := models.SumOf(balances)
		switch at := k.Index(i); {
		case sum != total:
			t.add(k.Key, func() (code.Code, []int, string) {
				proof := []int{at}
				if opts.Total == 0 {
					proof = view.Sorted(append(readsOfTotal(h, k, total, at), at)...)
				}
				return code.WrongTotal, proof, fmt.Sprintf("%s, with a total of %s instead of %s", view.Describe(h, at), sum, total)
			})
		case low >= 0 && !opts.Overdraft:
			t.add(k.Key, func() (code.Code, []int, string) {
				return code.NegativeBalance, []int{at}, fmt.Sprintf("%s, in which account %d is negative", view.Describe(h, at), low)
			})
		}
	}
	return t
}

// readsOfTotal returns the fewest reads that make a total the usual one beside a read that
// deviates: one that precedes it, or else two.
func readsOfTotal(h *history.History, k view.KeyView, total history.Value, deviating int) (reads []int) {
	for i := 0; i < k.Len() && len(reads) < 2; i++ {
		balances, _ := seenList(h, k.At(i))
		if sum, _ := models.SumOf(balances); len(balances) > 0 && sum == total {
			if reads = append(reads, k.Index(i)); k.Index(i) < deviating {
				break
			}
		}
	}
	return reads
}

func usualTotal(h *history.History, k view.KeyView) history.Value {
	seen := make(map[history.Value]int)
	var best history.Value
	for i, n := 0, k.Len(); i < n; i++ {
		if balances, _ := seenList(h, k.At(i)); len(balances) > 0 {
			sum, _ := models.SumOf(balances)
			if len(seen) == 0 {
				best = sum
			}
			seen[sum]++
		}
	}
	// In the order of the reads, so that the first of equals is taken.
	for i, n := 0, k.Len(); i < n; i++ {
		if balances, _ := seenList(h, k.At(i)); len(balances) > 0 {
			if sum, _ := models.SumOf(balances); seen[sum] > seen[best] {
				best = sum
			}
		}
	}
	return best
}
