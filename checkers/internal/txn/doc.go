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
//	solve.go              try the orders of versions that are still open, within a bound
//	visibility.go         decide read atomic and causal consistency
//	explain.go, result.go recover the evidence of a cycle, and answer a claim
//
// [Minimize] and [Project] make a small history of a violation.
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
// is decided by a complete search, unless that runs out of work; then the verdict is not exact.
package txn
