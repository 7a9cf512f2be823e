package verdict

// ModelTxn is the model of transactions over lists and registers, which are judged by
// isolation levels.
const ModelTxn = "txn"

// The isolation levels. Each has two stronger forms: [Claim.Session] and [Claim.Strict].
const (
	ReadUncommitted           Claim = "read-uncommitted"
	ReadCommitted             Claim = "read-committed"
	MonotonicAtomicView       Claim = "monotonic-atomic-view"
	ReadAtomic                Claim = "read-atomic"
	Causal                    Claim = "causal"
	RepeatableRead            Claim = "repeatable-read"
	ParallelSnapshotIsolation Claim = "parallel-snapshot-isolation"
	SnapshotIsolation         Claim = "snapshot-isolation"
	Serializable              Claim = "serializable"

	// StrictSerializable is Serializable.Strict(), the strongest of all.
	StrictSerializable Claim = "strict-serializable"
)

// Session returns the form of an isolation level in which a transaction also depends on the
// earlier ones of its process.
func (c Claim) Session() Claim { return "session-" + c }

// Strict returns the form of an isolation level in which a transaction also depends on all
// that had ended before it began.
func (c Claim) Strict() Claim { return "strict-" + c }

// Assumption is something declared about a database, from which the order of a register's
// versions is inferred. Lists need none: a read shows the order.
type Assumption string

const (
	// UniqueValues: a value that is read has one writer that did not fail. It is always needed, and is checked.
	UniqueValues Assumption = "unique-values"
	// WritesFollowReadsInTxn: what a transaction writes to a key is newer than what it read there.
	WritesFollowReadsInTxn Assumption = "writes-follow-reads"
	// SequentialKeys: the transactions of a process meet the versions of a key in their order.
	SequentialKeys Assumption = "sequential-keys"
	// LinearizableKeys: so do all transactions that do not overlap in time.
	LinearizableKeys Assumption = "linearizable-keys"
)

// Assumptions lists what [Options.Assume] may hold.
func Assumptions() []string {
	return []string{string(UniqueValues), string(WritesFollowReadsInTxn), string(SequentialKeys), string(LinearizableKeys)}
}

// Isolation is what a [Result] says about transactions beside its verdict.
type Isolation struct {
	// Anomalies has one example of each kind that was found and that the claim forbids. The
	// first is the smallest, and is the one that the result's Reason and Ops are about.
	Anomalies []Anomaly `json:"anomalies,omitempty"`
	// Strongest are the levels that the history does not refute and that no other such level
	// implies, the highest first. There are none if it refutes read-uncommitted.
	Strongest []Claim `json:"strongest,omitempty"`
	// Assumed is what the verdict rests on; nothing if the history has only lists.
	Assumed []Assumption `json:"assumed,omitempty"`
	// Exact reports that no violation of the claim can have been missed. Without it, held means
	// that no anomaly can be inferred, and that a bounded search found none.
	Exact bool `json:"exact"`
}
