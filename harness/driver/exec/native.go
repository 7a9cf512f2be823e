package exec

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	table "github.com/assay-chaos/assay/harness/internal/request"
	"github.com/assay-chaos/assay/harness/kv"
)

// nativeWorkloads are the values of [Driver.Native].
var nativeWorkloads = []string{
	"queue", "stack", "priority-queue", "multiset", "log", "set", "append", "counter", "unique-ids", "watch",
}

// nativeRequests names the request for each function of a data structure that returns at most one value.
var nativeRequests = map[history.F]string{
	history.Enqueue: "enqueue", history.Dequeue: "dequeue", history.Push: "push", history.Pop: "pop",
	history.Send: "send", history.Add: "add", history.Read: "count", history.Generate: "generate",
}

// implements reports whether the client has its own operations for a data type.
func (d Driver) implements(t harness.DataType) bool {
	if t == harness.TypeList {
		return slices.Contains(d.Native, "append")
	}
	return slices.Contains(d.Native, string(t))
}

// nativeClient adds the operations of the workloads in [Driver.Native] to a client.
type nativeClient struct {
	*client
	watcher harness.Client // holds the open watch between operations
}

// Invoke implements [harness.Client].
func (c nativeClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	t := harness.DataTypeOf(ctx)
	if !c.driver.implements(t) {
		return c.client.Invoke(ctx, key, op)
	}
	q := request{Op: nativeRequests[op.F], Key: key}
	if q.Op == "" {
		return table.NoOperation(op.F, t)
	}
	if op.F.Inserts() || op.F == history.Send || op.F == history.Add {
		q.Value = op.Arg.String()
	}
	r, err := c.do(ctx, q)
	op.ServedBy(c.server)
	switch {
	case err != nil && op.F.ReadOnly():
		return harness.Definite(err)
	case err != nil:
		return err
	case op.F == history.Send:
		op.Out = history.Value(*r.Offset)
	case op.F == history.Read && r.Value.text == "":
		op.Out = 0
	case op.F.Removes() && r.Value.text == "":
		op.Out = history.Nil
	case q.Value == "":
		op.Out = r.Value.number()
	}
	return nil
}

// InvokeAll implements [harness.Lister].
func (c nativeClient) InvokeAll(ctx context.Context, key string, op *history.Op) (list history.List, _ error) {
	t := harness.DataTypeOf(ctx)
	if !c.driver.implements(t) {
		return nil, table.NoOperation(op.F, t)
	}
	q := request{Op: "list", Key: key}
	if op.F == history.Poll {
		q.Op, q.Offset, q.Limit = "poll", new(int64(op.Arg)), new(int64(op.Arg2))
	}
	r, err := c.do(ctx, q)
	op.ServedBy(c.server)
	if err != nil {
		return nil, harness.Definite(err)
	}
	if op.F == history.Poll {
		for _, record := range r.Records {
			list = append(list, history.Value(*record.Offset), record.Value.number())
		}
		return list, nil
	}
	for _, v := range r.Values {
		list = append(list, v.number())
	}
	if t == harness.TypeSet {
		slices.Sort(list)
	}
	return list, nil
}

// InvokeOpen implements [harness.OpenClient] for the workload "watch".
func (c nativeClient) InvokeOpen(ctx context.Context, key, input string) (string, error) {
	return harness.InvokeOpen(ctx, c.watcher, key, input)
}

// number returns the value as a number, or history.Garbage if no client can have written it.
func (v value) number() history.Value {
	n, err := kv.DecodeNumber(v.text)
	if err != nil {
		return history.Garbage
	}
	return n
}
