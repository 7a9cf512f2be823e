package txn

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// precedence is that one version of a key is older than another, by a rule.
type precedence struct {
	key, before, after int32
	witnesses          [2]int32
	rule               label
}

var noWitnesses = [2]int32{nobody, nobody}

// use is what one committed transaction did with one register.
type use struct {
	*transaction
	txn         int32
	read, wrote int32 // the first version that it got from others, and its own last; or unused
}

const unused = -1

// left returns the newest version that the transaction met.
func (u use) left() int32 {
	if u.wrote != unused {
		return u.wrote
	}
	return u.read
}

// orderRegisters applies every rule, whatever is declared: a pattern selects the ones it may use.
func (a *analysis) orderRegisters() {
	if !a.registers || !a.affords(32*int(a.accesses.n)) {
		return
	}
	uses := make([][]use, a.keys.n)
	v := viewer{analysis: a}
	for t := range a.txns.n {
		if t%stride == 0 && !a.affords(0) {
			return
		}
		if a.committed[t] {
			a.noteUses(t, uses)
			v.inspect(t)
		}
	}
	for id, all := range uses {
		if a.unsorted {
			slices.SortStableFunc(all, func(u, v use) int { return cmp.Compare(u.call, v.call) })
		}
		a.orderRegister(int32(id), all)
		uses[id] = nil
	}
}

func (a *analysis) noteUses(t int32, uses [][]use) {
	for c, k := range a.of(t) {
		if !k.register || c.kind == badRead || !a.installed(k, c.at) {
			continue
		}
		if n := len(uses[c.key]); n == 0 || uses[c.key][n-1].txn != t {
			uses[c.key] = append(uses[c.key], use{a.txns.at(t), t, unused, unused})
		}
		switch u := &uses[c.key][len(uses[c.key])-1]; {
		case c.kind == write:
			u.wrote = c.at
		case u.read == unused:
			u.read = c.at
		case u.read != c.at:
			// Both writers are visible, so neither version can be the older.
			if f := a.report(verdict.NonRepeatableRead, readAtomic, t, a.writer(c.key, u.read), a.writer(c.key, c.at)); f != nil {
				f.evidence = a.readText(t, c.key, u.read) + ", and then " + a.valueText(c.key, c.at)
			}
		}
	}
}

// orderRegister takes the uses of a key in the order of their calls, in O(nc) for c at a time.
func (a *analysis) orderRegister(key int32, uses []use) {
	previous := make(map[int32]use) // by process
	// frontier has the uses that are running, and the ended ones that no ended one follows.
	var frontier []use
	for i, u := range uses {
		if i%stride == stride-1 && !a.affords(0) {
			return
		}
		if u.wrote != unused {
			a.precede(precedence{key, initial, u.wrote, noWitnesses, ww})
			a.precede(precedence{key, u.read, u.wrote, [2]int32{u.txn, nobody}, afterRead})
		}
		if p, ok := previous[u.process]; ok && p.ret <= u.call {
			a.follow(key, p, u, processRead, processWrite)
			if p.ret == u.call && a.declared.has(realTimeRead) { // the clock is too coarse to show it
				a.follow(key, p, u, realTimeRead, realTimeWrite)
			}
		}
		for _, p := range slices.Backward(frontier) {
			if p.ret < u.call {
				frontier = slices.DeleteFunc(frontier, func(q use) bool { return q.ret < p.call })
				break
			}
		}
		for _, p := range frontier {
			if p.ret < u.call {
				a.follow(key, p, u, realTimeRead, realTimeWrite)
			}
		}
		if u.outcome == history.OK {
			previous[u.process], frontier = u, append(frontier, u)
		}
	}
}

// follow notes that u met no older version than p did.
func (a *analysis) follow(key int32, p, u use, byRead, byWrite label) {
	both := [2]int32{p.txn, u.txn}
	a.precede(precedence{key, p.left(), u.read, both, byRead})
	a.precede(precedence{key, p.left(), u.wrote, both, byWrite})
	if u.wrote == p.left() && a.declared.has(byWrite) {
		if f := a.reportOn(key, verdict.CyclicVersions, readUncommitted, p.txn, u.txn); f != nil {
			f.evidence = fmt.Sprintf("%s before %s began to write it, which contradicts %s", a.readText(p.txn, key, u.wrote), a.name(u.txn), byWrite.assumption())
		}
	}
	if u.read != initial || p.left() == initial || !a.declared.has(byRead) {
		return
	}
	if f := a.reportOn(key, verdict.CyclicVersions, readUncommitted, u.txn, p.txn, a.writer(key, p.left())); f != nil {
		f.evidence = fmt.Sprintf("%s, its initial value, after %s had observed %s, which contradicts %s",
			a.readText(u.txn, key, initial), a.name(p.txn), a.valueText(key, p.left()), byRead.assumption())
	}
}

// precede keeps a precedence that says something. That the initial version is first needs no rule.
func (a *analysis) precede(p precedence) {
	if p.after > initial && p.before != p.after && (p.before > initial || p.rule == ww) {
		a.precedences = append(a.precedences, p)
	}
}
