package txn

import (
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Checker returns the checker of an isolation level. The checkers of a shared input analyse it once.
func Checker(c verdict.Claim, opts verdict.Options) verdict.Checker {
	type reading struct {
		initial  history.Value
		nilRead  verdict.NilRead
		declared labels
	}
	return func(in verdict.Input, b verdict.Budget) verdict.Result {
		l := begin(b)
		a := in.Common(reading{opts.Begins(), opts.NilRead, declaredBy(opts)}, func() any {
			return analyze(load(in.History, opts, l), in.History, nil, l).survey()
		}).(*analysis)
		l.passed = a.limits.passed // the analysis may have ended at a bound
		a.limits = l
		return a.answer(c)
	}
}

// load indexes a history that is in memory, and may be damaged.
func load(h *history.History, opts verdict.Options, l limits) *index {
	x := &index{opts: opts, unfit: view.Malformed(h)}
	damaged := func(m history.Mop) bool {
		known := m.F == history.Read || m.F == history.Write || m.F == history.Append || m.F == history.ReadAll
		return !known || m.Key < 0 || int(m.Key) >= len(h.Keys)
	}
	for i := 0; x.unfit == "" && i < len(h.Ops); i++ {
		o := &h.Ops[i]
		mops := h.TxnOf(o)
		missing := func(v history.Value) bool {
			return o.F == history.Transact && (v < 0 || int64(v) >= int64(len(h.Txns)))
		}
		if missing(o.Arg) || o.Outcome == history.OK && missing(o.Out) || slices.ContainsFunc(mopsOf(o, mops), damaged) {
			x.unfit = fmt.Sprintf("operation %d is not a valid transaction: the history is damaged", i)
			break
		}
		x.invoke(o)
		x.complete(int32(i), o, mops)
		x.within(l)
	}
	x.ended = h != nil && h.Cut == nil
	return x
}

// within reports whether the index can take more.
func (x *index) within(l limits) bool {
	if x.txns.n%stride == 0 && x.unfit == "" {
		x.unfit = l.exceeded(x.bytes())
	}
	return x.unfit == ""
}

var errEnough = errors.New("the rest of the history cannot be checked")

// CheckStream answers isolation levels as their checkers do, reading the history once and keeping
// only its index. The budget is for all claims together. Operations are numbered in the order of
// the recording. Cut is as History.Cut, and the error is one of reading.
func CheckStream(read func(history.Sink) (cut, err error), claims []verdict.Claim, opts verdict.Options, b verdict.Budget) (results []verdict.Result, cut, err error) {
	if slices.ContainsFunc(claims, func(c verdict.Claim) bool { return !IsLevel(c) }) {
		return nil, nil, history.ErrNoStream
	}
	x, names, l := &index{opts: opts}, &history.History{}, begin(b)
	// A file of another tool may show only later that a read of nil was of a list. That matters
	// where nil of a register is not its initial value.
	nilDiffers, readNil := opts.Begins() != history.Nil || opts.NilRead == verdict.NilAny, make(nilReads)
	cut, err = read(history.Sink{
		Txns: true,
		Key:  func(_ int32, name string) { names.Keys = append(names.Keys, name) },
		Text: func(_ history.Value, text string) { names.Texts = append(names.Texts, text) },
		Event: func(e *history.Event) error {
			// Among texts the initial value is an index, which the caller cannot have known.
			if !Knows(e.Op.F) || names.Texts != nil && opts.Begins() != history.Nil {
				return history.ErrNoStream
			}
			if nilDiffers && readNil.wereOfList(e) {
				return history.ErrNoStream
			}
			if x.see(e); !x.within(l) {
				return errEnough
			}
			return nil
		},
	})
	if err != nil && !errors.Is(err, errEnough) {
		return nil, nil, err
	}
	x.end()
	x.ended = cut == nil
	a := analyze(x, names, nil, l).survey()
	for _, c := range claims {
		results = append(results, a.answer(c))
	}
	return results, cut, nil
}

// nilReads are the keys from which nil was read as from a register.
type nilReads map[int32]bool

// wereOfList takes the next event, and reports whether it uses one of the keys as a list.
func (n nilReads) wereOfList(e *history.Event) bool {
	for _, m := range e.Txn {
		switch {
		case m.F == history.Read && m.Value == history.Nil && e.Op.Outcome == history.OK:
			n[m.Key] = true
		case (m.F == history.Append || m.F == history.ReadAll) && n[m.Key]:
			return true
		}
	}
	return false
}

// Online judges isolation levels while a history is recorded. It is not safe for concurrent use.
//
// A later read can close a cycle through any earlier transaction, so nothing is forgotten. All is
// analysed again whenever a quarter more transactions have completed: that costs five times the
// last analysis in all, and finds a violation at most a quarter late. Transactions in flight count
// as not committed, and a value without a writer as one whose writer is yet to come.
//
// What it finds stays broken, unless the rest of the history takes the evidence away: by writing a
// value again, or by using a key both as a list and as a register.
type Online struct {
	index          index
	claims         []verdict.Claim
	completed, due int
	broken         verdict.Claim
}

// NewOnline returns a judge of the isolation levels among some claims.
func NewOnline(claims []verdict.Claim, opts verdict.Options) *Online {
	return &Online{index: index{opts: opts}, claims: slices.DeleteFunc(slices.Clone(claims), func(c verdict.Claim) bool { return !IsLevel(c) })}
}

// See takes the next event with its Txn, in the order of the recording.
func (o *Online) See(e *history.Event) {
	if o.broken != "" {
		return
	}
	if o.index.see(e); !e.Done {
		return
	}
	if o.completed++; o.completed < o.due {
		return
	}
	o.due = o.completed + o.completed/4
	a := analyze(&o.index, &history.History{}, nil, limits{})
	for _, c := range o.claims {
		for i := range a.patterns {
			if p := &a.patterns[i]; !p.decided && levels[c].implies(p.level) {
				a.search(p, false) // the run is waiting
			}
		}
		if levels[c].tier.hasVisibility() {
			a.inspectVisibility(levels[c], false)
		}
		if a.refutes(levels[c]) {
			o.broken = c
			return
		}
	}
}

// Broken returns a claim that was found broken, if there is one.
func (o *Online) Broken() (verdict.Claim, bool) { return o.broken, o.broken != "" }
