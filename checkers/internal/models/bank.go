package models

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// SumOf returns the total of balances. It is meaningless if one of them is not a number.
func SumOf(balances history.List) (sum history.Value) {
	for _, b := range balances {
		sum += b
	}
	return sum
}

// SumOverflows reports whether [SumOf] wraps around for the balances that are numbers.
func SumOverflows(balances history.List) bool {
	var sum history.Value
	for _, b := range balances {
		if !isAmount(b) {
			continue
		}
		if (sum+b > sum) != (b > 0) {
			return true
		}
		sum += b
	}
	return false
}

// InvalidBalance returns the first account whose balance is not a number, or is negative although
// overdrafts are not allowed. It returns -1 if there is none.
func InvalidBalance(balances history.List, overdraft bool) int {
	return slices.IndexFunc(balances, func(b history.Value) bool { return !isAmount(b) || b < 0 && !overdraft })
}

func isAmount(b history.Value) bool { return b != history.Nil && b != history.Garbage }

// DescribeBalance returns the code and the description of an [InvalidBalance].
func DescribeBalance(h *history.History, balances history.List, account int) (code.Code, string) {
	if b := balances[account]; !isAmount(b) {
		return code.UnwrittenValue, fmt.Sprintf("the balance of account %s is %s", h.AccountName(account), b)
	}
	return code.NegativeBalance, fmt.Sprintf("account %s is negative", h.AccountName(account))
}

// bank has the rules of the bank model.
type bank struct {
	overdraft bool
	// fixed means that the initial balances list all accounts. Otherwise a transfer may create an
	// account, and one that a read omits has the balance 0.
	fixed bool
}

func bankModel(opts verdict.Options) *Model {
	b := bank{overdraft: opts.Overdraft, fixed: opts.Balances != nil}
	initial := func(o verdict.Options) gathered { return gathered{all: o.Balances, any: o.Balances == nil} }
	transfer := func(_ *Step, o *history.Op) bool { return o.F == history.Transfer }
	m := collectionModel(verdict.ModelBank, initial, transfer, b.apply)
	m.Commutes = true
	m.Away = func(state any, s *Step) (n int) {
		g := state.(gathered)
		if g.any {
			return 0
		}
		for account, seen := range s.list {
			d := balanceOf(g.all, account) - seen
			n += int(max(d, -d))
		}
		return n
	}
	return m
}

func (b bank) apply(g gathered, s *Step) (bool, gathered) {
	switch {
	case s.F == history.Read && g.any:
		return InvalidBalance(s.list, b.overdraft) < 0, gathered{all: b.canonical(s.list)}
	case s.F == history.Read:
		return slices.Equal(b.canonical(s.list), b.canonical(g.all)), g
	case g.any:
		return true, g
	}
	from, to := (&history.Op{Arg: s.Arg}).Accounts()
	if b.fixed && max(from, to) >= len(g.all) || !b.overdraft && balanceOf(g.all, from) < s.Arg2 {
		return !s.Known, g // refused
	}
	all := make(history.List, max(len(g.all), from+1, to+1))
	copy(all, g.all)
	all[from] -= s.Arg2
	all[to] += s.Arg2
	return true, gathered{all: b.canonical(all)}
}

// canonical drops trailing empty accounts, so that equivalent states are equal.
func (b bank) canonical(balances history.List) history.List {
	for !b.fixed && len(balances) > 0 && balances[len(balances)-1] == 0 {
		balances = balances[:len(balances)-1]
	}
	return balances
}

func balanceOf(balances history.List, account int) history.Value {
	if account >= len(balances) {
		return 0
	}
	return balances[account]
}
