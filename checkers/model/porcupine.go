package model

import (
	"context"

	"github.com/anishathalye/porcupine"

	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// FromPorcupine returns the specification of a model of Porcupine whose inputs are of type I
// and whose outputs are of type O. Of a NondeterministicModel take its ToModel. Kind, ReadOnly
// and Hint can be set before it is defined.
//
// Porcupine leaves unknown outcomes to its models. unknown is the output by which this one is
// told of them: with it, its Step has to accept every input that may change the state. A Step
// that refuses it leaves the verdict unknown.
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
			panic("Step refuses the output that stands for an unknown outcome: accept it, or say with ReadOnly that the input changes nothing")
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
		panic("model " + name + ": it has PartitionEvent, and needs Partition")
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
