// Package toydb is a multi-version database in memory whose isolation level can be chosen,
// and into which bugs can be planted. Each level shows the anomalies that it permits. It is
// what the checker of transactions is tested on, and the engine of examples/isolation.
//
// It is deterministic, never blocks, keeps every version, and is not safe for concurrent use.
// It knows nothing of checkers.
package toydb

import (
	"errors"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// Level is how transactions are isolated.
type Level uint8

// The levels, the weakest first. Below ParallelSnapshot a writer locks its key, and aborts
// whoever held the lock; from there on the first committer wins.
const (
	ReadUncommitted  Level = iota // reads see the latest write, committed or not
	ReadCommitted                 // reads see some committed version
	AtomicView                    // reads see the latest committed version
	ParallelSnapshot              // reads see a set of commits that is closed under dependency
	Snapshot                      // reads see a prefix of the commits
	Serializable                  // as Snapshot, and a writer's reads are validated at its commit
)

// Recency is how old a snapshot may be.
type Recency uint8

const (
	Fresh   Recency = iota // it has all that was committed when the transaction began
	Session                // it has all that the session has read or written
	Stale                  // it may lack any of the latest commits
)

// Bug is a defect that can be planted.
type Bug uint8

const (
	NoBug           Bug = iota
	WritesThrough       // every write is committed at once, by itself
	KeepsAborted        // a rollback commits
	HidesOwnWrites      // a transaction does not read what it has written
	IgnoresConflict     // the last committer wins
	AppendsTwice        // as after a retry
)

// Config says how a database behaves.
type Config struct {
	Level   Level
	Recency Recency
	Bug     Bug
}

// ErrConflict means that a transaction was aborted because it conflicts with another.
var ErrConflict = errors.New("aborted: conflict with a concurrent transaction")

// Write is the new state of a key: a list, or the one value of a register.
type Write struct {
	Key   string
	State history.List
}

// version is a committed state. Commits are numbered from 1; 0 is the empty database.
type version struct {
	commit int
	state  history.List
}

// DB is a database.
type DB struct {
	config   Config
	rand     *rand.Rand
	versions map[string][]version // the oldest first
	depends  [][]int              // by commit: those whose versions it read or replaced
	sessions map[int]int          // the latest commit of each
	locks    map[string]*Tx
}

// New returns an empty database. It uses r to choose the staleness of reads.
func New(c Config, r *rand.Rand) *DB {
	return &DB{config: c, rand: r, versions: map[string][]version{}, depends: [][]int{nil},
		sessions: map[int]int{}, locks: map[string]*Tx{}}
}

// Latest returns the committed state of a key, nil if it is absent.
func (db *DB) Latest(key string) history.List { return db.latest(key).state }

// Redo commits writes without a transaction, as recovery from a log does. A log does not say what
// was read, so they depend on the commit before them.
func (db *DB) Redo(writes []Write) { db.install(writes, []int{len(db.depends) - 1}) }

func (db *DB) install(writes []Write, depends []int) (commit int) {
	commit = len(db.depends)
	db.depends = append(db.depends, depends)
	for _, w := range writes {
		db.versions[w.Key] = append(db.versions[w.Key], version{commit, w.State})
	}
	return commit
}

func (db *DB) latest(key string) version { return db.visible(key, snapshot{prefix: len(db.depends)}) }

func (db *DB) visible(key string, s snapshot) version {
	for _, v := range slices.Backward(db.versions[key]) {
		if !s.lacks(v.commit) {
			return v
		}
	}
	return version{}
}

// snapshot is a set of commits: all up to one, and some later ones.
type snapshot struct {
	prefix int
	later  []int
}

func (s snapshot) lacks(commit int) bool {
	return commit > s.prefix && !slices.Contains(s.later, commit)
}

// maxLag is how many commits a snapshot lacks at most.
const maxLag = 8

func (db *DB) snapshot(session int) snapshot {
	last := len(db.depends) - 1
	if db.config.Recency == Fresh {
		return snapshot{prefix: last}
	}
	s := snapshot{prefix: max(last-db.rand.IntN(maxLag+1), 0)}
	if db.config.Recency == Session {
		s.prefix = max(s.prefix, db.sessions[session])
	}
	for c := s.prefix + 1; c <= last && db.config.Level == ParallelSnapshot; c++ {
		if db.rand.IntN(2) == 0 && !slices.ContainsFunc(db.depends[c], s.lacks) {
			s.later = append(s.later, c)
		}
	}
	return s
}
