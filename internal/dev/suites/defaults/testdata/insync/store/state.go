package main

import (
	"maps"
	"slices"
)

// A position identifies an entry and all entries before it, because an epoch has one writer.
type position struct {
	Epoch int
	Index int
}

func (p position) matches(q position) bool {
	if bug == "position-without-epoch" {
		return p.Index == q.Index
	}
	return p == q
}

// An entry is a write or a delete. An entry without a key begins an epoch.
type entry struct {
	position
	Key    string `json:",omitempty"`
	Value  []byte `json:",omitempty"`
	Delete bool   `json:",omitempty"`
}

// A snapshot is the content of a checkpoint or a state transfer.
type snapshot struct {
	Last position
	Data map[string][]byte
}

// A state is the result of all entries on a node's disk, whether committed or not.
type state struct {
	data         map[string][]byte
	last         position
	base         position // The position before the backlog.
	backlog      []entry
	checkpointed int // The last index in the checkpoint.
}

func newState(s snapshot) *state {
	return &state{data: s.Data, last: s.Last, base: s.Last, checkpointed: s.Last.Index}
}

func (s *state) apply(e entry) {
	if e.Delete {
		delete(s.data, e.Key)
	} else if e.Key != "" {
		s.data[e.Key] = e.Value
	}
	s.backlog = append(s.backlog, e)
	s.last = e.position
}

func (s *state) snapshot() snapshot {
	return snapshot{Last: s.last, Data: maps.Clone(s.data)}
}

// after returns the entries that follow p. It reports false if the backlog does not lead from p.
func (s *state) after(p position) ([]entry, bool) {
	offset := p.Index - s.base.Index
	if offset > len(s.backlog) {
		return nil, false
	}
	if offset < 0 && bug != "backlog-underrun" {
		return nil, false
	}

	own := s.base
	if offset != 0 {
		own = s.backlog[offset-1].position
	}
	if !own.matches(p) {
		return nil, false
	}
	return s.backlog[offset:], true
}

// trim removes the entries up to index from the backlog.
func (s *state) trim(index int) {
	if count := index - s.base.Index; count > 0 {
		s.base = s.backlog[count-1].position
		s.backlog = slices.Clone(s.backlog[count:])
	}
}
