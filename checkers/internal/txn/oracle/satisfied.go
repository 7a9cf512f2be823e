package oracle

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Parse returns the history that a text describes, such as "x=1 y+2; info x=2; x?1 y:2"; see parse.
func Parse(text string) *history.History { return parse(text).history() }

// maxTxns is the number of transactions that a relation can hold.
const maxTxns = 8

// Satisfied decides each isolation level for up to eight transactions on three keys. A level holds if it
// does for some choice of the write that each read observed. The second result also forbids lost updates.
func Satisfied(h *history.History) (held, withoutLostUpdates map[verdict.Claim]bool) {
	if len(h.Ops) > maxTxns {
		panic(fmt.Sprintf("the oracle decides up to %d transactions, and was given %d", maxTxns, len(h.Ops)))
	}
	var best, bestWithoutLoss levels
	unique, choices := txnsOf(h).withUniqueWrites()
	choose(choices, func() (proceed bool) {
		o := newOracle(unique, "")
		found := o.levels()
		best.raise(found)
		if !o.losesUpdate() {
			bestWithoutLoss.raise(found)
		}
		return bestWithoutLoss != always(ser)
	})
	held, withoutLostUpdates = make(map[verdict.Claim]bool), make(map[verdict.Claim]bool)
	for _, c := range claims {
		held[c.name] = best.hold(c)
		withoutLostUpdates[c.name] = bestWithoutLoss.hold(c)
	}
	return held, withoutLostUpdates
}

// StrictlySerial reports whether the transactions can run one at a time in an order that respects real time,
// so that every level holds. It stops at the first such order, and therefore suits more transactions than [Satisfied].
func StrictlySerial(h *history.History) bool {
	return serial(txnsOf(h), [keys]history.List{}, strict)
}

func txnsOf(h *history.History) (all txns) {
	for i, o := range h.Ops {
		all = append(all, txn{o.Process, o.Call, o.Return, o.Outcome, h.TxnOf(&h.Ops[i])})
	}
	return all
}

// A choice is a value that was read, and the writes that it can stand for.
type choice struct {
	value   *history.Value
	writes  history.List
	earlier history.List // the elements before the value, if it was read in a list
}

// choose calls visit for the combinations of the choices, until it returns false. It omits the combinations in which
// a list shows one write twice, because they satisfy no level and outnumber the others by far.
func choose(choices []choice, visit func() bool) (proceed bool) {
	if len(choices) == 0 {
		return visit()
	}
	c := choices[0]
	for _, write := range c.writes {
		if slices.Contains(c.earlier, write) {
			continue
		}
		*c.value = write
		if !choose(choices[1:], visit) {
			return false
		}
	}
	return true
}

// writeID is the unique value of a micro-operation. It is negative, unlike those of histories.
func writeID(txn, mop int) history.Value { return history.Value(-1 - txn<<8 - mop) }

// withUniqueWrites returns a copy in which each write has its own value, and the choices for its reads.
// A read may have observed any write of its value; the strict levels reject a later one themselves.
func (all txns) withUniqueWrites() (unique txns, choices []choice) {
	for i, t := range all {
		t.mops = t.mops.Clone()
		unique = append(unique, t)
		addChoice := func(key int32, value *history.Value, earlier history.List) {
			writes := slices.Concat(all.sources(t, key, *value))
			if writes != nil && t.outcome == history.OK {
				choices = append(choices, choice{value, writes, earlier})
			}
		}
		for j := range t.mops {
			switch m := &t.mops[j]; m.F {
			case history.Read:
				addChoice(m.Key, &m.Value, nil)
			case history.ReadAll:
				for k := range m.List {
					addChoice(m.Key, &m.List[k], m.List[:k])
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

// losesUpdate reports whether two transactions both wrote a key, and each read it without the other's write.
// Whichever write came second then replaced or extended a version that its transaction had not seen (Adya's G-cursor).
func (o *oracle) losesUpdate() bool {
	updates := func(r read) bool {
		return (r.own == nil || r.F == history.ReadAll) && written(o.txns[r.txn].mops, r.Key) != nil
	}
	for _, r := range o.reads {
		for _, s := range o.reads {
			conflicting := r.txn != s.txn && r.Key == s.Key && updates(r) && updates(s)
			if conflicting && o.missEachOther(r, s) {
				return true
			}
		}
	}
	return false
}

// missEachOther reports whether each of two reads of a key lacks the writes of the other's transaction. A register
// hides its earlier versions, so it shows that only if both reads returned the same one.
func (o *oracle) missEachOther(r, s read) bool {
	if r.F == history.Read {
		return r.Value == s.Value
	}
	shows := func(r read, writer int) bool {
		appended := written(o.txns[writer].mops, r.Key)
		return slices.ContainsFunc(r.List, func(v history.Value) bool { return slices.Contains(appended, v) })
	}
	return !shows(r, s.txn) && !shows(s, r.txn)
}
