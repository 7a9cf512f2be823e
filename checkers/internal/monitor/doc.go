// Package monitor decides without search whether the history of one queue, stack, log or other
// structure is linearizable. A search would have to keep every possible order of the elements; a
// monitor needs only the times of the operations. [For] returns the [Monitor] of a model. Each
// monitor has one file, which begins with its proof.
//
// Intervals are closed: a precedes b iff a.End() < b.Call. An operation of unknown outcome
// takes effect at any time after its call, or never.
//
// # Containers
//
// A value is missing if its insertion was acknowledged and no removal returned it. Each removal of
// unknown outcome can account for one missing value. With distinct values, queues and multisets
// are always decided in O(n log n). Stacks and priority queues take the same time, plus a term for
// overlapping removals if values are missing. Two cases fall back to the search in package
// linear, which can exhaust its budget:
//
//   - In a stack or priority queue, missing values block two overlapping removals, and an unknown
//     removal is called during the one that ends later. The monitor computes two bounds, and the
//     key's whole history is searched only if they differ (wildcards.go). This is rare.
//   - A value is inserted twice (repeated.go). The history is broken if a value is removed more
//     often than it was inserted, or if the distinct values alone are a violation. It holds if one
//     guessed pairing of insertions and removals holds. Otherwise it is searched. To keep the values
//     of a priority queue distinct, put the priority in the high digits and a counter in the low ones.
//
// A minimal violation keeps all operations on a value together, and one unknown removal per missing
// value. If 40 values are missing and 39 removals may have taken them, it contains all 79 operations.
//
// # Other structures
//
// These monitors are exact for every history, even if values repeat. For n operations, c of them
// concurrent, and m polled records:
//
//	model         time              an operation of unknown outcome
//	log           O((n + m) log n)  has the offset at which it was polled, or is a gap
//	unique-ids    O(n)              is ignored
//	semaphore     O(n log c)        takes effect when nothing else lets another operation return
//	max-register  O(n log c)        takes effect if its value is read
//
// The minimal violation of a semaphore contains the holders and the operations that overlap its end.
// Earlier acquires and releases cancel out, and the reason gives their numbers.
//
// # Testing
//
// agree_test.go compares each monitor with an oracle that knows only the sequential model. The oracle
// replays the monitor's order if the history holds, and otherwise tries every order.
// arbitrary_test.go compares verdicts, witnesses and minimal violations with a brute-force search
// that shares no code with the models.
//
// # Delivery claims
//
// For a queue, stack or multiset, no-lost-element requires that every acknowledged element is removed
// before a drain finds the key empty, and no-duplicate that none is removed more often than it was
// inserted. For a log, an acknowledged record must be in the last poll over its offset, no send may
// have two offsets, and no offset two sends. A run that stops at its first violation is not drained.
package monitor
