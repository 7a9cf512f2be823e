package replica

import (
	"fmt"
	"slices"
	"time"
)

// This file tracks the node's current view, and fences messages by epoch.
//
// A message is handled only if the sender and the receiver are in the same epoch; otherwise the node that is behind
// receives the other's view. All of a node's answers in one epoch therefore precede its answers in the next:
//
//	epoch 4                 │ epoch 5
//	──── acknowledges w ────┼──── answers a query: sees w ───▶
//
// A view is durable before the node acts in it, so a restart never returns the node to an earlier epoch. A coordinator
// restarts its rounds when the view changes, so all answers of a round come from one epoch.

// membership is what a node knows of who belongs to the cluster.
type membership struct {
	view   View
	member bool // this node belongs to it
	// next is a later view that is not durable yet, and ticket identifies its write.
	next   *View
	ticket uint64
	// later is the epoch of a later view in the local copy of the register. reading is set while the node reads the
	// register to confirm it; see reconfigure.go.
	later   uint64
	reading bool
	// entered is the ID of the last request that began before this epoch.
	entered uint64
	// again are the Reconfigure requests to retry, because an epoch with the same members preempted them.
	again []Request

	gossip gossip
	move   mover
}

// openMembership returns the view that was in force when the node stopped, or the
// first one.
func openMembership(cfg *Config, s Storage) (View, error) {
	if cfg.Gossip == 0 {
		return firstView(cfg), nil
	}
	rec, found, err := s.Get(viewKey)
	if err != nil {
		return View{}, fmt.Errorf("replica: the cluster membership cannot be read: %w", err)
	}
	if found {
		return decodeView(rec.Value)
	}
	if cfg.Join {
		// Records from an earlier use of the disk could be older than what the cluster has acknowledged.
		err := s.Scan(0, func(key string, _ Stamp, _ error) bool {
			found = true
			return false
		})
		if err == nil && found {
			err = fmt.Errorf("the disk has records but no cluster membership: start with an empty disk")
		}
		if err != nil {
			return View{}, fmt.Errorf("replica: this node cannot join: %w", err)
		}
	}
	return firstView(cfg), nil
}

// View returns the view that is in force at this node. Its Epoch is 0 before the
// node was added to the cluster, and where membership does not change.
func (r *Replica) View() View { return r.membership.view }

// Member reports whether this node belongs to the cluster: not before it was added,
// and not after it was removed.
func (r *Replica) Member() bool { return r.membership.member }

func (r *Replica) epoch() uint64 { return r.membership.view.Epoch }

// fenced consumes membership messages, and messages from another epoch or a non-member. It reports whether it consumed
// m.
func (r *Replica) fenced(from NodeID, m *Message) bool {
	switch {
	case m.Type == MsgView:
		r.onView(from, m)
	case m.Epoch != r.epoch():
		r.mark(markOtherEpoch)
		r.tellView(from)
	case !r.membership.member || !r.placement.nodes().has(from):
		// This node or the sender is not a member.
	case m.Type == MsgGossip:
		r.onGossip(from, m)
	default:
		return false
	}
	return true
}

// tellView sends the current view to a node, which answers with its own view if that is newer.
func (r *Replica) tellView(to NodeID) {
	v := r.membership.view
	r.send(to, &Message{Type: MsgView, Epoch: v.Epoch, View: &v})
}

// onView handles another node's view.
func (r *Replica) onView(from NodeID, m *Message) {
	switch v := m.View; {
	case m.Epoch < r.epoch():
		r.tellView(from)
	case v != nil && v.Epoch == m.Epoch && v.Epoch > r.epoch() && v.valid():
		r.learn(v)
	}
}

// learn stores an agreed view. The view takes effect when it is durable.
func (r *Replica) learn(v *View) {
	p := &r.membership
	if v.Epoch <= p.view.Epoch || p.next != nil && v.Epoch <= p.next.Epoch {
		return
	}
	p.next = v
	p.ticket = r.write(viewKey, Record{}, v.record())
}

// record returns the record in which a node stores its view.
func (v *View) record() Record {
	return Record{Stamp: Stamp{Counter: int64(v.Epoch)}, Value: v.encode()}
}

// enter switches to the pending view, if it has become durable.
func (r *Replica) enter() {
	p := &r.membership
	if p.next == nil || r.gate.done < p.ticket {
		return
	}
	v := *p.next
	p.next = nil
	same := v.same(&p.view)
	r.setView(v)
	p.entered = r.lastID
	r.out.View = &v
	r.mark(markViewEntered)
	// Restarted work may write and choose peers at once, so all state that depends on the view comes first.
	r.turns = turns{} // the postponed prepares belong to the previous epoch
	r.enterGossip()
	if same {
		if r.repair != nil && r.repair.active {
			r.repairEnd() // also stops its retransmissions
			// Restart at once, because epochs may change more often than comparisons are due.
			r.repair.wake = r.now.Mono
		}
		if r.collect != nil {
			r.collect.at = r.now.Mono
		}
	} else {
		r.recountAll()
		r.handoffAll()
		r.collectAgain()
	}
	r.rejoinRequests(same)
	r.rejoinProposals(same)
	for _, x := range r.mends {
		x.answered, x.best = 0, Record{}
		x.message.Type, x.message.Round = MsgVoid, roundVoid
		r.sendMend(x)
	}
	r.beginMove() // last, because the jobs that ended above belong to the previous move
}

// leaveBehind discards the pending view if its write has failed. Gossip or the register delivers it again.
func (r *Replica) leaveBehind(seq uint64) {
	if p := &r.membership; p.next != nil && p.ticket <= seq {
		p.next, p.move.settling = nil, false
	}
}

// setView sets the current view and its placement, without producing output.
func (r *Replica) setView(v View) {
	p := &r.membership
	p.view = v
	placement, err := newPlacement(&r.cfg, &v)
	if err != nil {
		panic("replica: a valid view has no placement: " + err.Error())
	}
	r.placement = placement
	p.member = v.member(r.cfg.ID) != nil
	r.counter = max(r.counter, v.Floor)
}

// rejoinRequests restarts the rounds of all requests with the new view's voters. Internal jobs fail instead, unless the
// members are the same.
func (r *Replica) rejoinRequests(same bool) {
	var open []uint64 // IDs, because restarting a request may recycle it
	for x := r.byDeadline.head; x != nil; x = x.link[linkDeadline].next {
		open = append(open, x.message.ID)
	}
	for _, id := range open {
		x := r.requests[id]
		switch {
		case x == nil:
		case x.replied:
			r.forget(x) // anti-entropy does the rest
		case !r.membership.member:
			r.replyError(x, r.outside(x.op == Get || x.round == roundQuery))
		case x.job != noJob && !same:
			r.replyError(x, &Error{Code: CodeUnavailable, Text: "the members have changed"})
		default:
			r.mark(markRoundRestarted)
			x.voters = r.placement.voters(x.message.Key)
			x.answered, x.refused, x.holders = 0, 0, 0
			if x.round == roundQuery {
				x.best = Record{}
			}
			r.startRound(x, x.round)
		}
	}
}

// rejoinProposals is rejoinRequests for CASPaxos. It abandons the current attempt at each change, and the next attempt
// determines its outcome.
func (r *Replica) rejoinProposals(same bool) {
	if !same {
		r.proposer.held = newBallots() // promised by a majority of the view before
	}
	for _, x := range slices.Clone(r.proposer.alarms) {
		switch {
		case x.place < 0: // already retired
		case x.chosen:
			r.retire(x)
		case !r.membership.member:
			r.giveUp(x, r.outside(!x.changed))
		case x.job != noJob:
			r.giveUp(x, &Error{Code: CodeUnavailable, Text: "the members have changed"})
		default:
			r.mark(markRoundRestarted)
			x.voters = r.placement.voters(x.request.Key)
			if x.step == stepQuery {
				r.round(x, stepQuery, &Message{Type: MsgQuery})
			} else if x.step != stepWaiting {
				r.prepare(x)
			}
		}
	}
}

// outside returns the error for requests at a node that does not belong to the cluster.
func (r *Replica) outside(definite bool) *Error {
	text := fmt.Sprintf("node %d does not belong to the cluster yet: ask a member to add it", r.cfg.ID)
	if r.membership.view.Retired&(1<<r.cfg.ID) != 0 {
		text = fmt.Sprintf("node %d was removed from the cluster, and its records are out of date: the members are %s",
			r.cfg.ID, &r.membership.view)
	}
	return &Error{Code: CodeUnavailable, Definite: definite, Text: text}
}

// membershipTick runs the periodic tasks that need Gossip.
func (r *Replica) membershipTick() {
	if r.cfg.Gossip == 0 {
		return
	}
	r.reconfigureAgain()
	r.gossipTick()
	r.moveTick()
	r.collectTick()
}

// membershipDeadline returns when membershipTick is due; 0 means never.
func (r *Replica) membershipDeadline() time.Duration {
	if r.cfg.Gossip == 0 {
		return 0
	}
	return sooner(max(1, r.membership.gossip.at), sooner(r.moveDeadline(), r.collectDeadline()))
}
