package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/testutil/toydb"
)

// primary is the node that has the database. The others are proxies in front of it.
const primary = 0

const logFile = "commits"

// request is one step of a transaction.
type request struct {
	verb string // begin, do, commit or rollback
	tx   uint64
	step int // in the transaction, so that a duplicate is not performed
	mop  harness.Mop

	via int    // the node that the client has asked
	id  uint64 // of the request there
}

// reply is the request with what came of it filled in.
type reply struct {
	request
	err error
}

type heartbeat struct{}

// Diagrams show messages as they write themselves.
func (q request) String() string {
	if q.verb == "do" {
		return q.mop.F.String() + " " + q.mop.Key
	}
	return q.verb
}

func (r reply) String() string {
	if r.err != nil {
		return "aborted"
	}
	return "ok"
}

// node is a sim.Node.
type node struct {
	host     sim.Host
	db       *toydb.DB
	open     map[uint64]*openTx
	unsynced []reply // to commits, in the order of their syncs
}

type openTx struct {
	*toydb.Tx
	step int // the latest
}

// Boot implements sim.System: it replays the log, and cuts off a torn record at its end.
func (d Database) Boot(h sim.Host) (sim.Node, error) {
	n := &node{host: h, db: toydb.New(toydb.Config(d), h.Rand()), open: map[uint64]*openTx{}}
	whole := 0
	for line := range bytes.Lines(h.Disk().Read(logFile)) {
		var writes []toydb.Write
		if line[len(line)-1] != '\n' || json.Unmarshal(line, &writes) != nil {
			h.Disk().Truncate(logFile, int64(whole))
			break
		}
		n.db.Redo(writes)
		whole += len(line)
	}
	n.Wake()
	return n, nil
}

func (n *node) Request(id uint64, req any) {
	q := req.(request)
	q.via, q.id = n.host.ID(), id
	n.send(primary, q)
}

func (n *node) send(to int, msg any) {
	if to == n.host.ID() {
		n.Receive(to, msg)
	} else {
		n.host.Send(to, msg)
	}
}

func (n *node) Receive(_ int, msg any) {
	switch m := msg.(type) {
	case request:
		n.serve(reply{request: m})
	case reply:
		n.host.Reply(m.id, m)
	}
}

func (n *node) serve(r reply) {
	switch tx := n.open[r.tx]; {
	case r.verb == "begin":
		r.tx = n.host.Rand().Uint64()
		n.open[r.tx] = &openTx{Tx: n.db.Begin(0)}
	case tx == nil:
		r.err = errors.New("no such transaction") // not definite: it may have committed
	case r.step <= tx.step:
		return
	case r.verb == "do":
		tx.step, r.err = r.step, tx.Do(&r.mop)
	case r.verb == "rollback":
		delete(n.open, r.tx)
		tx.Rollback()
	default:
		delete(n.open, r.tx)
		n.commit(tx.Tx, r)
		return
	}
	n.send(r.via, r)
}

// commit answers when the log is durable. A reader waits too, for what it has seen.
func (n *node) commit(tx *toydb.Tx, r reply) {
	writes, err := tx.Commit()
	r.err = harness.Definite(err)
	if len(writes) > 0 {
		record, _ := json.Marshal(writes) // plain values
		n.host.Disk().Append(logFile, append(record, '\n'))
	}
	n.unsynced = append(n.unsynced, r)
	n.host.Disk().Sync(0)
}

func (n *node) Synced(uint64) {
	r := n.unsynced[0]
	n.unsynced = n.unsynced[1:]
	n.send(r.via, r)
}

// Wake sends heartbeats. Nobody acts on them, but a partition counts only if it has cut something.
func (n *node) Wake() {
	for to := range n.host.Nodes() {
		n.send(to, heartbeat{})
	}
	n.host.WakeAt(n.host.Now() + 100*time.Millisecond)
}
