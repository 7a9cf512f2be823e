// Package replica is the protocol core of the reference store: one node's
// coordinator and replica for get, put and delete with N, R and W, or with
// compare-and-set for CASPaxos.
// This package is outside assay's supported API.
//
// The core is a deterministic state machine. It does no I/O, starts no
// goroutine, takes no lock and reads no clock; a driver (the real node in
// store/node, the simulator through internal/simstore) calls it with
// inputs and carries out what it puts into its Output:
//
//	Receive  Request  Tick  Persisted, Failed
//	    │       │      │       │
//	    ▼       ▼      ▼       ▼
//	┌──────────────────────────────┐   Get, Scan
//	│           Replica            │ ───────▶ Storage
//	└──────────────────────────────┘
//	    │       │      │       │
//	    ▼       ▼      ▼       ▼
//	Messages Replies Writes  Deadline
//
// # The driver's contract
//
//  1. Calls never overlap. After each call (or a batch of calls) the driver
//     takes the Output with [Replica.Take].
//  2. Writes are applied to Storage in order, before the next input, so that
//     Storage shows them at once; they become durable later, together. The
//     driver then calls Persisted with the Seq of the Output that held them:
//     everything up to that Seq is durable.
//  3. Messages and Replies may be sent at once, because the core holds back those that must wait
//     for durability. That includes reads: a replica reveals a value only once it is durable.
//  4. When Deadline() is not zero, the driver calls Tick at that time or soon
//     after.
//  5. When a write could not be made durable, the driver calls Failed. The records may stay in
//     Storage, but the core refuses the requests that waited for them, and rewrites each record
//     before revealing it. A driver that then reopens its storage and makes the contents durable
//     calls Reopened.
//  6. At every start the driver makes a boot number durable that is greater
//     than any earlier one of this node, before the first input.
//
// # The protocol
//
// A write gets a [Stamp]. With wall-clock stamps the coordinator takes its
// clock (last writer wins); with logical stamps it first asks R replicas (at
// least a majority overlap is the user's choice of R and W) for the highest
// stamp they know and goes one above. It sends the record to all N replicas of
// the key and succeeds when W have it durably. A read asks all N, takes the record
// with the highest stamp of the first R answers and, with WriteBack, makes
// sure that W replicas have it before it answers. Query-tag writes with
// write-back reads are the multi-writer ABD register (Attiya, Bar-Noy, Dolev,
// JACM 1995; multi-writer form: Lynch and Shvartsman, FTCS 1997).
//
// With CASPaxos (Rystsov, 2018) majorities agree on every change instead, and a change may depend on the value that it
// replaces: compare-and-set. A node is proposer and acceptor, and everything else here is the same: the driver's
// contract, the durability gate and the test scenarios. See caspaxos.go for the protocol, and lineage.go for why a
// change that is retried is not applied twice. Its tombstones are never collected.
//
// # Siblings
//
// With Causal stamps a key can have several values. A put replaces exactly the values that its client has seen, and
// becomes a sibling of the others. No value is overwritten unseen, and no clock picks a winner. A record is a dotted
// version vector: the siblings, and the [Context] of all puts that it has received. Two records of a key are merged
// (causal.go) where other stamps would keep the newer one. A put gets its dot from one replica (mint.go). A delete
// leaves a context without siblings.
//
// A key is stored on the first N nodes of its preference list on the ring (package store/ring, [Placement]). Any node
// can coordinate any key. A coordinator that is a replica also sends messages to itself; they stay inside the core, but
// are handled like all others, including the wait for durability. Other coordinators count only in sloppy quorums.
// Drivers must ensure that all nodes have the same rules and, without Gossip, the same Nodes; otherwise their quorums
// would not overlap. A [Keyspace] sets the rules for a key prefix, and a request may override R and W.
//
// # Members
//
// With Gossip, nodes join and leave while the cluster serves requests. A [View] lists the members, and views are
// numbered by epoch. The next view is chosen with CASPaxos, in a register that all members replicate (reconfigure.go).
// A change begins with a joint view, which requires quorums of both the old and the new replicas, and ends when all
// records have moved (move.go). A message is valid only in its sender's epoch (membership.go), so a new epoch
// invalidates all messages in flight.
//
// # Tombstones
//
// A delete is a version like any other, and leaves a tombstone. With Collect tombstones are removed once no older
// record can remain (collect.go).
//
// # Sloppy quorums
//
// With Sloppy the next nodes of the preference list stand in for replicas that are silent or refuse (hinted handoff;
// Dynamo, SOSP 2007). A request then succeeds while any W (or R) nodes answer, and two quorums need not intersect,
// whatever R + W is. A record at a node that is not a replica of its key is a stray: it is handed to all replicas, and
// removed when all of them have it.
//
// # Repair
//
// A replica that was down or partitioned has missed writes, and quorums hide that without repairing it. Three
// mechanisms repair it:
//
//   - A coordinator sends a write until all replicas have it or the request's
//     time is over.
//   - Read repair: a read that met replicas with older records sends them the
//     newest one, before its answer to W of them (WriteBack) or after it to all
//     that answered (ReadRepair). Keys that nobody reads stay as they are.
//   - Anti-entropy: every AntiEntropy a node compares its records with those of
//     one peer, the next one each time, and both get what they lack. Each node
//     keeps a Merkle tree of its keys and stamps in memory for it: 10 MB at most,
//     whatever the number of keys. With N below Nodes it is one for each peer,
//     of the keys that both hold. They are counted anew at every start,
//     and when the storage was opened again, a little at a time while the node
//     serves.
//
// None of them creates a version. They copy existing records, including tombstones, and the receiver keeps the newer
// record or merges the two. They can therefore run or fail at any time without weakening the quorums' guarantees. They
// ignore CASPaxos promises, so [Config.Validate] rejects ReadRepair and AntiEntropy with CASPaxos, and an acceptor
// ignores a MsgStore.
//
// The error of a get is definite, because a get changes no value. So is the error of a put or delete that failed while
// querying stamps, because it has not sent its value. Once a record or a CASPaxos accept was sent, it may take effect
// at any time, and an error leaves the outcome unknown. A compare-and-set whose comparison failed is definite.
// A refusal for too many siblings is definite only if the coordinator asked no other node.
//
// A replica with a corrupt record refuses that key until it has fetched the record from its peers, so it never answers
// with less than it acknowledged. damage.go derives the number of peers, and relearn.go handles lost promises.
// Anti-entropy skips the key meanwhile. With Scrub, a node continuously reads its records at a low rate to detect
// corruption early.
//
// The scenarios in testdata show the protocol at work: commands to a small cluster, and the messages, disk writes and
// replies that follow.
//
// This package is part of assay's implementation. It keeps working for existing
// programs, but new code should not use it; package assay lists the supported API.
package replica
