package replica

import (
	"fmt"
	"math"
	"time"
)

// This file implements the proposer of CASPaxos (Rystsov, "CASPaxos: Replicated State Machines without logs", 2018). A
// key is a register, and a request is a function of its value. To change it a proposer gets promises for a ballot from
// a majority, takes the value that they accepted last, and has the changed value accepted by a majority:
//
//	                 query            prepare             accept
//	put, delete,                  ── promised by ──▶ ── accepted by ──▶ reply
//	CAS                              a majority        a majority
//	  fast path                                      ── accepted by ──▶ reply
//	                                                   a majority
//	get           ── a majority ──▶ reply
//	                 agrees
//	              ── it never does ──▶ as a change that changes nothing
//
// Fast path: with an accept the proposer asks for the promise of its next
// ballot. While no other proposer comes in between, its next change to the key
// needs no prepare.
//
// Get: if the first majority to answer has accepted the same record under the same ballot, that record was chosen.
// Every completed change shares a replica with this majority, so none is newer. Such a read takes one round trip, and
// needs no disk write or ballot. If the answers differ, either a change is in progress or some replicas are stale, so
// the get repeats its query before it starts a ballot.
//
// A node has one ballot per key at a time, because two would preempt each other. That ballot carries all the node's
// waiting requests (batch.go), and the ballots of different nodes take turns (turns.go). A proposer that is preempted
// nevertheless backs off (see pause) and retries with a higher ballot (see lead), without applying a change twice
// (lineage.go).
//
// Every prepare is followed by an accept, even if nothing changes or the client has timed out. A promise makes its
// acceptor reject earlier accepts that are still in flight, so an unused one could leave that replica stale. No
// acceptor rejects the highest ballot, so the replicas converge unless its messages are lost.

// overtime is how long a proposal continues after its request has timed out, in units of Config.Timeout.
const overtime = 3

// roundVote marks the messages of CASPaxos. Each of its rounds has an ID.
const roundVote uint8 = 5

// asks is the number of queries that a get tries before it starts a ballot.
const asks = 3

// A step is the phase of a proposal.
type step uint8

const (
	stepWaiting step = iota // for an earlier change of this node to the key
	stepQuery
	stepPrepare
	stepAccept
)

// A proposal is a client's request in progress.
type proposal struct {
	request  Request
	job      job // noJob for a client's request
	step     step
	message  Message // of the round; each round has an ID of its own
	voters   voters  // of the key
	answered nodeSet // agreed in this round
	refused  nodeSet // reported a disk failure in this round
	rivals   nodeSet // reported a higher promise in this round
	best     Record  // query, prepare: what was accepted last
	holders  nodeSet // query, prepare: the replicas that answered with best

	ballot Stamp  // of this attempt
	seq    uint64 // Seq of all its ballots; 0: none yet
	tries  int    // abandoned attempts
	paused bool   // backing off; answers still count

	changed bool      // the request's change was sent, under its own ballot or in a batch
	sent    []version // by all attempts
	results []result  // the replies to send when the accept succeeds

	told    Reply
	replied bool
	overdue bool // in overtime
	chosen  bool // a majority has accepted; only retransmissions remain

	began    time.Duration // when the round began
	deadline time.Duration
	at       time.Duration // the next wake-up; see alarms
	place    int           // index in alarms, or -1
}

// proposer is the proposer's state.
type proposer struct {
	rounds map[uint64]*proposal // by the ID of their messages
	lines  map[string]*line     // of the keys with changes under way
	pace   time.Duration        // moving average of the duration of a round; see pause
	held   ballots
	alarms alarms
}

// line queues this node's changes to one key.
type line struct {
	active   *proposal
	waiting  []*proposal // in order of arrival; may include answered ones
	trailing *proposal   // chosen, and still sent to those that have not accepted it
}

func newProposer() proposer {
	return proposer{rounds: make(map[uint64]*proposal), lines: make(map[string]*line), held: newBallots()}
}

// propose starts the work on a client's request.
func (r *Replica) propose(q *Request, j job) {
	x := &proposal{request: *q, job: j, voters: r.placement.voters(q.Key), deadline: r.now.Mono + r.cfg.Timeout}
	x.at = x.deadline
	r.proposer.alarms.add(x)
	if q.Op == Get {
		r.round(x, stepQuery, &Message{Type: MsgQuery})
		return
	}
	r.enqueue(x)
}

// enqueue starts a change, or queues it if this node is already changing the key.
func (r *Replica) enqueue(x *proposal) {
	x.step, x.holders, x.paused = stepWaiting, 0, false
	l := r.proposer.lines[x.request.Key]
	if l == nil {
		l = &line{}
		r.proposer.lines[x.request.Key] = l
	}
	if l.active != nil {
		r.alarm(x, x.deadline)
		l.waiting = append(l.waiting, x)
		return
	}
	l.active = x
	r.attempt(x)
}

// attempt makes the first attempt at a change, without a prepare if the promise
// is there already.
func (r *Replica) attempt(x *proposal) {
	next, ok := r.proposer.held.take(x.request.Key)
	if ok {
		// The local record shows whether another ballot intervened. If none did, it is the record that the majority
		// accepted with the promise.
		rec, _, err := r.current(x.request.Key)
		if err == nil && rec.ballots().Promise == next {
			r.mark(markFastPath)
			x.ballot, x.seq = next, next.Seq
			r.change(x, rec)
			return
		}
	}
	r.prepare(x)
}

// prepare asks for the promise of a new ballot.
func (r *Replica) prepare(x *proposal) {
	// After a restart, the highest ballot is recorded only on disk.
	if rec, _, err := r.current(x.request.Key); err == nil {
		r.seeRecord(&rec)
	}
	if r.counter >= math.MaxInt64-x.lead() { // the accept needs one more ballot
		r.giveUp(x, &Error{Code: CodeInvalid, Definite: !x.changed,
			Text: "no ballot is left above the highest one seen: a record was stored with a bad ballot"})
		return
	}
	if x.seq == 0 {
		r.lastSeq++
		x.seq = r.lastSeq
	}
	r.counter += x.lead()
	x.ballot = Stamp{Counter: r.counter, Node: r.cfg.ID, Boot: r.boot, Seq: x.seq}
	r.round(x, stepPrepare, &Message{Type: MsgPrepare, Record: Record{Ballots: &Ballots{Promise: x.ballot}}})
}

// lead returns how far the next ballot exceeds the highest one seen. Unless the proposer is a replica of the key, its
// knowledge dates from its last answer. Its rivals' ballots rise meanwhile, so a minimal increase could keep losing
// while they are busy. The lead grows faster than the pause.
func (x *proposal) lead() int64 { return 1 << (2 * min(x.tries, 8)) }

// onVote handles a replica's answer. Late and repeated ones, and those to another
// round or incarnation, change nothing.
func (r *Replica) onVote(from NodeID, m *Message) {
	r.seeRecord(&m.Record)
	x := r.proposer.rounds[m.ID]
	r.markIf(m.Boot != r.boot, markAnswerToEarlierBoot)
	r.markIf(m.Boot == r.boot && x != nil && x.answered.has(from), markAnswerRepeated)
	if m.Boot != r.boot || x == nil || !x.voters.all().has(from) || (x.answered | x.refused | x.rivals).has(from) {
		return
	}
	switch {
	case m.Type == MsgRefuse:
		x.refused.add(from)
	case m.Type == MsgConflict && x.step != stepQuery:
		x.rivals.add(from)
	case m.Type == MsgRecord && x.step == stepQuery, m.Type == MsgPromise && x.step == stepPrepare:
		x.answered.add(from)
		if m.Record.supersedes(x.best) {
			x.best, x.holders = m.Record, 0
		}
		if m.Record.agrees(x.best) {
			x.holders.add(from)
		}
	case m.Type == MsgAccepted && x.step == stepAccept:
		x.answered.add(from)
	default:
		return
	}
	r.tally(x)
}

// tally advances a proposal if its round is decided. The proposal may be retired when it returns.
func (r *Replica) tally(x *proposal) {
	all := x.answered | x.refused | x.rivals
	self := x.voters.all() & (1 << r.cfg.ID) // empty, if this node is no replica
	switch {
	case x.chosen:
		if all == x.voters.all() {
			r.retire(x)
		}
	case x.voters.majority(x.answered):
		r.decided(x)
	case !x.voters.majority(x.voters.all() &^ x.refused):
		r.giveUp(x, r.unavailable(x, x.refused.len(), "refused, their disks fail"))
	case x.rivals != 0 && !x.paused && all&self == self && x.voters.majority(all):
		// The remaining replicas could still complete a majority, but may be unreachable. Their answers still count
		// during the backoff.
		r.retreat(x)
	}
}

// decided ends a round that a majority has answered with yes.
func (r *Replica) decided(x *proposal) {
	if x.step != stepQuery {
		r.proposer.pace += (r.now.Mono - x.began - r.proposer.pace) / 8
	}
	switch {
	case x.step == stepPrepare:
		r.change(x, x.best)
	case x.step == stepAccept:
		r.accepted(x)
	case x.voters.majority(x.holders):
		r.tell(x, reading(x.best))
		r.finish(x)
	case !x.paused:
		// Late answers may still decide the query during the backoff.
		r.retreat(x)
	}
}

// change applies the requests to base, the last accepted record, and proposes the result. A majority must have promised
// x.ballot.
func (r *Replica) change(x *proposal, base Record) {
	if x.ballot.Less(base.Stamp) {
		// The quorum protocol wrote base. Stamps must increase, so use a higher ballot.
		r.prepare(x)
		return
	}
	q := &x.request
	next := Record{Stamp: base.Stamp, Deleted: base.Deleted, Value: base.Value}
	own, known := x.own(&base)
	switch {
	case own != nil:
		r.mark(markOwnChangeFound)
		x.results = own.results
	case !known:
		r.mark(markLineageExhausted)
		r.giveUp(x, &Error{Code: CodeUnavailable, Definite: !x.changed,
			Text: "many other changes came in between, and whether this one was made before them is not known"})
		return
	default:
		x.results = r.applyBatch(x, &next)
	}
	unchanged := own == nil && next.Stamp == base.Stamp
	if unchanged && !x.replied && !x.changed && x.voters.majority(x.holders) {
		// The record was already chosen. If this request had sent a change, it would have to wait for the accept, or
		// another proposer might find that change and complete it. The rest of the batch does wait, because it may have
		// arrived after the promises were given.
		r.tell(x, x.results[0].reply)
		if !takesTurns(q.Key) {
			r.finish(x)
			return
		}
	}
	if !takesTurns(q.Key) && r.preempted(x) {
		r.retreat(x) // before an accept makes the outcome uncertain
		return
	}
	before := base.ballots().Before
	if next.Stamp != base.Stamp {
		before = lineageAfter(q.Key, &base, r.cfg.ID)
		x.sent = append(x.sent, version{stamp: next.Stamp, base: base.Stamp, results: x.results})
		for _, res := range x.results {
			res.of.changed = res.of.changed || res.changes
		}
	}
	next.Ballots = &Ballots{Accepted: x.ballot, Promise: r.nextBallot(x), Before: before}
	if l := r.proposer.lines[q.Key]; l.trailing != nil {
		r.retire(l.trailing) // its retransmissions are obsolete
	}
	r.round(x, stepAccept, &Message{Type: MsgAccept, Record: next})
}

// preempted reports whether the local acceptor has promised a ballot above that of x.
func (r *Replica) preempted(x *proposal) bool {
	rec, _, err := r.current(x.request.Key)
	return err == nil && x.ballot.Less(rec.ballots().Promise)
}

// nextBallot returns the ballot for the fast path after x. It stays below the ballots that wait for their turn.
func (r *Replica) nextBallot(x *proposal) Stamp {
	next := r.justAbove(x.ballot)
	if !takesTurns(x.request.Key) {
		next.Counter++
	}
	r.see(next)
	return next
}

// accepted ends a change: a majority has accepted it, and promised the next ballot. The accept is retransmitted until
// all replicas have answered, so that a lost packet does not leave one stale.
func (r *Replica) accepted(x *proposal) {
	r.proposer.held.put(x.request.Key, x.message.Record.Ballots.Promise)
	x.chosen = true
	for _, res := range x.results {
		r.answerBatched(x, res.of, res.reply)
	}
	if x.answered|x.refused|x.rivals == x.voters.all() {
		r.finish(x)
		return
	}
	l := r.proposer.lines[x.request.Key]
	l.trailing = x
	if x.paused {
		x.paused = false
		r.alarm(x, r.now.Mono+r.cfg.Retry)
	}
	r.leave(l, x)
}

// giveUp ends a proposal with an error.
func (r *Replica) giveUp(x *proposal, err *Error) {
	r.tell(x, Reply{Err: err})
	r.failBatch(x, err)
	r.finish(x)
}

// finish retires an answered proposal, and lets the next change to the key begin.
func (r *Replica) finish(x *proposal) {
	l := r.proposer.lines[x.request.Key]
	r.retire(x)
	r.leave(l, x)
}

// tell delivers a reply to the client, or reports the result to the proposal's job. Only the first call has an effect.
func (r *Replica) tell(x *proposal, reply Reply) {
	if x.replied {
		return
	}
	x.told, x.replied = reply, true
	completed := reply.Err == nil || reply.Err.Code == CodeMismatch
	if completed && x.request.Key == registerKey && r.agreed(x) {
		return // reconfigureAgain retries the request and replies
	}
	x.told.ID, x.told.Reached = x.request.ID, x.answered.len()
	if x.job == jobRelearn {
		r.relearned(x)
		return
	}
	if x.job != noJob {
		r.worked(x.job, x.request.Key, x.told.Err == nil)
		return
	}
	r.out.Replies = append(r.out.Replies, x.told)
}

// leave removes an answered change from its key's queue, and starts the next one.
func (r *Replica) leave(l *line, x *proposal) {
	if l == nil || l.active != x {
		return
	}
	l.active = nil
	for len(l.waiting) > 0 {
		next := l.waiting[0]
		l.waiting[0] = nil
		l.waiting = l.waiting[1:]
		if !next.replied {
			l.active = next
			r.attempt(next)
			return
		}
	}
	r.tidy(x.request.Key, l)
}

// tidy deletes the queue of a key if it is empty.
func (r *Replica) tidy(key string, l *line) {
	if l.active == nil && l.trailing == nil && len(l.waiting) == 0 {
		delete(r.proposer.lines, key)
	}
}

// retire ends the work on a proposal that was answered. Answers to it are
// ignored from now on.
func (r *Replica) retire(x *proposal) {
	delete(r.proposer.rounds, x.message.ID)
	r.proposer.alarms.remove(x)
	if l := r.proposer.lines[x.request.Key]; l != nil && l.trailing == x {
		l.trailing = nil
		r.tidy(x.request.Key, l)
	}
}

// retreat backs off after a preempted ballot or an inconclusive query, and schedules a retry.
func (r *Replica) retreat(x *proposal) {
	x.tries++
	x.paused = true
	r.alarm(x, r.now.Mono+r.pause(x))
}

// pause returns the backoff before the next ballot. Its upper bound doubles with each retry, up to 32 average rounds,
// so that a rival has time to use its promises. It starts low if turns protect the rival. Equal pauses could cause a
// livelock. The core has no source of randomness, so the jitter is a hash of the ballot's unique numbers.
func (r *Replica) pause(x *proposal) time.Duration {
	first, doublings := 4*r.proposer.pace, 3
	if takesTurns(x.request.Key) {
		first, doublings = r.proposer.pace/2, 6
	}
	limit := min(max(first, 1)<<min(x.tries-1, doublings), 4*r.cfg.Retry)
	h := splitmix(splitmix(splitmix(uint64(r.cfg.ID)+1)^r.boot)^x.seq) ^ uint64(x.tries)
	return 1 + time.Duration(splitmix(h)%uint64(limit))
}

// splitmix returns the finaliser of SplitMix64 (Steele, Lea and Flood, 2014).
func splitmix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// again retries a proposal after its backoff.
func (r *Replica) again(x *proposal) {
	switch {
	case x.step != stepQuery:
		r.mark(markBallotLost)
		r.prepare(x)
	case x.tries < asks:
		r.round(x, stepQuery, &Message{Type: MsgQuery})
	default:
		delete(r.proposer.rounds, x.message.ID)
		r.mark(markReadTakesBallot)
		x.tries = 0
		r.enqueue(x)
	}
}

// round starts a round. The proposal may be forgotten when it returns.
func (r *Replica) round(x *proposal, s step, m *Message) {
	delete(r.proposer.rounds, x.message.ID)
	r.lastID++
	x.step, x.message = s, *m
	x.message.ID, x.message.Boot, x.message.Round, x.message.Key = r.lastID, r.boot, roundVote, x.request.Key
	x.answered, x.refused, x.rivals, x.paused = 0, 0, 0, false
	x.best, x.holders = Record{}, 0
	r.proposer.rounds[x.message.ID] = x
	x.began = r.now.Mono
	r.sendVotes(x)
	if x.voters.all().has(r.cfg.ID) {
		own := x.message
		r.dispatch(r.cfg.ID, &own)
	}
}

// sendVotes sends the round's message to the other nodes that have not
// answered, and sets the time to do it again.
func (r *Replica) sendVotes(x *proposal) {
	for left := x.voters.all() &^ (x.answered | x.refused | x.rivals); left != 0; {
		if to := left.pop(); to != r.cfg.ID {
			r.send(to, &x.message)
		}
	}
	r.alarm(x, r.now.Mono+r.cfg.Retry)
}

// wakeProposals retries, retransmits or times out the proposals whose alarms are due.
func (r *Replica) wakeProposals() {
	for a := &r.proposer.alarms; len(*a) > 0 && (*a)[0].at <= r.now.Mono; {
		x := (*a)[0]
		// In overtime a ballot serves newer requests, for which a replica that refused may have recovered.
		obstructed := x.rivals != 0 || (x.overdue && x.refused != 0)
		switch {
		case x.deadline <= r.now.Mono && x.chosen:
			r.retire(x)
		case x.deadline <= r.now.Mono:
			r.timeOut(x)
		case x.paused:
			r.again(x)
		case obstructed && !x.chosen:
			r.retreat(x)
		default:
			r.mark(markResent)
			r.sendVotes(x)
		}
	}
}

// timeOut fails a request whose time is over. Its ballot continues in overtime, for the waiting requests and so that
// the replicas converge.
func (r *Replica) timeOut(x *proposal) {
	stalled := x
	if x.step == stepWaiting && x.batches() {
		stalled = r.proposer.lines[x.request.Key].active
	}
	err := r.unavailable(stalled, stalled.answered.len(), fmt.Sprintf("answered within %v", r.cfg.Timeout))
	err.Definite = !x.changed
	hasBallot := x.step == stepPrepare || x.step == stepAccept
	if !hasBallot || !x.batches() || x.overdue {
		r.giveUp(x, err)
		return
	}
	r.tell(x, Reply{Err: err})
	x.overdue, x.deadline = true, r.now.Mono+overtime*r.cfg.Timeout // its alarm is still due
}

// unavailable returns the error of a proposal that lacks a majority. For its text, done describes what n replicas did.
func (r *Replica) unavailable(x *proposal, n int, done string) *Error {
	verb := [...]string{stepWaiting: "agree", stepQuery: "answer", stepPrepare: "promise", stepAccept: "accept"}[x.step]
	err := &Error{
		Code: CodeUnavailable,
		// The change leaves this node only in an accept. After that it can take effect at any time.
		Definite: !x.changed,
		Text:     x.voters.tooFew(n, done, x.voters.now.len()/2+1, verb),
	}
	switch {
	case x.step == stepWaiting:
		err.Text = fmt.Sprintf("earlier changes to the key took all of %v", r.cfg.Timeout)
	case x.step == stepQuery && x.paused:
		err.Text += " alike, and they differ"
	case x.rivals != 0, x.paused:
		err.Text += "; others propose changes to the key"
	}
	if x.refused.has(r.cfg.ID) {
		err.Code = CodeStorage
	}
	return err
}

// seeRecord raises the logical counter to the record's stamp and ballots.
func (r *Replica) seeRecord(rec *Record) {
	r.see(rec.Stamp)
	if b := rec.Ballots; b != nil {
		r.see(b.Promise)
		r.see(b.Accepted)
	}
}
