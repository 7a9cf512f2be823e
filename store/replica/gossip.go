package replica

import (
	"slices"
	"time"
)

// This file implements gossip, which spreads each node's liveness and its progress in a membership change (van Renesse,
// Minsky and Hayden, "A gossip-style failure detection service", Middleware 1998). Every node increments a heartbeat,
// and sends all heartbeats that it knows to one peer at a time. A node whose heartbeat stops advancing is suspected. No
// guarantee depends on a suspicion, which may be wrong: it only selects which nodes to ask first, and when to proceed
// without one.

// Row is the gossiped state of one node.
type Row struct {
	_    struct{} `cbor:",toarray"`
	ID   NodeID
	Boot uint64 // a row with a later Boot supersedes this one
	Beat uint64
	// Moved is the epoch of the joint view in which the node finished copying its records to their new replicas; see
	// move.go.
	Moved uint64
	// Rested is the last epoch in which the node had no request left that began
	// before it, and no stray, see collect.go.
	Rested uint64
}

// Rows is the payload of MsgGossip, sorted by node.
type Rows struct {
	Rows []Row `cbor:"1,keyasint"`
}

// gossip is what a node knows of the others.
type gossip struct {
	rows []peerRow // of the nodes of the view, ascending by number
	beat uint64
	told NodeID // the latest recipient
	at   time.Duration
}

type peerRow struct {
	Row
	grown time.Duration // when its heartbeat was last seen to have grown
}

// MemberStatus is what this node knows of a member.
type MemberStatus struct {
	Member
	Leaving bool // it is a member until the change completes
	Joining bool // it becomes a member when the change completes
	Alive   bool
	Moved   bool // for an old member: the new replicas have its records
}

// Members returns the nodes of the view in force, ascending, with what this node
// knows of them. It is empty where membership does not change.
func (r *Replica) Members() []MemberStatus {
	if r.cfg.Gossip == 0 {
		return nil
	}
	v := &r.membership.view
	var all []MemberStatus
	for s := r.placement.nodes(); s != 0; {
		id := s.pop()
		m, old := v.find(id), find(v.Before, id)
		status := MemberStatus{Alive: r.alive(id), Leaving: m == nil, Joining: v.joint() && old == nil}
		if m == nil {
			m = old
		}
		status.Member = *m
		if row := r.row(id); row != nil && v.joint() {
			status.Moved = row.Moved == v.Epoch
		}
		all = append(all, status)
	}
	return all
}

// alive reports whether a node is not suspected.
func (r *Replica) alive(id NodeID) bool {
	if r.cfg.Gossip == 0 || id == r.cfg.ID || r.membership.gossip.beat == 0 {
		return true
	}
	row := r.row(id)
	return row != nil && r.now.Mono-row.grown < r.patience()
}

// patience returns how long a heartbeat may stall before its node is suspected. It grows with the cluster, because a
// node contacts one peer per interval.
func (r *Replica) patience() time.Duration {
	return r.cfg.Gossip * time.Duration(2*r.placement.nodes().len()+2)
}

func (r *Replica) row(id NodeID) *peerRow {
	rows := r.membership.gossip.rows
	i, found := slices.BinarySearchFunc(rows, id, func(row peerRow, id NodeID) int { return int(row.ID) - int(id) })
	if !found {
		return nil
	}
	return &rows[i]
}

// enterGossip rebuilds the rows for the current view, keeping those of known nodes.
func (r *Replica) enterGossip() {
	g := &r.membership.gossip
	old := g.rows
	g.rows = nil
	for s := r.placement.nodes(); s != 0; {
		id := s.pop()
		row := peerRow{Row: Row{ID: id}, grown: r.now.Mono}
		if i := slices.IndexFunc(old, func(row peerRow) bool { return row.ID == id }); i >= 0 {
			row = old[i]
		}
		g.rows = append(g.rows, row)
	}
	g.at = r.now.Mono // gossip at the next tick
}

// gossipTick increments the heartbeat and sends all rows to the next peer, if gossip is due.
func (r *Replica) gossipTick() {
	g := &r.membership.gossip
	if !r.membership.member || g.at > r.now.Mono {
		return
	}
	g.at = r.now.Mono + r.cfg.Gossip
	if g.beat++; g.beat == 1 { // the node has just started, so it has no reason to suspect a peer
		for i := range g.rows {
			g.rows[i].grown = r.now.Mono
		}
	}
	own := r.row(r.cfg.ID)
	own.Boot, own.Beat, own.grown = r.boot, g.beat, r.now.Mono
	if own.Rested < r.epoch() && r.rested() {
		own.Rested = r.epoch()
	}
	r.trySettle()
	r.readRegister()
	others := r.placement.nodes()
	others.remove(r.cfg.ID)
	if others == 0 {
		return
	}
	g.told = others.after(g.told)
	if r.epoch() > 1 && r.row(g.told).Beat == 0 {
		r.tellView(g.told) // a new node may not know any addresses
	}
	rows := make([]Row, len(g.rows))
	for i := range g.rows {
		rows[i] = g.rows[i].Row
	}
	r.send(g.told, &Message{Type: MsgGossip, Rows: &Rows{rows}})
}

// onGossip merges the newer rows of another node.
func (r *Replica) onGossip(_ NodeID, m *Message) {
	if m.Rows == nil {
		return
	}
	for _, told := range m.Rows.Rows {
		row := r.row(told.ID)
		if row == nil || told.ID == r.cfg.ID || told.Boot < row.Boot || told.Boot == row.Boot && told.Beat <= row.Beat {
			continue
		}
		row.Row, row.grown = told, r.now.Mono
	}
	r.trySettle()
}
