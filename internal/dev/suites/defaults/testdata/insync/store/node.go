package main

import (
	"context"
	"errors"
	"log"
	"sync"
	"time"
)

// A node is one replica. Its locks are taken in the order of their declaration.
type node struct {
	id     int
	hosts  []string
	writes chan *write

	takeOverMu   sync.Mutex // Held while the node seeks a promotion.
	checkpointMu sync.Mutex // Guards the checkpoint file.
	logMu        sync.Mutex // Guards wal, and is held for every change of state.
	wal          wal

	mu       sync.Mutex // Guards the remaining fields, and is never held during I/O.
	changed  chan struct{}
	state    *state
	config   config
	term     *term     // It is nil unless this node is the primary.
	granted  time.Time // When this node last granted a lease.
	heard    time.Time // When this node last had news of a primary.
	stopping bool
}

func newNode(id int, hosts []string) *node {
	n := &node{id: id, hosts: hosts, writes: make(chan *write, 256), changed: make(chan struct{})}
	n.state = recoverState(&n.wal)
	n.granted = time.Now() // The previous process may have granted a lease.
	n.heard = time.Now()
	go n.checkpointLoop()
	return n
}

// notify wakes the callers of await. The caller holds mu.
func (n *node) notify() {
	close(n.changed)
	n.changed = make(chan struct{})
}

// await reports whether done became true before ctx ended. It releases mu while it waits.
func (n *node) await(ctx context.Context, done func() bool) bool {
	for !done() {
		if ctx.Err() != nil {
			return false
		}
		changed := n.changed
		n.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		n.mu.Lock()
	}
	return true
}

// learn adopts c if it is newer than the node's config. The caller holds mu.
func (n *node) learn(c config) {
	if c.Version <= n.config.Version {
		return
	}
	if c.Epoch > n.config.Epoch {
		n.heard = time.Now()
		n.term = nil
	}
	n.config = c
	n.notify()
}

// appendEntries logs and applies entries. The caller holds logMu.
func (n *node) appendEntries(entries []entry) error {
	if err := n.wal.append(entries); err != nil {
		return err
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	for _, e := range entries {
		n.state.apply(e)
	}
	if n.term != nil {
		n.advance(n.term)
	}
	n.notify()
	return nil
}

// A message carries entries or a snapshot to a backup. Without either, it is a heartbeat.
type message struct {
	Config   config
	Prev     position // The message applies only to a backup at this position.
	Entries  []entry
	Snapshot *snapshot
}

type reply struct {
	Accepted bool // The backup follows the sender, and grants it a lease.
	Config   config
	Last     position
}

// receive handles a message of the primary.
func (n *node) receive(m message) (reply, error) {
	if m.Snapshot != nil {
		n.checkpointMu.Lock()
		defer n.checkpointMu.Unlock()
	}
	n.logMu.Lock()
	defer n.logMu.Unlock()

	// After a restart, the epoch of the last entry keeps former primaries out.
	n.mu.Lock()
	n.learn(m.Config)
	r := reply{Config: n.config, Last: n.state.last}
	r.Accepted = m.Config.Epoch >= max(n.config.Epoch, r.Last.Epoch)
	if r.Accepted {
		n.granted = time.Now()
		n.heard = time.Now()
	}
	n.mu.Unlock()
	if !r.Accepted || !r.Last.matches(m.Prev) {
		return r, nil
	}

	var err error
	if m.Snapshot != nil {
		n.install(*m.Snapshot)
	} else if len(m.Entries) > 0 {
		err = n.appendEntries(m.Entries)
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	n.heard = time.Now()
	r.Last = n.state.last
	return r, err
}

// install replaces the node's data. The caller holds checkpointMu and logMu.
func (n *node) install(s snapshot) {
	replaceFile("checkpoint", encode(s))
	n.wal.reset(nil)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.state = newState(s)
	log.Printf("installed a snapshot at %v", s.Last)
}

func (n *node) checkpointLoop() {
	for {
		n.mu.Lock()
		n.await(context.Background(), func() bool {
			return n.state.last.Index-n.state.checkpointed >= checkpointEvery
		})
		n.mu.Unlock()
		n.checkpoint()
	}
}

// checkpoint saves the data while writes continue, and then compacts the log.
func (n *node) checkpoint() {
	n.checkpointMu.Lock()
	defer n.checkpointMu.Unlock()
	n.mu.Lock()
	s := n.state.snapshot()
	n.mu.Unlock()
	replaceFile("checkpoint", encode(s))

	n.logMu.Lock()
	defer n.logMu.Unlock()
	n.mu.Lock()
	newer, _ := n.state.after(s.Last)
	n.state.checkpointed = s.Last.Index
	n.state.trim(s.Last.Index - backlogSize)
	n.mu.Unlock()
	if bug == "compaction-drops-new-entries" {
		newer = nil
	}
	n.wal.reset(encodeEntries(newer))
}

// controlLoop maintains the in-sync set on the primary, and watches the primary on a backup.
func (n *node) controlLoop() {
	for ; ; time.Sleep(heartbeat / 2) {
		n.mu.Lock()
		t := n.term
		vacant := n.config.Primary == n.id || time.Since(n.heard) > failureTimeout
		n.mu.Unlock()
		if t != nil {
			n.updateInSync(t)
		} else if vacant {
			n.replacePrimary()
		}
	}
}

// replacePrimary asks for a promotion, unless the master knows a newer primary.
func (n *node) replacePrimary() {
	var c config
	if call(context.Background(), n.hosts[0], "/master/config", peerTimeout, struct{}{}, &c) != nil {
		return
	}

	n.mu.Lock()
	n.learn(c)
	vacant := c.Primary == n.id || time.Since(n.heard) > failureTimeout
	wanted := vacant && n.term == nil && c.eligible(n.id)
	n.mu.Unlock()
	if !wanted {
		return
	}
	if _, err := n.takeOver(c); err != nil {
		log.Printf("no promotion: %v", err)
	}
}

// takeOver asks the master to replace c with a new epoch, and begins that epoch as its primary.
func (n *node) takeOver(c config) (config, error) {
	if !n.takeOverMu.TryLock() {
		return c, errors.New("a promotion is in progress")
	}
	defer n.takeOverMu.Unlock()

	n.mu.Lock()
	stopping := n.stopping
	n.mu.Unlock()
	if stopping {
		return c, errors.New("the node is stopping")
	}
	c, err := n.propose(proposal{Version: c.Version, From: n.id, Promote: true})
	if err != nil {
		return c, err
	}
	return c, n.beginTerm(c)
}

// propose sends p to the master. After an error, p may still take effect.
func (n *node) propose(p proposal) (config, error) {
	var d decision
	if err := call(context.Background(), n.hosts[0], "/master/propose", slowTimeout, p, &d); err != nil {
		return config{}, err
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	n.learn(d.Config)
	if !d.Accepted {
		return d.Config, errors.New("the master refused the proposal")
	}
	return d.Config, nil
}

// stop hands the primary's role to a backup if it can, and ends the pending requests.
func (n *node) stop(ctx context.Context) {
	n.mu.Lock()
	n.stopping = true
	n.mu.Unlock()
	if err := n.switchOver(ctx); err != nil {
		log.Printf("stopping without a switchover: %v", err)
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	n.term = nil
	n.notify()
}
