package replica

import "bytes"

// This file applies requests to a CASPaxos record. One accept carries the proposal's own request and those that wait
// behind it, so a node needs one turn for all its clients. They take effect in order of arrival, at the moment when the
// resulting record is chosen. All of them arrived before the accept was sent, so that moment lies within each request.

// A result is the reply that a request gets if a proposed record is chosen.
type result struct {
	of      *proposal
	reply   Reply
	changes bool // the request replaces the value
}

// A version is a new value that a proposal has sent in an accept.
type version struct {
	stamp, base Stamp
	results     []result
}

// applyBatch applies the unanswered requests of x's line to rec, and returns their results. Jobs are never batched.
func (r *Replica) applyBatch(x *proposal, rec *Record) (results []result) {
	if !x.replied {
		results = append(results, x.apply(x.ballot, rec))
	}
	if !x.batches() {
		return results
	}
	for _, w := range r.proposer.lines[x.request.Key].waiting {
		if w.replied || !w.batches() {
			continue
		}
		results = append(results, w.apply(r.justAbove(x.ballot), rec))
	}
	return results
}

// batches reports whether the request may share a ballot with others.
func (x *proposal) batches() bool { return x.job == noJob && takesTurns(x.request.Key) }

// justAbove returns a new stamp above one of this node's ballots, with no ballot of another node in between.
func (r *Replica) justAbove(ballot Stamp) Stamp {
	r.lastSeq++
	ballot.Seq = r.lastSeq
	return ballot
}

// apply applies one request to rec. A new value gets the given stamp.
func (x *proposal) apply(stamp Stamp, rec *Record) result {
	q := &x.request
	switch {
	case q.Op == Get:
		return result{of: x, reply: reading(*rec)}
	case q.Op == CAS && !q.matches(*rec):
		reply := reading(*rec)
		reply.Err = &Error{Code: CodeMismatch, Definite: true, Text: "the key is not as expected"}
		return result{of: x, reply: reply}
	}
	*rec = Record{Stamp: stamp, Deleted: q.Op == Delete, Value: q.Value}
	return result{of: x, reply: Reply{Stamp: stamp}, changes: true}
}

// matches reports whether a record is as a CAS expects it.
func (q *Request) matches(rec Record) bool {
	if q.ExpectAbsent || rec.Absent() {
		return q.ExpectAbsent && rec.Absent()
	}
	return bytes.Equal(q.Expect, rec.Value)
}

// reading returns the reply to a read of rec.
func reading(rec Record) Reply {
	if rec.Absent() {
		return Reply{Stamp: rec.Stamp}
	}
	return Reply{Stamp: rec.Stamp, Found: true, Value: rec.Value}
}

// answerBatched answers a request that x's ballot has carried, unless it has timed out.
func (r *Replica) answerBatched(x, carried *proposal, reply Reply) {
	if carried.replied {
		return
	}
	carried.answered = x.answered
	r.tell(carried, reply)
	if carried != x {
		r.retire(carried)
	}
}

// failBatch fails the requests whose changes x has sent, because only x could determine their outcome. The other
// waiting requests have had no effect, and stay in line.
func (r *Replica) failBatch(x *proposal, err *Error) {
	for _, v := range x.sent {
		for _, res := range v.results {
			if res.changes {
				r.answerBatched(x, res.of, Reply{Err: &Error{Code: err.Code, Text: err.Text}})
			}
		}
	}
}
