package model

import (
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// Spec is a sequential specification with states S, inputs I and outputs O. Each key has its own state.
// Name and exactly one of Apply and Step are required.
//
// The functions must be pure, and are called concurrently. If one panics or modifies its arguments, the
// verdict is unknown and the reason reports it.
type Spec[S, I, O any] struct {
	// Name identifies the model in history files and for --model.
	Name string
	// Init returns the initial state. The default is the zero value.
	Init func() S

	// Apply performs an operation of a deterministic model. Its output is compared with the recorded output
	// by contents; an empty slice or map equals a nil one.
	Apply func(state S, in I) (S, O)
	// Step returns every state that an operation with this output can lead to, or none if the output is
	// impossible. If the outcome is unknown, out is nil and Step returns the states for all outputs. The
	// checker handles the case that the operation did not happen.
	Step func(state S, in I, out *O) []S

	// Kind classifies an input, such as "reserve". A run counts as tested only if enough operations of each
	// kind succeeded. The default kinds are "update" and "query".
	Kind func(in I) string
	// ReadOnly reports whether an input never changes the state. By default any input may.
	ReadOnly func(in I) bool
	// Partition names the part of a key that an input applies to. Each part has its own state and is checked
	// separately. By default a key has one part.
	Partition func(in I) string
	// Equal and Hash compare states, by default by contents. Equal states should have equal hashes. Setting
	// Equal without Hash is slow.
	Equal func(a, b S) bool
	Hash  func(state S) uint64
	// Hint estimates an operation's position in the order, for example from a revision in its output (nil if
	// unknown). Lower ranks are tried first. A wrong hint costs time, but never turns held into broken or
	// broken into held.
	Hint func(in I, out *O) (rank int64, ok bool)
	// Describe and DescribeState format for reports and pages. The defaults are JSON and %+v.
	Describe      func(in I, out *O) string
	DescribeState func(state S) string

	split func([]openmodel.Timed) [][]int // instead of Partition
}

// Model is a registered specification, for use by generators and clients.
type Model[I, O any] struct {
	name     string
	kind     func(I) string
	readOnly func(I) bool
	in       codec[I]
	out      codec[O]
}

// Define registers a specification, which can then be selected by name like a built-in model. Call it
// during package initialization. It replaces a built-in model of the same name, and panics if the
// specification is incomplete or the name was already defined.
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
		return errors.New("set either Apply or Step")
	case openmodel.Custom(s.Name):
		return errors.New("the name is already registered")
	}
	return textfmt.CheckName("a model", s.Name)
}

// Name returns the name of the specification.
func (m *Model[I, O]) Name() string { return m.name }

// Op returns the operation for an input, for use in a generator. It panics if the input cannot be
// stored, which ends the run with an error.
func (m *Model[I, O]) Op(in I) gen.Op {
	input, err := m.in.encode(in)
	if err != nil {
		panic(fmt.Sprintf("model %s: input: %v", m.name, err))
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

// Serve implements a client's InvokeOpen (see harness.OpenClient): it decodes the input, calls do, and
// returns the encoded output or the error. It panics if the input does not belong to this model or the
// output cannot be stored, which ends the run with an error.
func (m *Model[I, O]) Serve(input string, do func(I) (O, error)) (output string, err error) {
	in, err := m.in.decode(input)
	if err != nil {
		panic(fmt.Sprintf("model %s: input: %v", m.name, err))
	}
	out, err := do(in)
	if err != nil {
		return "", err
	}
	if output, err = m.out.encode(out); err != nil {
		panic(fmt.Sprintf("model %s: output: %v", m.name, err))
	}
	return output, nil
}
