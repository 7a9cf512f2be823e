// Package theory states which claims a quorum setting is expected to keep under given faults, and why.
// testdata/expected.txt lists every expectation. docs/explanation/quorums.md has the main arguments;
// this comment has the rest. Most have a message-by-message scenario in store/replica/testdata.
// This package is outside assay's supported API.
//
// # Overlap
//
// With R = N, every read sees what any earlier read saw, so write-one-read-all is linearizable without
// write-back. That ends when members change: the only copy of a failed write that was read may leave with
// its node. Logical stamps need overlap, because a stamp must exceed that of every completed write.
//
// Overlap suffices for read-your-writes. The other session guarantees need write-back, or R = N with
// fixed members. They break less often than no-stale-read, because a client stays with one node, and a
// node asks itself first.
//
// A sloppy quorum can miss a write without any fault, if a replica is slow enough to be skipped. The
// aimed runs of a matrix show this with a long --tail-delay. No write is lost as long as
// clocks are right: a fallback repeats its handoff until all replicas have the record. Logical stamps
// would not work there, because R nodes that missed the last write would choose a lower stamp.
//
// # Siblings
//
// With dotted version vectors, a write replaces what its context has seen and becomes a sibling of
// everything else. An acknowledged write is therefore found at the end or was replaced by a chain of
// clients that saw it, whatever R and W are. no-stale-read holds in the same sense, because quorums
// overlap and a read merges its answers. The application must merge siblings. A client that sends the
// context of values that it has not examined loses them undetectably. Dots must never be reused, and a
// context must never include a write that its replica has not seen; a replica that loses a record and
// continues numbering would violate both.
//
// # Disks
//
// A killed process keeps the kernel's page cache, but without fsync this store buffers its log in the
// process, so kill loses writes as power does. One forgetful replica is enough if the next read does not
// ask the other replica that acknowledged. Such nodes can also forget the membership.
//
// A replica that detects a corrupt record was counted in quorums, so it must not act as if it never had
// the record. It refuses the key until its earlier answers no longer count and N − W + 1 other replicas
// have sent their records; at most N − W lack a completed write. A CASPaxos acceptor has also lost a
// promise, and obtains a higher ballot from a majority that excludes itself. Corruption at one node
// therefore breaks no claim about values if W > 1. With W = 1, or corruption at several nodes, the key can
// be refused permanently. Scrubbing finds records that nobody reads; converges depends on it. While a
// replica refuses a key, available breaks if a quorum is all replicas, and serves-by-side breaks if a
// partition delays the repair. A zeroed page is equivalent while the node runs.
//
// The store cannot detect disk:truncate, disk:rollback, disk:lying with power, or zeros at the end of the
// log at a restart. Every setting then promises no more than one without fsync does under kill. converges
// is not promised either, because a node may forget a start and reuse a stamp. A node that refuses its
// damaged files breaks neither no-crash nor recovers.
//
// Pebble treats any damage in the last 32 KiB block of its log as a torn write, and starts without the
// rest. Wherever that engine runs, corruption followed by a restart is an undetectable loss, even at one
// node. The log of the sim world distinguishes the two. This run shows the loss:
//
//	assay run --world program --setting abd --rate 100 --seed 3 \
//		--nemesis 'disk:bitflip:all:files=*.log@1s-1010ms,kill:all@1s-2s'
//
// A slow disk makes requests time out. That breaks available, and serves-by-side if a sync outlasts the
// fault. With causal stamps, a timed-out write may stay at one replica, which breaks converges without
// anti-entropy. A failed or full disk restarts the engine but not the process, with the consequences of a
// restart. If disk:bitflip has also damaged the files, the replica must be replaced, and recovers and
// converges break.
//
// # Links and timers
//
// No claim about values depends on message delay, duplication or timers, even with wall-clock stamps.
// Timeouts break available and, without anti-entropy, converges, and a write may arrive after its lease.
// kill:stop promises no more than kill.
//
// # Membership changes
//
// During a change, every quorum is a quorum of both the old and the new replicas (Raft's joint consensus;
// RAMBO for registers). Each old replica ensures that W new ones have its records before it is released,
// so claims about values survive. With W = 1, losing a disk can lose a write that had not yet spread; this
// breaks no-lost-write, and for write-one-read-all also linearizable and no-stale-read. Replacing a live
// node loses nothing. converges needs anti-entropy to fill the other new replicas. available is not
// promised, because the clients of a departed node are refused until they move.
//
// # Convergence
//
// A write is sent to all replicas, but not after its timeout. Anti-entropy compares Merkle trees with one
// peer after another, tombstones included, so replicas converge whatever N, R and W are. Read repair and
// write-back repair only keys that are read. Pauses then break converges too, because a node queues only
// 4,096 messages per peer; the simulator has no such bound unless --backlog sets one.
//
// CASPaxos allows neither mechanism, because both store the higher stamp regardless of an acceptor's
// promise. Without faults it converges because every ballot ends with an accept, even if it changes nothing.
// After a fault, replicas may differ until the key's next ballot. No read returns a wrong value because of it.
//
// # Availability and progress
//
// With f replicas unreachable, writes succeed while N − f ≥ W and reads while N − f ≥ R. A write with
// logical stamps also needs R replicas. With more nodes than replicas, a partition can cut a coordinator
// off from all N replicas, so even one-one can fail. A sloppy quorum needs any W or R nodes. The clients of
// a stopped node are not served, unless there are fewer clients than nodes or --move-every is set.
//
// CASPaxos proposers take turns on a key, and a turn serves all waiting requests of its node. The wait
// therefore grows with the nodes, and not with the clients. No consensus protocol terminates under arbitrary
// delays (Fischer, Lynch and Paterson 1985), so available and converges need a request timeout (half of
// --op-timeout) of 10 ms per replica plus 15 ms per other node, and of at least 100 ms. Zones add
// 2, 3 and 10 round trips to these.
//
// Every setting promises progresses where it promises recovers, except during membership changes and with
// corrupt or slow disks. For CASPaxos this is probabilistic, and a timeout of a few round trips can stall a
// busy key.
//
// # Canaries
//
// A canary is a cell of the matrix that many runs are known to break. If it stops breaking, a fault or a
// checker has probably stopped working, and the matrix is unknown. rates.txt records that k of m measured
// runs broke a cell. The chance that none of n further runs does is C(m, k) / C(m + n, k), by Fisher's
// exact test. Below 10⁻⁹ the canary is silent; with about two hundred canaries, fewer than one matrix in a
// million raises a false alarm. That takes 14 runs if 20 of 20 broke the cell, and about a hundred if a
// quarter did. The matrix adds the necessary runs, and a nightly run counts its fresh seeds together.
//
// The rates apply only to the matrix's simulated runs: three seconds, twelve clients, and 1,500 operations
// per second on two keys. After a change that affects them, empty the table and measure again, which takes
// about one CPU hour. The second command refines the uncertain rates:
//
//	go test ./internal/campaign/matrix -run TestMeasureRates -measure 20 -timeout 0
//	go test ./internal/campaign/matrix -run TestMeasureRates -measure 60 -timeout 0
//
// This package's tests fail if a cell that a fifth of the runs break is not a canary.
//
// # Sources
//
//   - Gifford, "Weighted voting for replicated data", SOSP 1979.
//   - Demers et al., "Epidemic algorithms for replicated database maintenance", PODC 1987.
//   - Dwork, Lynch and Stockmeyer, "Consensus in the presence of partial synchrony", JACM 35(2), 1988.
//   - Attiya, Bar-Noy and Dolev, "Sharing memory robustly in message-passing systems", JACM 42(1), 1995.
//   - Lynch and Shvartsman, "Robust emulation of shared memory using dynamic quorum-acknowledged
//     broadcasts", FTCS 1997.
//   - DeCandia et al., "Dynamo: Amazon's highly available key-value store", SOSP 2007.
//   - Vogels, "Eventually consistent", CACM 52(1), 2009.
//   - Preguiça et al., "Brief announcement: efficient causality tracking in distributed storage systems with
//     dotted version vectors", PODC 2012.
//   - Almeida et al., "Scalable and accurate causality tracking for eventually consistent stores", DAIS 2014.
//
// This package is part of assay's implementation. It keeps working for existing
// programs, but new code should not use it; package assay lists the supported API.
package theory
