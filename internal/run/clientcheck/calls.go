package clientcheck

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/replylog"
	"github.com/assay-chaos/assay/workloads"
)

// A reply is an exchange with the values that it returned.
type reply struct {
	exchange
	values history.List
}

func (r *reply) has(v history.Value) bool { return r.err == nil && slices.Contains(r.values, v) }

// isEmpty reports whether the reply is that for a key which nobody has changed.
func (r *reply) isEmpty() bool {
	return len(r.values) == 0 || slices.Equal(r.values, history.List{history.Nil}) || slices.Equal(r.values, history.List{0})
}

func (r *reply) malformed() bool {
	return r.raw.Malformed || errors.Is(r.err, harness.ErrGarbled) || r.has(history.Garbage)
}

// overlooks reports whether the client returned no value from a reply that contains v, as text or in base64.
func (r *reply) overlooks(v history.Value) bool {
	if v != written { // A short value may occur by chance.
		return false
	}

	encoded := base64.RawStdEncoding.EncodeToString([]byte(v.String()))
	contained := strings.Contains(r.raw.Reply, v.String()) || strings.Contains(r.raw.Reply, encoded)
	return contained && r.err == nil && r.isEmpty()
}

// call calls the user's code with a time limit. A panic is an ordinary error, because the unknown key may cause it.
func (a *attempt) call(ctx context.Context, f func(context.Context) (history.List, error)) (r *reply) {
	r = new(reply)
	defer func() {
		if p := recover(); p != nil {
			r.err = fmt.Errorf("panic: %v", p)
		}
	}()
	ctx, cancel := a.world.Timeout(ctx, max(a.OpTimeout, visibility))
	defer cancel()
	r.values, r.err = f(replylog.With(harness.WithDataType(ctx, a.Type), &r.raw))
	r.result = "ok"
	for _, v := range r.values {
		r.result += " " + v.String()
	}
	return r
}

func (a *attempt) open(ctx context.Context) error {
	a.last = a.call(ctx, func(ctx context.Context) (_ history.List, err error) {
		a.client, err = a.System.Open(ctx, a.world, a.node)
		return nil, err
	})
	a.last.call = fmt.Sprintf("connection to node %d", a.node)
	return a.last.err
}

func (a *attempt) close(ctx context.Context) {
	a.call(ctx, func(context.Context) (history.List, error) { return nil, a.client.Close() })
}

func (a *attempt) invoke(ctx context.Context, op history.Op) *reply {
	op.Node, op.Out = int16(a.node), history.Nil
	r := a.call(ctx, func(ctx context.Context) (history.List, error) {
		if a.Txn {
			return a.transact(ctx, op)
		}
		client := a.client
		if store, ok := client.(workloads.KV); ok && a.Layered {
			client = kv.New(textStore{store})
		}
		if lister, ok := client.(harness.Lister); ok && op.F.ReturnsList() {
			return lister.InvokeAll(ctx, a.key, &op)
		}
		err := client.Invoke(ctx, a.key, &op)
		if op.F != a.Read {
			return nil, err
		}
		return history.List{op.Out}, err
	})
	r.call = fmt.Sprintf("%v of %s at node %d", op.F, a.key, a.node)
	if op.FoundAbsent() {
		r.result = "rejected as absent"
	}

	a.last = r
	return r
}

func (a *attempt) transact(ctx context.Context, op history.Op) (history.List, error) {
	txn := []harness.Mop{{F: op.F, Key: a.key, Value: op.Arg}}
	err := harness.Transact(ctx, a.client, txn)
	if op.F == history.Read {
		return history.List{txn[0].Value}, err
	}
	return txn[0].List, err
}

func (a *attempt) inspect(ctx context.Context, node int) *reply {
	r := a.call(ctx, func(ctx context.Context) (history.List, error) {
		row, err := a.System.Inspect(ctx, a.world, node, []string{a.key})
		switch {
		case err != nil || len(row) != 1 || row[0].Elsewhere:
			return nil, err
		case !row[0].Present:
			return history.List{history.Nil}, nil
		case row[0].Values != nil:
			return row[0].Values, nil
		}
		return history.List{row[0].Value}, nil
	})
	r.call = fmt.Sprintf("inspection of %s at node %d", a.key, node)
	return r
}

// textStore adapts a workloads.KV to a [kv.Store].
type textStore struct{ workloads.KV }

func (s textStore) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	done, err = s.CAS(ctx, key, old, value)
	return done, kv.Untold, err
}

func (textStore) Delete(context.Context, string) error { return errors.ErrUnsupported }
func (textStore) Close() error                         { return nil }
