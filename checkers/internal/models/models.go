// Package models defines the sequential specifications: how each model's operations change and observe a
// state. [ModelFor] returns the model of a history, [Prepare] converts operations to steps, and
// [Tighten] shortens their intervals using the values read. Package linear searches for an order of the
// steps.
package models

import (
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// Model is a sequential specification over one partition of a history.
//
// Every operation that it steps over is complete: one of unknown outcome has
// its end at Never and known unset. To such an operation every step is legal
// that applies it where it can be applied and does nothing elsewhere: an
// operation that in truth never happened can always be placed after
// everything else, where what it does is seen by nobody.
type Model struct {
	Name string
	// PerKey says that a history is linearizable iff each key's is.
	PerKey bool
	// Registers says that its state is one register or several.
	Registers bool
	// Convert prepares one operation; ok is false for one that says
	// nothing.
	Convert func(h *history.History, o *history.Op, opts verdict.Options) (s Step, ok bool, err error)
	// Infer, if not nil, fills in outputs of unknown steps from what the others saw.
	Infer   func(steps []Step)
	Initial func(opts verdict.Options) any
	// Unknown is the state of which nothing is known: an excerpt of a
	// history starts with it.
	Unknown func() any
	Apply   func(state any, s *Step) (bool, any)
	Equal   func(a, b any) bool
	Hash    func(state any) uint64
	// Size is the heap, in bytes, of the state that the step made anew.
	Size  func(s *Step, state any) uint64
	Print func(h *history.History, state any) string

	// What follows makes searches shorter; all of it may be left out.

	// Commutes says that the order of operations that are not reads shows
	// nowhere, where each is possible.
	Commutes bool
	// Hides says that whatever the state, u right before x is always possible
	// and never noticed.
	Hides func(x, u *Step) bool
	// Keeps says that a step leaves more than it brought, although it asks
	// nothing of the state: then it matters what came right before it.
	Keeps func(x *Step) bool
	// Shows says that an observation has the result of u. It is for models in which a step of unknown outcome can
	// always be postponed until right before such an observation, or be left out.
	Shows func(observation, u *Step) bool
	// Away says how far a state is from the one that a step saw.
	Away func(state any, s *Step) int
	// Blank says of a state whether nobody sees it, nor what is made of it.
	Blank func(steps []Step) func(state any) bool
	// Rank says where a step probably stands in an order: lower ones are tried first.
	Rank func(s *Step) (rank int64, ok bool)
	// Replay returns a function that applies steps in turn, from the initial state on, and
	// reports whether each is legal. Unlike Apply it need not keep the earlier states.
	Replay func() func(*Step) bool

	open *open // of a user's model
}

// ErrUnsupported is why a model cannot judge a history.
var ErrUnsupported = errors.New("not in the model")

func unsupported(name string, o *history.Op) error {
	return fmt.Errorf("%s is %w %s", o.F, ErrUnsupported, name)
}

// cell is a register's state.
type cell struct {
	value history.Value
	any   bool // nothing is known of it
}

func (c cell) String() string {
	if c.any {
		return "?"
	}
	return c.value.String()
}

func (c cell) hash() uint64 {
	x := uint64(c.value) * 0x9e3779b97f4a7c15
	if c.any {
		x++
	}
	return x ^ x>>29
}

// RegisterModel makes the register and, with cas, the cas-register.
func RegisterModel(name string, cas bool) *Model {
	return &Model{
		Name:      name,
		PerKey:    true,
		Registers: true,
		Hides:     func(x, u *Step) bool { return x.F == history.Write && u.F == history.Write },
		Convert: func(_ *history.History, o *history.Op, opts verdict.Options) (Step, bool, error) {
			s := Step{F: o.F, Known: o.Outcome == history.OK, Arg: o.Arg, Arg2: o.Arg2}
			if cas && opts.RefusedWrongly(o) {
				s.F, s.Known = illegal, true
				return s, true, nil
			}
			if v, saw := opts.Observes(o); saw && (o.F == history.Read || cas) {
				s.F, s.Known, s.Out, s.after = history.Read, true, v, cell{value: v}
				return s, true, nil
			}
			switch o.F {
			case history.Read:
				return s, false, nil
			case history.Write:
				s.after = cell{value: o.Arg}
			case history.Delete:
				s.F, s.Arg, s.after = history.Write, history.Nil, cell{value: history.Nil}
			case history.CAS:
				if !cas {
					return s, false, unsupported(name, o)
				}
				if o.Outcome == history.Fail {
					s.F, s.Known = differs, true
					return s, opts.Differs(o), nil
				}
				s.after = cell{value: o.Arg2}
				return s, true, nil
			default:
				return s, false, unsupported(name, o)
			}
			return s, o.Outcome != history.Fail, nil
		},
		Initial: func(opts verdict.Options) any { return cell{value: opts.Begins()} },
		Unknown: func() any { return cell{any: true} },
		Apply: func(state any, s *Step) (bool, any) {
			c := state.(cell)
			switch s.F {
			case history.Read:
				return c.any || c.value == s.Out, s.after
			case history.Write:
				return true, s.after
			case illegal:
				return false, state
			case differs:
				return c.any || c.value != s.Arg, state
			}
			switch {
			case s.Known:
				return c.any || c.value == s.Arg, s.after
			case !c.any && c.value == s.Arg:
				return true, s.after
			}
			return true, state
		},
		Equal: func(a, b any) bool { return a.(cell) == b.(cell) },
		Hash:  func(a any) uint64 { return a.(cell).hash() },
		Size:  noSize,
		Print: func(_ *history.History, a any) string { return a.(cell).String() },
	}
}

// lock is the state of a mutex.
type lock uint8

const (
	lockFree lock = iota
	lockHeld
	lockAny
)

func mutexModel() *Model {
	return &Model{
		Name:   verdict.ModelMutex,
		PerKey: true,
		Convert: func(_ *history.History, o *history.Op, _ verdict.Options) (Step, bool, error) {
			s := Step{F: o.F, Known: o.Outcome == history.OK}
			switch o.F {
			case history.Acquire:
				s.after = lockHeld
			case history.Release:
				s.after = lockFree
			default:
				return s, false, unsupported(verdict.ModelMutex, o)
			}
			return s, o.Outcome != history.Fail, nil
		},
		Initial: func(verdict.Options) any { return lockFree },
		Unknown: func() any { return lockAny },
		Apply: func(state any, s *Step) (bool, any) {
			l := state.(lock)
			switch {
			case l == s.after.(lock): // already so
				return !s.Known, state
			case l == lockAny && !s.Known:
				return true, state
			}
			return true, s.after
		},
		Equal: func(a, b any) bool { return a.(lock) == b.(lock) },
		Hash:  func(a any) uint64 { return uint64(a.(lock)) },
		Size:  noSize,
		Print: func(_ *history.History, a any) string {
			return [...]string{lockFree: "free", lockHeld: "held", lockAny: "?"}[a.(lock)]
		},
	}
}

// ModelFor chooses the model that was asked for, or else by what occurs.
func ModelFor(h *history.History, opts verdict.Options) (*Model, error) {
	switch opts.FailedCAS {
	case "", verdict.DropFailedCAS, verdict.ObserveFailedCAS, verdict.SpuriousFailedCAS:
	default:
		return nil, fmt.Errorf("failed-cas %q is invalid: use %q, %q or %q", opts.FailedCAS, verdict.ObserveFailedCAS, verdict.DropFailedCAS, verdict.SpuriousFailedCAS)
	}
	switch opts.NilRead {
	case "", verdict.NilAbsent, verdict.NilAny:
	default:
		return nil, fmt.Errorf("nil-read %q is invalid: use %q or %q", opts.NilRead, verdict.NilAbsent, verdict.NilAny)
	}
	name := opts.Model
	if name == "" {
		name = GuessModel(h)
	}
	if openmodel.Custom(name) && h.Model != "" { // built-in operations keep their built-in model
		return openModel(h, openmodel.Named(name)), nil
	}
	if m := structureModel(name, opts); m != nil {
		return m, nil
	}
	switch name {
	case verdict.ModelRegister:
		return RegisterModel(name, false), nil
	case verdict.ModelCASRegister:
		return RegisterModel(name, true), nil
	case verdict.ModelKV:
		return kvModel(h.Texts), nil
	case verdict.ModelMultiRegister:
		return multiRegisterModel(), nil
	case verdict.ModelTxn:
		return nil, fmt.Errorf("the model %s is checked by isolation levels: use the claim %s", name, verdict.StrictSerializable)
	case verdict.ModelGCounter, verdict.ModelPNCounter:
		return nil, fmt.Errorf("the model %s is checked by %s; to check linearizability, use the model %s", name, verdict.EventuallyCounted, verdict.ModelCounter)
	case verdict.ModelWatch:
		return nil, fmt.Errorf("the model %s has claims of its own, such as %s: see assay help claims", name, verdict.WatchComplete)
	case verdict.ModelMutex:
		return mutexModel(), nil
	case verdict.ModelSet:
		return setModel(h.HasRemoves()), nil
	case verdict.ModelList:
		return listModel(), nil
	case verdict.ModelCounter:
		return counterModel(), nil
	case verdict.ModelBank:
		return bankModel(opts), nil
	}
	if user := openmodel.Named(name); user != nil {
		return openModel(h, user), nil
	}
	if name == h.Model {
		return nil, openmodel.Missing(name)
	}
	return nil, textfmt.Unknown("model", name, verdict.Models())
}

// GuessModel returns the model that the functions of a history suggest.
func GuessModel(h *history.History) string {
	if transactsOnLists(h) {
		return verdict.ModelTxn
	}
	if h.Model != "" {
		return h.Model
	}
	if name := guessStructure(h); name != "" {
		return name
	}
	if h.HasRemoves() {
		return verdict.ModelSet
	}
	if len(h.Texts) > 0 {
		return guessOfTexts(h)
	}
	adds := false
	for i := range h.Ops {
		switch h.Ops[i].F {
		case history.Transfer:
			return verdict.ModelBank
		case history.ReadAll:
			return guessAll(h)
		case history.Add:
			adds = true
		case history.Append:
			return verdict.ModelKV
		case history.Transact:
			return verdict.ModelMultiRegister
		case history.Acquire, history.Release:
			return verdict.ModelMutex
		}
	}
	if adds {
		return verdict.ModelCounter
	}
	return verdict.ModelCASRegister
}

// guessOfTexts guesses for a history whose values are not numbers.
func guessOfTexts(h *history.History) string {
	if slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.F == history.Add }) {
		return verdict.ModelSet
	}
	return verdict.ModelKV
}

// guessAll guesses for a history with reads of all. A list cannot be told from a
// set; what is linearizable as a list is so as a set.
func guessAll(h *history.History) string {
	for i := range h.Ops {
		if h.Ops[i].F == history.Transfer {
			return verdict.ModelBank
		}
	}
	return verdict.ModelSet
}
