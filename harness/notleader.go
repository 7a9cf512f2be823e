package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
)

type notLeader struct {
	error
	leader int
}

func (n notLeader) Unwrap() error { return n.error }

// NotLeader marks err as the answer of a node that does not lead. leader is the node that the answer names, or -1.
// The run then opens a client for the leader, and searches for that node if necessary.
//
// It repeats the operation there only if that is a read, or if err is also [Definite]. Many stores give the same answer
// when they lose the leadership during a write, which may still commit. Any other change therefore has an unknown
// outcome, and only later changes go to the leader. NotLeader(nil, leader) is nil.
func NotLeader(err error, leader int) error {
	if err == nil {
		return nil
	}
	return notLeader{err, leader}
}

// IsNotLeader reports whether err was marked by [NotLeader], and which node it names.
func IsNotLeader(err error) (leader int, ok bool) {
	n, ok := errors.AsType[notLeader](err)
	return n.leader, ok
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
func (cn *connector) followLeader(ctx context.Context, s *slot, writes bool, attempt func() error) (int, error) {
	at := cn.routes.first(s.node, writes)
	for redirects := 0; ; redirects++ {
		err := cn.attemptAt(ctx, s, at, attempt)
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

// KnowsNoLeader reports whether a node of a [Led] system says that it has no leader.
func KnowsNoLeader(ctx context.Context, w World, node int) bool {
	none, certain := namesNoLeader(ctx, w, node)
	return none && certain
}

// namesNoLeader asks a node for its leader. Stores write none as -1, 0 or a word, so an identifier stands for it unless
// some node has that identifier. The result is not certain if a node has not given its own.
func namesNoLeader(ctx context.Context, w World, node int) (none, certain bool) {
	led, ok := w.System().(Led)
	if !ok {
		return false, true
	}

	answer := askLeader(ctx, w, led, node)
	if answer.ids == nil || !answer.knowsLeader() {
		return answer.err == nil && !answer.knowsLeader(), true
	}

	certain = true
	for other := range w.Nodes() + w.Spares() {
		theirs := askLeader(ctx, w, led, other)
		if _, names := answer.vote(other, theirs); names {
			return false, true
		}
		certain = certain && (theirs.ids != nil || other >= w.Nodes())
	}
	return true, certain
}

// attemptAt calls attempt while s.client is the slot's client for a node.
func (cn *connector) attemptAt(ctx context.Context, s *slot, node int, attempt func() error) error {
	if node == s.node {
		return attempt()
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
	return attempt()
}
