package replica

import "slices"

// This file repairs lost CASPaxos records; see damage.go. Such a record also held a promise, which no peer knows. The
// repair does not recover that promise, but replaces it with a higher one:
//
//	damaged record found
//	   │ void      "count nothing that I promised or accepted for this key"
//	   ├──────────▶ every other node, until all have confirmed
//	   │ a ballot, as a get takes one that finds no agreement: the value that
//	   │ was accepted last, by a majority without this node
//	   ├──────────▶ every other replica: prepare, accept
//	   ▼
//	write what that majority has now, with that ballot as the promise, and
//	serve the key again once it is durable
//
// The node refuses meanwhile, and so its own acceptor has no part in the ballot.
//
// Correctness: suppose that a majority included this acceptor's lost record. That is, proposer p counted its promise or
// its acceptance of ballot d, or a get counted its accepted value. Let b be the ballot of the repair.
//
//  1. p counted it before it confirmed the void: afterwards the acceptor is among
//     those that have refused p's rounds. So before b was prepared all others of
//     p's majority had promised d, or accepted it, too. (A round that p had begun
//     and not decided goes on without this acceptor. An accept that p has sent is
//     one that was decided on.)
//  2. Those are at least N/2, rounded down, of the N-1 other replicas, and b needs more than N/2 of
//     the same N-1. So the two sets have a replica in common.
//  3. If that replica had promised d, then b is above d, or it would not have promised b. The
//     acceptor refuses everything until it promises b, so it keeps its forgotten promise of d.
//  4. If that replica had accepted d, its promise of b reported that. The value of b, which the
//     acceptor stores, is that of d or a successor of it.
//
// An accept of d that is still in flight has no effect: the majority that promised b rejects it, and so does this
// acceptor after the repair.
//
// Step 3 depends on the void. Without it p could count the old promise of d after the repair, together with a new one
// of a replica that has accepted b, where b is below d. Another proposer, between b and d, would have its majority with
// this acceptor, which has forgotten d, and p would know nothing of it.
//
// Other replicas may lose their records concurrently, or after answering p. The common replica of step 2 takes part in
// b, so its own repair, with ballot c, is complete. It had voided its answers to p, so p decided before c was prepared.
// Hence c is above d and carries its value, and so does b, which that replica promised later. If too many replicas have
// lost the record, no ballot gets a majority, and they all keep refusing.
//
// A crashed proposer sent only accepts that it had decided on, which the argument covers. Its next incarnation counts
// no old answers, and confirms the void.
//
// A joint view needs a majority of both replica sets. Step 2 holds for each set that contains this acceptor, and in any
// other set the two majorities intersect anyway. When the view changes, the repair restarts with the void, and
// proposers restart their rounds. A node that remains in an earlier view may still count old answers, and confirms
// nothing. However, all those answers, including the common replica's, were given in that view, and b was promised in a
// later one.
//
// Repair needs a majority of the replicas without this one. With N = 1 or 2 there is none, and the replica refuses the
// key permanently.

// relearn starts the ballot of a repair, after all nodes have confirmed the void.
func (r *Replica) relearn(p *mend) {
	p.retryAt = 0 // relearned schedules a retry if the ballot fails
	key := p.message.Key
	x := &proposal{
		request: Request{Op: Get, Key: key}, job: jobRelearn,
		voters: r.placement.voters(key), deadline: r.now.Mono + r.cfg.Timeout,
	}
	x.at = x.deadline
	r.proposer.alarms.add(x)
	r.enqueue(x)
}

// relearned handles the result of a repair's ballot.
func (r *Replica) relearned(x *proposal) {
	for i, p := range r.mends {
		if p.message.Key != x.request.Key {
			continue
		}
		if x.told.Err != nil {
			p.retryAt = r.now.Mono + r.cfg.Timeout // a promise costs the others a disk write
			return
		}
		p.best = x.message.Record // what a majority has accepted, with what it has promised
		if x.step == stepPrepare {
			// It was chosen before, so the repair need not wait for the accept.
			held := x.best.ballots()
			held.Promise = x.ballot
			p.best = x.best
			p.best.Ballots = &held
		}
		r.mends = slices.Delete(r.mends, i, i+1)
		r.mended(p)
		return
	}
}

// voidProposals marks an acceptor as having refused all rounds in progress for a key.
func (r *Replica) voidProposals(acceptor NodeID, key string) {
	r.proposer.held.take(key)
	for _, x := range slices.Clone(r.proposer.alarms) { // advancing one proposal may retire others
		if x.place < 0 || x.step == stepWaiting || x.request.Key != key || !x.voters.all().has(acceptor) || x.rivals.has(acceptor) {
			continue
		}
		x.answered.remove(acceptor)
		x.holders.remove(acceptor)
		x.refused.add(acceptor)
		if acceptor != r.cfg.ID { // a local void may occur while a proposal is being handled
			r.tally(x)
		}
	}
}
