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
	longestHang = time.Minute // of a request whose sender may have gone

	// A follower waits for records for at most pollTimeout. It pauses for copyInterval, so that it gets several at once.
	pollTimeout  = time.Second
	copyInterval = 50 * time.Millisecond
	maxBackoff   = 4 * time.Second
	batchSize    = 200
)

// servePeer answers the messages of a connection. Its errors are left to the sender.
func (n *node) servePeer(conn net.Conn) {
	messages := json.NewDecoder(conn)
	replies := json.NewEncoder(conn)
	for {
		var m store.Message
		if messages.Decode(&m) != nil || replies.Encode(n.answerPeer(m)) != nil {
			return
		}
	}
}

func (n *node) answerPeer(m store.Message) store.Reply {
	switch m.Kind {
	case store.Inspect:
		return store.Reply{Answer: n.inspect(m.Steps)}
	case store.Follow:
		return store.Reply{Records: n.awaitRecords(m.Index)}
	}

	ctx, cancel := context.WithTimeout(context.Background(), longestHang)
	defer cancel()
	answer, err := n.perform(ctx, m.Request)
	if err != nil {
		return store.Reply{Error: err.Error()}
	}
	return store.Reply{Answer: answer}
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

	reply, err := n.toPrimary.call(store.Message{Kind: store.Follow, Index: index})
	if err != nil || len(reply.Records) == 0 {
		return err
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	return n.commit(reply.Records, true)
}
