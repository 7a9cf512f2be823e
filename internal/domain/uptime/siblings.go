package uptime

import (
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// A store may limit the number or the size of a key's siblings, and refuse further ones until a client has resolved
// the conflict. This file decides whether such a limit can explain a failed write.

// siblings follows how many values each key has, and which clients have read them.
type siblings struct {
	lists, overwrites bool // both mean that keys have siblings

	keys     map[int32]siblingKey
	listings map[session]listing // the latest of each

	justListed map[int32]int32 // by process: the key whose values its previous operation has listed
	lastFailed map[int32]int64 // by process: when an operation failed, after which its client may have been replaced
}

// siblingKey is what is known of a key. The zero value is a key that is still empty.
type siblingKey struct {
	changed int64 // when the latest operation that may have changed the key returned
	unread  bool  // no read has begun since then
	values  int   // the most that any read has listed since then
}

type session struct{ process, key int32 }

type listing struct {
	call   int64
	values int
}

func newSiblings() siblings {
	return siblings{
		keys: map[int32]siblingKey{}, listings: map[session]listing{},
		justListed: map[int32]int32{}, lastFailed: map[int32]int64{},
	}
}

// NoteValues adds the number of values that an operation has listed. Call it after [Tracker.Note].
func (t *Tracker) NoteValues(op *history.Op, values int) {
	if op.F != history.ReadAll || !op.Served() {
		return
	}

	s := &t.siblings
	s.lists = true
	s.justListed[op.Process] = op.Key
	s.listings[session{op.Process, op.Key}] = listing{op.Call, values}

	if k := s.keys[op.Key]; op.Call >= k.changed {
		s.keys[op.Key] = siblingKey{changed: k.changed, values: max(k.values, values)}
	}
}

func (s *siblings) note(op *history.Op) {
	s.overwrites = s.overwrites || op.F == history.Write
	delete(s.justListed, op.Process)
	if op.Outcome == history.Fail {
		s.lastFailed[op.Process] = op.Return
	}

	changes := op.F == history.Write || op.F == history.Add || op.F == history.Delete
	if changes && op.Outcome != history.Fail {
		s.keys[op.Key] = siblingKey{changed: op.Return, unread: true}
	}
}

// mayBeCrowded reports whether an operation is a write that did not hang, and whose key may be at a limit. No limit
// applies to a write of an empty key, or to one that replaces the only value.
func (s *siblings) mayBeCrowded(op *history.Op) bool {
	answered := op.Outcome == history.Fail || op.Return-op.Call < int64(100*time.Millisecond)
	if !s.lists || !s.overwrites || !answered || (op.F != history.Write && op.F != history.Add) {
		return false
	}

	k := s.keys[op.Key]
	empty := !k.unread && k.values == 0
	return !empty && !(k.values == 1 && s.replacesAll(op))
}

// resolves reports whether a write should end the conflict of its key: it directly follows a read of the key, or its
// client still has a context for all values.
func (s *siblings) resolves(op *history.Op) bool {
	key, listed := s.justListed[op.Process]
	if op.F == history.Write && listed && key == op.Key {
		return true
	}
	return s.replacesAll(op) && s.listings[session{op.Process, op.Key}].call >= s.lastFailed[op.Process]
}

// replacesAll reports whether an operation is a write whose process has read all current values of the key.
func (s *siblings) replacesAll(op *history.Op) bool {
	k := s.keys[op.Key]
	read, ok := s.listings[session{op.Process, op.Key}]
	return op.F == history.Write && ok && read.call >= k.changed && read.values >= k.values
}
