package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/keepalive"
	"github.com/assay-chaos/assay/harness/internal/redirect"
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
	if short := cn.test.ShortConnections; short != nil && short() {
		ctx = keepalive.Disable(ctx)
	}
	if cn.test.TrustConnections {
		ctx = keepalive.Trust(ctx)
	}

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
	_, err := cn.followLeader(ctx, s, writes, func(ctx context.Context) error {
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

// A client is replaced after this many definite failures in a row of one kind of operation. A healthy
// system also refuses some kinds, such as transactions that conflict, so those need more.
const (
	reopenAfter          = 3
	reopenAfterRefusable = 10
)

// connection is what the run knows about the health of a worker's client.
type connection struct {
	epoch    uint32            // its node's epoch when it was opened
	failures map[history.F]int // consecutive definite failures
}

// epochs counts, by node, how often a fault on the node has begun or was healed.
type epochs []atomic.Uint32

func (e epochs) advance(nodes []int) {
	for _, n := range nodes {
		if n >= 0 && n < len(e) {
			e[n].Add(1)
		}
	}
}

// mustReopen reports whether a worker needs a new client after an operation that ended with err.
func (cn *connector) mustReopen(s *slot, err error) bool {
	_, compared := Saw(err)
	switch {
	case err == nil, compared:
		delete(s.conn.failures, s.op.F)
		return false
	case !IsDefinite(err):
		return true // the answer may still arrive on this connection
	case cn.test.KeepClients || s.client == nil:
		return false
	case s.conn.epoch != cn.epochs[s.node].Load():
		return true
	}
	if s.conn.failures == nil {
		s.conn.failures = map[history.F]int{}
	}
	s.conn.failures[s.op.F]++
	if mayBeRefused(s.op.F) {
		return s.conn.failures[s.op.F] >= reopenAfterRefusable
	}
	return s.conn.failures[s.op.F] >= reopenAfter
}

// leaderRoutes directs operations to the leader. It is safe for concurrent use.
//
// An operation begins at its client's own node whenever it can be repeated. That tests every follower's redirects,
// and keeps the clients of a deposed leader at that node, where stale reads appear.
type leaderRoutes struct {
	roster *roster
	epochs epochs
	// informed has, by node, the epoch in which it last knew of a leader.
	informed sync.Map

	mu sync.Mutex
	// guesses has the next node to try, for writes (true) and for reads. A deposed leader may serve only the latter.
	guesses map[bool]int
	// detours has the destination of writes for the nodes whose refusals are not definite.
	detours map[int]detour
}

// A detour lasts until it fails, or until a fault on one of its ends begins or heals.
type detour struct {
	to       int
	epoch    uint32
	refusals int
}

func (r *leaderRoutes) epoch(from, to int) uint32 { return r.epochs[from].Load() + r.epochs[to].Load() }

// first returns the node at which an operation of a node's client begins.
func (r *leaderRoutes) first(own int, writes bool) int {
	r.mu.Lock()
	defer r.mu.Unlock()

	if d, ok := r.detours[own]; ok && writes && d.epoch == r.epoch(own, d.to) {
		return d.to
	}
	return own
}

// next learns from a node's answer. It returns the node at which to repeat the operation, or -1.
func (r *leaderRoutes) next(s *slot, at int, writes bool, err error) int {
	r.mu.Lock()
	defer r.mu.Unlock()

	_, compared := Saw(err)
	served := err == nil || compared
	if served {
		r.guesses[writes] = at
	} else if r.guesses[writes] == at {
		r.guesses[writes] = onward(at, r.roster.serving(), 1)
	}

	leader, refused := IsNotLeader(err)
	if !refused {
		if writes {
			r.reviewDetour(s, at, served, IsDefinite(err))
		}
		return -1
	}

	if leader < 0 || leader >= len(r.epochs) {
		leader = r.guesses[writes]
	}
	if writes && !IsDefinite(err) {
		r.detours[s.node] = detour{to: leader, epoch: r.epoch(s.node, leader)}
		return -1
	}
	return leader
}

// reviewDetour ends a detour whose destination fails. A healthy leader refuses some operations too.
func (r *leaderRoutes) reviewDetour(s *slot, at int, served, definite bool) {
	d, ok := r.detours[s.node]
	if !ok || d.to != at {
		return
	}

	d.refusals++
	if served {
		d.refusals = 0
	}
	r.detours[s.node] = d

	tolerated := definite && mayBeRefused(s.op.F) && d.refusals < reopenAfterRefusable
	if !served && !tolerated {
		delete(r.detours, s.node)
	}
}

// followLeader calls attempt with s.client, and then with the clients of other nodes as long as [NotLeader] permits.
// It returns the last of those nodes.
func (cn *connector) followLeader(
	ctx context.Context, s *slot, writes bool, attempt func(context.Context) error,
) (int, error) {
	at := cn.routes.first(s.node, writes)
	var target *redirect.Target
	for redirects := 0; ; redirects++ {
		err := cn.attemptAt(redirect.With(ctx, target), s, at, attempt)
		if _, refused := IsNotLeader(err); refused && at == s.node && !cn.mayKnowLeader(ctx, at) {
			return at, fmt.Errorf("%w (and the node knows of no leader)", err)
		}

		next := cn.routes.next(s, at, writes, err)
		if next < 0 || ctx.Err() != nil {
			return at, err
		}
		if redirects >= len(cn.epochs) {
			return at, fmt.Errorf("found no leader after %d redirects: %w", redirects, err)
		}
		at = next
		target = redirect.TargetOf(err)
	}
}

// mayKnowLeader reports false if a node says that it has no leader. The leader would otherwise serve the clients of a
// node that never rejoins. Once the answer is certain to be another, the node is not asked until its next fault.
func (cn *connector) mayKnowLeader(ctx context.Context, node int) bool {
	epoch := cn.epochs[node].Load()
	if asked, _ := cn.routes.informed.Load(node); asked == epoch {
		return true
	}

	none, certain := namesNoLeader(ctx, cn.world, node)
	if !none && certain && ctx.Err() == nil {
		cn.routes.informed.Store(node, epoch)
	}
	return !none || !certain
}

// attemptAt calls attempt while s.client is the slot's client for a node.
func (cn *connector) attemptAt(ctx context.Context, s *slot, node int, attempt func(context.Context) error) error {
	if node == s.node {
		return attempt(ctx)
	}

	i := slices.IndexFunc(s.others, func(other *slot) bool { return other.node == node })
	if i < 0 {
		i = len(s.others)
		s.others = append(s.others, &slot{node: node})
	}
	other := s.others[i]
	if other.client == nil || other.conn.epoch != cn.epochs[node].Load() {
		other.closeClient()
		if err := cn.open(ctx, other); err != nil {
			return Definite(err)
		}
	}

	defer func(own Client) { s.client = own }(s.client)
	s.client = other.client
	return attempt(ctx)
}
