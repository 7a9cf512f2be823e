package replica

import (
	"bytes"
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
// A node proposes one change per key at a time, because two would preempt each other's ballots. Competing proposers on
// different nodes back off for different times (see pause), and retry with a ballot that the rival is unlikely to have
// reached (see lead).
//
// # At most once
//
// A change whose accept did not get a majority of answers may have taken effect, or may do so when another proposer
// finds it at a minority and completes it. Applying it twice would be wrong, because a client may have read and
// replaced it in between. Ballots do not reveal this, because the completing proposer uses its own ballot. Each version
// therefore keeps the ballot that created it as its stamp, and the stamps of its latest predecessors. All ballots of a
// request share one Seq, which identifies its versions (see own). Stamps increase along the chain of versions, because
// a ballot exceeds everything that its promises report. A request that retries examines the current version and its
// predecessors:
//
//   - If one is its own, the change has taken effect and is not repeated.
//   - If one is below the request's first version, or is the base of its last attempt, the change
//     is not in the chain and is applied again. The earlier attempt may remain at a minority, but
//     only one of the two can be chosen.
//   - Otherwise more changes intervened than the chain records, and the client receives an unknown
//     outcome.

// lineage is the number of predecessors that a version records. Each takes about ten bytes.
const lineage = 8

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

	changed bool  // the change was sent, under some ballot
	first   Stamp // its first version
	base    Stamp // what its last version would replace

	told    Reply // the reply to send when the accept succeeds
	replied bool

	began    time.Duration // when the round began
	deadline time.Duration
	at       time.Duration // the next wake-up; see alarms
	place    int           // index in alarms, or -1
}

// own searches a record's chain of versions for one that any attempt of this request created. If it finds none, known
// reports whether there certainly is none. The request must have sent its change.
func (x *proposal) own(rec *Record) (own Stamp, found, known bool) {
	judge := func(s Stamp) {
		switch {
		case s.Node == x.ballot.Node && s.Boot == x.ballot.Boot && s.Seq == x.seq:
			own, found = s, true
		case s.Less(x.first), s == x.base:
			known = true
		}
	}
	judge(rec.Stamp)
	before := rec.ballots().Before
	for i := 0; i < len(before) && !found && !known; i++ {
		judge(before[i])
	}
	return own, found, known
}

// before returns the predecessors of a version that replaces r, starting with r's stamp. A key that was never written
// counts as the zero version.
func (r Record) before() []Stamp {
	old := r.ballots().Before
	return append([]Stamp{r.Stamp}, old[:min(len(old), lineage-1)]...)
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
	waiting  []*proposal // in order of arrival; may include abandoned ones
	trailing *proposal   // replied, and still sent to those that have not accepted it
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
// knowledge dates from its last answer. A rival on the fast path gains one with every change, so a minimal increase
// would keep losing while the rival is busy. The lead grows faster than the pause.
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
	case x.replied:
		if all == x.voters.all() {
			r.retire(x)
		}
	case x.voters.majority(x.answered):
		r.decided(x)
	case !x.voters.majority(x.voters.all() &^ x.refused):
		r.unavailable(x, x.refused.len(), "refused, their disks fail")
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
		x.told = reading(x.best)
		r.done(x)
	case !x.paused:
		// Late answers may still decide the query during the backoff.
		r.retreat(x)
	}
}

// change applies the request to base, the last accepted record, and proposes the result. A majority must have promised
// x.ballot.
func (r *Replica) change(x *proposal, base Record) {
	if x.ballot.Less(base.Stamp) {
		// The quorum protocol wrote base. Stamps must increase, so use a higher ballot.
		r.prepare(x)
		return
	}
	before := base.ballots().Before
	next := Record{Stamp: base.Stamp, Deleted: base.Deleted, Value: base.Value}
	x.told = Reply{}
	q := &x.request
	own, in, known := Stamp{}, false, true
	if x.changed {
		own, in, known = x.own(&base)
	}
	switch {
	case in:
		r.mark(markOwnChangeFound)
		x.told.Stamp = own
	case !known:
		r.mark(markLineageExhausted)
		r.giveUp(x, &Error{Code: CodeUnavailable,
			Text: "many other changes came in between, and whether this one was made before them is not known"})
		return
	case q.Op == Get:
		x.told = reading(base)
	case q.Op == CAS && !q.matches(base):
		x.told = reading(base)
		x.told.Err = &Error{Code: CodeMismatch, Definite: true, Text: "the key is not as expected"}
	default:
		next = Record{Stamp: x.ballot, Deleted: q.Op == Delete, Value: q.Value}
		x.told.Stamp, before = x.ballot, base.before()
	}
	if next.Stamp == base.Stamp && !x.changed && x.voters.majority(x.holders) {
		// The record was already chosen. If this request had sent a change, an accept would still be needed, or another
		// proposer might find that change and complete it.
		r.done(x)
		return
	}
	if rec, _, err := r.current(q.Key); err == nil && x.ballot.Less(rec.ballots().Promise) {
		// The ballot is already preempted. Back off before an accept makes the outcome uncertain.
		r.retreat(x)
		return
	}
	if next.Stamp == x.ballot {
		if !x.changed {
			x.first = x.ballot
		}
		x.changed, x.base = true, base.Stamp
	}
	r.lastSeq++
	r.counter = max(r.counter, x.ballot.Counter+1)
	next.Ballots = &Ballots{
		Accepted: x.ballot,
		Promise:  Stamp{Counter: x.ballot.Counter + 1, Node: r.cfg.ID, Boot: r.boot, Seq: r.lastSeq},
		Before:   before,
	}
	if l := r.proposer.lines[q.Key]; l.trailing != nil {
		r.retire(l.trailing) // its retransmissions are obsolete
	}
	r.round(x, stepAccept, &Message{Type: MsgAccept, Record: next})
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

// accepted ends a change: a majority has accepted it, and promised the next
// ballot.
func (r *Replica) accepted(x *proposal) {
	r.proposer.held.put(x.request.Key, x.message.Record.Ballots.Promise)
	r.done(x)
}

// done answers the client and lets the next change to the key begin. An accept is retransmitted until all replicas have
// answered, so that a lost packet does not leave one stale.
func (r *Replica) done(x *proposal) {
	if x.request.Key == registerKey && r.agreed(x) {
		x.replied = true // reconfigureAgain retries the request and replies
	} else {
		r.tell(x)
	}
	l := r.proposer.lines[x.request.Key]
	if x.step != stepAccept || x.answered|x.refused|x.rivals == x.voters.all() {
		r.retire(x)
	} else {
		l.trailing = x
		if x.paused {
			x.paused = false
			r.alarm(x, r.now.Mono+r.cfg.Retry)
		}
	}
	r.leave(l, x)
}

// giveUp answers the client with an error and lets the next change to the key
// begin.
func (r *Replica) giveUp(x *proposal, err *Error) {
	x.told = Reply{Err: err}
	r.tell(x)
	l := r.proposer.lines[x.request.Key]
	r.retire(x)
	r.leave(l, x)
}

// tell delivers x.told to the client, or reports the result to the proposal's job.
func (r *Replica) tell(x *proposal) {
	x.replied = true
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

// pause returns the backoff before the next ballot. Its upper bound starts at four average rounds and doubles with each
// retry, up to a limit, so that a rival has time to use its promises. Equal pauses could cause a livelock. The core has
// no source of randomness, so the jitter is a hash of the ballot's unique numbers.
func (r *Replica) pause(x *proposal) time.Duration {
	limit := min(max(4*r.proposer.pace, 1)<<min(x.tries-1, 3), 4*r.cfg.Retry)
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
		switch {
		case x.deadline > r.now.Mono && x.paused:
			r.again(x)
		case x.deadline > r.now.Mono && x.rivals != 0 && !x.replied:
			r.retreat(x)
		case x.deadline > r.now.Mono:
			r.mark(markResent)
			r.sendVotes(x)
		case x.replied:
			r.retire(x)
		default:
			r.unavailable(x, x.answered.len(), fmt.Sprintf("answered within %v", r.cfg.Timeout))
		}
	}
}

// unavailable fails a proposal that lacks a majority. For the error text, done describes what n replicas did.
func (r *Replica) unavailable(x *proposal, n int, done string) {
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
	r.giveUp(x, err)
}

// seeRecord raises the logical counter to the record's stamp and ballots.
func (r *Replica) seeRecord(rec *Record) {
	r.see(rec.Stamp)
	if b := rec.Ballots; b != nil {
		r.see(b.Promise)
		r.see(b.Accepted)
	}
}
