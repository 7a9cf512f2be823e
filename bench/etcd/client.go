package main

import (
	"bytes"
	"cmp"
	"context"
	"math"
	"strconv"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/kv"
)

// client is a kv.Store.
type client struct {
	*clientv3.Client
	serializable bool
	options      map[string]string
}

// option returns the value of an option of the clients for the current operation, or "" for its default.
func (c client) option(ctx context.Context, name string) string {
	return cmp.Or(harness.OpOptionsOf(ctx).Modes[name], c.options[name])
}

// dial is [System.connect] as a kv.Dial.
func (s System) dial(addr string) (kv.Store, error) { return s.connect(addr) }

// connect makes a client that sends a request once. By default etcd's client sends it up to 100
// times, and repeats even a write that the node has abandoned.
func (s System) connect(addr string) (client, error) {
	c, err := clientv3.New(clientv3.Config{
		Endpoints: []string{addr}, MaxUnaryRetries: 1, Logger: zap.NewNop(),
		DialOptions:        []grpc.DialOption{grpc.WithChainUnaryInterceptor(connected)},
		MaxCallSendMsgSize: math.MaxInt32, // the server's limit applies
	})
	return client{c, s.Serializable, s.Options}, err
}

// ask calls f with a new client of a node.
func ask[T any](w harness.World, node int, f func(client) (T, error)) (result T, err error) {
	c, err := System{}.connect(harness.Addr(w, node))
	if err != nil {
		return result, err
	}
	defer c.Close()
	return f(c)
}

// connected does not wait for a connection: without one, nothing is sent for certain.
func connected(ctx context.Context, method string, req, reply any, to *grpc.ClientConn, send grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	var node peer.Peer
	err := send(ctx, method, req, reply, to, append(opts, grpc.WaitForReady(false), grpc.Peer(&node))...)
	if node.Addr == nil {
		to.ResetConnectBackoff()
		return harness.Definite(err)
	}
	return err
}

// read reads a key at a revision. Zero means the current one.
func (c client) read(key string, revision int64) clientv3.Op {
	if c.serializable {
		return clientv3.OpGet(key, clientv3.WithRev(revision), clientv3.WithSerializable())
	}
	return clientv3.OpGet(key, clientv3.WithRev(revision))
}

func (c client) Get(ctx context.Context, key string) (string, error) {
	r, err := c.Do(ctx, c.read(key, 0))
	return text(r.Get()), err
}

func (c client) Put(ctx context.Context, key, value string) error {
	_, err := c.KV.Put(ctx, key, c.pad(ctx, value))
	return err
}

func (c client) Delete(ctx context.Context, key string) error {
	_, err := c.KV.Delete(ctx, key)
	return err
}

func (c client) Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error) {
	r, err := c.Txn(ctx).If(c.holds(ctx, key, old)...).Then(clientv3.OpPut(key, c.pad(ctx, value))).Else(clientv3.OpGet(key)).Commit()
	if err != nil || r.Succeeded {
		return err == nil, "", err
	}
	return false, text((*clientv3.GetResponse)(r.Responses[0].GetResponseRange())), nil
}

// holds returns the conditions under which a key has a value.
func (c client) holds(ctx context.Context, key, value string) []clientv3.Cmp {
	if value == "" {
		return []clientv3.Cmp{clientv3.Compare(clientv3.Version(key), "=", 0)}
	}
	if _, varies := harness.OpOptionsOf(ctx).Modes["value-size"]; !varies {
		return []clientv3.Cmp{clientv3.Compare(clientv3.Value(key), "=", c.pad(ctx, value))}
	}
	// The padding is unknown. Only the value itself, with or without spaces, sorts between these bounds.
	below := []byte(value)
	below[len(below)-1]--
	return []clientv3.Cmp{
		clientv3.Compare(clientv3.Value(key), ">", string(below)+"\xff"),
		clientv3.Compare(clientv3.Value(key), "<", value+"!"),
	}
}

func text(r *clientv3.GetResponse) string {
	if r == nil || len(r.Kvs) == 0 {
		return ""
	}
	return cmp.Or(unpad(r.Kvs[0].Value), kv.EmptyValue)
}

// pad returns a value as it is stored: followed by spaces up to the option value-size.
func (c client) pad(ctx context.Context, value string) string {
	size, _ := strconv.Atoi(c.option(ctx, "value-size")) // 0 by default
	return harness.OpOptions{Size: size}.Pad(value)
}

// unpad is the inverse of pad.
func unpad(stored []byte) string { return string(bytes.TrimRight(stored, " ")) }
