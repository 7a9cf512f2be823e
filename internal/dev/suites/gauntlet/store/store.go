// Package store is the state of the gauntlet's store, which has every data type and fails on request. It performs no
// I/O, so that a real server and a simulated state machine can both run it.
//
// All nodes accept requests and pass them to the primary, which answers once its log is synced. The other nodes copy
// the primary's records. Without a symptom, the store is strictly serializable.
package store

import (
	"maps"
	"slices"
)

// The deployment of the store.
const (
	Primary    = 0
	ClientPort = 8080
	PeerPort   = 7000
	DataDir    = "/data"
)

// A Symptom is a way in which a request fails.
type Symptom string

// The node that receives a request shows these symptoms.
const (
	Hang  Symptom = "hang"
	Error Symptom = "error"
	Panic Symptom = "panic"
)

// The primary shows these symptoms.
const (
	Ignored  Symptom = "ignored"  // a change is acknowledged without an effect, and a read finds nothing
	Lost     Symptom = "lost"     // a change is undone after the next operation on its key
	Stale    Symptom = "stale"    // a read returns the first value of its key
	Unsynced Symptom = "unsynced" // a change is acknowledged without a sync
	Withheld Symptom = "withheld" // the other nodes get no records, until a request lacks this symptom
)

// A Request is a transaction.
type Request struct {
	ID      int `json:",omitempty"` // unless it is 0, duplicates of the request are recognized
	Steps   []Step
	Symptom Symptom `json:",omitempty"`
}

// An Answer has a result for each step.
type Answer []Result

// Store is the state of a node.
type Store struct {
	keys     map[string]Change // the last change of each key
	records  []Record
	executed map[int]bool

	// These fields serve only the symptoms.
	first     map[string]State
	undo      map[string]State // the contents to which keys will revert
	withholds bool
}

// New returns an empty store.
func New() *Store {
	return &Store{
		keys:     map[string]Change{},
		executed: map[int]bool{},
		first:    map[string]State{},
		undo:     map[string]State{},
	}
}

// Executed reports whether a request is a duplicate.
func (s *Store) Executed(q Request) bool { return q.ID != 0 && s.executed[q.ID] }

// Prepare returns the answer to a request, and the record that gives it effect once it is committed.
func (s *Store) Prepare(q Request) (Answer, Record) {
	s.withholds = q.Symptom == Withheld

	var answer Answer
	record := Record{Index: s.Index() + 1, Request: q.ID}
	for _, step := range q.Steps {
		old := s.keys[step.Key]
		for _, earlier := range record.Changes {
			if earlier.Key == step.Key {
				old = earlier
			}
		}

		next, result := s.perform(step, old.State, q.Symptom)
		result.Found = len(old.State) > 0
		result.Type = old.Type
		answer = append(answer, result)
		if slices.Equal(next, old.State) {
			continue
		}

		change := Change{Key: step.Key, Type: step.Type, State: next}
		if step.Reads() { // It has undone a lost change.
			change.Type = old.Type
		}
		record.Changes = append(record.Changes, change)
	}
	return answer, record
}

func (s *Store) perform(step Step, old State, symptom Symptom) (State, Result) {
	next, result := step.Apply(old)
	if step.Reads() {
		next = old // Apply fills in the initial content, which a read must not store.
	}

	switch {
	case symptom == Stale && step.Reads():
		_, result = step.Apply(s.first[step.Key])
	case symptom == Ignored && step.Reads():
		_, result = step.Apply(nil)
	case symptom == Ignored:
		return old, result
	}

	if earlier, due := s.undo[step.Key]; due {
		delete(s.undo, step.Key)
		return earlier, result
	}
	if symptom == Lost && !step.Reads() {
		s.undo[step.Key] = old
	}
	return next, result
}

// Commit applies a record.
func (s *Store) Commit(r Record) {
	s.records = append(s.records, r)
	s.executed[r.Request] = true

	for _, c := range r.Changes {
		s.keys[c.Key] = c
		if s.first[c.Key] == nil {
			s.first[c.Key] = c.State
		}
	}
}

// Inspect answers reads from this node's own state, without any symptom.
func (s *Store) Inspect(reads []Step) (answer Answer) {
	for _, step := range reads {
		answer = append(answer, Result{Values: s.keys[step.Key].State, Index: s.Index()})
	}
	return answer
}

// Index returns the index of the last record.
func (s *Store) Index() int {
	if len(s.records) == 0 {
		return 0
	}
	return s.records[len(s.records)-1].Index
}

// Since returns the records that another node lacks, given the index of its last one.
func (s *Store) Since(index int) []Record {
	if s.withholds {
		return nil
	}

	from, _ := slices.BinarySearchFunc(s.records, index+1, func(r Record, index int) int { return r.Index - index })
	return slices.Clip(s.records[from:])
}

// Compact replaces all records with one that has the last change of each key. It keeps deletions, because another node
// applies the record to its older state.
func (s *Store) Compact() {
	snapshot := Record{Index: s.Index()}
	for _, key := range slices.Sorted(maps.Keys(s.keys)) {
		snapshot.Changes = append(snapshot.Changes, s.keys[key])
	}
	s.records = []Record{snapshot}
}
