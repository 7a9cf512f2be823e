//go:build chaos

package main

import (
	"testing"

	"github.com/assay-chaos/assay"
)

// Reads that go through the leader are up to date, whatever fails.
func TestLinearizable(t *testing.T) {
	for _, workload := range []string{"register", "cas-register"} {
		t.Run(workload, func(t *testing.T) {
			assay.Test(t, subject, workload, assay.In("linearizable"), assay.Nemesis("partition,kill"))
		})
	}
}

// A node that is cut off goes on answering serializable reads, with what it had.
func TestSerializableReadsAreStale(t *testing.T) {
	assay.Test(t, subject, "register", assay.In("serializable"), assay.Nemesis("partition"), assay.Breaks("linearizable"))
}

// Transactions that commit by one Txn are strictly serializable, whatever fails.
func TestTransactions(t *testing.T) {
	assay.Test(t, subject, "txn-mixed", assay.In("linearizable"), assay.Nemesis("partition,kill"))
}
