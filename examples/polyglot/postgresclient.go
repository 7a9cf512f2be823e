package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func connectPostgres(ctx context.Context, addr string) (*pgx.Conn, error) {
	return pgx.Connect(ctx, "postgres://postgres@"+addr+"/postgres?sslmode=disable")
}

func (Postgres) Ready(ctx context.Context, addr string) error {
	conn, err := connectPostgres(ctx, addr)
	if err != nil {
		return err
	}
	return conn.Close(ctx)
}

// Open connects to the primary, whichever node the client belongs to.
func (p Postgres) Open(ctx context.Context, w harness.World, _ int) (harness.Client, error) {
	conn, err := connectPostgres(ctx, harness.Addr(w, 0))
	return postgresClient{conn, pgx.TxIsoLevel(p.Isolation)}, err
}

func (Postgres) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	conn, err := connectPostgres(ctx, harness.Addr(w, node))
	if err != nil {
		return nil, err
	}
	defer conn.Close(ctx)
	replicas := make([]harness.Replica, len(keys))
	rows, _ := conn.Query(ctx, "SELECT k, coalesce(register, 0), list FROM kv WHERE k = ANY($1)", keys) // ForEachRow returns the error
	var key string
	var r harness.Replica
	_, err = pgx.ForEachRow(rows, []any{&key, &r.Value, &r.Values}, func() error {
		replicas[slices.Index(keys, key)] = harness.Replica{Present: true, Value: r.Value, Values: slices.Clone(r.Values)}
		return nil
	})
	return replicas, err
}

// postgresClient is a harness.Beginner.
type postgresClient struct {
	conn      *pgx.Conn
	isolation pgx.TxIsoLevel
}

func (postgresClient) Invoke(_ context.Context, _ string, op *history.Op) error {
	return harness.Definite(fmt.Errorf("no %v outside a transaction", op.F))
}

func (c postgresClient) Close() error { return c.conn.Close(context.Background()) }

func (c postgresClient) Begin(ctx context.Context) (harness.Tx, error) {
	tx, err := c.conn.BeginTx(ctx, pgx.TxOptions{IsoLevel: c.isolation})
	return postgresTx{tx}, harness.Definite(err)
}

// postgresTx is a harness.Tx.
type postgresTx struct{ pgx.Tx }

func (t postgresTx) Do(ctx context.Context, m *harness.Mop) (err error) {
	m.ServedBy(0)
	switch m.F {
	case history.Write:
		_, err = t.Exec(ctx, "INSERT INTO kv (k, register) VALUES ($1, $2) ON CONFLICT (k) DO UPDATE SET register = $2", m.Key, int64(m.Value))
	case history.Append:
		_, err = t.Exec(ctx, "INSERT INTO kv (k, list) VALUES ($1, ARRAY[$2::bigint]) ON CONFLICT (k) DO UPDATE SET list = kv.list || $2::bigint", m.Key, int64(m.Value))
	case history.Read:
		err = t.QueryRow(ctx, "SELECT register FROM kv WHERE k = $1", m.Key).Scan(&m.Value)
	case history.ReadAll:
		err = t.QueryRow(ctx, "SELECT list FROM kv WHERE k = $1", m.Key).Scan(&m.List)
	}
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	}
	return err
}

// Commit is certain to have failed only if the server reports a rollback, which is class 40 of SQLSTATE.
func (t postgresTx) Commit(ctx context.Context) error {
	err := t.Tx.Commit(ctx)
	if refused := (*pgconn.PgError)(nil); errors.As(err, &refused) && refused.Code[:2] == "40" {
		return harness.Definite(err)
	}
	return err
}
