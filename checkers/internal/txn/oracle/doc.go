// Package oracle decides isolation levels by brute force, for tests. It shares no code with the
// transaction checker. Package spec compares the two, and so do the tests here:
//
//	TestTable           hand-made histories, for each anomaly and level
//	TestToyDatabases    each level of internal/dev/testutil/toydb is named, and each of its bugs
//	TestDecisionsAgree  small random histories, against an oracle that tries every version order
//
// The oracle is itself tested against the table, and against serial execution.
//
// The table includes the cases of Hermitage (github.com/ept/hermitage); in PMP and G2 a list stands for
// the rows that match a predicate. The checker must never break a claim that some version order
// satisfies. It must break all others, unless assumptions are declared below the snapshot levels and it
// reports its verdict as unknown. Further tests require that:
//
//   - saturation, as Biswas and Enea define it, agrees on read-atomic and causal;
//   - merging two values breaks no claim that held;
//   - adding an aborted attempt changes no verdict from read-committed up;
//   - the independent witness search finds a serial order exactly where serializable holds.
package oracle
