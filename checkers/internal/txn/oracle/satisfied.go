package oracle

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Parse returns the history that a text describes, such as "x=1 y+2; info x=2; x?1 y:2"; see parse.
func Parse(text string) *history.History { return parse(text).history() }

// Satisfied decides each isolation level for up to eight transactions on three keys. A level holds if it
// does for some choice of the write that each read observed. The second result also forbids lost updates.
func Satisfied(h *history.History) (held, withoutLostUpdates map[verdict.Claim]bool) {
	var all txns
	for i, o := range h.Ops {
		all = append(all, txn{o.Process, o.Call, o.Return, o.Outcome, h.TxnOf(&h.Ops[i])})
	}
	held, withoutLostUpdates = make(map[verdict.Claim]bool), make(map[verdict.Claim]bool)
	unique, choices := all.withUniqueWrites()
	choose(choices, func() {
		o := newOracle(unique, "")
		best, lost := o.levels(), o.losesUpdate()
		for _, c := range claims {
			held[c.name] = held[c.name] || best.hold(c)
			withoutLostUpdates[c.name] = withoutLostUpdates[c.name] || (best.hold(c) && !lost)
		}
	})
	return held, withoutLostUpdates
}

// A choice is a value that was read, and the writes that it can stand for.
type choice struct {
	value  *history.Value
	writes history.List
}

// choose calls visit for every combination of the choices.
func choose(choices []choice, visit func()) {
	if len(choices) == 0 {
		visit()
		return
	}
	for _, *choices[0].value = range choices[0].writes {
		choose(choices[1:], visit)
	}
}

// writeID is the unique value of a micro-operation. It is negative, unlike those of histories.
func writeID(txn, mop int) history.Value { return history.Value(-1 - txn<<8 - mop) }

// withUniqueWrites returns a copy in which each write has its own value, and the choices for its reads.
// A read observed a write that had begun, if there is one.
func (all txns) withUniqueWrites() (unique txns, choices []choice) {
	for i, t := range all {
		t.mops = t.mops.Clone()
		unique = append(unique, t)
		addChoice := func(key int32, value *history.Value) {
			writes, later := all.sources(t, key, *value)
			if writes == nil {
				writes = later
			}
			if writes != nil && t.outcome == history.OK {
				choices = append(choices, choice{value, writes})
			}
		}
		for j := range t.mops {
			switch m := &t.mops[j]; m.F {
			case history.Read:
				addChoice(m.Key, &m.Value)
			case history.ReadAll:
				for k := range m.List {
					addChoice(m.Key, &m.List[k])
				}
			default:
				m.Value = writeID(i, j)
			}
		}
	}
	return unique, choices
}

// sources returns the IDs of the writes of a value that had begun when a reader ended, and of the others.
func (all txns) sources(reader txn, key int32, v history.Value) (begun, later history.List) {
	if v == history.Nil {
		begun = history.List{history.Nil} // the initial state
	}
	for i, t := range all {
		for j, m := range t.mops {
			switch {
			case m.F.ReadOnly() || m.Key != key || m.Value != v:
			case t.call <= reader.ret:
				begun = append(begun, writeID(i, j))
			default:
				later = append(later, writeID(i, j))
			}
		}
	}
	return begun, later
}

// losesUpdate reports whether two transactions both wrote a key, and both saw the same earlier version of it.
func (o *oracle) losesUpdate() bool {
	updates := func(r read) bool {
		return (r.own == nil || r.F == history.ReadAll) && written(o.txns[r.txn].mops, r.Key) != nil
	}
	version := func(r read) history.List {
		values := shown(r.Mop)
		return values[:max(0, len(values)-len(r.own))]
	}
	for _, r := range o.reads {
		for _, s := range o.reads {
			if r.txn != s.txn && r.Key == s.Key && updates(r) && updates(s) && slices.Equal(version(r), version(s)) {
				return true
			}
		}
	}
	return false
}
