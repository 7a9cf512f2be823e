package replica

import "time"

// This file implements anti-entropy: each replica compares its records with one peer after the other, and both get what
// they lack. It spreads what a replica has missed while it was down or cut off, or lost with its disk, even for keys
// that are never read (Demers et al., PODC 1987; with Merkle trees, as in Dynamo, SOSP 2007).
//
//	asker                               peer
//	  │── MsgTree root, my sum ─────────▶│
//	  │◀──── MsgSums of its 16 parts ────│   or none: the same, and done
//	  │── MsgTree of a part that differs▶│
//	  │◀───────────── MsgSums ───────────│   … down to a leaf
//	  │── MsgTree for the leaf's keys ──▶│
//	  │◀──── MsgKeys: keys and stamps ───│
//	  │── MsgStore what is newer here ──▶│
//	  │── MsgQuery what is newer there ─▶│
//	  │◀──────────── MsgRecord ──────────│
//
// Traffic is proportional to the difference. If a range is empty on one side, its keys are requested immediately.
//
// The peer is stateless. The asker bounds its messages in flight, retransmits unanswered ones, and eventually abandons
// the peer until its next turn. No state needs to survive a restart of either node.
//
// Records are sent in ordinary stores and queries. Sums and key lists are sent once all earlier local writes are
// durable. A record that is not durable yet waits for the next comparison. A damaged record is omitted, so the peer
// sends its own copy, and this node then detects the damage and repairs it; see damage.go.

// The bounds of a comparison.
const (
	repairFlight = 8   // messages to the peer without an answer
	repairTries  = 5   // transmissions of a message before the peer is abandoned
	listKeys     = 256 // approximate limit for one MsgKeys
	listBytes    = 64 << 10
	// The tree is built in steps of countKeys keys, so a request waits for at most one step. The pause between steps
	// leaves most of the time to requests.
	countKeys  = 1000
	countPause = 2 * time.Millisecond
)

// repair is the state of anti-entropy: the tree, and this node's comparison with
// a peer.
type repair struct {
	// trees[p] covers the keys that both peer p and this node hold. If alike is set, all entries share one tree.
	trees []*tree
	alike bool // all nodes hold all keys
	// Keys whose hash is below counted are in the trees. whole is set once all keys are.
	counted uint64
	whole   bool
	recount []uint64      // first hashes of leaves that may be wrong
	wake    time.Duration // when repairTick has something to do

	peer    NodeID // being compared with, or the last one that was
	active  bool
	ranges  []work // may differ; a stack, so that it stays short
	fixes   []fix  // of the last keys compared
	flights []flight
	stats   RepairStats
}

// work is a span whose sums must be compared. If to is not 0, the keys with hashes in [from, to] are compared instead.
type work struct {
	span
	to uint64
}

// fix is a key whose record must be pushed to the peer or pulled from it.
type fix struct {
	key  string
	push bool
}

// flight is a message to the peer that is not answered yet.
type flight struct {
	m       Message
	tries   int
	retryAt time.Duration
}

// RepairStats counts what this node's comparisons have done since its start.
type RepairStats struct {
	Counting   bool   // the tree is still being built, so comparisons have not begun
	Finished   uint64 // completed comparisons
	Abandoned  uint64 // given up: the peer did not answer, or refused
	Lists      uint64 // lists of keys that were compared
	Pushed     uint64 // records the peer was sent
	Pulled     uint64 // records the peer was asked for
	Unreadable uint64 // encounters with damaged records, which are not sent
}

// RepairStats returns the counts of anti-entropy; all zero without it.
func (r *Replica) RepairStats() RepairStats {
	if r.repair == nil {
		return RepairStats{}
	}
	s := r.repair.stats
	s.Counting = !r.repair.whole
	return s
}

// newRepair returns the initial state, with empty trees.
func newRepair(id NodeID, p *Placement) *repair {
	r := &repair{wake: 1, peer: id}
	r.plant(p)
	return r
}

// plant creates empty trees for a placement.
func (p *repair) plant(at *Placement) {
	p.alike = at.alike()
	p.trees = nil
	common := new(tree)
	for left := at.nodes(); left != 0; {
		id := int(left.pop())
		for len(p.trees) < id {
			p.trees = append(p.trees, nil) // no node
		}
		if p.alike {
			p.trees = append(p.trees, common)
		} else {
			p.trees = append(p.trees, new(tree))
		}
	}
}

// shared reports whether a key is compared with a peer: both hold it.
func (r *Replica) shared(key string, peer NodeID) bool {
	if r.cfg.rules(key).Protocol == CASPaxos {
		return false
	}
	holders := r.placement.voters(key).all()
	return holders.has(peer) && holders.has(r.cfg.ID)
}

// repairDeadline returns when repairTick is due; 0 means never.
func (r *Replica) repairDeadline() time.Duration {
	switch {
	case r.repair == nil:
		return 0
	case len(r.repair.recount) > 0:
		return max(1, min(r.now.Mono, r.repair.wake))
	}
	return r.repair.wake
}

// repairTick continues building the trees, retransmits, or begins a comparison, whichever is due.
func (r *Replica) repairTick() {
	p := r.repair
	if p == nil || !r.membership.member {
		return
	}
	r.recountLeaves()
	if p.wake > r.now.Mono {
		return
	}
	switch {
	case !p.whole:
		r.countOn()
	case p.active:
		r.repairResend()
	default:
		p.active = true
		others := r.placement.nodes()
		others.remove(r.cfg.ID)
		p.peer = others.after(p.peer)
		p.ranges = append(p.ranges[:0], work{})
		r.repairOn()
	}
}

// repairOn sends messages up to repairFlight, and ends the comparison when nothing is left to do.
func (r *Replica) repairOn() {
	p := r.repair
	for len(p.flights) < repairFlight {
		if n := len(p.fixes); n > 0 {
			next := p.fixes[n-1]
			p.fixes = p.fixes[:n-1]
			r.repairKey(next)
		} else if n := len(p.ranges); n > 0 {
			next := p.ranges[n-1]
			p.ranges = p.ranges[:n-1]
			t := &Tree{From: next.from, To: next.to}
			if next.to == 0 {
				t.Depth = next.depth
			}
			if next == (work{}) {
				t.Sums = []uint64{p.trees[p.peer].sum}
			}
			r.repairSend(&Message{Type: MsgTree, Tree: t})
		} else {
			break
		}
	}
	if len(p.flights) == 0 {
		p.stats.Finished++
		r.repairEnd()
		return
	}
	p.wake = p.flights[0].retryAt
	for _, f := range p.flights[1:] {
		p.wake = min(p.wake, f.retryAt)
	}
}

// repairEnd ends the comparison and schedules the next one.
func (r *Replica) repairEnd() {
	p := r.repair
	clear(p.flights)
	clear(p.fixes)
	p.active = false
	p.flights, p.fixes, p.ranges = p.flights[:0], p.fixes[:0], p.ranges[:0]
	p.wake = r.now.Mono + r.cfg.AntiEntropy
}

// repairSend sends a message to the peer and keeps it until it is answered.
func (r *Replica) repairSend(m *Message) {
	r.lastID++
	m.ID, m.Boot, m.Round = r.lastID, r.boot, roundRepair
	r.repair.flights = append(r.repair.flights, flight{m: *m, tries: 1, retryAt: r.now.Mono + r.cfg.Retry})
	r.send(r.repair.peer, m)
}

// repairResend retransmits unanswered messages, or abandons the peer after repairTries.
func (r *Replica) repairResend() {
	p := r.repair
	for i := range p.flights {
		f := &p.flights[i]
		if f.retryAt > r.now.Mono {
			continue
		}
		if f.tries == repairTries {
			p.stats.Abandoned++
			r.repairEnd()
			return
		}
		f.tries++
		f.retryAt = r.now.Mono + r.cfg.Retry
		r.send(p.peer, &f.m)
	}
	r.repairOn()
}

// repairKey pushes or pulls one record.
func (r *Replica) repairKey(x fix) {
	rec, seq, err := r.current(x.key)
	switch {
	case err != nil:
		r.repair.stats.Unreadable++
	case !x.push:
		r.repair.stats.Pulled++
		r.repairSend(&Message{Type: MsgQuery, Key: x.key})
	case r.inDoubt(x.key):
		r.write(x.key, rec, rec)
	case seq == 0 && !rec.IsZero():
		r.repair.stats.Pushed++
		r.repairSend(&Message{Type: MsgStore, Key: x.key, Record: rec})
	}
}

// onRepairAnswer handles the peer's answer to what this node has in flight. Late
// and repeated ones, and those to an earlier incarnation, change nothing.
func (r *Replica) onRepairAnswer(from NodeID, m *Message) {
	p := r.repair
	if p == nil || !p.active || from != p.peer || m.Boot != r.boot {
		return
	}
	i := 0
	for i < len(p.flights) && p.flights[i].m.ID != m.ID {
		i++
	}
	if i == len(p.flights) || !answers(m, &p.flights[i].m) {
		return
	}
	asked := p.flights[i].m
	last := len(p.flights) - 1
	p.flights[i], p.flights[last] = p.flights[last], flight{}
	p.flights = p.flights[:last]

	switch m.Type {
	case MsgRefuse:
		if asked.Type == MsgTree {
			p.stats.Abandoned++
			r.repairEnd()
			return
		}
	case MsgSums:
		r.compareSums(span{depth: asked.Tree.Depth, from: asked.Tree.From}, m.Tree.Sums)
	case MsgKeys:
		r.compareKeys(asked.Tree.From, asked.Tree.To, m.Tree)
	case MsgRecord:
		r.pulled(asked.Key, &m.Record)
	}
	r.repairOn()
}

// pulled joins a record from the peer with the local one. Causal records may each contain what the other lacks, in
// which case it also pushes the local record.
func (r *Replica) pulled(key string, theirs *Record) {
	rec, seq, err := r.current(key)
	if err != nil {
		return
	}
	if old := rec; rec.join(theirs) {
		r.mark(markAntiEntropyPulled)
		r.see(theirs.Stamp)
		if both := *theirs; seq == 0 && old.Siblings != nil && !r.inDoubt(key) && both.join(&old) {
			r.repair.stats.Pushed++
			r.repairSend(&Message{Type: MsgStore, Key: key, Record: old})
		}
		r.write(key, old, rec)
		return
	}
	if both := *theirs; rec.Siblings != nil && both.join(&rec) {
		r.repairKey(fix{key: key, push: true})
	}
}

// answers reports whether m, which is untrusted, is a well-formed answer to asked.
func answers(m, asked *Message) bool {
	switch m.Type {
	case MsgRefuse:
		return true
	case MsgSums:
		return asked.Type == MsgTree && asked.Tree.To == 0 &&
			m.Tree != nil && (len(m.Tree.Sums) == 0 || len(m.Tree.Sums) == treeFanout)
	case MsgKeys:
		return asked.Type == MsgTree && asked.Tree.To > 0 &&
			m.Tree != nil && m.Tree.To >= asked.Tree.From
	case MsgRecord:
		return asked.Type == MsgQuery
	}
	return m.Type == MsgStored && asked.Type == MsgStore
}

// compareSums queues the subranges whose sums differ.
func (r *Replica) compareSums(s span, theirs []uint64) {
	mine := r.repair.trees[r.repair.peer].sums(s)
	for i := len(theirs) - 1; i >= 0; i-- { // the first part comes off the stack first
		if mine[i] == theirs[i] {
			continue
		}
		part := work{span: s.child(i)}
		if part.depth == treeDepth || mine[i] == 0 || theirs[i] == 0 {
			part.to = part.last()
		}
		r.repair.ranges = append(r.repair.ranges, part)
	}
}

// compareKeys compares the key lists of a range, and queues the pushes and pulls.
func (r *Replica) compareKeys(from, last uint64, t *Tree) {
	p := r.repair
	keys, to, err := r.list(p.peer, from, last)
	if err != nil {
		return
	}
	p.stats.Lists++
	to = min(to, t.To)
	mine, theirs := stamps(keys, from, to), stamps(t.Keys, from, to)
	for _, v := range keys {
		if s, ok := mine[v.Key]; ok && theirs[v.Key].older(s) && !r.merges(v.Key, theirs[v.Key]) {
			p.fixes = append(p.fixes, fix{key: v.Key, push: true})
		}
	}
	for _, v := range t.Keys {
		if s, ok := theirs[v.Key]; ok && r.shared(v.Key, p.peer) && (mine[v.Key].older(s) || mine[v.Key] != s && r.merges(v.Key, s)) {
			p.fixes = append(p.fixes, fix{key: v.Key})
			delete(theirs, v.Key) // once, if it is listed twice
		}
	}
	if to < last {
		p.ranges = append(p.ranges, work{span: span{from: to + 1}, to: last})
	}
}

// stamps indexes by key the versions whose hash is in [from, to].
func stamps(keys []Version, from, to uint64) map[string]Stamp {
	m := make(map[string]Stamp, len(keys))
	for _, v := range keys {
		if h := KeyHash(v.Key); from <= h && h <= to && v.Key != "" {
			m[v.Key] = v.Stamp
		}
	}
	return m
}

// merges reports whether the peer has a causal record of the key, which may add to the local one regardless of the
// order of their stamps.
func (r *Replica) merges(key string, theirs Stamp) bool {
	return theirs != Stamp{} && r.cfg.rules(key).Stamps == Causal
}

// onTree answers about a range of this node's tree.
func (r *Replica) onTree(from NodeID, m *Message) {
	p := r.repair
	answer := Message{Type: MsgSums, ID: m.ID, Boot: m.Boot, Round: m.Round}
	if p == nil || !p.whole || m.Tree == nil || m.Tree.Depth >= treeDepth {
		r.refuse(from, &answer)
		return
	}
	s := span{depth: m.Tree.Depth, from: m.Tree.From}
	if m.Tree.To > 0 {
		keys, to, err := r.list(from, s.from, m.Tree.To)
		if err != nil {
			r.refuse(from, &answer)
			return
		}
		answer.Type, answer.Tree = MsgKeys, &Tree{To: to, Keys: keys}
	} else if answer.Tree = new(Tree); len(m.Tree.Sums) != 1 || m.Tree.Sums[0] != p.trees[from].sum || s.depth > 0 {
		sums := p.trees[from].sums(s)
		answer.Tree.Sums = sums[:]
	}
	// The answer reflects all writes so far, so it waits for the last one.
	r.sendDurable(r.gate.last(), from, &answer)
}

// list returns the keys shared with a peer whose hashes are in [from, end], and the last hash covered, which is below
// end if the list is full. Listing exactly one leaf also recomputes its sum, so that damaged records count as missing.
// The listed versions are durable once the gate's last ticket is.
func (r *Replica) list(peer NodeID, from, end uint64) (keys []Version, to uint64, err error) {
	p := r.repair
	to = end
	sum, size, last := uint64(0), 0, from
	err = r.store.Scan(from, func(key string, s Stamp, err error) bool {
		h := KeyHash(key)
		switch {
		case h > to:
			return false
		case h != last && (len(keys) >= listKeys || size >= listBytes):
			to = last
			return false
		case !r.shared(key, peer):
		case err != nil:
			p.stats.Unreadable++
		default:
			keys = append(keys, Version{Key: key, Stamp: s})
			sum ^= versionSum(h, s)
			size += len(key)
		}
		last = h
		return true
	})
	if p.unscanned(err) {
		return nil, 0, err
	}
	if from&leafMask == 0 && to == from|leafMask {
		t := p.trees[peer]
		t.add(from, t.leaf(from)^sum)
	}
	for _, v := range keys {
		if !r.inDoubt(v.Key) {
			continue
		}
		rec, _, err := r.current(v.Key)
		if err != nil {
			return nil, 0, err
		}
		r.write(v.Key, rec, rec)
	}
	return keys, to, nil
}
