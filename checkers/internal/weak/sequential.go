package weak

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/parallel"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A key is sequentially consistent if its operations have one order that agrees with every session, and in
// which each read and compare-and-set observes the last write before it (Lamport, "How to make a
// multiprocessor computer that correctly executes multiprocess programs", 1979). Real time matters in one
// respect: an operation cannot observe a write that was called after it returned. The history up to that
// return is an execution too, and a later write must not repair it.
//
// The claim does not relate keys. If each value is written once, the order is one of values, which is found
// in O(n) (seqvalues.go). Otherwise the key is searched (seqsearch.go) within the budget.

// SequentialWith judges whether each key on its own is sequentially consistent.
// Its rate is that of keys.
func SequentialWith(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		res := verdict.Result{Claim: verdict.Sequential, Key: -1}
		if why := unfitForSessions(in.History); why != "" {
			res.Code, res.Reason = code.Unsuitable, why
			return res
		}
		index := registersOf(in, opts)
		found := make([]linear.Ruling, len(index.keys))
		if b.Memory > 0 && len(found) > 1 {
			b.Memory = max(1, b.Memory/view.Shares)
		}
		left := slices.Repeat([]allowance{newAllowance(b)}, len(found))
		parallel.For(len(found), view.Shares, func(i int) { found[i] = sequential(&index.keys[i], opts, &left[i]) })
		res = sequentially(index, found, res)
		if res.Verdict == verdict.Unknown {
			for i := range left {
				res.RanOut = cmp.Or(res.RanOut, left[i].ranOut)
			}
		}
		return res
	}
}

func sequentially(index *registerIndex, found []linear.Ruling, res verdict.Result) verdict.Result {
	undecided, why := 0, ""
	for i := range found {
		f, r := &found[i], &index.keys[i]
		switch f.Verdict {
		case verdict.Unknown:
			undecided++
			if undecided == 1 {
				why = view.KeyText(index.h, r.Key) + ": " + f.Why
			}
			continue
		case verdict.Broken:
			res.Violations++
			if res.Violations == 1 {
				res.Key, res.Ops, res.Code, res.Reason = r.Key, f.Proof, f.Code, f.Why
			}
		}
		res.Checked += r.Len()
	}
	decided := len(found) - undecided
	if decided > 0 {
		res.Rate = verdict.RateOf(res.Violations, decided, "key")
	}
	switch {
	case res.Violations > 0:
		res.Verdict = verdict.Broken
		res.Reason = fmt.Sprintf("%s, first %s: %s", res.Rate, view.KeyText(index.h, res.Key), res.Reason)
	case len(found) == 0:
		res.Code, res.Reason = code.NoEvidence, "the history has no operations"
	case undecided > 0:
		res.Code, res.Reason = code.Budget, fmt.Sprintf("%s; %s of %s were decided and held", why, textfmt.Count(decided), textfmt.Plural(len(found), "key"))
	default:
		res.Verdict = verdict.Held
		res.Reason = fmt.Sprintf("%s on %s, each with an order that is consistent with all its sessions", textfmt.Plural(res.Checked, "operation"), textfmt.Plural(len(found), "key"))
	}
	return res
}

// sequential decides one key.
func sequential(r *register, opts verdict.Options, left *allowance) linear.Ruling {
	if refused := linear.WronglyRefused(r.h, r.View, opts); refused.Verdict == verdict.Broken {
		return refused
	}
	ambiguous := r.repeats()
	for i := range r.places() {
		if r.accesses[i].read && len(r.sources(i)) == 0 {
			return *violation(r.phantom(i))
		}
		if a := r.accesses[i]; !a.read && !a.wrote && opts.Differs(r.op(i)) {
			ambiguous = true
		}
	}
	if ambiguous {
		return sequentialWithRepeats(r, opts, left)
	}
	if found := orderValues(r); found != nil {
		return *found
	}
	return linear.Ruling{Verdict: verdict.Held}
}

// sequentialWithRepeats tries a necessary and a sufficient condition before the search.
func sequentialWithRepeats(r *register, opts verdict.Options, left *allowance) linear.Ruling {
	if unique := r.withoutRepeats(opts); unique != nil {
		if found := orderValues(unique); found != nil {
			return *found
		}
	}
	key := &history.History{Ops: make([]history.Op, r.Len())}
	for i := range key.Ops {
		key.Ops[i] = *r.At(i)
	}
	time, inTime := linear.Remaining(left.deadline)
	budget := verdict.Budget{Time: time, Memory: left.budget.Memory, Work: 50_000 + 100*r.Len()}
	if inTime && linear.CheckModel(key, verdict.ModelCASRegister, opts, budget).Verdict == verdict.Held {
		return linear.Ruling{Verdict: verdict.Held}
	}
	return searchSequential(newSeqProblem(r, opts), left)
}

// withoutRepeats returns the operations whose value is written once. Any valid order of the register is
// valid for them too. It returns nil if one of them is a compare-and-set that expects a repeated value.
func (r *register) withoutRepeats(opts verdict.Options) *register {
	part := &register{h: r.h, KeyView: r.KeyView, sessions: r.sessions}
	part.Idx = []int32{}
	for i, a := range r.accesses {
		if len(r.of(a.value)) != 1 {
			continue
		}
		if o := r.At(i); a.wrote && o.F == history.CAS && len(r.of(r.number(o.Arg))) > 1 {
			return nil
		}
		part.Idx = append(part.Idx, int32(r.Index(i)))
		part.accesses = append(part.accesses, a)
	}
	part.writeTable = newWriteTable(part.View, opts.Begins())
	for i, a := range part.accesses {
		part.accesses[i].value = part.number(r.values[a.value])
	}
	return part
}

func violation(c code.Code, ops []int, why string) *linear.Ruling {
	return &linear.Ruling{Verdict: verdict.Broken, Code: c, Violations: 1, Proof: ops, Why: why}
}
