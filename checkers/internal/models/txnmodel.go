package models

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// mop is one micro-operation of a transaction.
type mop struct {
	Read  bool
	Known bool // of a read: its value is
	Key   int32
	Value history.Value
}

// registers is the state of a multi-register: registers by key. It is never
// changed once made.
type registers struct {
	cells []cell
	base  cell // of the registers beyond cells
}

func (r registers) at(k int32) cell {
	if int(k) < len(r.cells) {
		return r.cells[k]
	}
	return r.base
}

// maxRegisters bounds the keys of a multi-register, whose whole state every
// step of the search may copy.
const maxRegisters = 4096

func multiRegisterModel() *Model {
	return &Model{
		Name:      verdict.ModelMultiRegister,
		Registers: true,
		Hides:     hidesTxn,
		Keeps:     func(*Step) bool { return true },
		Away:      unlikeTxn,
		Convert: func(h *history.History, o *history.Op, opts verdict.Options) (Step, bool, error) {
			s := Step{F: o.F, Known: o.Outcome == history.OK}
			switch o.F {
			case history.Transact:
			case history.Read:
				s.Txn = []mop{{Read: true, Known: s.Known, Key: o.Key, Value: o.Out}}
			case history.Write:
				s.Txn = []mop{{Key: o.Key, Value: o.Arg}}
			default:
				return s, false, unsupported(verdict.ModelMultiRegister, o)
			}
			if o.F == history.Transact {
				v := o.Arg
				if s.Known && o.Out != history.Nil {
					v = o.Out
				}
				if v < 0 || int64(v) >= int64(len(h.Txns)) {
					return s, false, fmt.Errorf("txn refers to transaction %s, but the history has %d transactions", v, len(h.Txns))
				}
				// An ok transaction without output says nothing of its reads.
				filled := s.Known && o.Out != history.Nil
				for _, m := range h.Txns[v] {
					if m.F != history.Read && m.F != history.Write {
						return s, false, fmt.Errorf("%s inside a txn is %w %s", m.F, ErrUnsupported, verdict.ModelMultiRegister)
					}
					s.Txn = append(s.Txn, mop{Read: m.F == history.Read, Known: filled, Key: m.Key, Value: m.Value})
				}
			}
			effect := false
			for i := range s.Txn {
				m := &s.Txn[i]
				if m.Key < 0 || m.Key >= maxRegisters {
					return s, false, fmt.Errorf("key %d exceeds the limit of %d registers per state", m.Key, maxRegisters)
				}
				if m.Read && m.Value == history.Nil && opts.NilRead == verdict.NilAny {
					m.Known = false
				}
				effect = effect || !m.Read || m.Known
			}
			return s, effect && o.Outcome != history.Fail, nil
		},
		Initial: func(opts verdict.Options) any { return registers{base: cell{value: opts.Begins()}} },
		Unknown: func() any { return registers{base: cell{any: true}} },
		Apply:   applyTxn,
		Equal: func(a, b any) bool {
			x, y := a.(registers), b.(registers)
			for k := range int32(max(len(x.cells), len(y.cells))) {
				if x.at(k) != y.at(k) {
					return false
				}
			}
			return true
		},
		Hash: func(a any) uint64 {
			r := a.(registers)
			x := uint64(0)
			for k, c := range r.cells {
				if c != r.base { // equal states may know of different numbers of registers
					x ^= c.hash() * (2*uint64(k) + 3)
				}
			}
			return x
		},
		Size: func(_ *Step, a any) uint64 { return 48 + 16*uint64(len(a.(registers).cells)) },
		Print: func(h *history.History, a any) string {
			r := a.(registers)
			var parts []string
			for k, c := range r.cells {
				if c != r.base {
					parts = append(parts, h.KeyName(int32(k))+"="+c.String())
				}
			}
			return "{" + strings.Join(parts, " ") + "}, others " + r.base.String()
		},
	}
}

func applyTxn(state any, s *Step) (bool, any) {
	r := state.(registers)
	mine := false
	set := func(k int32, c cell) {
		if !mine {
			mine = true
			r.cells = slices.Clone(r.cells)
		}
		for int(k) >= len(r.cells) {
			r.cells = append(r.cells, r.base)
		}
		r.cells[k] = c
	}
	for i := range s.Txn {
		m := &s.Txn[i]
		switch c := r.at(m.Key); {
		case !m.Read:
			set(m.Key, cell{value: m.Value})
		case !m.Known:
		case c.any:
			set(m.Key, cell{value: m.Value})
		case c.value != m.Value:
			return false, state
		}
	}
	if !mine {
		return true, state
	}
	return true, r
}

// hidesTxn reports whether a transaction writes all that another one did, which saw
// nothing, and does so before it reads there.
func hidesTxn(x, u *Step) bool {
	for _, t := range u.Txn {
		if t.Read && t.Known {
			return false
		}
		first := slices.IndexFunc(x.Txn, func(y mop) bool { return y.Key == t.Key && (!y.Read || y.Known) })
		if !t.Read && (first < 0 || x.Txn[first].Read) {
			return false
		}
	}
	return true
}

// unlikeTxn counts the registers that are not as a transaction saw them.
func unlikeTxn(state any, s *Step) (n int) {
	for _, t := range s.Txn {
		if c := state.(registers).at(t.Key); t.Read && t.Known && !c.any && c.value != t.Value {
			n++
		}
	}
	return n
}

// transactsOnLists reports whether some transaction is more than a multi-register can do.
func transactsOnLists(h *history.History) bool {
	return slices.ContainsFunc(h.Txns, func(t history.Txn) bool {
		return slices.ContainsFunc(t, func(m history.Mop) bool { return m.F == history.Append || m.F == history.ReadAll })
	})
}
