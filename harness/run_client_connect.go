package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// connector opens the clients of slots, decides when to replace them, and makes the calls that the history omits.
type connector struct {
	*env
	epochs epochs
	routes *leaderRoutes
}

func (cn *connector) open(ctx context.Context, s *slot) error {
	var c Client
	cn.steps.Add(1)
	conn := connection{epoch: cn.epochs[s.node].Load()}
	err := guard("System.Open", func() (err error) {
		c, err = cn.test.System.Open(ctx, cn.world, s.node)
		return err
	})
	switch {
	case err != nil:
		return fmt.Errorf("open a client to node %d: %w", s.node, err)
	case c == nil:
		return clientBug{fmt.Errorf("System.Open for node %d returned neither a client nor an error", s.node)}
	}
	s.client, s.broken, s.conn = c, false, conn
	return nil
}

func (cn *connector) openPatiently(ctx context.Context, s *slot) error {
	for {
		err := cn.open(ctx, s)
		var bug clientBug
		if err == nil || errors.As(err, &bug) || errors.Is(err, errors.ErrUnsupported) {
			return err
		}
		if stop := cn.world.Sleep(ctx, 50*time.Millisecond); stop != nil {
			return fmt.Errorf("before any fault, within %s (--start-timeout): %w (%w)",
				textfmt.Span(cn.opts.OpenTimeout), err, stop)
		}
	}
}

// connect opens the client of a slot if it has none, within the time limit of an operation.
func (cn *connector) connect(ctx context.Context, s *slot) error {
	if s.client != nil {
		return nil
	}
	ctx, cancel := cn.world.Timeout(ctx, cn.test.OpTimeout)
	defer cancel()
	return cn.open(ctx, s)
}

// wholeLog is the number of records that a poll asks for to get all of them.
const wholeLog = 1 << 20

// readKey performs one operation without recording it, within the time limit of an operation.
func (cn *connector) readKey(ctx context.Context, s *slot, f history.F, key int32) (seen Replica, err error) {
	op := history.Op{F: f, Key: key, Out: history.Nil, Process: s.process, Node: int16(s.node)}
	if f == history.Poll {
		op.Arg2 = wholeLog
	}
	name := cn.keys()[key]
	err = cn.afterHistory(ctx, s, !f.ReadOnly(), func(ctx context.Context) error {
		if all, ok := s.client.(Lister); ok && f.ReturnsList() {
			list, err := all.InvokeAll(ctx, name, &op)
			seen = Replica{Present: list != nil, Values: slices.Clone(list)}
			return err
		}
		err := s.client.Invoke(ctx, name, &op)
		seen = Replica{Present: op.Out != history.Nil, Value: op.Out}
		return err
	})
	return unlessGarbled(seen, err)
}

// readInTxn is readKey in a transaction.
func (cn *connector) readInTxn(ctx context.Context, s *slot, f history.F, key int32) (Replica, error) {
	txn := []Mop{{F: f, Key: cn.keys()[key], Value: history.Nil}}
	err := cn.afterHistory(ctx, s, false, func(ctx context.Context) error { return Transact(ctx, s.client, txn) })
	if f == history.Read {
		return unlessGarbled(Replica{Present: txn[0].Value != history.Nil, Value: txn[0].Value}, err)
	}
	if len(txn[0].List) == 0 {
		return unlessGarbled(Replica{}, err)
	}
	return unlessGarbled(Replica{Present: true, Values: slices.Clone(txn[0].List)}, err)
}

// afterHistory connects a slot if necessary, and calls its client within the time limit of an operation.
func (cn *connector) afterHistory(ctx context.Context, s *slot, writes bool, call func(context.Context) error) error {
	if err := cn.connect(ctx, s); err != nil {
		return err
	}
	ctx, cancel := cn.world.Timeout(ctx, cn.test.OpTimeout)
	defer cancel()
	cn.steps.Add(1)
	_, err := cn.followLeader(ctx, s, writes, func() error {
		return guard("Client.Invoke", func() error { return call(WithDataType(ctx, cn.test.Workload.Type)) })
	})
	return err
}

// unlessGarbled turns an answer that cannot be decoded into [history.Garbage].
func unlessGarbled(seen Replica, err error) (Replica, error) {
	if errors.Is(err, ErrGarbled) {
		return Replica{Present: true, Value: history.Garbage}, nil
	}
	return seen, err
}
