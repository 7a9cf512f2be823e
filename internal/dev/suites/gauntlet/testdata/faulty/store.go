// Package faulty is a store of every data type that fails on request. All nodes accept requests and forward them
// to the primary, which answers once its log is synced. Without a symptom, the store is strictly serializable.
package faulty

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
)

// The deployment of the store.
const (
	Primary = 0
	Port    = 7000
	DataDir = "/data"
)

// A Symptom is a way in which a request fails.
type Symptom string

// The symptoms.
const (
	Hang    Symptom = "hang"
	Error   Symptom = "error"
	Panic   Symptom = "panic"
	Ignored Symptom = "ignored" // a change is acknowledged without an effect, and a read finds nothing
	Lost    Symptom = "lost"    // a change is undone after the next operation on its key
)

// A Request is a transaction.
type Request struct {
	ID      int // unique in a run, because the network may duplicate messages
	Steps   []Step
	Symptom Symptom `json:",omitempty"`
}

// An Answer has a result for each step. It is empty after an error, which has no effect.
type Answer []Result

// Store is the state of the primary.
type Store struct {
	keys     map[string]State
	undo     map[string]State // the contents to which keys will revert
	executed map[int]bool
}

// Recover returns the store that wrote a log, and the length of the log's intact prefix.
func Recover(log []byte) (s *Store, intact int) {
	s = &Store{keys: map[string]State{}, undo: map[string]State{}, executed: map[int]bool{}}
	for line := range bytes.Lines(log) {
		var q Request
		text, _, _ := bytes.Cut(line, []byte("\t"))
		if !bytes.Equal(line, withChecksum(text)) || json.Unmarshal(text, &q) != nil {
			break
		}

		s.Execute(q)
		intact += len(line)
	}
	return s, intact
}

// Record returns the entry of a request in the log.
func (q Request) Record() []byte {
	text, _ := json.Marshal(q) // A request has only numbers and strings.
	return withChecksum(text)
}

func withChecksum(text []byte) []byte {
	return fmt.Appendf(nil, "%s\t%x\n", text, crc32.ChecksumIEEE(text))
}

// Executed reports whether a request is a duplicate.
func (s *Store) Executed(q Request) bool { return s.executed[q.ID] }

// Execute performs a request.
func (s *Store) Execute(q Request) (a Answer) {
	s.executed[q.ID] = true
	for _, step := range q.Steps {
		a = append(a, s.perform(step, q.Symptom))
	}
	return a
}

func (s *Store) perform(step Step, symptom Symptom) Result {
	old := s.keys[step.Key]
	if symptom == Ignored && step.Reads() {
		old = nil
	}

	next, result := step.Apply(old)
	if symptom == Ignored {
		return result
	}

	if earlier, due := s.undo[step.Key]; due {
		next = earlier
		delete(s.undo, step.Key)
	} else if symptom == Lost && !step.Reads() {
		s.undo[step.Key] = old
	}
	s.keys[step.Key] = next
	return result
}
