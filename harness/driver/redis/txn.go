package redis

import (
	"context"
	"errors"
	"fmt"
	"slices"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// errConflict is the error of an EXEC that was discarded because of WATCH.
var errConflict = harness.Definite(errors.New("a watched key changed before EXEC"))

// Transact implements [harness.Transactor].
func (c *client) Transact(ctx context.Context, txn []harness.Mop) error {
	if len(txn) == 0 {
		return nil
	}
	defer c.recordServer(txn[0].ServedBy)()
	key := c.driver.place(txn[0].Key)
	if !slices.ContainsFunc(txn, func(m harness.Mop) bool { return !m.F.ReadOnly() }) {
		return c.read(ctx, key, func(cn *conn) error { return c.transact(ctx, cn, txn) })
	}
	return c.use(ctx, key, true, func(cn *conn) error {
		if err := c.transact(ctx, cn, txn); err != nil {
			return err
		}
		return c.wait(ctx, cn)
	})
}

func (c *client) transact(ctx context.Context, cn *conn, txn []harness.Mop) error {
	commands := make([]command, len(txn))
	for i, m := range txn {
		switch key := c.driver.place(m.Key); m.F {
		case history.Read:
			commands[i] = cmd("GET", key)
		case history.Write:
			commands[i] = cmd("SET", key, m.Value.String())
		case history.ReadAll:
			commands[i] = cmd("LRANGE", key, 0, -1)
		case history.Append:
			commands[i] = cmd("RPUSH", key, m.Value.String())
		default:
			return harness.Definite(fmt.Errorf("a transaction cannot contain a %v", m.F))
		}
	}
	results, err := cn.multi(ctx, commands...)
	for i := 0; i < len(txn) && err == nil; i++ {
		switch m := &txn[i]; m.F {
		case history.Read:
			m.Value, err = asValue(results[i], nil)
		case history.ReadAll:
			m.List, err = asList(results[i], nil)
		}
	}
	return err
}

// multi runs the commands between MULTI and EXEC, and returns their results.
func (c *conn) multi(ctx context.Context, commands ...command) ([]any, error) {
	// MULTI is not pipelined: if it were rejected, the commands would run one by one.
	if _, err := c.do(ctx, cmd("MULTI")); err != nil {
		return nil, harness.Definite(err)
	}
	replies, err := c.pipeline(ctx, append(slices.Clip(commands), cmd("EXEC"))...)
	if err == nil {
		replies, err = c.execResults(commands, replies)
	}
	if err != nil {
		return nil, fmt.Errorf("EXEC at n%d: %w", c.node, err)
	}
	return replies, nil
}

// execResults interprets the replies to queued commands and to the EXEC that followed them.
func (c *conn) execResults(commands []command, replies []any) ([]any, error) {
	exec := replies[len(commands)]
	if exec == nil {
		return nil, errConflict
	}
	if err := c.classify(replyError(exec)); err != nil {
		for i, q := range commands {
			switch cause := replyError(replies[i]); {
			case hasPrefix(err, "EXECABORT") && hasPrefix(cause, clusterRejections...):
				return nil, harness.Definite(fmt.Errorf("%s was not queued: %w", q.name, cause))
			case cause != nil:
				return nil, fmt.Errorf("%w (%s: %v)", err, q.name, cause)
			}
		}
		return nil, err
	}
	results, err := redigo.Values(exec, nil)
	if err != nil || len(results) != len(commands) {
		return nil, fmt.Errorf("got %q for %d commands", format(exec), len(commands))
	}
	for i, result := range results {
		if err := replyError(result); err != nil {
			return nil, unsure(commands[i].name+" failed, and the other commands are not rolled back", err)
		}
	}
	return results, nil
}
