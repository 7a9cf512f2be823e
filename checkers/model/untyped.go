package model

import (
	"fmt"
	"reflect"

	"github.com/cespare/xxhash/v2"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// untyped is a specification as the checkers see it, with its defaults filled in.
type untyped[S, I, O any] struct {
	Spec[S, I, O]
	m *Model[I, O]
}

func (u untyped[S, I, O]) model() *openmodel.Model {
	m := &openmodel.Model{Name: u.Name, Decode: u.decode, Partition: u.split, Init: u.initial, Step: u.step, Equal: u.equal, DescribeState: u.describeState}
	if u.Partition != nil {
		m.Partition = u.partition
	}
	if u.Describe != nil {
		m.Describe = func(op *openmodel.Op) string { return u.Describe(as[I](op.Input), as[*O](op.Output)) }
	}
	return m
}

// as is a type assertion that takes nil for the zero value.
func as[T any](v any) T {
	t, _ := v.(T)
	return t
}

func (u untyped[S, I, O]) decode(input, output string) (*openmodel.Op, error) {
	in, err := u.m.in.decode(input)
	if err != nil {
		return nil, fmt.Errorf("input: %w", err)
	}
	op := &openmodel.Op{Input: in, ReadOnly: u.m.readOnly(in)}
	if output != "" {
		out, err := u.m.out.decode(output)
		if err != nil {
			return nil, fmt.Errorf("output: %w", err)
		}
		op.Output = &out
	}
	op.Sum = sumOf(op)
	if u.Hint != nil {
		op.Rank, op.Ranked = u.Hint(in, as[*O](op.Output))
	}
	return op, nil
}

func sumOf(op *openmodel.Op) uint64 { return xxhash.Sum64(contents([2]any{op.Input, op.Output})) }

func (u untyped[S, I, O]) partition(ops []openmodel.Timed) [][]int {
	places := make([]int, len(ops))
	for i := range places {
		places[i] = i
	}
	return xslices.GroupBy(places, func(i int) string { return u.Partition(as[I](ops[i].Input)) })
}

func (u untyped[S, I, O]) initial() openmodel.State {
	var s S
	if u.Init != nil {
		s = u.Init()
	}
	return u.state(s)
}

func (u untyped[S, I, O]) state(s S) openmodel.State {
	c := contents(s)
	state := openmodel.State{Value: s, Sum: xxhash.Sum64(c), Size: 2 * uint64(len(c))}
	switch {
	case u.Hash != nil:
		state.Hash = u.Hash(s)
	case u.Equal == nil:
		state.Hash = state.Sum
	}
	return state
}

func (u untyped[S, I, O]) step(from openmodel.State, op *openmodel.Op) (to []openmodel.State) {
	s, in, out := as[S](from.Value), as[I](op.Input), as[*O](op.Output)
	if u.Step != nil {
		for _, next := range u.Step(s, in, out) {
			to = append(to, u.state(next))
		}
	} else if next, want := u.Apply(s, in); out == nil || u.m.out.matches(want, *out) {
		to = append(to, u.state(next))
	}
	unchanged(from)
	if sumOf(op) != op.Sum { // a search tries an operation many times
		panic("an input or output was modified in place: clone it first")
	}
	for _, next := range to {
		if op.ReadOnly && !u.equal(from, next) {
			panic("a ReadOnly operation changed the state")
		}
	}
	return to
}

// unchanged panics if a state is not what it was when it was made. A search comes back to
// its states, so its verdict would mean nothing.
func unchanged(s openmodel.State) {
	if xxhash.Sum64(contents(s.Value)) != s.Sum {
		panic("a state was modified in place: clone a map or slice before changing it or appending to it")
	}
}

func (u untyped[S, I, O]) equal(a, b openmodel.State) bool {
	if u.Equal == nil {
		return a.Sum == b.Sum && (reflect.DeepEqual(a.Value, b.Value) || sameBits(a.Value, b.Value))
	}
	same := u.Equal(as[S](a.Value), as[S](b.Value))
	if same && a.Sum != b.Sum {
		unchanged(a)
		unchanged(b)
	}
	return same
}

// sameBits compares states that may hold a NaN, which to reflect.DeepEqual differs from itself.
func sameBits(a, b any) bool {
	var w walker
	return w.same(reflect.ValueOf(&a), reflect.ValueOf(&b)) && !w.opaque
}

func (u untyped[S, I, O]) describeState(s openmodel.State) string {
	if u.DescribeState != nil {
		return u.DescribeState(as[S](s.Value))
	}
	return fmt.Sprintf("%+v", s.Value)
}
