package oracle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
)

// keys is how many keys a history has.
const keys = 3

var keyNames = []string{"x", "y", "z"}

type txn struct {
	process   int32
	call, ret int64
	outcome   history.Outcome
	mops      history.Txn
}

// precedes reports whether a form of the levels puts t before u.
func (t txn) precedes(u txn, form int) bool {
	return t.outcome == history.OK && (form >= session && t.process == u.process && t.call < u.call || form == strict && t.ret < u.call)
}

// shown returns the values that a micro-operation has read.
func shown(m history.Mop) history.List {
	if m.F == history.Read && m.Value != history.Nil {
		return history.List{m.Value}
	}
	return m.List
}

// show makes a read one that came after the writes of some values.
func show(m *history.Mop, values history.List) {
	if m.Value = history.Nil; m.F == history.ReadAll {
		m.List = values
	} else if len(values) > 0 {
		m.Value = values[len(values)-1]
	}
}

func written(mops history.Txn, key int32) history.List { return appendWritten(nil, mops, key) }

func appendWritten(values history.List, mops history.Txn, key int32) history.List {
	for _, m := range mops {
		if m.Key == key && !m.F.ReadOnly() {
			values = append(values, m.Value)
		}
	}
	return values
}

// txns is a history.
type txns []txn

func (all txns) has(f func(txn, history.Mop) bool) bool {
	return slices.ContainsFunc(all, func(t txn) bool {
		return slices.ContainsFunc(t.mops, func(m history.Mop) bool { return f(t, m) })
	})
}

func (all txns) saw(write history.Mop) bool {
	return !write.F.ReadOnly() && all.has(func(t txn, m history.Mop) bool {
		return t.outcome == history.OK && m.Key == write.Key && slices.Contains(shown(m), write.Value)
	})
}

func (all txns) wrote(key int32, v history.Value) bool {
	return all.has(func(_ txn, m history.Mop) bool { return m.Key == key && m.Value == v && !m.F.ReadOnly() })
}

func (all txns) isList(key int32) bool {
	return all.has(func(_ txn, m history.Mop) bool { return m.Key == key && m.F == history.Append })
}

func (all txns) writers(key int32) (found []int) {
	for i, t := range all {
		if written(t.mops, key) != nil {
			found = append(found, i)
		}
	}
	return found
}

// independent reports whether no transaction is known to have read a key that another wrote. A read
// of its own write to a register does not count.
func (all txns) independent() bool {
	for i, t := range all {
		for n, m := range t.mops {
			reads := m.F == history.ReadAll || m.F == history.Read && written(t.mops[:n], m.Key) == nil
			if reads && t.outcome == history.OK && slices.ContainsFunc(all.writers(m.Key), func(w int) bool { return w != i }) {
				return false
			}
		}
	}
	return true
}

func (all txns) sort() {
	slices.SortStableFunc(all, func(a, b txn) int { return cmp.Compare(a.call, b.call) })
}

func (all txns) history() *history.History {
	h := &history.History{Keys: keyNames}
	for _, t := range all {
		op := history.Op{F: history.Transact, Process: t.process, Call: t.call, Return: t.ret, Outcome: t.outcome,
			Key: t.mops[0].Key, Arg: history.Value(len(h.Txns)), Out: history.Nil}
		asked := slices.Clone(t.mops)
		for i := range asked {
			if asked[i].F.ReadOnly() {
				show(&asked[i], nil)
			}
		}
		if h.Txns = append(h.Txns, asked); t.outcome == history.OK {
			h.Txns, op.Out = append(h.Txns, t.mops), op.Arg+1
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

// parse reads transactions, with ";" between them. Values are digits of base 36.
//
//	x+1  appends         x:12  reads the list [1 2]
//	x=1  writes          x?1   reads 1 from a register, and x? nothing
//	fail, info           the outcome; else ok
//	p1                   the process; else one of its own
//	@2-3                 call and return; else from 0 to 9
func parse(text string) (all txns) {
	for part := range strings.SplitSeq(text, ";") {
		t := txn{process: int32(100 + len(all)), ret: 9, outcome: history.OK}
		for word := range strings.FieldsSeq(part) {
			switch word[0] {
			case 'o':
			case 'f':
				t.outcome = history.Fail
			case 'i':
				t.outcome = history.Info
			case 'p':
				fmt.Sscanf(word, "p%d", &t.process)
			case '@':
				fmt.Sscanf(word, "@%d-%d", &t.call, &t.ret)
			default:
				t.mops = append(t.mops, parseMop(word))
			}
		}
		all = append(all, t)
	}
	all.sort()
	return all
}

const signs, digits = "+:=?", "0123456789abcdefghijklmnopqrstuvwxyz"

var functions = []history.F{history.Append, history.ReadAll, history.Write, history.Read}

func parseMop(word string) history.Mop {
	m := history.Mop{Key: int32(word[0] - 'x'), F: functions[strings.IndexByte(signs, word[1])]}
	var values history.List
	for _, digit := range word[2:] {
		values = append(values, history.Value(strings.IndexRune(digits, digit)))
	}
	show(&m, values)
	return m
}

// String returns what parse reads, so that a disagreement can become a row of the table.
func (all txns) String() string {
	var parts []string
	for _, t := range all {
		part := fmt.Sprintf("p%d @%d-%d %v", t.process, t.call, t.ret, t.outcome)
		for _, m := range t.mops {
			part += " " + keyNames[m.Key] + string(signs[slices.Index(functions, m.F)])
			for _, v := range appendWritten(shown(m), history.Txn{m}, m.Key) {
				part += string(digits[v])
			}
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "; ")
}
