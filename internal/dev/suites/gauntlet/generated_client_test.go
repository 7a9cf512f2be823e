//go:build unix

package gauntlet

import (
	"context"
	"errors"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/testdata/faulty"
)

// faultyClient translates the operations of every workload to steps of the faulty store.
type faultyClient struct {
	*observer
	node     int
	siblings map[string]faulty.State // of the last read, by key
}

func (c *faultyClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	r, err := c.perform(ctx, key, op)
	switch {
	case err != nil:
		return err
	case r.Refused && op.F == history.CAS:
		return harness.Mismatch(valueOf(r))
	case r.Refused:
		return harness.Definite(errors.New("not enough is left"))
	}

	op.Out = valueOf(r)
	return nil
}

func (c *faultyClient) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	r, err := c.perform(ctx, key, op)
	if c.failure.Type == "siblings" {
		c.siblings[key] = r.Values
	}
	return listOf(r), err
}

func (c *faultyClient) perform(ctx context.Context, key string, op *history.Op) (faulty.Result, error) {
	step := faulty.Step{Type: c.failure.Type, Op: op.F.String(), Key: key, Args: numbers(op.Arg)}
	switch op.F {
	case history.Write:
		step.Expected = c.siblings[key]
	case history.Delete:
		step.Expected = c.siblings[key]
		step.Args = nil
	case history.CAS:
		step.Expected = numbers(op.Arg)
		step.Args = numbers(op.Arg2)
	case history.Poll:
		step.Args = []int64{int64(op.Arg), int64(op.Arg2)}
	case history.Transfer:
		from, to := op.Accounts()
		step.Args = []int64{int64(from), int64(to), int64(op.Arg2)}
	}

	answer, err := c.call(ctx, c.node, step.Op, step)
	if err != nil {
		return faulty.Result{}, err
	}
	return answer[0], nil
}

func (c *faultyClient) Transact(ctx context.Context, txn []harness.Mop) error {
	kind := "query"
	steps := make([]faulty.Step, len(txn))
	for i, m := range txn {
		steps[i] = faulty.Step{Type: c.failure.Type, Op: m.F.String(), Key: m.Key, Args: numbers(m.Value)}
		if !steps[i].Reads() {
			kind = "update"
		}
	}

	answer, err := c.call(ctx, c.node, kind, steps...)
	for i, r := range answer {
		switch txn[i].F {
		case history.Read:
			txn[i].Value = valueOf(r)
		case history.ReadAll:
			txn[i].List = listOf(r)
		}
	}
	return err
}

func (c *faultyClient) Close() error {
	c.clients--
	if c.clients == 0 {
		c.checkAnswers()
	}
	return nil
}

func numbers(v history.Value) []int64 {
	if v == history.Nil {
		return nil
	}
	return []int64{int64(v)}
}

func valueOf(r faulty.Result) history.Value {
	if len(r.Values) == 0 {
		return history.Nil
	}
	return history.Value(r.Values[0])
}

func listOf(r faulty.Result) (list history.List) {
	for _, v := range r.Values {
		list = append(list, history.Value(v))
	}
	return list
}
