package main

import (
	"context"
	"encoding/json"
	"log"
	"net"
	"time"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

const (
	peerTimeout = 2 * time.Second
	// A follower waits for records for at most pollTimeout. It pauses for copyInterval, so that it gets several at once.
	pollTimeout  = time.Second
	copyInterval = 50 * time.Millisecond
	maxBackoff   = 4 * time.Second
	batchSize    = 200
)

func (n *node) callPrimary(m store.Message) (store.Reply, error) {
	ctx, cancel := context.WithTimeout(context.Background(), peerTimeout)
	defer cancel()
	return store.Call(ctx, n.primaryAddr(store.PeerPort), m)
}

// servePeer answers one message. Errors of the connection are left to the sender.
func (n *node) servePeer(conn net.Conn) {
	conn.SetDeadline(time.Now().Add(time.Minute))
	var m store.Message
	if err := json.NewDecoder(conn).Decode(&m); err != nil {
		return
	}

	var reply store.Reply
	var err error
	switch m.Kind {
	case store.Inspect:
		reply.Answer = n.inspect(m.Steps)
	case store.Follow:
		reply.Records = n.awaitRecords(m.Index)
	default:
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		reply.Answer, err = n.perform(ctx, m.Request)
	}

	if err != nil {
		reply.Error = err.Error()
	}
	json.NewEncoder(conn).Encode(reply)
}

// awaitRecords returns some records after an index, or none if there are none for a while.
func (n *node) awaitRecords(index int) []store.Record {
	timeout := time.After(pollTimeout)
	for {
		n.mu.Lock()
		records := n.data.Since(index)
		committed := n.committed
		n.mu.Unlock()

		if len(records) > 0 {
			return records[:min(batchSize, len(records))]
		}
		select {
		case <-committed:
		case <-timeout:
			return nil
		}
	}
}

// follow copies the primary's records forever.
func (n *node) follow() {
	pause := copyInterval
	for {
		err := n.copyRecords()
		if err != nil && config.Has(behavior.LogsErrors) {
			log.Print("FATAL: could not receive data from the primary: ", err)
		}

		if err != nil && config.Has(behavior.BacksOff) {
			pause = min(2*pause, maxBackoff)
		} else {
			pause = copyInterval
		}
		time.Sleep(pause)
	}
}

func (n *node) copyRecords() error {
	n.mu.Lock()
	index := n.data.Index()
	n.mu.Unlock()

	reply, err := n.callPrimary(store.Message{Kind: store.Follow, Index: index})
	if err != nil || len(reply.Records) == 0 {
		return err
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	return n.commit(reply.Records, true)
}
