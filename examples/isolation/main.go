// Command isolation shows what isolation levels permit. Its subject is a toy database in the
// simulator, with a setting for each level:
//
//	go run ./examples/isolation run --workload write-skew --claims serializable
//
// client.go is what any store with Begin and Commit needs. Nothing here is meant for use.
package main

import (
	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/toydb"
)

var subject = &assay.Subject{
	Name: "isolation", Doc: "a toy database whose settings are isolation levels",
	Workloads: []string{"txn-append", "txn-wr", "txn-mixed", "txn-bank", "long-fork", "write-skew"},
	Settings: []assay.Setting{
		level(checkers.ReadUncommitted, "writes lock, and reads do not", Database{Level: toydb.ReadUncommitted}),
		level(checkers.ReadCommitted, "a read sees some committed version", Database{Level: toydb.ReadCommitted, Recency: toydb.Stale}),
		level(checkers.MonotonicAtomicView, "a read sees the latest commit", Database{Level: toydb.AtomicView}, "txn-bank"),
		level(checkers.ParallelSnapshotIsolation, "snapshots are causally consistent", Database{Level: toydb.ParallelSnapshot, Recency: toydb.Stale}, "long-fork"),
		level(checkers.SnapshotIsolation, "snapshots; the first committer wins", Database{Level: toydb.Snapshot}, "write-skew"),
		level(checkers.Serializable, "a writer's reads are validated", Database{Level: toydb.Serializable, Recency: toydb.Stale}),
		level(checkers.StrictSerializable, "the same, and no snapshot is stale", Database{Level: toydb.Serializable}),
	},
}

// level returns the setting that promises a level, and is the usual one for some workloads.
func level(c checkers.Claim, says string, db Database, shows ...string) assay.Setting {
	return assay.Setting{
		Name: string(c), Says: says, System: db, Shows: shows, Unfelt: "clock,disk",
		Promises: []assay.Promise{{Claim: c}, {Claim: checkers.Recovers}},
	}
}

func main() { assay.Main(subject) }
