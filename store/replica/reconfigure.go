package replica

import "fmt"

// This file changes the membership. A CASPaxos register that all members replicate holds the view, and a change is a
// compare-and-set from the current view to the next. Only one of two concurrent changes succeeds, and a proposer may
// crash at any point.
//
//	Reconfigure ── settled → joint ──▶ reply      the change is certain
//	                 every member moves its records, see move.go
//	any member  ── joint → settled ──▶            the change is through
//
// Most nodes learn a new view from their peers, and a node that acts in an old view is fenced. However, a proposer may
// crash before it has stored or announced the view. A member whose copy of the register keeps showing a later view than
// its own therefore reads the register, which completes the choice.

// reconfigure begins the change that a client asks for.
func (r *Replica) reconfigure(q *Request) {
	v := &r.membership.view
	refuse := func(format string, args ...any) {
		err := &Error{Code: CodeInvalid, Definite: true, Text: fmt.Sprintf(format, args...)}
		r.out.Replies = append(r.out.Replies, Reply{ID: q.ID, Err: err})
	}
	switch {
	case r.cfg.Gossip == 0:
		refuse("this cluster has static membership: start its nodes with gossip")
		return
	case !r.membership.member:
		r.out.Replies = append(r.out.Replies, Reply{ID: q.ID, Err: r.outside(true)})
		return
	case q.Change == nil || len(q.Change.Add)+len(q.Change.Remove) == 0:
		refuse("the change is empty: name nodes to add or to remove")
		return
	case v.done(q.Change):
		r.out.Replies = append(r.out.Replies, Reply{ID: q.ID, Reached: 1})
		return
	case v.joint():
		refuse("a change is under way, %s: wait until it is through", v)
		return
	}
	next, err := v.after(q.Change, &r.cfg)
	if err != nil {
		refuse("%v", err)
		return
	}
	r.proposeView(*q, &next, noJob)
}

// trySettle proposes the view that ends the current change, once that is safe.
//
// A write that completed before the joint view was acknowledged by W replicas in the old view. A node that has moved
// its records has ensured that W new replicas hold each of them, or a newer one. If at most W-1 nodes have not
// finished, one of the write's W replicas has. Later writes reach W new replicas anyway. A read of R new replicas
// therefore sees every write, if R and W overlap.
//
// The change waits for every live node that has not finished. A node whose disk is lost cannot move anything, and
// counts as unfinished. If all unfinished nodes are lost, their data is abandoned, as [Change.Lost] requested. That can
// lose only writes that fewer than W other nodes held.
func (r *Replica) trySettle() {
	v := &r.membership.view
	if !v.joint() || r.membership.move.settling || !r.membership.member {
		return
	}
	missing, given := 0, true
	for _, m := range v.Before {
		if row := r.row(m.ID); row.Moved == v.Epoch {
			continue
		}
		if r.alive(m.ID) && !m.Lost {
			return
		}
		missing++
		given = given && m.Lost
	}
	if missing > r.cfg.leastQuorum()-1 && !given {
		return
	}
	for _, m := range v.Members { // the first live member proposes
		if m.ID == r.cfg.ID {
			break
		}
		if r.alive(m.ID) {
			return
		}
	}
	r.membership.move.settling = true
	next := v.settled()
	r.proposeView(Request{}, &next, jobSettle)
}

// leastQuorum returns the smallest number of replicas that acknowledge a write, or that
// answer a read.
func (c *Config) leastQuorum() int {
	least := c.quorum()
	for i := range c.Keyspaces {
		least = min(least, c.Keyspaces[i].quorum())
	}
	return least
}

func (u *Rules) quorum() int {
	if u.Protocol == CASPaxos {
		return u.majority()
	}
	return min(u.R, u.W)
}

// proposeView proposes the view that follows the one in force, for a request or
// a job.
func (r *Replica) proposeView(q Request, next *View, j job) {
	q.Op, q.Key, q.Value = CAS, registerKey, next.encode()
	if r.epoch() == 1 { // nothing was agreed on yet
		q.ExpectAbsent = true
	} else {
		q.Expect = r.membership.view.encode()
	}
	r.propose(&q, j)
}

// readRegister reads the register if this node's own copy has had a later view in two consecutive calls.
func (r *Replica) readRegister() {
	p := &r.membership
	later := uint64(0)
	if rec, _, err := r.current(registerKey); err == nil && !rec.Absent() {
		if v, err := decodeView(rec.Value); err == nil && v.Epoch > p.view.Epoch && p.next == nil {
			later = v.Epoch
		}
	}
	again := later != 0 && later == p.later
	p.later = later
	if again && !p.reading {
		p.reading = true
		r.propose(&Request{Op: Get, Key: registerKey}, jobRead)
	}
}

// agreed learns the chosen view from a completed proposal on the register; it may differ from the proposed view. It
// reports whether the request will be retried, because an epoch with the same members preempted it.
func (r *Replica) agreed(x *proposal) (again bool) {
	value := x.request.Value
	if x.request.Op == Get {
		value = x.told.Value
	} else if x.told.Err != nil {
		value = x.told.Value
		x.told = Reply{Err: &Error{Code: CodeUnavailable, Definite: true,
			Text: "another change of the members came first: look at them, and ask again"}}
	}
	v, err := decodeView(value)
	if err != nil {
		return false
	}
	r.learn(&v)
	p := &r.membership
	if x.told.Err == nil || x.request.Change == nil || !v.same(&p.view) {
		return false
	}
	p.again = append(p.again, Request{ID: x.request.ID, Op: Reconfigure, Change: x.request.Change})
	p.gossip.at = r.now.Mono
	return true
}

// reconfigureAgain retries the requests that a new epoch preempted.
func (r *Replica) reconfigureAgain() {
	p := &r.membership
	if p.next != nil {
		return
	}
	again := p.again
	p.again = nil
	for i := range again {
		r.reconfigure(&again[i])
	}
}
