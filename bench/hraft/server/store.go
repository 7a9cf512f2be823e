package main

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"net/http"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// The operations of commands. The last two change the configuration, and never reach the store.
const (
	opGet    = "get"
	opPut    = "put"
	opSwap   = "swap"
	opDelete = "delete"
	opAdd    = "add"
	opRemove = "remove"
)

// command is a request that only the leader can perform.
type command struct {
	Op              string
	Key, Old, Value string `json:",omitempty"`
	// Leader is the address of the node that has appended the command to the log.
	Leader string `json:",omitempty"`
}

// result is the answer to a command.
type result struct {
	Status int // of HTTP
	Text   string
	Index  uint64 // in the log
}

// state is the content of a snapshot.
type state struct {
	Data    map[string]string
	Members []raft.Server
	Index   uint64 // of the last applied entry
	Digest  uint32 // of all applied entries
}

// recentEntries is how many entries GET /entries returns. Their digests cover the earlier ones.
const recentEntries = 32

type appliedEntry struct {
	index, term uint64
	digest      uint32
}

// store is the replicated state machine.
type store struct {
	leaders leaders

	mu      sync.Mutex
	state   state
	recent  []appliedEntry
	changed chan struct{} // is closed and replaced when the state changes
}

var _ raft.ConfigurationStore = (*store)(nil)

func newStore() *store {
	return &store{state: state{Data: map[string]string{}}, changed: make(chan struct{})}
}

// Apply implements raft.FSM.
func (s *store) Apply(entry *raft.Log) any {
	var c command
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		panic(fmt.Errorf("entry %d is damaged: %w", entry.Index, err))
	}
	s.leaders.add(entry.Term, c.Leader)
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.notify()
	s.state.Index = entry.Index
	s.state.Digest = crc32.Update(s.state.Digest, crc32.IEEETable, entry.Data)
	s.recent = append(s.recent[max(0, len(s.recent)+1-recentEntries):], appliedEntry{entry.Index, entry.Term, s.state.Digest})
	switch current := s.state.Data[c.Key]; {
	case c.Op == opGet:
		return s.state.get(c.Key)
	case c.Op == opSwap && current != c.Old:
		return result{Status: http.StatusConflict, Text: current}
	case c.Op == opDelete:
		delete(s.state.Data, c.Key)
	default:
		s.state.Data[c.Key] = c.Value
	}
	return result{Status: http.StatusOK}
}

func (s *state) get(key string) result {
	if value, ok := s.Data[key]; ok {
		return result{http.StatusOK, value, s.Index}
	}
	return result{Status: http.StatusNotFound, Index: s.Index}
}

// notify wakes the readers that wait. The caller must hold mu.
func (s *store) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// read returns a key's value once the entry at index has been applied.
func (s *store) read(ctx context.Context, key string, index uint64) result {
	for {
		s.mu.Lock()
		r, changed := s.state.get(key), s.changed
		s.mu.Unlock()
		if r.Index >= index {
			return r
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return failure(ctx.Err())
		}
	}
}

// StoreConfiguration implements raft.ConfigurationStore. It receives committed configurations.
func (s *store) StoreConfiguration(_ uint64, c raft.Configuration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.Members = c.Servers
}

func (s *store) members() []raft.Server {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.Members
}

// entries describes the latest applied entries by index.
func (s *store) entries() map[uint64]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make(map[uint64]string, len(s.recent))
	for _, e := range s.recent {
		all[e.index] = fmt.Sprintf("term %d, digest %08x", e.term, e.digest)
	}
	return all
}

// Snapshot implements raft.FSM.
func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	snapshot := s.state
	snapshot.Data, snapshot.Members = maps.Clone(snapshot.Data), slices.Clone(snapshot.Members)
	return &snapshot, nil
}

// Restore implements raft.FSM.
func (s *store) Restore(snapshot io.ReadCloser) error {
	var restored state
	if err := json.NewDecoder(snapshot).Decode(&restored); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state = restored
	s.notify()
	return nil
}

// Persist implements raft.FSMSnapshot. The library closes or cancels the sink.
func (s *state) Persist(sink raft.SnapshotSink) error { return json.NewEncoder(sink).Encode(s) }

// Release implements raft.FSMSnapshot.
func (*state) Release() {}
