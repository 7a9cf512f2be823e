// Package txn judges transactions over lists and registers by isolation levels. It follows Elle
// (K. Kingsbury and P. Alvaro, "Elle: inferring isolation anomalies from experimental
// observations", VLDB 2020): infer a part of the dependency graph that every execution which
// explains the history must have, and look in it for the anomalies of A. Adya ("Weak
// consistency", MIT 1999).
//
// [Checker] judges a history in memory, [CheckStream] one on disk, and [Online] one that is being
// recorded. All three take the same steps:
//
//	index.go, ingest.go   keep each transaction in about 100 bytes, and each list once
//	repeats.go            deal with values that are written more than once
//	lists.go, reads.go    find what is wrong without a cycle, and the order of list elements
//	registers.go          infer orders of register versions, each labelled with its rule
//	views.go              find fractured reads and lost updates
//	arcs.go, graph.go     build one graph for all levels, and keep the part that is on cycles
//	levels.go, cycles.go  search that part for what each level forbids
//	replay.go             execute the transactions in or near their order of completion
//	solve.go              try the orders of versions that are still open
//	attribution.go        try the sources of reads that have several
//	visibility.go         decide read atomic and causal consistency
//	explain.go, result.go recover the evidence of a cycle, and answer a claim
//
// [Minimize] and [Project] make a small history of a violation.
//
// # Levels
//
// Each level also forbids the anomalies of those before it:
//
//   - read-uncommitted: G0, garbage-read (a value that was never written), duplicate-elements,
//     incompatible-order of committed appends, and cyclic-versions (an assumption is contradicted).
//   - read-committed: G1a, G1b, G1c, dirty-update (a committed append follows an aborted one), any
//     incompatible-order, and internal or future-read (a transaction misses its own write, or reads it
//     too early).
//   - monotonic-atomic-view: a fractured-read in which one write is seen before another is missed.
//   - read-atomic: any fractured-read, non-repeatable-read, and in the session and strict forms
//     stale-read.
//   - causal: causality-violation.
//   - parallel-snapshot-isolation: G-single, lost-update, and no-version-order (every order of the
//     writes closes a forbidden cycle).
//   - snapshot-isolation: G-nonadjacent.
//   - repeatable-read (PL-2.99) and serializable: G2-item.
//
// Process and real-time edges count as ww edges, and a cycle that needs one has the suffix -process or
// -realtime. A stale read is a G-single-realtime, so strict-read-committed allows it. dbcop, Plume and
// AWDIT include session order: their levels are session-read-atomic and session-causal. A history can
// have several strongest levels, because serializable and strict-snapshot-isolation are incomparable.
//
// Of Elle's names, consistent-view means parallel-snapshot-isolation, causal-cerone means causal, and
// conflict-serializable, view-serializable and 1SR mean serializable. The others are decided by their
// neighbours:
//
//	level                    broken with                       held with
//	cursor-stability         read-committed, or a lost update  parallel-snapshot-isolation
//	monotonic-view           read-committed                    parallel-snapshot-isolation
//	monotonic-snapshot-read  read-committed                    snapshot-isolation
//	update-atomic, ROLA      read-atomic, or a lost update     parallel-snapshot-isolation
//	prefix                   causal                            snapshot-isolation
//	forward-consistent-view  parallel-snapshot-isolation       snapshot-isolation
//	update-serializable      parallel-snapshot-isolation       serializable
//
// A lost update is a pair of transactions that both write a key, and each read it without the other's write.
// Only some are found, so a history without one does not show that the level holds.
//
// # Assumptions about registers
//
// A register hides its earlier versions, so rules order them. Under each rule, a version is no older
// than:
//
//	unique-values        the initial version; listed if each read identifies its writer
//	writes-follow-reads  the version that its writer read
//	sequential-keys      the versions that its process saw earlier
//	linearizable-keys    the versions seen by transactions that ended earlier
//
// From parallel-snapshot-isolation up, every form implies writes-follow-reads, the session form also
// sequential-keys, and the strict form all rules. --assume declares a rule for every level, and the
// verdict then depends on its truth. A key that is both a list and a register makes a history without
// anomalies unknown.
//
// # Soundness
//
// A transaction counts as committed if it was ok, or if its outcome is unknown and one of its
// writes was read. An inferred ww edge stands for a path of ww edges in the true graph, and an
// inferred rw edge for at most one rw edge followed by such a path. So an inferred cycle stands
// for a closed walk with no more rw edges, and with none adjacent that were not. Every level that
// forbids the one forbids a cycle within the other.
//
// # Completeness
//
// The longest read of a list gives the order of its elements, and committed elements that it
// lacks come later. Only the order among those is open. If the inferred graph has no cycle, a
// topological order settles it without making one, so the levels that forbid all cycles of some
// kinds of edges are decided exactly. The two snapshot levels allow some cycles, and are decided
// exactly if each list has at most one such appender. For registers the levels above causal
// consistency are NP-complete (Papadimitriou 1979; Biswas and Enea 2019). What is left open
// is decided by a complete search, which only the budget limits.
//
// A read that misses a visible write violates read-atomic or causal (Cerone, Bernardi and Gotsman
// 2015; Biswas and Enea 2019). A transaction is visible to those that read from it, and a read of a
// list reads from all its appenders. Under causal, visibility is transitive. In the session and strict
// forms, process and real-time edges also make a transaction visible. Both levels allow lost updates
// and are decided exactly; higher levels report the same violation as G-single. Above 50,000
// transactions they are examined only on request.
//
// A level without anomalies is not exact, and therefore unknown, in two cases:
//
//   - The level is below parallel snapshot isolation, registers have declared assumptions, and no
//     higher level holds.
//   - The level is read-uncommitted, and one list was read in more than 65,536 conflicting ways.
//
// A history does not hold if it has no anomaly of any level and no committed transaction read a key
// that another one wrote. A store that forgets every write satisfies most plain levels, because all
// readers may have come first; the verdict then says that every read was empty. A run counts as tested
// only if, in each phase, other transactions read five appends and five writes (where the workload has
// them), or the balances were seen to change five times.
//
// # Unknown outcomes and repeated values
//
// A transaction of unknown outcome has no end time, and its reads are unknown. Under read-uncommitted
// it may have been read and then rolled back, so its appends count only in the lists that show them.
//
// A value that failed transactions and at most one other wrote to a key, as in a retry, belongs to
// that other transaction. Read-uncommitted may read either attempt.
//
// A value may also have several possibly committed writers. The initial value of a register counts as
// written once, so a delete repeats it. The sources of a read are all writes of its value. Only the strict
// forms rule out those that began after it ended. A level holds if it does for some choice of sources.
// That is searched fully for requested levels, and briefly for the strongest that are "not refuted".
//
// # Reports
//
// Breadth-first search finds the shortest cycle of each kind; in a very large component it keeps the
// best one found after linear work. Transactions are then removed, together with their elements in
// other transactions' reads, while the anomaly remains. no-version-order has a minimal history but no
// single cycle to draw.
//
// The rate counts committed transactions that show a forbidden anomaly or lie on a forbidden cycle.
// One very stale read can put many on a cycle. For G-single, no-version-order, read-atomic and causal,
// the rate counts only the cycles or readers that were found, and is a lower bound.
//
// # Cost
//
// All levels share one analysis, which takes near-linear time. Two steps can be quadratic, and run only
// for the levels that need them: excluding G-single among long forks (parallel snapshot isolation), and
// very stale reads (read-atomic and causal).
//
// A stream keeps about 170 bytes per short transaction on lists, whatever the length of the lists.
// Registers, and histories that are mostly cycles, take several times as much. To save a report, a broken
// stream is read twice more, and only the transactions of the violations are kept, renumbered. [Online]
// repeats the analysis whenever a quarter more transactions have completed; the load waits meanwhile.
package txn
