package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/testutil/toydb"
)

// Database is the system under test.
type Database toydb.Config

// Name implements harness.System.
func (Database) Name() string { return "toy database" }

// Open implements harness.System.
func (Database) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return client{w.(*sim.World), node}, nil
}

// Inspect implements harness.System. There is one copy, and nothing to compare.
func (Database) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

// client is a harness.Beginner.
type client struct {
	world *sim.World
	node  int
}

func (client) Invoke(_ context.Context, _ string, op *history.Op) error {
	return harness.Definite(fmt.Errorf("no %v outside a transaction", op.F))
}

func (client) Close() error { return nil }

func (c client) Begin(ctx context.Context) (harness.Tx, error) {
	t := &transaction{client: c}
	return t, harness.Definite(t.ask(ctx, "begin"))
}

// transaction is a harness.Tx.
type transaction struct {
	client
	last request
}

func (t *transaction) Do(ctx context.Context, m *harness.Mop) error {
	t.last.mop = *m
	err := t.ask(ctx, "do")
	*m = t.last.mop
	return err
}

func (t *transaction) Commit(ctx context.Context) error   { return t.ask(ctx, "commit") }
func (t *transaction) Rollback(ctx context.Context) error { return t.ask(ctx, "rollback") }

// ask takes the next step. What Call knows of its outcome is in the error already.
func (t *transaction) ask(ctx context.Context, verb string) error {
	t.last.verb = verb
	t.last.step++
	resp, err := t.world.Call(ctx, t.node, t.last)
	if err != nil {
		return err
	}
	r := resp.(reply)
	t.last = r.request
	return r.err
}
