package main

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/raft"
)

// recentTerms is how many terms GET /leaders returns.
const recentTerms = 16

// leaders records which nodes have acted as the leader of each term: they sent a heartbeat to this
// node, or appended a command that it has applied.
type leaders struct {
	mu     sync.Mutex
	byTerm map[uint64][]string
}

func (l *leaders) add(term uint64, address string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byTerm == nil {
		l.byTerm = map[uint64][]string{}
	}
	if !slices.Contains(l.byTerm[term], address) {
		l.byTerm[term] = append(l.byTerm[term], address)
	}
	if len(l.byTerm) > recentTerms {
		delete(l.byTerm, slices.Min(slices.Collect(maps.Keys(l.byTerm))))
	}
}

// list returns the addresses for each term, joined by " and ".
func (l *leaders) list() map[uint64]string {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := make(map[uint64]string, len(l.byTerm))
	for term, addresses := range l.byTerm {
		all[term] = strings.Join(addresses, " and ")
	}
	return all
}

// observedTransport records the senders of heartbeats.
type observedTransport struct {
	*raft.NetworkTransport
	leaders *leaders
}

// SetHeartbeatHandler implements raft.Transport.
func (t observedTransport) SetHeartbeatHandler(handle func(raft.RPC)) {
	t.NetworkTransport.SetHeartbeatHandler(func(rpc raft.RPC) {
		if heartbeat, ok := rpc.Command.(*raft.AppendEntriesRequest); ok {
			//lint:ignore SA1019 Old releases have only this field.
			t.leaders.add(heartbeat.Term, string(t.DecodePeer(heartbeat.Leader)))
		}
		handle(rpc)
	})
}
