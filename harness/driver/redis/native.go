package redis

import (
	"context"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/request"
	"github.com/assay-chaos/assay/harness/kv"
)

// Invoke implements [harness.Client].
func (c *client) Invoke(ctx context.Context, key string, op *history.Op) (err error) {
	defer c.recordServer(op.ServedBy)()
	switch arg, t := op.Arg.String(), harness.DataTypeOf(ctx); {
	case c.requests.Handles(ctx):
		err = c.requests.Invoke(ctx, key, op)
	case op.F == history.Add && t != harness.TypeList, t == harness.TypePriorityQueue:
		err = request.NoOperation(op.F, t)
	case op.F == history.Add, op.F == history.Enqueue, op.F == history.Push:
		_, err = c.change(ctx, cmd("RPUSH", key, arg))
	case op.F == history.Dequeue:
		op.Out, err = asValue(c.change(ctx, cmd("LPOP", key)))
	case op.F == history.Pop:
		op.Out, err = asValue(c.change(ctx, cmd("RPOP", key)))
	case op.F == history.Generate:
		op.Out, err = asValue(c.change(ctx, cmd("INCR", key)))
	default:
		err = kv.New(c).Invoke(ctx, key, op)
	}
	return err
}

// InvokeAll implements [harness.Lister].
func (c *client) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	defer c.recordServer(op.ServedBy)()
	if harness.DataTypeOf(ctx) != harness.TypeList || op.F != history.ReadAll {
		return c.requests.InvokeAll(ctx, key, op)
	}

	list, err := asList(c.query(ctx, cmd("LRANGE", key, 0, -1)))
	return list, harness.Definite(err)
}

// recordServer returns a function that reports the node to which commands have been sent since.
func (c *client) recordServer(servedBy func(node int)) func() {
	c.last = nil
	return func() {
		if c.last != nil {
			servedBy(c.last.node)
		}
	}
}

// asValue converts a reply to a value: history.Nil for nil, and history.Garbage for what no client
// has written.
func asValue(reply any, err error) (history.Value, error) {
	if n, ok := reply.(int64); ok && err == nil {
		return history.Value(n), nil
	}
	text, err := asText(reply, err)
	if text == "" {
		return history.Nil, err
	}
	if value, err := kv.DecodeNumber(text); err == nil {
		return value, nil
	}
	return history.Garbage, nil
}

// asList converts an array reply. Redis stores no empty list or set, so the result for one is nil.
func asList(reply any, err error) (list history.List, _ error) {
	elements, err := redigo.Values(reply, err)
	if err != nil {
		return nil, err
	}
	for _, element := range elements {
		value, err := asValue(element, nil)
		if err != nil {
			return nil, err
		}
		list = append(list, value)
	}
	return list, nil
}
