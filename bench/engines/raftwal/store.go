package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/assay-chaos/assay/bench/engines/internal/kv"
)

// enqueueTimeout bounds the wait until the library accepts an entry.
const enqueueTimeout = time.Second

// store implements kv.Store at the leader.
type store struct {
	raft    *raft.Raft
	replica *replica
}

// Get waits for a barrier in the log, which makes it linearizable.
func (s *store) Get(key string) (string, error) {
	if err := s.raft.Barrier(enqueueTimeout).Error(); err != nil {
		return "", fmt.Errorf("%w: %w", kv.ErrRefused, err)
	}
	return s.replica.get(key)
}

func (s *store) Commit(c kv.Change) error {
	data, err := json.Marshal(c)
	if err != nil {
		return err
	}
	future := s.raft.Apply(data, enqueueTimeout)
	switch err = future.Error(); {
	case errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrEnqueueTimeout):
		return fmt.Errorf("%w: %w", kv.ErrRefused, err)
	case err == nil:
		err, _ = future.Response().(error)
	}
	return err
}

// replica implements raft.FSM.
type replica struct {
	mu   sync.Mutex
	data map[string]string
}

func (r *replica) get(key string) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.data[key], nil
}

func (r *replica) Apply(entry *raft.Log) any {
	var c kv.Change
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		panic(fmt.Errorf("entry %d is damaged: %w", entry.Index, err))
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := c.Check(r.data[c.Key]); err != nil {
		return err
	}
	if r.data[c.Key] = c.Value; c.Value == "" {
		delete(r.data, c.Key)
	}
	return nil
}

func (r *replica) Snapshot() (raft.FSMSnapshot, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return snapshot(maps.Clone(r.data)), nil
}

func (r *replica) Restore(from io.ReadCloser) error {
	data := map[string]string{}
	if err := json.NewDecoder(from).Decode(&data); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.data = data
	return nil
}

// snapshot implements raft.FSMSnapshot.
type snapshot map[string]string

// Persist leaves it to the library to close or cancel the sink.
func (s snapshot) Persist(sink raft.SnapshotSink) error { return json.NewEncoder(sink).Encode(s) }

func (snapshot) Release() {}
