// Package linear decides whether a history is linearizable. [CheckModel] splits it by key
// and tries, in order of cost:
//
//	zone.go       registers whose values are written once, without search
//	chain.go      the same with compare-and-sets
//	levels.go     sets, lists and counters, by what was seen
//	bounds.go     counters and banks, by the sums that are possible
//	../monitor    queues, stacks, logs and other structures
//	revisions.go  reports of etcd, by their revisions
//	necessary.go  necessary conditions, regardless of unknown outcomes
//	sweep.go      a search in the order of time, for everything else
//	dive.go       for custom models, a search guided by their hints, before sweep.go
//
// All of them compare intervals. Where a process has consecutive operations with equal
// timestamps, programorder.go adds their order.
//
// [Witness] returns the order of a history that holds, and [Core] reduces a violation of a
// user's model.
//
// Porcupine confirms every counterexample (porcupine.go) and every key (../crosscheck). agree_test.go
// compares all procedures with each other, and with an oracle that tries every order.
package linear

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/monitor"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/parallel"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

// part is what is judged on its own: one key, or everything.
type part struct {
	key int32
	view.View
	Ruling
	byZones  bool
	noMemory bool // undecided for want of memory
	work     int  // configurations that were continued
}

// CheckModel judges whether a history is linearizable with respect to one of
// Models (or, with an empty name, the one that its functions suggest).
//
// The verdict is Broken if some key's is, Unknown if some key could not be
// decided, else Held. The result points at the lowest key that is broken and
// at operations that show it: where zones decided, those alone already cannot
// be put in order; where a search did, the operation whose completion first
// could not be explained.
func CheckModel(h *history.History, model string, opts verdict.Options, b verdict.Budget) verdict.Result {
	opts.Model = model
	res, fit := view.Answer(verdict.Linearizable, h)
	if !fit {
		return res
	}
	m, err := models.ModelFor(h, opts)
	if err != nil {
		res.Code, res.Reason = code.Unsuitable, err.Error()
		return res
	}
	if len(h.Ops) == 0 {
		res.Code, res.Reason = code.NoEvidence, "the history has no operations"
		return res
	}
	if m.Builtin() == etcdreport.Model {
		return checkRevisions(h, b)
	}
	j := judgement{m: m, opts: opts, budget: b, deadline: deadlineOf(b)}
	if ties := view.TiesOf(h); ties != nil {
		res = j.withTies(h, ties)
	} else {
		res = summarise(h, m, j.byIntervals(h))
	}
	if err := m.Err(); err != nil {
		return verdict.Result{Claim: verdict.Linearizable, Key: -1, Code: code.CheckerError, Reason: err.Error()}
	}
	if _, left := Remaining(j.deadline); !left && res.Verdict == verdict.Unknown && res.RanOut == "" {
		res.Code, res.RanOut = code.Budget, verdict.TimeLimit
	}
	if res.Work = j.work; res.Verdict == verdict.Broken {
		opts.Model = m.Builtin()
		res.Rule = opts.Rule()
	}
	return res
}

// byIntervals decides each part of a history, taking equal timestamps for concurrent.
func (j *judgement) byIntervals(h *history.History) []part {
	parts := split(h, j.m)
	parallel.For(len(parts), runtime.GOMAXPROCS(0), func(i int) {
		p := &parts[i]
		p.Ruling = DecideDirectly(h, p.View, j.m, j.opts)
		p.byZones = p.Verdict != verdict.Unknown
	})
	searchParts(h, j.m, j.opts, parts, j.deadline, j.budget)
	for i := range parts {
		j.work += parts[i].work
	}
	return parts
}

// CheckPart returns the verdict on the operations of one key, with equal timestamps taken as concurrent. It
// observes b.Deadline instead of b.Time.
func CheckPart(h *history.History, k view.View, m *models.Model, o verdict.Options, b verdict.Budget) verdict.Verdict {
	worst := verdict.Held
	for _, v := range m.Parts(k) {
		p := part{View: v, Ruling: DecideDirectly(h, v, m, o)}
		if p.Verdict == verdict.Unknown {
			p.search(h, m, o, b.Deadline, b)
		}
		worst = verdict.Worst(worst, p.Verdict)
	}
	if m.Err() != nil {
		return verdict.Unknown
	}
	return worst
}

// deadlineOf returns when the time of a budget is over, zero for never.
func deadlineOf(b verdict.Budget) time.Time {
	if b.Time <= 0 {
		return time.Time{}
	}
	return time.Now().Add(b.Time)
}

// DecideDirectly tries the decisions that need no search.
func DecideDirectly(h *history.History, v view.View, m *models.Model, opts verdict.Options) Ruling {
	switch m.Builtin() {
	case verdict.ModelRegister, verdict.ModelCASRegister:
		return decideRegister(h, v, m, opts)
	case verdict.ModelSet, verdict.ModelList:
		return decideCollection(h, v, m.Name == verdict.ModelList, opts)
	case verdict.ModelCounter:
		return decideCounter(h, v, opts)
	case verdict.ModelBank:
		return decideBank(h, v, opts)
	}
	if mon, ok := monitor.For(m.Builtin()); ok {
		r := mon.Decide(monitor.Input{History: h, View: v, Options: opts})
		return Ruling{Verdict: r.Verdict, Code: r.Code, Why: r.Why, Proof: r.Proof, Violations: models.Truth(r.Verdict == verdict.Broken)}
	}
	return NotApplicable("the model %s has no direct decision procedure", m.Name)
}

// decideRegister tries the decisions that need no search.
func decideRegister(h *history.History, v view.View, m *models.Model, opts verdict.Options) Ruling {
	if m.Name == verdict.ModelRegister {
		// A compare-and-set, also a failed one, is not in this model.
		for i, n := 0, v.Len(); i < n; i++ {
			if v.At(i).F == history.CAS {
				return NotApplicable("cas is not in the model")
			}
		}
	}
	if r := WronglyRefused(h, v, opts); r.Verdict == verdict.Broken {
		return r
	}
	if r := DecideZones(h, v, opts); r.Verdict != verdict.Unknown {
		return r
	}
	return decideChains(h, v, opts)
}

// RefusedWrongly is the rule that a compare-and-set breaks by failing on the expected value.
const RefusedWrongly Rule = "a compare-and-set failed although it saw the expected value"

// WhyRefusedWrongly returns the reason for that rule, given the description of the operation.
func WhyRefusedWrongly(op string) string {
	return op + " failed although it saw the expected value; if this store's compare-and-set may fail spuriously, use --failed-cas spurious, or set the key spurious-cas (in Go, SpuriousCAS)"
}

// WronglyRefused is Broken if an operation breaks [RefusedWrongly], and else Unknown.
func WronglyRefused(h *history.History, v view.View, opts verdict.Options) (r Ruling) {
	for i := range v.Len() {
		if !opts.RefusedWrongly(v.At(i)) {
			continue
		}
		if r.Violations++; r.Violations == 1 {
			r.Verdict, r.rule, r.Proof = verdict.Broken, RefusedWrongly, []int{v.Index(i)}
			r.Code, r.Why = code.SpuriousCASFailure, WhyRefusedWrongly(view.Describe(h, v.Index(i)))
		}
	}
	return r
}

func split(h *history.History, m *models.Model) []part {
	if !m.PerKey {
		return []part{{key: -1, View: view.View{Ops: h.Ops}}}
	}
	keys := view.ByKey(h.Ops)
	parts := make([]part, 0, len(keys))
	for _, k := range keys {
		for _, v := range m.Parts(k.View) {
			parts = append(parts, part{key: k.Key, View: v})
		}
	}
	return parts
}

// searchParts searches the parts that are still undecided: side by
// side with a share of the memory each, then those that it was not enough for
// one by one with all of it.
func searchParts(h *history.History, m *models.Model, opts verdict.Options, parts []part, deadline time.Time, b verdict.Budget) {
	var open []*part
	for i := range parts {
		if parts[i].Verdict == verdict.Unknown {
			open = append(open, &parts[i])
		}
	}
	share := b
	if b.Memory > 0 && len(open) > 1 {
		share.Memory = max(b.Memory/view.Shares, 1)
	}
	parallel.For(len(open), min(view.Shares, runtime.GOMAXPROCS(0)), func(i int) {
		open[i].search(h, m, opts, deadline, share)
	})
	if share == b {
		return
	}
	for _, p := range open {
		if p.noMemory {
			p.search(h, m, opts, deadline, b)
		}
	}
}

func (p *part) search(h *history.History, m *models.Model, opts verdict.Options, deadline time.Time, b verdict.Budget) {
	if _, left := Remaining(deadline); !left {
		p.Ruling = NotApplicable("the time budget ran out")
		return
	}
	steps, err := models.Prepare(h, p.View, m, opts)
	if err != nil {
		p.Ruling = Ruling{Verdict: verdict.Unknown, Code: code.Unsuitable, Why: err.Error()}
		return
	}
	n := len(steps)
	if m.Registers {
		if p.Ruling = necessary(h, p.View, steps, opts.Begins()); p.Verdict == verdict.Broken {
			p.byZones = true
			return
		}
		steps = models.Tighten(steps, opts.Begins())
	}
	a := &allowance{deadline: deadline, memory: b.Memory, most: b.Work}
	out := a.order(m, steps, m.Initial(opts), firstEffort)
	p.work += a.steps
	p.noMemory = out.noMemory
	p.Ruling = Ruling{Verdict: out.Verdict, Why: out.Why}
	switch {
	case out.Verdict == verdict.Broken:
		p.Code, p.Violations, p.Proof = code.NotLinearizable, 1, []int{steps[out.step].Op}
		p.Why = fmt.Sprintf("no order of the operations explains %s", view.Describe(h, steps[out.step].Op))
		if out.exact {
			p.Why += "; the history up to that point is valid without it"
		}
	case out.Verdict == verdict.Unknown && out.step > 0:
		p.Why += fmt.Sprintf("; an order was found up to %s, of %s operations", view.Clock(h.RecordedTime(steps[out.step].End)), textfmt.Count(n))
	}
}

func summarise(h *history.History, m *models.Model, parts []part) verdict.Result {
	res := verdict.Result{Claim: verdict.Linearizable, Verdict: verdict.Held, Key: -1}
	var broken, unknown []*part
	searched, unit := 0, "key"
	for i := range parts {
		p := &parts[i]
		if i > 0 && parts[i-1].key == p.key {
			unit = "partition"
		}
		res.Verdict = verdict.Worst(res.Verdict, p.Verdict)
		res.Violations += p.Violations
		switch p.Verdict {
		case verdict.Broken:
			broken = append(broken, p)
		case verdict.Unknown:
			unknown = append(unknown, p)
			continue
		}
		if !p.byZones {
			searched++
		}
		res.Checked += p.Len()
	}
	name := func(p *part) string {
		if p.key < 0 {
			return ""
		}
		if s := h.KeyName(p.key); s != "" {
			return "key " + strconv.Quote(s) + ": "
		}
		return fmt.Sprintf("key %d: ", p.key)
	}
	switch res.Verdict {
	case verdict.Broken:
		p := broken[0]
		res.Key, res.Ops = p.key, slices.Clone(p.Proof)
		res.Code, res.Reason = p.Code, name(p)+p.Why
		if len(broken) > 1 {
			res.Reason += fmt.Sprintf(" (and %s more %ss are broken)", textfmt.Count(len(broken)-1), unit)
		}
	case verdict.Unknown:
		p := unknown[0]
		res.Code = cmp.Or(p.Code, code.Budget) // a search that has begun ends only at a limit
		if res.Key = p.key; p.noMemory {
			res.RanOut = verdict.MemoryLimit
		}
		res.Reason = fmt.Sprintf("%s%s; %s of %s %ss were decided and held", name(p), p.Why, textfmt.Count(len(parts)-len(unknown)), textfmt.Count(len(parts)), unit)
		if p.key < 0 {
			res.Reason = p.Why
		}
	default:
		res.Reason = fmt.Sprintf("%s on %s", textfmt.Plural(res.Checked, "operation"), textfmt.Plural(len(parts), unit))
		if !m.PerKey {
			res.Reason = textfmt.Plural(res.Checked, "operation")
		}
		if searched > 0 {
			res.Reason += ", decided by search"
		}
	}
	return res
}
