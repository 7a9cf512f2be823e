package harness

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// slot is the state of one worker.
type slot struct {
	node     int
	process  int32
	client   Client // nil when there is no connection
	broken   bool   // the client must be replaced
	conn     connection
	fails    int // consecutive failures
	visited  int // operations invoked at this node; see visit
	inFlight bool
	open     openCall
	options  OpOptions
	txn      history.Txn // op's transaction as requested; after success, with the results of its reads
	op       history.Op
	sent     history.Op // op as it was passed to the client
	id       int        // op's ID in the recorder
	route    uint64     // op's gen.Op.Route

	transcriber atomic.Pointer[transcriber] // of the latest operation that the worker started

	goroutine string // of the worker, in a simulated world
}

// clientBug is an error of the test's own code. It ends the run.
type clientBug struct{ err error }

func (b clientBug) Error() string { return b.err.Error() }
func (b clientBug) Unwrap() error { return b.err }

// do performs one operation. It runs on the worker's goroutine or coroutine.
func (r *run) do(ctx context.Context, worker int, op *history.Op) error {
	s := &r.slots[worker]
	if s.goroutine == "" {
		s.goroutine = goroutine()
	}
	r.steps.Add(1)
	r.beginTranscript(ctx, s)
	if s.broken {
		r.closeClient(s)
	}
	if s.client == nil {
		if err := r.openClient(ctx, s); err != nil {
			return Definite(err) // nothing was sent
		}
	}
	ctx = WithOpOptions(WithDataType(ctx, r.test.Workload.Type), s.options)
	if op.F == history.Transact {
		return r.transact(ctx, s, op)
	}
	if op.F.Open() {
		return r.doOpen(ctx, s, op)
	}
	return r.invokeClient(ctx, s.client, r.test.Workload.Keys[op.Key], op)
}

func (r *run) invokeClient(ctx context.Context, c Client, key string, op *history.Op) (err error) {
	if !op.F.ReturnsList() {
		return guard("Client.Invoke", func() error { return c.Invoke(ctx, key, op) })
	}
	all, ok := c.(Lister)
	if !ok {
		return clientBug{fmt.Errorf("the workload reads lists, but the client (%T) does not implement harness.Lister", c)}
	}
	var list history.List
	err = guard("Client.InvokeAll", func() (err error) {
		list, err = all.InvokeAll(ctx, key, op)
		return err
	})
	if err == nil && list != nil {
		op.Out = r.rec.List(list)
	}
	return err
}

func (r *run) openClient(ctx context.Context, s *slot) error {
	var c Client
	r.steps.Add(1)
	conn := connection{epoch: r.faults.epochs[s.node].Load()}
	err := guard("System.Open", func() (err error) {
		c, err = r.test.System.Open(ctx, r.world, s.node)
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

// closeClient closes the slot's client, if any. It ignores errors, because every request has either been answered or
// recorded as unknown.
func (r *run) closeClient(s *slot) {
	c := s.client
	s.client = nil
	if c != nil {
		_ = guard("Client.Close", c.Close)
	}
}

// openClients waits for the cluster, sets it up and connects all clients. It retries while nodes are starting.
func (r *run) openClients(ctx context.Context) error {
	if err := r.failedBoot(); err != nil {
		return err
	}
	if err := r.awaitCluster(ctx); err != nil {
		return err
	}
	if err := r.prepare(ctx); err != nil {
		return err
	}
	return r.world.Await(ctx, func(ctx context.Context) error {
		ctx, cancel := r.world.Timeout(ctx, r.opts.OpenTimeout)
		defer cancel()
		for i := range r.slots {
			if err := r.openPatiently(ctx, &r.slots[i]); err != nil {
				return err
			}
		}
		return nil
	})
}

func (r *run) openPatiently(ctx context.Context, s *slot) error {
	for {
		err := r.openClient(ctx, s)
		var bug clientBug
		if err == nil || errors.As(err, &bug) || errors.Is(err, errors.ErrUnsupported) {
			return err
		}
		if stop := r.world.Sleep(ctx, 50*time.Millisecond); stop != nil {
			return fmt.Errorf("before any fault, within %s (--start-timeout): %w (%w)", textfmt.Span(r.opts.OpenTimeout), err, stop)
		}
	}
}

// closeClients closes all clients except those with an operation still in flight.
func (r *run) closeClients(ctx context.Context) {
	_ = r.world.Await(context.WithoutCancel(ctx), func(context.Context) error {
		for i := range r.slots {
			if s := &r.slots[i]; !s.inFlight {
				r.closeClient(s)
			}
		}
		return nil
	})
}

const (
	firstBackoff = 10 * time.Millisecond
	maxBackoff   = 100 * time.Millisecond
)

// backoff returns how long the worker pauses after an operation. A node that is down refuses connections within
// microseconds, so without pauses refusals would fill the history. There is no pause for an operation that a healthy
// system may also reject, such as a CAS or a lock acquisition, unless the client could not connect.
func (s *slot) backoff(err error) time.Duration {
	refused := IsDefinite(err) && s.client != nil && mayBeRefused(s.op.F)
	if err == nil || refused {
		s.fails = 0
		return 0
	}
	pause := min(firstBackoff<<min(s.fails, 10), maxBackoff)
	s.fails++
	return pause
}

func mayBeRefused(f history.F) bool {
	switch f {
	case history.CAS, history.Transact, history.Transfer, history.Acquire, history.Release:
		return true
	}
	return false
}
