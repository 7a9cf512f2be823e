package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/sets"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// This file checks the final state of sets whose elements are removed. Package sets has the rules.

// LastingAdds reduces a history with removes to the adds that must last, so that no-lost-element can be checked as in a
// set that only grows. It returns any other input unchanged.
func LastingAdds(in verdict.Input, opts verdict.Options) verdict.Input {
	if !in.History.HasRemoves() || unfitForSets(in.History, opts.Model) != "" {
		return in
	}

	in.History = withoutUnrecordedReads(in.History, opts)
	c := sets.NewChecker(in, sets.Assumptions{})
	lasting := make(map[int]bool)
	for _, k := range view.ByKey(in.History.Ops) {
		for _, add := range c.LastingAdds(k) {
			lasting[add] = true
		}
	}
	in.History = sets.GrowOnly(in.History, func(add int) bool { return lasting[add] })
	return in
}

// setsWithRemoves returns the datatype in which an add is lost if no final state has its element, and a remove if all
// have it.
func (d *durability) setsWithRemoves(in verdict.Input) (datatype, string) {
	if why := unfitForSets(d.h, d.opts.Model); why != "" {
		return datatype{}, why
	}
	in.History = withoutUnrecordedReads(d.h, d.opts.Options)

	// A store whose reads may go back in time can show a client an add that it has already removed. Its next remove
	// then leaves a newer add in place, so a loss that assumes otherwise is only likely.
	assume := sets.Assumptions{OwnUpdates: in.Account != nil && in.Account.SessionTokens}
	if d.fresh {
		assume = sets.Linearizable
	}
	certain := sets.NewChecker(in, assume)
	assume.OwnUpdates = true
	likely := sets.NewChecker(in, assume)

	judge := func(_ *durability, k view.KeyView, l *keyLoss) {
		rejected := func(op int) bool { return d.h.Ops[op].FoundAbsent() }
		acknowledged := slices.DeleteFunc(opsOf(k, history.OK, history.Add, history.Remove), rejected)
		if !l.expect(len(acknowledged)) {
			return
		}

		contradicted := l.end.contradicts()
		doubtful := likely.Outcomes(k, contradicted)
		if len(doubtful) == 0 {
			return
		}

		lost := certain.Outcomes(k, contradicted)
		if len(lost) == 0 {
			l.undecided = view.Describe(d.h, doubtful[0].Update) +
				" is lost, unless its client had read an update that it had already replaced"
			return
		}
		why := l.end.absent
		if d.h.Ops[lost[0].Update].F == history.Remove {
			why = func() string { return "the element is found " + l.end.everywhere() }
		}
		l.miss(lost[0].Update, why)
		l.missing, l.proof = len(lost), lost[0].Ops
	}
	return datatype{noun: "update", keys: opsByKey, judge: judge, inspectable: true}, ""
}

// contradicts returns a function that reports whether every state differs from the expectation for an element.
func (e *ending) contradicts() func(element history.Value, inSet bool) bool {
	holders := make(map[history.Value]int)
	for _, r := range e.states {
		for v := range setOf(r.Values) {
			holders[v]++
		}
	}
	return func(element history.Value, inSet bool) bool {
		if inSet {
			return holders[element] == 0
		}
		return holders[element] == len(e.states)
	}
}

// requireOutcome makes a held result unknown if conflicts allow every element to end in either state.
func requireOutcome(in verdict.Input, res verdict.Result) verdict.Result {
	if res.Verdict != verdict.Held {
		return res
	}

	c := sets.NewChecker(in, sets.Assumptions{OwnUpdates: true})
	for _, k := range view.ByKey(in.History.Ops) {
		if c.Outcomes(k, func(history.Value, bool) bool { return true }) != nil {
			return res
		}
	}
	res.Verdict, res.Code = verdict.Unknown, code.NoEvidence
	res.Reason = "every update may have lost a conflict, so a loss would go undetected: " +
		"add some elements only once, and read an element before removing it"
	return res
}

// AddWinsWith checks add-wins: an acknowledged add that no remove can have seen is in the final state. It must be on some
// replica. If it conflicted with a remove, it must also be at the node that acknowledged it, where lag cannot explain its
// absence.
func AddWinsWith(opts DurabilityOptions) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		if why := unfitForSets(in.History, opts.Model); why != "" {
			return view.Unsuitable(verdict.AddWins, why)
		}
		in.History = withoutUnrecordedReads(in.History, opts.Options)
		if opts.Caches {
			in.Replicas = nil
		}

		unseen := make(map[int]bool)
		var contested []sets.UnseenAdd
		for _, add := range sets.UnseenAdds(in) {
			unseen[add.Op] = true
			if add.Rival >= 0 {
				contested = append(contested, add)
			}
		}

		grown := in
		grown.History = sets.GrowOnly(in.History, func(add int) bool { return unseen[add] })
		res := FindLosses(grown, opts, false).Result
		res.Claim = verdict.AddWins
		if res.Verdict == verdict.Broken {
			return res
		}
		if dropped := droppedAdds(in, contested); dropped.Verdict == verdict.Broken {
			return dropped
		}

		if len(contested) == 0 {
			res.Verdict, res.Code = verdict.Unknown, code.NoEvidence
			res.Reason = "no add conflicted with a different client's removal, and was certainly unseen by all removals"
		} else if res.Verdict == verdict.Held {
			res.Reason += fmt.Sprintf("; %s of them conflicted with a removal", textfmt.Count(len(contested)))
		}
		return res
	}
}

// droppedAdds looks for each add in the final state of the node that acknowledged it.
func droppedAdds(in verdict.Input, adds []sets.UnseenAdd) verdict.Result {
	h := in.History
	_, marked := markedEnding(h, false)
	t := tally{checked: len(adds)}
	for _, add := range adds {
		o := &h.Ops[add.Op]
		states, reads := finalStatesAt(in, add.Node, o.Key, marked[o.Key])
		mayHave := func(r harness.Replica) bool { return r.Garbled() || slices.Contains(r.Values, o.Arg) }
		if len(states) == 0 || slices.ContainsFunc(states, mayHave) {
			continue
		}
		t.add(o.Key, func() (code.Code, []int, string) {
			why := fmt.Sprintf("%s is missing at the end at node %s, which acknowledged it, although %s cannot have seen it",
				view.Describe(h, add.Op), h.NodeName(add.Node), view.Describe(h, add.Rival))
			return code.LostWrite, view.Sorted(append(reads, add.Op, add.Rival)...), why
		})
	}
	return together(h, verdict.AddWins, []tally{t}, "conflicting add", "", "")
}

// finalStatesAt returns what a node held of a key at the end, and what it returned to the final reads. marked has the
// last reads of the key that are marked as final; it also returns those that the node served.
func finalStatesAt(in verdict.Input, node int, key int32, marked []int) (states []harness.Replica, reads []int) {
	if node < 0 {
		return nil, nil
	}
	take := func(rows [][]harness.Replica, row int) {
		if 0 <= row && row < len(rows) && int(key) < len(rows[row]) {
			states = append(states, rows[row][key])
		}
	}

	take(in.Replicas, node)
	if in.Account != nil {
		take(in.FinalReads, slices.Index(in.Account.Serving(), node))
	}
	for _, read := range marked {
		if o := &in.History.Ops[read]; int(view.FinalReader(o)[0]) == node {
			values, _ := seenList(in.History, o)
			states = append(states, harness.Replica{Values: values})
			reads = append(reads, read)
		}
	}
	return slices.DeleteFunc(states, func(r harness.Replica) bool { return r.Elsewhere || r.Unanswered }), reads
}
