package model

import (
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Spec is a sequential specification with states S, inputs I and outputs O. Every key has a
// state of its own. It needs a Name, and one of Apply and Step.
//
// Its functions have to be pure, and are called concurrently. If one of them panics, or
// changes what it was given, the verdict is unknown and says so.
type Spec[S, I, O any] struct {
	// Name is the word for it in history files and after --model.
	Name string
	// Init returns the first state; nil: the zero value.
	Init func() S

	// Apply performs an operation of a deterministic model. What it returns is compared
	// with the recorded output by contents; an empty slice or map equals a nil one.
	Apply func(state S, in I) (S, O)
	// Step returns every state that an operation can have led to, and none if it cannot
	// have had this output. out is nil if nobody heard the answer: then it returns the
	// states of all outputs. That it may not have happened at all is the checker's affair.
	Step func(state S, in I, out *O) []S

	// Kind names the kind of an input, such as "reserve". A run has tested something only
	// if enough of each kind succeeded. nil: "update" or "query".
	Kind func(in I) string
	// ReadOnly reports whether an input never changes a state; nil: each may.
	ReadOnly func(in I) bool
	// Partition names the part of a key that an input is about. Each part has a state of
	// its own, and is judged apart. nil: there is one.
	Partition func(in I) string
	// Equal and Hash tell states apart; nil: by their contents. Equal states should have
	// equal hashes, and an Equal without a Hash is slow.
	Equal func(a, b S) bool
	Hash  func(state S) uint64
	// Hint says where an operation probably stands in the order, for example by a revision
	// in its output, which is nil if it is unknown. Lower ranks are tried first. A wrong
	// hint costs time, and never turns held into broken or broken into held.
	Hint func(in I, out *O) (rank int64, ok bool)
	// Describe and DescribeState write for stories and pages; nil: as JSON, and with %+v.
	Describe      func(in I, out *O) string
	DescribeState func(state S) string

	split func([]openmodel.Timed) [][]int // instead of Partition
}

// Model is a specification that was defined, as generators and clients need it.
type Model[I, O any] struct {
	name     string
	kind     func(I) string
	readOnly func(I) bool
	in       codec[I]
	out      codec[O]
}

// Define registers a specification, which can then be named like the built-in models. It is
// for package variables and init functions, and panics if the specification is incomplete
// or its name is taken.
func Define[S, I, O any](s Spec[S, I, O]) *Model[I, O] {
	if err := s.validate(); err != nil {
		panic(fmt.Sprintf("model %s: %v", s.Name, err))
	}
	m := &Model[I, O]{name: s.Name, kind: s.Kind, readOnly: s.ReadOnly, in: newCodec[I](), out: newCodec[O]()}
	if m.readOnly == nil {
		m.readOnly = func(I) bool { return false }
	}
	openmodel.Register(untyped[S, I, O]{s, m}.model())
	return m
}

func (s *Spec[S, I, O]) validate() error {
	switch {
	case (s.Apply == nil) == (s.Step == nil):
		return errors.New("it needs either Apply or Step")
	case slices.Contains(verdict.Models(), s.Name):
		return errors.New("there is a model of this name already")
	}
	return textfmt.CheckName("a model", s.Name)
}

// Name returns the name of the specification.
func (m *Model[I, O]) Name() string { return m.name }

// Op returns the operation of an input, for a generator to offer. It panics if the input
// cannot be kept, which ends a run with an error.
func (m *Model[I, O]) Op(in I) gen.Op {
	input, err := m.in.encode(in)
	if err != nil {
		panic(fmt.Sprintf("model %s: an input: %v", m.name, err))
	}
	f := history.Update
	if m.readOnly(in) {
		f = history.Query
	}
	kind := f.String()
	if m.kind != nil {
		kind = m.kind(in)
	}
	return gen.Op{F: f, Input: gen.Request{Kind: kind, JSON: input}}
}

// Output returns the output of an operation for a generator's Update, and whether it has one.
func (m *Model[I, O]) Output(c gen.Completion) (out O, ok bool) {
	out, err := m.out.decode(c.Output)
	return out, err == nil
}

// Serve is the body of a client's InvokeOpen (see harness.OpenClient): it has do perform the
// input, and returns its output or its error. It panics if the input is not of this model or
// the output cannot be kept, which ends a run with an error.
func (m *Model[I, O]) Serve(input string, do func(I) (O, error)) (output string, err error) {
	in, err := m.in.decode(input)
	if err != nil {
		panic(fmt.Sprintf("model %s: an input: %v", m.name, err))
	}
	out, err := do(in)
	if err != nil {
		return "", err
	}
	if output, err = m.out.encode(out); err != nil {
		panic(fmt.Sprintf("model %s: an output: %v", m.name, err))
	}
	return output, nil
}
