// Package workloads defines what clients do in a test. [All] lists the workloads, [ByName] finds one,
// and [Define] adds one. A workload is a generator with the names of its keys. It depends on no system,
// world or clock, and the same seed gives the same operations. Package checkers checks the resulting
// history. docs/reference/workloads.md describes the built-in workloads.
//
// # Using a workload with harness.Test
//
// Reads and writes of registers need nothing more of a system:
//
//	load := workloads.Register(workloads.RegisterOptions{Keys: 2, Rate: 100})
//	test := harness.Test{System: system, Workload: load}
//
// A workload that is built from gets, puts and compare-and-sets runs on any system whose clients
// implement [KV]. It wraps the system:
//
//	bank := workloads.Bank(workloads.BankOptions{})
//	test := harness.Test{System: bank.Over(system), Workload: bank.Workload}
//
// Check these claims:
//
//	set           linearizable with the model set; no-lost-element
//	append, lock  linearizable with the model list; no-lost-element
//	counter       linearizable with the model counter; counted
//	bank          linearizable with the model bank and the options' Balances; conserved
//	feed          converges and no-lost-write; the system must implement Inspect
//	balance       converges and converges-when-read; set Test.ReadBack to history.Read
//
// # How the workloads use keys
//
// A set, list, counter or bank is the value of one key. A change reads the value, replaces it by
// compare-and-set, and starts again after a conflict. Elements are unique within a run, so a read shows
// which additions it saw. A transfer that exceeds the balance is refused. Without compare-and-set, a
// bank keeps each account in its own key and changes them one after the other.
//
// In feed, each post is a key that its author writes once, and a follower reads a timeline through one
// node. In balance, each node has a cache that is refreshed only when a client opens an account's
// details, and the caches are compared at the end. Even converges-when-read breaks if the underlying
// replicas do not converge. Under CASPaxos, for example, a partly failed write can take effect between
// the reads at two nodes.
//
// In lock, a client acquires a lock, reads a list, checks its lease, works, writes the list with a plain
// put, and releases the lock. The lock is a key with a token, a holder and an expiry time. It is acquired
// by compare-and-set when it is free or has expired by the node's wall clock; see [Clock]. Work begins
// only if enough of the lease remains. The lock is linearizable, but leases assume bounds on time
// (Kleppmann, "How to do distributed locking", 2016), and three faults break them:
//
//   - A fast clock makes a valid lease look expired.
//   - A write waits in a paused node and overwrites the next holder's write.
//   - Rarely, after a crash or partition, a failed write at a minority takes effect when it is read.
//
// In lock-fenced, the list stores the highest token that wrote it, and rejects late writes by
// compare-and-set.
//
// In watch, every client keeps one watch of a fixed set of keys, and half of the clients also write. The
// store must implement the interface of package watch.
//
// Each watcher changes its behaviour every 0.25 to 8 s: it reads promptly, stalls, reads slowly, or
// opens watches up to about 500 revisions back or ahead. It resumes a broken stream after its last
// event or progress notice, and after a refusal at the oldest revision left. A slow watcher blocks the
// server only when the buffers between them are full, which needs large values. An empty poll does not
// contact the node, so only writes show that a node has recovered.
//
// Abandoned keys show whether replicas converge without traffic. The share of writes to write-once keys
// starts at a tenth, or higher below 50 operations per second, and falls to a twentieth after 500 keys.
// A custom workload accepts that parameter if it sets WritesOnce, and the shares of reads, deletes and
// the hot key if it sets Tunable. Clients read per-operation options and padding with
// [harness.OpOptionsOf].
//
// # Native structures
//
// If a setting lists a workload in Native, the client gets each operation's type from
// [harness.DataTypeOf], and its Invoke handles these operations:
//
//   - Enqueue and Push insert op.Arg, which is also the priority.
//   - Dequeue and Pop set op.Out. If there is no element, they leave it unchanged and return nil.
//   - Send appends op.Arg, and sets op.Out to the offset.
//   - Poll goes to InvokeAll of a [harness.Lister], which returns alternating offsets and values for
//     op.Arg2 records from offset op.Arg. Fewer records assert that the log ends there, unless Arg2 is
//     0.
//   - Generate and Read set op.Out.
//   - Acquire and Release return a [harness.Definite] error if refused. There are [Permits] permits.
//   - Raise raises the value to at least op.Arg.
//
// # Transactions
//
// The client or its kv.Store is a [harness.Transactor] or a [harness.Beginner]. A retry after an abort
// may reuse its values. If a rollback fails, the outcome is unknown and the connection is replaced. A
// [ReadOnlyBeginner] can send the reads of txn-bank to a replica. That workload shows no isolation
// level directly; its claim conserved is promised from parallel-snapshot-isolation up.
package workloads
