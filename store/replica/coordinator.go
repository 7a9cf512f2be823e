package replica

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"
)

// This file implements the coordinator, which executes a client's request in one or two rounds. A round sends one
// message to the key's replicas, retransmits it every Retry to those that have not answered, and ends with a quorum of
// answers. Any node can coordinate any key, even if it is not one of its replicas. With a sloppy quorum, fallbacks
// replace unresponsive replicas; see sloppy.go.
//
//	                 query                      store
//	put, delete   ── highest stamp of R ──▶ ── durable at W ──▶ reply
//	  wall clock                            ── durable at W ──▶ reply
//	get           ── newest record of R ──▶ reply
//	  write-back  ── newest record of R ──▶ ── durable at W ──▶ reply
//
// With Causal stamps a put has a different first round (see mint.go), and "newest record" means the merged records.
//
// After replying, the coordinator retransmits a store until all replicas have answered or the request times out, so
// that a lost packet does not leave a replica stale.

// The rounds of a request.
const (
	roundRepair uint8 = 0 // repair traffic, which belongs to no client's request
	roundQuery  uint8 = 1
	roundStore  uint8 = 2
)

// A request is a client's request in progress.
type request struct {
	client uint64 // Request.ID
	job    job    // noJob for a client's request
	op     Op
	value  []byte // put

	rules  *Rules
	voters voters // of the key, and with Sloppy the fallbacks that were asked
	r, w   int    // answers a query waits for, durable copies a store waits for

	round    uint8
	message  Message  // of the round
	answered nodeSet  // in this round; for a store: known to hold the record or a newer one, durably
	refused  nodeSet  // in this round
	best     Record   // query: the newest record so far
	holders  nodeSet  // query: the replicas that answered with best
	mint     *minting // put and delete with Causal stamps
	replied  bool

	deadline, retryAt time.Duration
	link              [links]link
}

// begin starts the first round of a client's request.
func (r *Replica) begin(q *Request) {
	if q.Op == Reconfigure {
		r.reconfigure(q)
		return
	}
	if err := r.validate(q); err != nil {
		r.out.Replies = append(r.out.Replies, Reply{ID: q.ID, Err: err})
		return
	}
	if !r.membership.member {
		r.out.Replies = append(r.out.Replies, Reply{ID: q.ID, Err: r.outside(true)})
		return
	}
	u := r.cfg.rules(q.Key)
	if u.Protocol == CASPaxos {
		r.propose(q, noJob)
		return
	}
	if q.Op == CAS {
		r.out.Replies = append(r.out.Replies, Reply{ID: q.ID, Err: &Error{Code: CodeInvalid, Definite: true,
			Text: "the quorum protocol does not support compare-and-set: use a keyspace with CASPaxos"}})
		return
	}
	r.markIf(q.R != 0 || q.W != 0, markOwnQuorum)
	x := r.admit(q, u)
	switch {
	case q.Op == Get:
	case u.Stamps == WallClock:
		r.storeNew(x, r.now.Wall)
		return
	case u.Stamps == Causal:
		r.beginCausal(x, q.Context)
		return
	}
	x.message.Type = MsgQuery
	x.message.TagOnly = q.Op != Get
	r.startRound(x, roundQuery)
}

// validate returns an error if the request is invalid.
func (r *Replica) validate(q *Request) *Error {
	u, text := r.cfg.rules(q.Key), ""
	switch {
	case q.Op < Get || q.Op > CAS:
		text = fmt.Sprintf("unknown operation %d: use get, put, delete or CAS", q.Op)
	case u.Protocol == CASPaxos && (q.R != 0 || q.W != 0):
		text = "with CASPaxos a request cannot choose its quorums: omit R and W"
	case strings.HasPrefix(q.Key, reserved):
		text = fmt.Sprintf("keys that begin with %q are reserved: use a different key", reserved)
	case q.Key == "":
		text = "the key is empty: use at least one byte"
	case q.R < 0 || q.R > u.N:
		text = fmt.Sprintf("R is %d: a key has %d replicas, so wait for 1 to %d, or 0 for the configured %d", q.R, u.N, u.N, u.R)
	case q.W < 0 || q.W > u.N:
		text = fmt.Sprintf("W is %d: a key has %d replicas, so wait for 1 to %d, or 0 for the configured %d", q.W, u.N, u.N, u.W)
	case q.Context != nil && u.Stamps != Causal:
		text = "the key has one version and no contexts: omit the context, or use a keyspace with causal stamps"
	case q.Op == Delete && q.Context == nil && u.Stamps == Causal:
		text = "a delete with causal stamps removes the values that its client has seen: read the key, and send the context of that read"
	case q.Context.Validate() != nil:
		text = fmt.Sprintf("invalid context: %v", q.Context.Validate())
	default:
		return nil
	}
	return &Error{Code: CodeInvalid, Definite: true, Text: text}
}

// onAnswer handles a replica's answer. No request is affected by an answer that is late, duplicated, for another round
// or incarnation, or from a node that is not a voter.
func (r *Replica) onAnswer(from NodeID, m *Message) {
	if m.Boot != r.boot {
		r.mark(markAnswerToEarlierBoot)
		return
	}
	x := r.requests[m.ID]
	r.markIf(x != nil && x.round == m.Round && x.answered.has(from), markAnswerRepeated)
	if m.Type == MsgMinted && x == nil {
		r.forwardLateDot(from, m)
		return
	}
	if x == nil || x.round != m.Round || !x.voters.all().has(from) || x.answered.has(from) || x.refused.has(from) {
		return
	}
	switch {
	case m.Type == MsgRefuse:
		x.refused.add(from)
	case m.Type == MsgRecord && x.round == roundQuery:
		x.answered.add(from)
		r.see(m.Record.Stamp)
		if x.job == jobMove {
			if x.best.Stamp == m.Record.Stamp || x.best.Siblings == nil && !m.Record.Stamp.older(x.best.Stamp) {
				x.holders.add(from)
			}
			break
		}
		if x.best.join(&m.Record) {
			x.holders = 0
		}
		if x.best.Stamp == m.Record.Stamp {
			x.holders.add(from)
		}
	case m.Type == MsgStored && x.round == roundStore:
		x.answered.add(from)
	case m.Type == MsgCrowded && x.round == roundMint && x.mint.asked.has(from):
		r.failCrowded(x, from)
		return
	case m.Type == MsgRecord && x.round == roundMint && x.message.Type == MsgQuery:
		r.acceptOffer(x, from, m.Record.Stamp)
		return
	case m.Type == MsgMinted && x.round == roundMint && x.mint.asked.has(from) && m.Record.Siblings != nil:
		r.wasMinted(x, from, m)
		return
	default:
		return
	}
	r.advance(x)
}

// advance continues a request if its round is decided. The request may be
// forgotten when it returns.
func (r *Replica) advance(x *request) {
	if x.refused != 0 && !r.askFallbacks(x) {
		return
	}
	switch {
	case x.round == roundMint:
		if x.mint.asked&^x.refused == 0 {
			r.askMinter(x)
		}
	case x.round == roundQuery && x.replied:
		r.repairRead(x)
	case x.round == roundQuery && x.voters.enough(x.answered, x.r):
		r.queried(x)
	case x.round == roundQuery && x.voters.hopeless(x.refused, x.r),
		x.round == roundStore && !x.replied && x.voters.hopeless(x.refused, x.w):
		r.fail(x, x.refused.len(), "refused, their disks fail")
	case x.round == roundStore:
		if !x.replied && x.voters.enough(x.answered, x.w) {
			r.reply(x)
		}
		if x.answered|x.refused == x.voters.all() {
			r.forget(x)
		}
	}
}

// queried ends the query round: R replicas have answered.
func (r *Replica) queried(x *request) {
	switch {
	case x.job == jobMove && !x.voters.enough(x.holders, x.w):
		r.startStore(x, x.best, x.holders)
	case x.op != Get:
		// If R and W overlap, the query saw every write that completed before it, so counter+1 is newer than all of
		// them.
		if r.counter == math.MaxInt64 {
			r.replyError(x, &Error{Code: CodeInvalid, Definite: true,
				Text: "no version is left above the highest one seen: a record was stored with a bad stamp"})
			return
		}
		r.storeNew(x, r.counter+1)
	case !x.rules.WriteBack, x.best.IsZero(), x.voters.enough(x.holders, x.w):
		// No write-back is needed: it is disabled, the key was never written, or W replicas hold the record.
		r.markIf(x.rules.WriteBack && !x.best.IsZero(), markWriteBackSkipped)
		r.reply(x)
		r.linger(x)
	default:
		// A later read must not return an older value, so W replicas must hold the record before the reply. Those that
		// answered with it count towards W.
		r.mark(markWriteBack)
		r.startStore(x, x.best, x.holders)
	}
}

// storeNew starts the store round of a put or delete.
func (r *Replica) storeNew(x *request, counter int64) {
	r.lastSeq++
	rec := Record{
		Stamp:   Stamp{Counter: counter, Node: r.cfg.ID, Boot: r.boot, Seq: r.lastSeq},
		Deleted: x.op == Delete,
		Value:   x.value,
	}
	x.best = rec
	r.startStore(x, rec, 0)
}

// startStore starts the store round. The holders already have the record, and count as having answered.
func (r *Replica) startStore(x *request, rec Record, holders nodeSet) {
	x.message.Type = MsgStore
	x.message.TagOnly = false
	x.message.Record = rec
	x.answered, x.refused = holders, 0
	r.startRound(x, roundStore)
}

// see raises the logical counter to at least that of s. One counter serves all keys: stamps of different keys are never
// compared, so gaps are harmless. It orders a write after everything that this coordinator has issued or seen, even if
// R and W do not overlap. It is lost on restart, and no guarantee depends on it.
func (r *Replica) see(s Stamp) { r.counter = max(r.counter, s.Counter) }

// admit allocates and registers the state of a new request.
func (r *Replica) admit(q *Request, u *Rules) *request {
	x := r.free
	if x == nil {
		x = new(request)
	} else {
		r.free = x.link[0].next
		x.link[0].next = nil
	}
	r.lastID++
	x.client, x.op, x.value = q.ID, q.Op, q.Value
	x.rules, x.voters = u, r.placement.voters(q.Key)
	x.r, x.w = cmp.Or(q.R, u.R), cmp.Or(q.W, u.W)
	x.message = Message{ID: r.lastID, Boot: r.boot, Key: q.Key}
	x.deadline = r.now.Mono + r.cfg.Timeout
	x.retryAt = r.now.Mono + r.cfg.Retry
	r.requests[r.lastID] = x
	r.byDeadline.pushBack(x)
	r.byRetry.pushBack(x)
	return x
}

// startRound sends the round's message to all replicas of the key that have not
// answered it already. The request may be forgotten when it returns.
func (r *Replica) startRound(x *request, round uint8) {
	x.round = round
	x.message.Round = round
	if x.sloppy() {
		r.addFallbacks(x)
	}
	r.sendRound(x)
	if round == roundMint {
		r.askMinter(x)
		return
	}
	// The local replica comes last, because it may answer synchronously and end the round.
	if x.voters.all().has(r.cfg.ID) && !x.answered.has(r.cfg.ID) {
		m := x.message // x may be forgotten meanwhile
		r.dispatch(r.cfg.ID, &m)
	}
}

// sendRound sends the round's message to the other replicas that have not
// answered, and sets the time to do it again.
func (r *Replica) sendRound(x *request) {
	left := x.voters.all() &^ (x.answered | x.refused)
	if x.round == roundMint {
		left = 0 // askMinter chooses the replicas
	}
	for left != 0 {
		// After its reply, a read waits for late answers but does not retransmit.
		if to := left.pop(); to != r.cfg.ID && !(x.replied && x.round == roundQuery) {
			r.send(to, &x.message)
		}
	}
	x.retryAt = r.now.Mono + r.cfg.Retry
	r.byRetry.remove(x)
	r.byRetry.pushBack(x)
}

// resend retransmits the messages that have been unanswered for Retry.
func (r *Replica) resend() {
	for x := r.byRetry.head; x != nil && x.retryAt <= r.now.Mono; x = r.byRetry.head {
		r.mark(markResent)
		r.suspect(x)
		r.sendRound(x)
		if x.round == roundMint {
			r.askMinter(x)
			continue
		}
		r.askFallbacks(x)
	}
}

// expire ends the requests whose time is over.
func (r *Replica) expire() {
	for x := r.byDeadline.head; x != nil && x.deadline <= r.now.Mono; x = r.byDeadline.head {
		if x.replied && x.round == roundQuery {
			r.repairRead(x)
			continue
		}
		if x.replied {
			r.forget(x)
			continue
		}
		r.fail(x, x.answered.len(), fmt.Sprintf("answered within %v", r.cfg.Timeout))
	}
}

// reply answers the client: the request is done.
func (r *Replica) reply(x *request) {
	x.replied = true
	if x.job != noJob {
		r.worked(x.job, x.message.Key, true)
		return
	}
	out := Reply{ID: x.client, Stamp: x.best.Stamp, Reached: x.answered.len()}
	if x.op == Get && !x.best.Absent() {
		out.Found, out.Value = true, x.best.Value
	}
	if x.rules.Stamps == Causal {
		x.replyCausal(&out)
	}
	r.out.Replies = append(r.out.Replies, out)
}

// fail ends a request that lacks a quorum. For the error text, done describes what n replicas did.
func (r *Replica) fail(x *request, n int, done string) {
	r.markIf(x.round == roundQuery, markQueryFailed)
	r.markIf(x.round != roundQuery, markStoreFailed)
	need, verb := x.r, "answer"
	switch x.round {
	case roundStore:
		need, verb = x.w, "store it"
	case roundMint:
		need, verb = 1, "take it"
	}
	err := &Error{
		Code: CodeUnavailable,
		// A get changes no value, and the query round of a put does not send the new one. Once a store was sent it can
		// take effect at any time, because a later read may find a copy that was in flight or on a disk.
		Definite: x.op == Get || x.round == roundQuery,
		Text:     x.voters.tooFew(n, done, need, verb),
	}
	switch x.round {
	case roundQuery:
		err.MissedR = need
	case roundStore:
		err.MissedW = need
	}
	if x.refused.has(r.cfg.ID) {
		err.Code = CodeStorage
	}
	r.replyError(x, err)
}

// replyError answers the client and forgets the request.
func (r *Replica) replyError(x *request, err *Error) {
	if x.job != noJob {
		r.worked(x.job, x.message.Key, false)
	} else {
		r.out.Replies = append(r.out.Replies, Reply{ID: x.client, Err: err, Reached: x.answered.len()})
	}
	r.forget(x)
}

// forget ends the work on a request. Answers to it are ignored from now on.
func (r *Replica) forget(x *request) {
	delete(r.requests, x.message.ID)
	r.byDeadline.remove(x)
	r.byRetry.remove(x)
	*x = request{}
	x.link[0].next = r.free
	r.free = x
}
