package linear

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// The decision procedures compare intervals, in which equal timestamps are concurrent. This file
// adds program order for histories that have [view.Ties].

// judgement is one check of a history against a model.
type judgement struct {
	m        *models.Model
	opts     verdict.Options
	budget   verdict.Budget
	deadline time.Time
	work     int // configurations that all its searches continued
}

// relaxations is how many relaxed histories are tried for a readable reason before the search.
const relaxations = 8

// withTies decides a history exactly, unless the budget runs out. It usually takes one check, of
// the tightened history.
func (j *judgement) withTies(h *history.History, ties *view.Ties) verdict.Result {
	tight := ties.Tightened()
	tightParts := j.byIntervals(tight.History)
	tightened := Restored(summarise(tight.History, j.m, tightParts), tight)
	if tightened.Verdict != verdict.Broken {
		return tightened
	}
	if res := summarise(h, j.m, j.byIntervals(h)); res.Verdict == verdict.Broken {
		return res
	}
	if !ties.Contested {
		return ByProgramOrder(tightened)
	}
	tried := 0
	for relaxed := range ties.Relaxed() {
		if res := summarise(relaxed.History, j.m, j.byIntervals(relaxed.History)); res.Verdict == verdict.Broken {
			return ByProgramOrder(Restored(res, relaxed))
		}
		tried++
		if _, left := Remaining(j.deadline); !left || tried == relaxations {
			break
		}
	}
	doubtful := make(map[int32]bool)
	for _, p := range tightParts {
		doubtful[p.key] = doubtful[p.key] || p.Verdict != verdict.Held
	}
	return j.searchTied(h, ties, doubtful)
}

// Restored returns a result about a retimed history with the operations of the original one.
func Restored(res verdict.Result, from view.Retimed) verdict.Result {
	ascending := slices.IsSorted(res.Ops)
	if res.Ops = from.Original(res.Ops...); ascending {
		slices.Sort(res.Ops)
	}
	return res
}

// ByProgramOrder marks a violation that timestamps alone do not show.
func ByProgramOrder(res verdict.Result) verdict.Result {
	res.ByProgramOrder = true
	res.Reason += optext.ByProgramOrder
	return res
}

// searchTied searches the keys that the tightened history leaves in doubt, first each alone and
// then together with the keys that ties couple it with.
func (j *judgement) searchTied(h *history.History, ties *view.Ties, doubtful map[int32]bool) verdict.Result {
	parts := split(h, j.m)
	for i := range parts {
		if parts[i].Verdict = verdict.Held; doubtful[parts[i].key] {
			j.rule(h, ties, &parts[i], parts[i:i+1])
		}
	}
	for _, group := range coupled(ties, parts) {
		inDoubt := slices.ContainsFunc(group, func(p part) bool { return doubtful[p.key] })
		if !inDoubt || slices.ContainsFunc(parts, func(p part) bool { return p.Verdict != verdict.Held }) {
			continue
		}
		all := []part{{key: -1, View: view.View{Ops: h.Ops}}}
		if j.rule(h, ties, &all[0], group); all[0].Verdict != verdict.Held {
			return summarise(h, j.m, all)
		}
	}
	return summarise(h, j.m, parts)
}

// rule searches for one order of some parts, and records the answer in p.
func (j *judgement) rule(h *history.History, ties *view.Ties, p *part, of []part) {
	s, err := j.newTiedSearch(h, ties, of)
	if err != nil {
		p.Ruling = Ruling{Code: code.Unsuitable, Why: err.Error()}
		return
	}
	out := s.run()
	j.work += s.budget.steps
	p.Ruling, p.noMemory = Ruling{Verdict: out.Verdict}, out.noMemory
	switch out.Verdict {
	case verdict.Broken:
		op := s.steps[out.step].Op
		p.Code, p.Violations, p.Proof = code.NotLinearizable, 1, []int{op}
		p.Why = fmt.Sprintf("no order of the operations preserves program order where timestamps are equal; every order fails at %s", view.Describe(h, op))
	case verdict.Unknown:
		p.Why = "several clients have consecutive operations with equal timestamps, and while searching for their order " + out.Why
	}
}

// coupled returns the groups of parts that cannot be judged separately.
//
// Linearizability is local only for interval orders. The orders of the parts contradict each other
// only by a cycle within one tick, which changes parts along chains. One such chain is not enough:
// the cycle would return to an earlier operation of it within a part, against that part's order.
func coupled(ties *view.Ties, parts []part) (groups [][]part) {
	partsOf := make(map[int32][]int) // by chain
	spanning := make(map[int64][]int32)
	for i, p := range parts {
		for n := range p.Len() {
			before, after := ties.Cuts(p.Index(n))
			for _, cut := range [...]int32{before, after} {
				if cut == view.NoCut {
					continue
				}
				chain, tick := ties.Chain(cut)
				if in := partsOf[chain]; len(in) == 0 || in[len(in)-1] != i {
					if partsOf[chain] = append(in, i); len(in) == 1 {
						spanning[tick] = append(spanning[tick], chain)
					}
				}
			}
		}
	}
	leader := make([]int, len(parts)) // a union-find forest whose roots are the lowest members
	for i := range leader {
		leader[i] = i
	}
	root := func(i int) int {
		for ; leader[i] != i; i = leader[i] {
			leader[i] = leader[leader[i]]
		}
		return i
	}
	for _, chains := range spanning {
		if len(chains) < 2 {
			continue
		}
		for _, chain := range chains {
			for _, i := range partsOf[chain] {
				a, b := root(i), root(partsOf[chains[0]][0])
				leader[max(a, b)] = min(a, b)
			}
		}
	}
	groups = make([][]part, len(parts))
	for i, p := range parts {
		groups[root(i)] = append(groups[root(i)], p)
	}
	return slices.DeleteFunc(groups, func(g []part) bool { return len(g) < 2 })
}

// tiedWitness returns a linearization that keeps program order.
func tiedWitness(w *witness, ties *view.Ties) ([]int, error) {
	tight, retimed := ties.Tightened(), *w
	retimed.h = tight.History
	order, err := retimed.whole()
	if !errors.Is(err, errNoOrder) || !ties.Contested {
		return tight.Original(order...), err
	}
	j := judgement{m: w.m, opts: w.opts, budget: w.budget, deadline: w.deadline}
	parts := split(w.h, w.m)
	s, err := j.newTiedSearch(w.h, ties, parts)
	if err != nil {
		return nil, err
	}
	switch out := s.run(); out.Verdict {
	case verdict.Broken:
		return nil, errNoOrder
	case verdict.Unknown:
		return nil, errors.New(out.Why)
	}
	orders := make([][]int, len(parts))
	for _, m := range s.path {
		step := &s.steps[m.step]
		order, orders[step.part] = append(order, step.Op), append(orders[step.part], step.Op)
	}
	for i, p := range parts {
		steps, err := models.Prepare(w.h, p.View, w.m, w.opts)
		if err == nil {
			err = w.replay(steps, orders[i])
		}
		if err != nil {
			return nil, err
		}
	}
	return order, view.InRealTime(w.h, order)
}
