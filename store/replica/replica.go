package replica

import (
	"errors"
	"time"
)

// Replica is one node. It coordinates its clients' requests (coordinator.go, caspaxos.go), stores its share of the keys
// (local.go, acceptor.go), and holds back answers until they are durable (gate.go). It repairs corrupt records
// (damage.go, relearn.go) and stale ones (readrepair.go, repair.go). With sloppy quorums it also acts as a fallback
// (sloppy.go) and hands off the resulting records (handoff.go).
type Replica struct {
	cfg       Config
	placement *Placement
	boot      uint64
	store     Storage
	now       Now // of the input being handled

	// The coordinator.
	lastID   uint64 // the latest message ID
	lastSeq  uint64 // the latest Seq of a stamp or dot
	counter  int64  // the highest logical counter seen; raised by see
	requests map[uint64]*request
	// The two queues are in order of time because Timeout and Retry are the
	// same for all requests.
	byDeadline, byRetry queue
	free                *request // free list, linked through link[0]
	proposer            proposer // coordinates CASPaxos keys

	silent nodeSet // the nodes that are suspected to be down, see suspect

	// The replica.
	gate  gate
	turns turns // of CASPaxos proposers
	// doubtful are the keys whose record Storage shows although making it
	// durable failed, see Failed.
	doubtful map[string]struct{}
	// mends are the repairs in progress, in order of detection. hopelessKeys are the unrepairable keys that were
	// already reported.
	mends        []*mend
	hopelessKeys map[string]struct{}
	minted       minter // of causal stamps
	diskFailed   bool   // the latest write that ended was not made durable

	repair     *repair    // nil without anti-entropy
	handoff    *handoff   // nil where there can be no strays
	collect    *collector // nil where tombstones are kept
	membership membership
	scrub      scrubber

	out, last *Output // being filled; handed out by Take
}

// New makes the core of one node. The boot number is the driver's: durable,
// and greater than at any earlier start of this node. Storage holds what was
// durable when the node last stopped.
func New(cfg Config, boot uint64, s Storage) (*Replica, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.settled()
	if boot == 0 {
		return nil, errors.New("replica: boot is 0: count the node's starts durably, starting at 1")
	}
	if s == nil {
		return nil, errors.New("replica: Storage is nil: provide the node's local state")
	}
	r := &Replica{
		cfg:        cfg,
		boot:       boot,
		store:      s,
		requests:   make(map[uint64]*request),
		byDeadline: queue{link: linkDeadline},
		byRetry:    queue{link: linkRetry},
		proposer:   newProposer(),
		gate:       newGate(),
		out:        new(Output),
		last:       new(Output),
		doubtful:   make(map[string]struct{}),

		hopelessKeys: make(map[string]struct{}),
	}
	view, err := openMembership(&cfg, s)
	if err != nil {
		return nil, err
	}
	r.setView(view)
	r.beginMove()
	r.enterGossip()
	if cfg.AntiEntropy > 0 && cfg.some(func(u *Rules) bool { return u.Protocol != CASPaxos && u.N > 1 }) {
		r.repair = newRepair(cfg.ID, r.placement)
	}
	if cfg.Gossip > 0 || r.placement.now.ring != nil && cfg.some(func(u *Rules) bool { return u.Sloppy }) {
		r.handoff = newHandoff()
	}
	if cfg.Collect > 0 {
		r.collect = newCollector(cfg.Collect)
	}
	return r, nil
}

// Placement says which nodes hold a key.
func (r *Replica) Placement() *Placement { return r.placement }

// Receive handles a message from another node. It does not modify or retain m, and ignores invalid messages.
func (r *Replica) Receive(now Now, from NodeID, m *Message) {
	if from >= MaxNodes || from == r.cfg.ID {
		return
	}
	r.now = now
	r.silent.remove(from)
	switch {
	case r.cfg.Gossip > 0:
		if r.fenced(from, m) {
			return
		}
	case !r.placement.nodes().has(from):
		return
	}
	r.dispatch(from, m)
}

// Request starts a client's request. The key and value must not change afterwards. Its Reply comes at once, or during a
// later input.
func (r *Replica) Request(now Now, q Request) {
	r.now = now
	r.begin(&q)
}

// Tick retransmits messages, times out requests and runs background tasks. Calling it early is harmless.
func (r *Replica) Tick(now Now) {
	r.now = now
	r.repairTick() // first, because its scans would miss the writes of this input
	r.scrubTick()
	r.membershipTick()
	r.handoffTick()
	r.expire()
	r.resend()
	r.resendMends()
	r.expireTurns()
	r.wakeProposals()
}

// Deadline returns when Tick is due, on Now.Mono; 0 means never.
func (r *Replica) Deadline() time.Duration {
	due := sooner(r.proposer.alarms.first(), r.mendDeadline())
	due = sooner(due, r.turns.deadline())
	if first := r.byDeadline.head; first != nil {
		due = sooner(due, min(first.deadline, r.byRetry.head.retryAt))
	}
	if r.membership.member { // a non-member runs no background tasks
		due = sooner(due, r.membershipDeadline())
		due = sooner(due, r.repairDeadline())
		due = sooner(due, r.scrubDeadline())
		due = sooner(due, r.handoffDeadline())
	}
	return due
}

// sooner returns the earlier of two times, of which 0 means never.
func sooner(a, b time.Duration) time.Duration {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

// Persisted records that all writes up to seq are durable, and releases the messages that waited for them, in order.
func (r *Replica) Persisted(now Now, seq uint64) {
	r.now = now
	for seq = min(seq, r.last.Seq); r.gate.done < seq; {
		r.diskFailed = false
		waiting, _ := r.gate.pop()
		for w := waiting; w != none; {
			var to NodeID
			var m Message
			to, w = r.gate.release(w, &m)
			r.send(to, &m)
		}
	}
	r.movePersisted()
	r.enter()
}

// Failed records that the writes up to seq could not be made durable, although some may be. Each answer that waited for
// one becomes a refusal.
//
// Storage may show a failed write, which may or may not survive a restart. The key is therefore marked doubtful, and
// its record is rewritten under a new ticket before it is revealed. A later successful sync proves nothing about the
// failed write, because an operating system may drop a dirty page after reporting the error once.
func (r *Replica) Failed(now Now, seq uint64, err error) {
	r.now = now
	r.leaveBehind(seq)
	for seq = min(seq, r.last.Seq); r.gate.done < seq; {
		r.diskFailed = true
		waiting, key := r.gate.pop()
		if !r.gate.holds(key) { // a later pending write would supersede the failed one
			r.doubtful[key] = struct{}{}
		}
		r.strayed(key) // the removal of a stray may have failed
		for w := waiting; w != none; {
			var to NodeID
			var m Message
			to, w = r.gate.release(w, &m)
			if m.Type == MsgMinted {
				r.minted.writeFailed(origin{node: to, boot: m.Boot, id: m.ID})
			}
			r.refuse(to, &m)
		}
	}
	r.moveFailed()
}

// Reopened records that the driver has reopened its storage after a failure, so that everything in Storage is durable.
// The driver must first have reported every write with Persisted or Failed.
func (r *Replica) Reopened() {
	clear(r.doubtful)
	r.recountAll()
	r.handoffAll()
	r.collectAgain()
}

// Take returns the output of all inputs since the last call. It is valid until the next call.
func (r *Replica) Take() *Output {
	r.out, r.last = r.last, r.out
	r.last.Seq = r.gate.issued

	reuse(&r.out.Writes)
	reuse(&r.out.Messages)
	reuse(&r.out.Replies)
	reuse(&r.out.Damage)
	r.out.View, r.out.Marks = nil, 0
	return r.last
}

// dispatch routes a message to its handler.
func (r *Replica) dispatch(from NodeID, m *Message) {
	switch m.Type {
	case MsgQuery:
		r.onQuery(from, m)
	case MsgStore:
		if r.cfg.rules(m.Key).Protocol != CASPaxos { // it would replace a promise
			r.onStore(from, m)
		}
	case MsgPrepare, MsgAccept:
		if r.cfg.rules(m.Key).Protocol == CASPaxos {
			r.onProposal(from, m)
		}
	case MsgPromise, MsgAccepted, MsgConflict:
		r.onVote(from, m)
	case MsgMint:
		if r.cfg.rules(m.Key).Stamps == Causal {
			r.onMint(from, m)
		}
	case MsgMinted, MsgCrowded:
		r.onAnswer(from, m)
	case MsgTree:
		r.onTree(from, m)
	case MsgSums, MsgKeys:
		r.onRepairAnswer(from, m)
	case MsgRecord, MsgStored, MsgRefuse:
		switch m.Round {
		case roundRepair:
			r.onRepairAnswer(from, m)
		case roundVoid, roundFetch:
			r.onMendAnswer(from, m)
		case roundVote:
			r.onVote(from, m)
		case roundHandoff:
			r.onHandoffAnswer(from, m)
		default:
			r.onAnswer(from, m)
		}
	case MsgVoid:
		r.onVoid(from, m)
	case MsgVoided:
		r.onMendAnswer(from, m)
	case MsgForget:
		r.onForget(m)
	}
}

// send outputs a message, or dispatches it directly if it is addressed to this node.
func (r *Replica) send(to NodeID, m *Message) {
	if to == r.cfg.ID {
		if m.Epoch == 0 || m.Epoch == r.epoch() { // otherwise the epoch changed while m waited for the disk
			r.dispatch(to, m)
		}
		return
	}
	e := extend(&r.out.Messages)
	e.To = to
	e.Message = *m
	if m.Epoch == 0 {
		e.Message.Epoch = r.epoch()
	}
}
