// Package weak checks claims about values that are weaker than linearizability: session guarantees,
// staleness, and values that are lost, reappear or were never written. Each claim has a function that
// returns its checker, such as [FreshReadsWith] or [ReadYourWritesWith].
//
// Package spec compares each checker with an oracle that follows its definition.
//
// # Sources
//
// An operation precedes another if it returned before the other was called, or earlier in the same process.
// A write of unknown outcome precedes nothing. A delete is a write of the absent value. A successful
// compare-and-set is a read of the expected value and a write, and a failed one that reports the current value is a read.
// monotonic-writes, writes-follow-reads and monotonic-reads in [SessionOrder] use only the write of a successful one.
//
// The sources of a read are the writes of its value that did not fail and that it does not precede. The
// initial value is a write that precedes everything. A claim is broken if no choice of sources satisfies it.
// The register checkers share one index of sources and sessions (register.go). A read without a source
// breaks no-phantom, no-stale-read and sequential-per-key, and is no evidence for the other claims.
//
// # Regular registers and sessions
//
// no-stale-read is Lamport's regular register ("On interprocess communication", 1986), in the weakest
// multi-writer form, MWReg (Shao, Welch, Pierce and Lee, "Multiwriter consistency conditions for
// shared memory registers", 2011): each read, taken alone, can be ordered among the writes so that it
// returns the last one before it.
//
// A session is a process. The session guarantees (Terry et al., "Session guarantees for weakly
// consistent replicated data", 1994) need an order of versions, which a history lacks. The checkers
// use real time: of two writes that do not overlap, the later one is newer. A read is a violation only
// if its version is older in every order that agrees with real time. A session that alternates between
// two concurrent, independent writes therefore breaks only sequential-per-key. That claim does not order writes by
// real time, so it implies the session guarantees only where sessions alone determine the order.
//
// For monotonic-writes and writes-follow-reads, a write that was read follows what its session did before, even if it
// timed out or the reader is that session. writes-follow-reads is transitive. With deletes or repeated values, these
// claims and sequential-per-key search among the sources, within the budget. A history of more than 12 operations is
// unknown in the rare case that it depends on the order of several processes within one tick of the clock.
//
// replaces-seen orders two writes only if the session of one had seen the other (replacesseen.go). Package eventual has
// the session guarantees of counters.
//
// # Staleness
//
// bounded-staleness reports three distributions: how many versions a read was behind (k), for how
// long (Δ), and the share of reads that see a write when they begin t after its acknowledgement
// (t-visibility). The share is an upper bound, because a read of a concurrently written version counts
// as having seen the write. The report adds the prediction of the WARS model (Bailis et al.,
// "Probabilistically bounded staleness for practical partial quorums", 2012), which ignores faults.
// Its delays are the simulator's or, in containers, a rough estimate: half the operation latency.
//
// # Durability
//
// After a run, clients read back every written key. A write is lost if:
//
//	register         only older values are found
//	set, list, feed  no answer has the element or, in a list, a copy for each addition
//	set with removes see package sets
//	siblings         no answer has the value or one that replaced it; for a delete, all have a deleted value
//	transactions     as for lists and registers, with one transaction per key
//	counter          no subset of unknown additions, with the acknowledged ones, gives the value
//	bank             no subset of unknown transfers, with the acknowledged ones, gives the balances
//	queue, stack     the drain never returns the element, and no unknown removal can have taken it
//	log              no poll from offset 0 returns the record at its offset
//	unique-ids       a newly generated identifier had been returned before
//	semaphore        more permits are granted than can be free
//	max-register     the value is below the raised one
//
// A lost release of a semaphore makes the claim unknown, because a refused acquire looks like an
// outage. Under an isolation level that allows lost updates, txn-bank checks only banks with a single
// transfer. A lost commit is reported instead of the dependency cycles that follow from it.
//
// A value that a compare-and-set or a transaction read and replaced counts as older, even if the two writes overlapped.
// With too many distinct sums of unknown operations, a counter or a bank is unknown.
//
// # Delivery
//
// A read that lists an element of a set twice breaks only no-duplicate. In lists, queues and logs, each insertion of a
// value is a separate element.
//
// Only a drain shows that a container lost an element. In the recovery phase, consumers empty the keys
// that were used while producers move to other keys. A key is drained if a removal found it empty and
// no older element was removed afterwards. Each removal of unknown outcome excuses one missing element.
// no-lost-element is unknown if the drains account for less than half of the elements. An imported
// history needs no drain if every element was removed, and does not hold while one remains.
//
// # Read-back
//
// After a run, clients read every written key with the workload's own operations, and the answers are
// stored in replicas.json. Workloads with a custom model are not read back. If a key cannot be read and
// no replica has it, no-lost-write and the claims that imply it are unknown. Those claims are
// linearizable, no-stale-read, counted, and the strict forms of serializable, repeatable-read and the
// snapshot levels. An operation of unknown outcome never counts as lost.
package weak
