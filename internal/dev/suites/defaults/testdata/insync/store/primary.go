package main

import (
	"context"
	"errors"
	"log"
	"maps"
	"slices"
	"time"
)

var (
	errRefused = errors.New("this node does not accept the request now")
	errUnknown = errors.New("the request was not committed in time")
)

// A term is the primary's state during one epoch. The node's mu guards it.
type term struct {
	epoch    int
	start    int // The index of the epoch's first entry.
	commit   int
	pending  map[string]int // The index of each key's last uncommitted entry.
	backups  []*backup
	draining bool
}

// A backup is the primary's view of another node.
type backup struct {
	id    int
	match int       // The last index that the backup has in common with the primary.
	lease time.Time // When the last accepted message was sent.
	heard time.Time

	// Commits and reads depend on the required backups. These include every
	// backup that is in the master's in-sync set, or that a proposal may still add.
	required bool
}

// beginTerm makes this node the primary of the epoch that the master has just given to it.
func (n *node) beginTerm(c config) error {
	n.logMu.Lock()
	defer n.logMu.Unlock()

	// The former primary may read until the lease that this node granted has expired.
	n.mu.Lock()
	wait := leaseWait - time.Since(n.granted)
	last := n.state.last
	n.mu.Unlock()
	if last.Epoch >= c.Epoch {
		return errors.New("a later epoch has begun")
	}
	time.Sleep(wait)
	first := entry{position: position{Epoch: c.Epoch, Index: last.Index + 1}}
	if err := n.appendEntries([]entry{first}); err != nil {
		return err
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	if n.config.Epoch != c.Epoch || n.stopping {
		return errors.New("the epoch has ended")
	}
	t := &term{epoch: c.Epoch, start: first.Index, pending: map[string]int{}}
	for id := range n.hosts {
		if id != n.id {
			b := &backup{id: id, heard: time.Now(), required: slices.Contains(c.InSync, id)}
			t.backups = append(t.backups, b)
			go n.replicate(t, b)
		}
	}
	n.term = t
	n.advance(t)
	log.Printf("primary of epoch %d from index %d", t.epoch, t.start)
	return nil
}

// advance commits the entries that all required backups have. The caller holds mu.
func (n *node) advance(t *term) {
	index := n.state.last.Index
	for _, b := range t.backups {
		if b.required {
			index = min(index, b.match)
		}
	}
	if n.term == t && index >= t.start && index > t.commit {
		t.commit = index
		maps.DeleteFunc(t.pending, func(_ string, i int) bool { return i <= index })
	}
	n.notify()
}

// replicate sends entries, snapshots and heartbeats to one backup until the term ends.
func (n *node) replicate(t *term, b *backup) {
	var at *position // The backup's position, or nil if it must be asked.
	for {
		n.mu.Lock()
		ctx, cancel := context.WithTimeout(context.Background(), heartbeat)
		n.await(ctx, func() bool { return n.term != t || at == nil || !at.matches(n.state.last) })
		cancel()
		if n.term != t {
			n.mu.Unlock()
			return
		}
		m := n.messageFor(at)
		end := n.state.last
		n.mu.Unlock()

		timeout := peerTimeout
		if m.Snapshot != nil {
			timeout = slowTimeout
		}
		sent := time.Now()
		var r reply
		err := call(context.Background(), n.hosts[b.id], "/peer/replicate", timeout, m, &r)

		n.mu.Lock()
		n.learn(r.Config)
		at = nil
		if err == nil && r.Accepted && n.term == t {
			at = &r.Last
			n.acknowledge(t, b, r.Last, end, sent)
		}
		n.mu.Unlock()
		if at == nil {
			time.Sleep(heartbeat)
		}
	}
}

// messageFor returns the next message for a backup at the given position. The caller holds mu.
func (n *node) messageFor(at *position) message {
	m := message{Config: n.config}
	if at == nil {
		return m
	}
	m.Prev = *at
	if entries, ok := n.state.after(*at); ok {
		m.Entries = entries[:min(len(entries), maxBatch)]
	} else {
		s := n.state.snapshot()
		m.Snapshot = &s
	}
	return m
}

// acknowledge records a backup's reply to a message that was sent when the log ended at end.
func (n *node) acknowledge(t *term, b *backup, at, end position, sent time.Time) {
	b.heard = time.Now()
	b.lease = sent
	if bug == "lease-on-wall-clock" {
		b.lease = time.UnixMilli(sent.UnixMilli())
	}

	if _, ok := n.state.after(at); ok || at.Epoch == t.epoch {
		b.match = at.Index
	}
	if at.matches(end) {
		b.required = true // Commits now wait for the backup, so that it can catch up with them.
	}
	n.advance(t)
}

// updateInSync removes failed backups from the in-sync set, and adds those that have caught up.
func (n *node) updateInSync(t *term) {
	n.mu.Lock()
	c := n.config
	members := []int{n.id}
	var failed []*backup
	for _, b := range t.backups {
		if !b.required {
			continue
		}
		if time.Since(b.heard) > failureTimeout {
			failed = append(failed, b)
		} else if slices.Contains(c.InSync, b.id) || b.match >= max(t.commit, t.start) {
			members = append(members, b.id)
		}
	}
	release := func() {
		for _, b := range failed {
			b.required = false
		}
		n.advance(t)
	}
	if bug == "shrink-before-master" {
		release()
	}
	needed := n.term == t && (len(failed) > 0 || len(members) != len(c.InSync))
	n.mu.Unlock()
	if !needed {
		return
	}

	if _, err := n.propose(proposal{Version: c.Version, From: n.id, InSync: members}); err == nil {
		n.mu.Lock()
		release()
		n.mu.Unlock()
	}
}

// A write is a client's change on its way to the log.
type write struct {
	entry  entry
	term   *term
	logged chan error
}

// writeLoop appends the clients' changes to the log, with one sync for each batch.
func (n *node) writeLoop() {
	for w := range n.writes {
		batch := []*write{w}
		for len(batch) < maxBatch && len(n.writes) > 0 {
			batch = append(batch, <-n.writes)
		}
		n.logBatch(batch)
	}
}

func (n *node) logBatch(batch []*write) {
	n.logMu.Lock()
	defer n.logMu.Unlock()

	n.mu.Lock()
	t := n.term
	var entries []entry
	var accepted []*write
	for _, w := range batch {
		if w.term != t || t.draining {
			w.logged <- errRefused
			continue
		}
		w.entry.position = position{Epoch: t.epoch, Index: n.state.last.Index + len(entries) + 1}
		t.pending[w.entry.Key] = w.entry.Index
		entries = append(entries, w.entry)
		accepted = append(accepted, w)
	}
	n.mu.Unlock()
	if len(entries) == 0 {
		return
	}

	err := n.appendEntries(entries)
	for _, w := range accepted {
		w.logged <- err
	}
}

// change returns when e is committed.
func (n *node) change(ctx context.Context, t *term, e entry) error {
	w := &write{entry: e, term: t, logged: make(chan error, 1)}
	select {
	case n.writes <- w:
	case <-ctx.Done():
		return errRefused
	}
	select {
	case err := <-w.logged:
		if err != nil {
			return err
		}
	case <-ctx.Done():
		return errUnknown
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	n.await(ctx, func() bool { return t.commit >= w.entry.Index || n.term != t })
	if t.commit >= w.entry.Index || (n.stopping && bug == "shutdown-acknowledges") {
		return nil
	}
	return errUnknown
}

// leased reports whether no other node can be serving as the primary.
func (t *term) leased() bool {
	return !slices.ContainsFunc(t.backups, func(b *backup) bool {
		return b.required && time.Since(b.lease) > leaseTime
	})
}

// read returns the current value of key, once that value is committed.
func (n *node) read(ctx context.Context, t *term, key string) (value []byte, found bool, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.await(ctx, func() bool { return n.term != t || t.leased() }) || n.term != t {
		return nil, false, errRefused
	}

	value, found = n.state.data[key]
	index := max(t.start, t.pending[key])
	if bug == "uncommitted-read" {
		index = t.start
	}
	n.await(ctx, func() bool { return t.commit >= index || n.term != t })
	if t.commit < index {
		return nil, false, errUnknown
	}
	return value, found, nil
}

// switchOver refuses new writes, waits for the pending ones, and asks an in-sync backup to take over.
func (n *node) switchOver(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	t := n.term
	if t == nil || t.draining {
		return errRefused
	}
	t.draining = true
	if bug != "failed-switchover-stays-read-only" {
		defer func() { t.draining = false }()
	}

	drain, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	if !n.await(drain, func() bool { return len(t.pending) == 0 }) || n.term != t {
		return errors.New("the pending writes were not committed")
	}
	c := n.config
	successor := -1
	for step := 1; step < len(n.hosts) && successor < 0; step++ {
		if id := (n.id + step) % len(n.hosts); slices.Contains(c.InSync, id) {
			successor = id
		}
	}
	if successor < 0 {
		return errors.New("no backup is in sync")
	}

	var next config
	n.mu.Unlock()
	err := call(ctx, n.hosts[successor], "/peer/take-over", slowTimeout, c, &next)
	n.mu.Lock()
	n.learn(next)
	return err
}
