package harness

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/stack"
)

// clients performs operations in slots, records them, and reports them to the observers. Its caller chooses the
// operations. The goroutine of Run owns it, but a worker owns its slot while an operation is in flight.
type clients struct {
	*env
	roster   *roster
	leaders  *leaders
	sampler  *sampler
	quiet    *quiet
	stopping *stopping
	recovery *recovery
	conns    *connector

	slots    []slot  // by worker
	latest   []int32 // the latest process of each slot that was created at a node
	inFlight int
	invoked  uint64
	buf      []Completion

	heedForms bool // see Account.ValueForms

	unsupportedDeletes int // see Account.UnsupportedDeletes
}

// slot is the state of one worker.
type slot struct {
	node     int
	process  int32
	session  *Session
	series   int    // the index in clients.latest from which its processes are numbered
	client   Client // nil when there is no connection
	broken   bool   // the client must be replaced
	conn     connection
	others   []*slot // the clients for other nodes; see [NotLeader]
	fails    int     // consecutive failures
	visited  int     // operations invoked at this node; see visit
	inFlight bool
	stale    bool // broken is to be set when op has completed
	reserved bool // a script has not yet received the result of op
	open     openCall
	options  OpOptions
	txn      history.Txn // op's transaction as requested; after success, with the results of its reads
	listed   int         // the length of the list that op has returned
	op       history.Op
	sent     history.Op // op as it was passed to the client
	err      error      // of op, once it has completed
	id       int        // op's ID in the recorder
	route    uint64     // op's gen.Op.Route
	offered  int32      // the key that the generator chose for op
	extra    *extraRead // nil if op is the generator's

	transcriber atomic.Pointer[transcriber] // of the latest operation that the worker started

	goroutine string // of the worker, in a simulated world
}

// writes reports whether the slot's operation may change data.
func (s *slot) writes() bool {
	if s.txn != nil {
		return s.txn.Writes()
	}
	return !s.op.F.ReadOnly()
}

// addSlots creates a slot at each of the given nodes, and then some spare slots that have no node yet.
func (cs *clients) addSlots(nodes []int, spares int) {
	cs.slots = make([]slot, len(nodes)+spares)
	for i := range cs.slots {
		cs.slots[i].node = -1
	}
	for i, node := range nodes {
		cs.slots[i].node, cs.slots[i].process, cs.slots[i].series = node, int32(i), i
		cs.latest = append(cs.latest, int32(i))
	}
}

// replace gives a worker a new client for its next operation.
func (cs *clients) replace(worker int) {
	if s := &cs.slots[worker]; s.inFlight { // its worker owns the field broken
		s.stale = true
	} else {
		s.broken = true
	}
}

// renew makes a slot continue as a new process.
func (cs *clients) renew(s *slot) {
	cs.latest[s.series] += int32(len(cs.latest))
	s.process = cs.latest[s.series]
	s.session = nil
}

// scriptWorker returns an idle worker of a script at a node, or -1. It moves a spare slot there if necessary.
func (cs *clients) scriptWorker(node int) int {
	idle := -1
	for worker := cs.test.Clients; worker < len(cs.slots); worker++ {
		s := &cs.slots[worker]
		switch isSpare := worker >= len(cs.latest); {
		case s.inFlight || s.reserved:
		case s.node == node:
			return worker
		case isSpare && (idle < 0 || (s.node < 0 && cs.slots[idle].node >= 0)):
			idle = worker
		}
	}
	if idle >= 0 {
		s := &cs.slots[idle]
		s.moveTo(node)
		s.series = cs.test.Clients + node
		cs.renew(s) // a session stays at one node
	}
	return idle
}

// moveTo selects the node of the slot's next operation.
func (s *slot) moveTo(node int) {
	if s.node != node {
		s.node = node
		s.broken, s.fails = true, 0 // it needs another client
	}
}

// clientBug is an error of the test's own code. It ends the run.
type clientBug struct{ err error }

func (b clientBug) Error() string { return b.err.Error() }
func (b clientBug) Unwrap() error { return b.err }

// do performs one operation. It runs on the worker's goroutine or coroutine.
func (cs *clients) do(ctx context.Context, worker int, op *history.Op) error {
	s := &cs.slots[worker]
	if s.goroutine == "" {
		s.goroutine = stack.Goroutine()
	}
	cs.steps.Add(1)
	cs.conns.beginTranscript(ctx, s)
	if s.broken {
		s.closeClient()
	}
	if s.client == nil {
		if err := cs.conns.open(ctx, s); err != nil {
			return Definite(err) // nothing was sent
		}
	}
	if s.session == nil {
		s.session = new(Session)
	}
	ctx = WithSession(ctx, s.session)
	ctx = WithOpOptions(WithDataType(ctx, cs.test.Workload.Type), s.options)
	attempt := func(ctx context.Context) error { return cs.attempt(ctx, s, op) }
	at, err := cs.conns.followLeader(ctx, s, s.writes(), attempt)
	if at != s.node {
		op.ServedBy(at)
	}
	return err
}

// attempt passes an operation to the slot's client.
func (cs *clients) attempt(ctx context.Context, s *slot, op *history.Op) error {
	if op.F == history.Transact {
		return cs.transact(ctx, s, op)
	}
	if op.F.Open() {
		return cs.doOpen(ctx, s, op)
	}
	return cs.invokeClient(ctx, s, cs.keys()[op.Key], op)
}

func (cs *clients) invokeClient(ctx context.Context, s *slot, key string, op *history.Op) (err error) {
	c := s.client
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
	s.listed = len(list)
	if err == nil && list != nil {
		op.Out = cs.rec.List(list)
	}
	return err
}

// closeClient closes the slot's client, if any. It ignores errors, because every request has either been answered or
// recorded as unknown.
func (s *slot) closeClient() {
	for _, other := range s.others {
		other.closeClient()
	}

	c := s.client
	s.client = nil
	if c != nil {
		_ = guard("Client.Close", c.Close)
	}
}

// open connects all clients. It retries while nodes are starting.
func (cs *clients) open(ctx context.Context) error {
	return cs.world.Await(ctx, func(ctx context.Context) error {
		ctx, cancel := cs.world.Timeout(ctx, cs.opts.OpenTimeout)
		defer cancel()
		for i := range cs.test.Clients { // a script's clients connect when they are first used
			if err := cs.conns.openPatiently(ctx, &cs.slots[i]); err != nil {
				return err
			}
		}
		return nil
	})
}

// close closes all clients except those with an operation still in flight.
func (cs *clients) close(ctx context.Context) {
	_ = cs.world.Await(context.WithoutCancel(ctx), func(context.Context) error {
		for i := range cs.slots {
			if s := &cs.slots[i]; !s.inFlight {
				s.closeClient()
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
