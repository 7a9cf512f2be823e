package toydb

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// Tx is an open transaction. An abandoned one blocks no other.
type Tx struct {
	db       *DB
	session  int
	snapshot snapshot
	reads    []string
	writes   []Write // one per key
	depends  []int
	wounded  bool // another has taken one of its locks
}

// Begin opens a transaction in a session, which is any number.
func (db *DB) Begin(session int) *Tx {
	t := &Tx{db: db, session: session, snapshot: db.snapshot(session)}
	if db.config.Recency == Session {
		t.depends = []int{db.sessions[session]}
	}
	return t
}

// Do performs a micro-operation. After [ErrConflict] the transaction cannot commit.
func (t *Tx) Do(m *harness.Mop) error {
	switch {
	case t.wounded:
		return ErrConflict
	case m.F == history.ReadAll:
		m.List = t.read(m.Key)
	case m.F == history.Read:
		m.Value = history.Nil
		if state := t.read(m.Key); state != nil {
			m.Value = state[0]
		}
	case t.db.config.Bug == WritesThrough:
		t.db.Redo([]Write{{m.Key, t.changed(t.db.Latest(m.Key), m)}})
	default:
		w := t.writable(m.Key)
		w.State = t.changed(w.State, m)
	}
	return nil
}

func (t *Tx) changed(state history.List, m *harness.Mop) history.List {
	switch {
	case m.F == history.Write:
		return history.List{m.Value}
	case t.db.config.Bug == AppendsTwice:
		return append(slices.Clip(state), m.Value, m.Value)
	}
	return append(slices.Clip(state), m.Value)
}

func (t *Tx) read(key string) history.List {
	db := t.db
	if w := t.written(key); w != nil && db.config.Bug != HidesOwnWrites {
		return w.State
	}
	switch db.config.Level {
	case ReadUncommitted:
		if holder := db.locks[key]; holder != nil {
			return holder.written(key).State
		}
		return db.Latest(key)
	case ReadCommitted:
		return db.visible(key, db.snapshot(t.session)).state
	case AtomicView:
		return db.Latest(key)
	}
	v := db.visible(key, t.snapshot)
	t.reads, t.depends = append(t.reads, key), append(t.depends, v.commit)
	return v.state
}

// written returns the transaction's own copy of a key, nil if it has none.
func (t *Tx) written(key string) *Write {
	if i := slices.IndexFunc(t.writes, func(w Write) bool { return w.Key == key }); i >= 0 {
		return &t.writes[i]
	}
	return nil
}

// writable returns the transaction's own copy of a key, creating it if necessary.
func (t *Tx) writable(key string) *Write {
	if w := t.written(key); w != nil {
		return w
	}
	state := t.db.Latest(key)
	if t.db.config.Level >= ParallelSnapshot {
		state = t.read(key)
	} else {
		if holder := t.db.locks[key]; holder != nil {
			holder.wounded = true
		}
		t.db.locks[key] = t
	}
	t.writes = append(t.writes, Write{key, state})
	return &t.writes[len(t.writes)-1]
}

// Commit ends the transaction. It returns what was written, for a log, or [ErrConflict].
func (t *Tx) Commit() ([]Write, error) {
	if t.wounded || t.db.config.Bug != IgnoresConflict && slices.ContainsFunc(t.reads, t.conflicts) {
		t.Rollback()
		return nil, ErrConflict
	}
	t.unlock()
	t.db.sessions[t.session] = t.db.install(t.writes, t.depends)
	return t.writes, nil
}

// conflicts reports whether a key that needs validation has changed since the snapshot.
func (t *Tx) conflicts(key string) bool {
	validated := t.written(key) != nil || t.db.config.Level == Serializable && len(t.writes) > 0
	return validated && t.snapshot.lacks(t.db.latest(key).commit)
}

// Rollback ends the transaction without effect.
func (t *Tx) Rollback() {
	t.unlock()
	if t.db.config.Bug == KeepsAborted {
		t.db.Redo(t.writes)
	}
}

func (t *Tx) unlock() {
	for _, w := range t.writes {
		if t.db.locks[w.Key] == t {
			delete(t.db.locks, w.Key)
		}
	}
}
