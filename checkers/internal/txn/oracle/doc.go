// Package oracle has only tests. They hold the checker of transactions against the definitions
// of the isolation levels, and share no code with it:
//
//	TestTable           hand-made histories, for each anomaly and level
//	TestToyDatabases    each level of internal/testutil/toydb is named, and each of its bugs
//	TestDecisionsAgree  small random histories, against an oracle that tries every version order
//
// The oracle is itself held against the table, and against serial execution.
package oracle
