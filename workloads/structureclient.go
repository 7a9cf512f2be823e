package workloads

import (
	"context"
	"errors"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	values "github.com/assay-chaos/assay/harness/kv"
)

// stored is the client of structures over a key-value store. The value of a key is a list:
// the elements of a container or a log in the order of their arrival, or one number.
type stored struct {
	kv    KV
	model string
	blind bool
}

// Invoke implements [harness.Client].
func (s stored) Invoke(ctx context.Context, key string, op *history.Op) error {
	out := history.Nil
	err := change(ctx, s.kv, key, s.blind, func(old string) (string, error) {
		list, err := values.DecodeList(old)
		if err == nil {
			list, out, err = s.apply(list, op)
		}
		return values.EncodeList(list), err
	})
	if err != nil && !errors.Is(err, errUnchanged) {
		return err
	}
	op.Out = out
	return nil
}

// apply returns what an operation makes of a list, and its output.
func (s stored) apply(list history.List, op *history.Op) (history.List, history.Value, error) {
	switch {
	case op.F.Inserts():
		return append(list, op.Arg), history.Nil, nil
	case op.F == history.Send:
		return append(list, op.Arg), history.Value(len(list)), nil
	case op.F.Removes() && len(list) == 0:
		return nil, history.Nil, errUnchanged
	case op.F.Removes():
		at := s.leaving(list)
		out := list[at]
		return slices.Delete(list, at, at+1), out, nil
	}
	n := history.Nil
	if len(list) > 0 {
		n = list[0]
	}
	n, out, err := s.applyToNumber(n, op)
	return history.List{n}, out, err
}

// leaving returns the place of the element that leaves a container next.
func (s stored) leaving(list history.List) int {
	switch s.model {
	case checkers.ModelStack:
		return len(list) - 1
	case checkers.ModelPriorityQueue:
		return slices.Index(list, slices.Min(list))
	case checkers.ModelMultiset:
		return len(list) / 2
	}
	return 0
}

// applyToNumber is apply for the structures that are one number, history.Nil at first.
func (s stored) applyToNumber(n history.Value, op *history.Op) (next, out history.Value, err error) {
	switch count := max(n, 0); {
	case op.F == history.Read:
		return n, n, errUnchanged
	case op.F == history.Raise && op.Arg <= n:
		return n, history.Nil, errUnchanged
	case op.F == history.Raise:
		return op.Arg, history.Nil, nil
	case op.F == history.Generate:
		return count + 1, count + 1, nil
	case op.F == history.Acquire && count >= Permits:
		return n, history.Nil, errors.New("no permit is free")
	case op.F == history.Acquire:
		return count + 1, history.Nil, nil
	case op.F == history.Release:
		return max(count-1, 0), history.Nil, nil
	}
	return n, history.Nil, cannot(s.model, op.F)
}

// InvokeAll implements [harness.Lister].
func (s stored) InvokeAll(ctx context.Context, key string, op *history.Op) (records history.List, err error) {
	if op.F != history.Poll {
		return nil, cannot(s.model, op.F)
	}
	text, err := get(ctx, s.kv, key)
	if err != nil {
		return nil, err
	}
	list, err := values.DecodeList(text)
	for offset := op.Arg; offset < min(op.Arg+op.Arg2, history.Value(len(list))); offset++ {
		records = append(records, offset, list[offset])
	}
	return records, err
}

// Close implements [harness.Client].
func (stored) Close() error { return nil }
