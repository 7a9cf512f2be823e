//go:build unix

package gauntlet

import (
	"context"
	"errors"
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// observedClient translates the operations of a workload to steps of the store.
type observedClient struct {
	*observer
	node int
}

func (c *observedClient) Invoke(ctx context.Context, key string, op *history.Op) error {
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

func (c *observedClient) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	r, err := c.perform(ctx, key, op)
	return listOf(r), err
}

func (c *observedClient) perform(ctx context.Context, key string, op *history.Op) (store.Result, error) {
	step := store.Step{Type: c.Type, Op: op.F.String(), Key: key, Args: numbers(op.Arg)}
	switch op.F {
	case history.Delete:
		step.Args = nil
	case history.CAS:
		step.Expected = numbers(op.Arg)
		step.Args = numbers(op.Arg2)
	case history.Poll:
		step.Args = store.State{strconv.Itoa(int(op.Arg)), strconv.Itoa(int(op.Arg2))}
	case history.Transfer:
		from, to := op.Accounts()
		step.Args = store.State{strconv.Itoa(int(from)), strconv.Itoa(int(to)), strconv.Itoa(int(op.Arg2))}
	}

	return c.call(ctx, c.node, step)
}

func (c *observedClient) Close() error {
	c.clients--
	if c.clients == 0 {
		c.checkAnswers()
	}
	return nil
}

func numbers(v history.Value) store.State {
	if v == history.Nil {
		return nil
	}
	return store.State{strconv.Itoa(int(v))}
}

func valueOf(r store.Result) history.Value {
	if len(r.Values) == 0 {
		return history.Nil
	}
	return history.Value(store.Number(r.Values[0]))
}

func listOf(r store.Result) (list history.List) {
	for _, v := range r.Values {
		list = append(list, history.Value(store.Number(v)))
	}
	return list
}
