package model

import (
	"context"

	"github.com/anishathalye/porcupine"

	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// FromPorcupine converts a Porcupine model with inputs of type I and outputs of type O. For a
// NondeterministicModel, pass the result of its ToModel. Kind, ReadOnly and Hint can be set before
// calling [Define].
//
// Porcupine models handle unknown outcomes themselves. The output unknown represents such an outcome,
// and Step must accept it for every input that may change the state. If Step rejects it, the verdict is
// unknown.
func FromPorcupine[I, O any](name string, m porcupine.Model, unknown O) Spec[any, I, O] {
	output := func(out *O) O {
		if out == nil {
			return unknown
		}
		return *out
	}
	step := m.Step
	if m.StepContext != nil {
		step = func(state, in, out any) (bool, any) { return m.StepContext(context.Background(), state, in, out) }
	}
	s := Spec[any, I, O]{Name: name, Init: m.Init, Equal: m.Equal, Hash: m.Hash, DescribeState: m.DescribeState}
	s.Step = func(state any, in I, out *O) []any {
		switch ok, next := step(state, in, output(out)); {
		case ok:
			return []any{next}
		case out == nil:
			// To go on would rule out that it happened, and raise a false alarm.
			panic("Step rejects the output that represents an unknown outcome: accept it, or mark the input as ReadOnly")
		}
		return nil
	}
	if m.DescribeOperation != nil {
		s.Describe = func(in I, out *O) string { return m.DescribeOperation(in, output(out)) }
	}
	if m.Partition != nil {
		s.split = func(ops []openmodel.Timed) [][]int {
			all := make([]porcupine.Operation, len(ops))
			for i, op := range ops {
				all[i] = porcupine.Operation{ClientId: op.Process, Input: op.Input, Output: output(as[*O](op.Output)), Call: op.Call, Return: op.End, Metadata: i}
			}
			return places(m.Partition(all))
		}
	} else if m.PartitionEvent != nil {
		panic("model " + name + ": PartitionEvent is not supported: set Partition")
	}
	return s
}

// places returns the numbers that operations were given as their Metadata.
func places(parts [][]porcupine.Operation) [][]int {
	all := make([][]int, len(parts))
	for i, part := range parts {
		for _, op := range part {
			all[i] = append(all[i], op.Metadata.(int))
		}
	}
	return all
}
