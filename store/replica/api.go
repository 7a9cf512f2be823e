package replica

import (
	"strconv"
	"time"
)

// Stamps selects how versions are ordered.
type Stamps uint8

const (
	// WallClock: the coordinator's wall clock; last writer wins.
	WallClock Stamps = iota
	// Logical: one above the highest stamp among R replicas.
	Logical
	// Causal: dotted version vectors. A put replaces the values in its request's Context, and becomes a sibling of all
	// others; see causal.go. A key cannot switch from Causal to other stamps.
	Causal
)

// Protocol selects how the replicas of a key agree on its value.
type Protocol uint8

const (
	// Quorum: reads and writes of R and W replicas, ordered by stamps.
	Quorum Protocol = iota
	// CASPaxos: each change is agreed by a majority, so a change may depend on the value that it replaces. R and W are
	// majorities; Stamps and WriteBack are ignored. ReadRepair and AntiEntropy do not apply, because they store records
	// by stamp and ignore promises.
	CASPaxos
)

// Rules say how keys are replicated.
type Rules struct {
	Protocol Protocol
	N        int // replicas of a key, from 1 to the number of nodes; see Placement
	R, W     int // answers a read waits for, durable copies a write waits for
	// Stamps is where versions come from.
	Stamps Stamps
	// WriteBack makes a read ensure that its result is durable at W replicas before it replies.
	WriteBack bool
	// ReadRepair is what a read does for stale replicas after its answer.
	ReadRepair ReadRepair
	// Sloppy lets fallback nodes replace unresponsive replicas, and hand off the records later; see sloppy.go. Quorums
	// stay strict unless Nodes exceeds N. CASPaxos does not support it. Disable it only when every node is clean (see
	// [HandoffStats]), because the remaining strays may never be handed off.
	Sloppy bool
}

// Keyspace sets the rules for the keys that begin with Prefix. The longest matching prefix applies.
type Keyspace struct {
	Prefix string
	Rules
}

// Config is the replication setting of a cluster; all its nodes must agree.
type Config struct {
	ID    NodeID
	Nodes int // M; nodes are 0 … M-1
	// Rules apply to the keys outside all keyspaces.
	Rules
	// Keyspaces have rules of their own, in any order.
	Keyspaces []Keyspace
	// AntiEntropy is the interval at which a node compares its records with one peer, in rotation. 0 disables it. It
	// skips CASPaxos keys.
	AntiEntropy time.Duration
	// Gossip is the interval at which a node sends liveness and membership information to one peer; see gossip.go. If
	// it is 0, the membership is fixed at the nodes 0 to Nodes-1.
	Gossip time.Duration
	// With Gossip, Nodes counts the initial members, and requests add and remove nodes. Addrs are the addresses of the
	// initial members by node number, for drivers. Join means that this node is not an initial member: it starts with
	// an empty Storage, needs no Nodes, and waits to be added.
	Addrs []string
	Join  bool
	// Collect is the interval between rounds of tombstone collection; see collect.go. 0 disables it. Collection needs
	// Gossip and all members alive. It skips CASPaxos keys, and keys that are both Sloppy and WriteBack.
	Collect time.Duration
	// Scrub is the number of records that a node reads per second to detect corruption; see scrub.go. If it is 0,
	// corruption is detected only when a record is used. It may differ between nodes.
	Scrub int
	// Timeout is how long the coordinator works on a request before it
	// answers with an error. Retry is how long it waits for an answer before
	// it sends a message again.
	Timeout, Retry time.Duration
}

// Stamp orders the versions of a key. Every write has a unique stamp: Boot is durable and unique for a node's
// incarnation, Seq counts within it.
//
// A stamp that was sent identifies its value permanently, even if the write failed, because a copy may still appear.
// Boot must therefore be durable before the first input. A node that restarted with an old Boot would reuse stamps for
// other values, and replicas, which compare only stamps, would never converge.
type Stamp struct {
	_       struct{} `cbor:",toarray"`
	Counter int64    // nanoseconds of Unix time, or the logical counter
	Node    NodeID
	Boot    uint64
	Seq     uint64
}

// Record is one version of a key, or with Causal stamps all that a replica knows
// of it. A tombstone is a version.
type Record struct {
	Stamp   Stamp  `cbor:"1,keyasint"`
	Deleted bool   `cbor:"2,keyasint,omitempty"`
	Value   []byte `cbor:"3,keyasint,omitempty"` // immutable
	// Ballots is the CASPaxos acceptor's state, or nil. It is immutable. A record with Ballots has no stamp if the key
	// took part in a ballot but was never written.
	Ballots *Ballots `cbor:"4,keyasint,omitempty"`
	// Siblings is the state of a key with Causal stamps, or nil. If it is set, Stamp is its digest and Value is unused.
	Siblings *Siblings `cbor:"5,keyasint,omitempty"`
}

// Ballots is what a CASPaxos acceptor stores with a version. The version's stamp is the ballot that created its value,
// and does not change when a later ballot proposes the value again.
type Ballots struct {
	_        struct{} `cbor:",toarray"`
	Promise  Stamp    // nothing below it is accepted any more
	Accepted Stamp    // the ballot under which the version was accepted
	Before   []Stamp  // some versions that this one replaced, the latest first; see lineage.go
}

// IsZero reports whether r is the record of a key of which nothing is known. Such a
// record is left out of messages.
func (r Record) IsZero() bool { return r.Stamp == Stamp{} && r.Ballots == nil && r.Siblings == nil }

// Absent reports whether r shows no value: never written, or deleted.
func (r Record) Absent() bool { return r.Stamp == Stamp{} || r.Deleted }

// Storage is the replica's local state. It reflects every Write that was output so far, durable or not. After a failed
// write (see Failed), it may return either the new or the previous record. If Get returns [ErrCorrupt], the record is
// lost; any other error is temporary.
type Storage interface {
	Get(key string) (Record, bool, error)
	// Scan calls f for every key whose KeyHash is at least from, in order of the hash and then of the key, until f
	// returns false. For a record that is damaged, the stamp is zero and err says why. If even a key is unreadable,
	// Scan continues after it, and returns [ErrGap].
	Scan(from uint64, f func(key string, s Stamp, err error) bool) error
}

// Now is the time at an input. The driver must read it after the input has arrived: with an earlier wall-clock stamp, a
// write can lose to one that completed before it began.
type Now struct {
	Mono time.Duration // never goes back; for timeouts
	Wall int64         // Unix nanoseconds; for wall-clock stamps only
}

// Op is what a client asks for.
type Op uint8

const (
	Get Op = iota + 1
	Put
	Delete
	CAS         // CASPaxos only: put, if the key is as expected
	Reconfigure // change who belongs to the cluster, see Change; there is no key
)

// Request is a client's request; ID is the driver's, and unique in its boot.
type Request struct {
	ID    uint64
	Op    Op
	Key   string
	Value []byte // immutable
	// R and W override the configured values for this request, unless they are 0. A write with logical stamps also uses
	// R, and a read with WriteBack also uses W. A setting's guarantees hold for a key only if all its requests meet
	// their conditions; in particular, the smallest R and the smallest W must overlap.
	R, W int
	// CAS: the value that the key must have (immutable), or that it must be
	// absent.
	Expect       []byte
	ExpectAbsent bool
	// Context is for Put and Delete with Causal stamps. It identifies the values that the client has seen, and comes
	// from the Reply to a Get or to the client's own Put. A put without it replaces nothing. For a delete it may be
	// empty, but not nil.
	Context Context
	// Change is for Reconfigure. The request succeeds once the change is committed; Members reports its progress.
	Change *Change
}

// Reply answers the request with the same ID, exactly once.
type Reply struct {
	ID      uint64
	Err     *Error // nil on success
	Found   bool   // get, and CAS with CodeMismatch: the key is present
	Value   []byte // the value, if Found
	Stamp   Stamp  // of the version written, or read by a get or a mismatched CAS; zero if never written
	Reached int    // how many replicas had answered in the deciding round
	// Siblings is set with Causal stamps. For Get, it holds the current siblings and the Context that replaces them; if
	// there is exactly one, Value is its value. For Put and Delete, it holds only a Context, which covers this version
	// and those that it replaced.
	Siblings *Siblings
}

// Error describes a failed request. Definite means that the request has had no effect and never will.
type Error struct {
	Code     Code
	Definite bool
	Text     string
	// MissedR and MissedW are the size of the quorum that a request has missed. At most one is not 0.
	MissedR, MissedW int
}

// Code classifies errors for clients.
type Code uint8

const (
	CodeUnavailable Code = iota + 1 // too few replicas answered in time
	CodeStorage                     // the local disk failed
	CodeInvalid                     // the request cannot be carried out
	CodeFull                        // the local disk has no space; for drivers
	CodeMismatch                    // CAS: the comparison failed; the reply has the actual value
	CodeSiblings                    // the key has too many siblings for another one
)

func (e *Error) Error() string { return e.Text }

// Write is a record to be stored under a key, replacing what is there. The zero record removes the key without leaving
// a tombstone.
type Write struct {
	Key    string
	Record Record
}

// Envelope is a message for another node (never for the sender).
type Envelope struct {
	To      NodeID
	Message Message
}

// Output is what the driver has to carry out. The slices are valid until the
// next call of Take.
type Output struct {
	Writes   []Write
	Seq      uint64 // ticket of the last of Writes, see Persisted; they are numbered without gaps
	Messages []Envelope
	Replies  []Reply
	Damage   []Damage // for the log
	View     *View    // the view that this node entered, if any; immutable
	Marks    Marks    // the paths that were taken
}

// MessageType identifies the kind of a Message.
type MessageType uint8

const (
	MsgQuery  MessageType = iota + 1 // send me your record of Key (TagOnly: its stamp alone)
	MsgRecord                        // answer to MsgQuery
	MsgStore                         // store Record under Key if it is newer, or merge it
	MsgStored                        // answer to MsgStore: what I hold is at least that new, or includes it, durably
	MsgRefuse                        // answer to any request: my disk failed, or my tree is not built yet

	// Anti-entropy, see repair.go.
	MsgTree // send me the sums of the parts of a range, or with To its keys
	MsgSums // answer: the sums; none if the sum of the whole is the asker's
	MsgKeys // answer: the keys and stamps that I hold, durably

	// Damaged records, see damage.go.
	MsgVoid   // I have lost my record of Key: count nothing that I acknowledged for it
	MsgVoided // answer to MsgVoid: I do not, from now on

	// CASPaxos; the ballots are in Record.Ballots.
	MsgPrepare  // promise to accept nothing below Promise, and send me your record of Key
	MsgPromise  // answer to MsgPrepare: promised, durably; Record is what I accepted last
	MsgAccept   // replace your record of Key by Record, under the ballot Accepted, and promise Promise
	MsgAccepted // answer to MsgAccept: done, durably
	MsgConflict // answer to either: no, I have given Promise, or will

	// Membership.
	MsgGossip // who is alive, see gossip.go
	MsgView   // the view in force at the sender

	MsgForget // remove the tombstone of Key with this stamp; see collect.go

	// Causal stamps, see mint.go.
	MsgMint    // take Record.Value into your record of Key under a new dot; its writer has seen Record.Siblings.Context
	MsgMinted  // answer to MsgMint: done, durably; Record is what I hold, and its stamp that of the dot
	MsgCrowded // answer to MsgMint: no, there are too many siblings

	msgEnd // one past the last type
)

// Known reports whether t is a defined message type.
func (t MessageType) Known() bool { return t >= MsgQuery && t < msgEnd }

// Message travels between the coordinator and the replicas. It is a value;
// byte slices in it are immutable. CBOR field numbers are part of the wire
// format.
type Message struct {
	// The small fields are adjacent to avoid padding, because messages are copied often.
	Type    MessageType `cbor:"1,keyasint"`
	Round   uint8       `cbor:"4,keyasint,omitempty"` // which round of the request, echoed
	TagOnly bool        `cbor:"6,keyasint,omitempty"`
	Found   bool        `cbor:"7,keyasint,omitempty"`
	ID      uint64      `cbor:"2,keyasint"` // the coordinator's, echoed in answers: unique within (node, Boot)
	Boot    uint64      `cbor:"3,keyasint"` // the coordinator's boot, echoed: answers to an earlier incarnation are ignored
	Key     string      `cbor:"5,keyasint,omitempty"`
	Record  Record      `cbor:"8,keyasint,omitzero"`
	Tree    *Tree       `cbor:"9,keyasint,omitempty"` // immutable
	// Epoch is that of the view in force at the sender; an answer's is that in
	// which it was given. A message is handled in its own epoch only.
	Epoch uint64 `cbor:"10,keyasint,omitempty"`
	View  *View  `cbor:"11,keyasint,omitempty"` // MsgView; immutable
	Rows  *Rows  `cbor:"12,keyasint,omitempty"` // MsgGossip; immutable
}

// Tree is the payload of an anti-entropy message about a range of key hashes; see tree.go.
type Tree struct {
	Depth uint8     `cbor:"1,keyasint,omitempty"` // MsgTree: of the range in the tree
	From  uint64    `cbor:"2,keyasint,omitempty"` // MsgTree: its first hash
	To    uint64    `cbor:"3,keyasint,omitempty"` // MsgTree, for keys: the last hash; MsgKeys: up to where Keys goes
	Sums  []uint64  `cbor:"4,keyasint,omitempty"` // MsgSums; MsgTree: the asker's own, of the whole
	Keys  []Version `cbor:"5,keyasint,omitempty"` // MsgKeys
}

// Version is which version of a key a replica holds.
type Version struct {
	Key   string `cbor:"1,keyasint"`
	Stamp Stamp  `cbor:"2,keyasint"`
}

// String returns the stamp as counter.node.boot.seq.
func (s Stamp) String() string {
	b := strconv.AppendInt(make([]byte, 0, 64), s.Counter, 10)
	for _, n := range [...]uint64{uint64(s.Node), s.Boot, s.Seq} {
		b = strconv.AppendUint(append(b, '.'), n, 10)
	}
	return string(b)
}

// Less reports whether s is older than t.
func (s Stamp) Less(t Stamp) bool {
	switch {
	case s.Counter != t.Counter:
		return s.Counter < t.Counter
	case s.Node != t.Node:
		return s.Node < t.Node
	case s.Boot != t.Boot:
		return s.Boot < t.Boot
	}
	return s.Seq < t.Seq
}

// older reports whether a record with stamp t replaces one of its key with stamp s, if neither has siblings. The zero
// stamp is older than all others, even those from a clock set before 1970.
func (s Stamp) older(t Stamp) bool { return t != Stamp{} && (s == Stamp{} || s.Less(t)) }
