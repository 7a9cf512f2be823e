// Package kv builds a [harness.Client] from a key-value store's get, put, delete and compare-and-set. Values are texts:
// a whole number, or an array of whole numbers such as [3,1,2].
//
// [Dial] is for stores that have an address, and [New] for those that have none, such
// as a simulated one.
package kv

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/watch"
	"github.com/assay-chaos/assay/internal/domain/replylog"
	"github.com/assay-chaos/assay/internal/domain/valueform"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// Store is a client of one node. After an error that is not [harness.Definite], a change may have taken effect or may
// still do so. A method must not resend a change, as many libraries do after a broken connection.
type Store interface {
	// Get returns the value of the key, "" if it has none. It may return [EmptyValue] for an empty one.
	Get(ctx context.Context, key string) (string, error)
	Put(ctx context.Context, key, value string) error
	Delete(ctx context.Context, key string) error
	// Swap gives the key a value if it has the value old ("": if it is absent).
	// Otherwise it returns false and the value that the key had, [Untold] if the
	// store does not say it.
	Swap(ctx context.Context, key, old, value string) (done bool, seen string, err error)
	Close() error
}

// Untold is the value that a rejected [Store.Swap] returns if the store does not report the actual one.
const Untold = "?"

// ErrConflict is wrapped by the error of a [Store.Swap] that was rejected because of a concurrent
// request. Nothing was changed, and the key may have had the expected value. It is definite, and a
// workload that is built on compare-and-set reads the key and tries again.
var ErrConflict = harness.Definite(errors.New("conflict"))

// New returns a client that performs reads, writes, deletions and compare-and-sets on
// registers. It is a workloads.KV too, so that every workload can be run over the store.
// If the store is a [harness.Transactor] or a [harness.Beginner], the client has its transactions.
// If it is a watch.Store, the client can run the workload "watch".
func New(s Store) harness.Client { return client{s, new(watcher)} }

// Dial creates a client for the node at host:port. Its methods implement the corresponding methods of a
// [harness.System].
type Dial func(addr string) (Store, error)

// Open returns the client that [New] makes of the store at the address.
func (d Dial) Open(addr string) (harness.Client, error) {
	s, err := d(addr)
	if err != nil {
		return nil, err
	}
	return New(s), nil
}

// Ready returns nil if the node answers a read.
func (d Dial) Ready(ctx context.Context, addr string) error {
	_, err := d.Inspect(ctx, addr, []string{"ready"})
	return err
}

// ErrNotAReplica is what Get returns to [Dial.Inspect] for a key that the node is not meant to hold.
var ErrNotAReplica = errors.New("the node is not a replica of the key")

// Inspect reads the keys. The result is parallel to them. For a [harness.System] the
// node has to answer from what it holds itself, and ask no other.
func (d Dial) Inspect(ctx context.Context, addr string, keys []string) ([]harness.Replica, error) {
	s, err := d(addr)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	held := make([]harness.Replica, len(keys))
	for i, key := range keys {
		text, err := s.Get(ctx, key)
		if errors.Is(err, ErrNotAReplica) {
			held[i] = harness.Replica{Value: history.Nil, Elsewhere: true}
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("key %q: %w", key, err)
		}
		replylog.NoteStored(ctx, text)
		HeldFor(&held[i], key, text)
	}
	return held, nil
}

type client struct {
	Store
	watcher *watcher
}

// Close closes the store and its watch.
func (c client) Close() error {
	c.watcher.close()
	return c.Store.Close()
}

// InvokeOpen performs an operation of the workload "watch". Other operations go to the store, if it is a
// [harness.OpenClient].
func (c client) InvokeOpen(ctx context.Context, key, input string) (string, error) {
	_, watches := c.Store.(watch.Store)
	if _, open := c.Store.(harness.OpenClient); watchop.IsInput(input) && (watches || !open) {
		return c.watcher.invoke(ctx, c.Store, input)
	}
	return harness.InvokeOpen(ctx, c.Store, key, input)
}

// Get calls the store's Get. Its errors are definite, since a read changes nothing.
func (c client) Get(ctx context.Context, key string) (string, error) {
	text, err := c.Store.Get(ctx, key)
	return text, harness.Definite(err)
}

// CAS implements workloads.KV.
func (c client) CAS(ctx context.Context, key, old, value string) (bool, error) {
	done, _, err := c.Swap(ctx, key, old, value)
	if errors.Is(err, ErrConflict) {
		return false, nil
	}
	return done && err == nil, err
}

// Invoke implements harness.Client.
func (c client) Invoke(ctx context.Context, key string, op *history.Op) error {
	switch op.F {
	case history.Read:
		text, err := c.Get(ctx, key)
		if err == nil {
			op.Out, err = number(valueform.Plain(key, text))
		}
		return harness.Definite(err)
	case history.Write:
		if valueform.InForm(key) {
			op.Out = valueform.Receipt
		}
		return c.Put(ctx, key, encode(ctx, key, op.Arg))
	case history.Delete:
		return c.Delete(replylog.WithRemoval(ctx, op), key)
	case history.CAS:
		return c.swap(ctx, key, op)
	}
	return harness.Definite(fmt.Errorf("a key-value store has no %v: use read, write, delete and cas", op.F))
}

func (c client) swap(ctx context.Context, key string, op *history.Op) error {
	old := ""
	if op.Arg != history.Nil {
		old = op.Arg.String()
	}
	done, text, err := c.Swap(ctx, key, old, op.Arg2.String())
	if done || err != nil {
		return err
	}
	if text == Untold {
		return harness.Mismatch(history.Other)
	}
	seen, err := number(text)
	if err != nil {
		return harness.Definite(err)
	}
	return harness.Mismatch(seen)
}

// number returns the number that a store holds, [history.Nil] for nothing.
func number(text string) (history.Value, error) {
	if text == "" {
		return history.Nil, nil
	}
	return DecodeNumber(text)
}
