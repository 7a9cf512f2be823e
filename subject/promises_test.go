package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

func TestPromisesOfTransactions(t *testing.T) {
	claimed := func(workload string, promises ...subject.Promise) []checkers.Claim {
		w, err := workloads.ByName(workload)
		require.NoError(t, err)
		return (&subject.Setting{Promises: promises}).In(subject.Deployment{Workload: &w}).Claimed
	}
	require.Contains(t, claimed("txn-append"), checkers.StrictSerializable)
	require.NotContains(t, claimed("register"), checkers.StrictSerializable)
	require.Contains(t, claimed("txn-bank", subject.Promise{Claim: checkers.SnapshotIsolation}), checkers.Conserved)
	require.NotContains(t, claimed("txn-bank", subject.Promise{Claim: checkers.ReadCommitted}), checkers.Conserved)

	_, err := (&subject.Subject{Name: "kv"}).Workload("write-skew", &subject.Setting{})
	require.ErrorContains(t, err, "needs transactions, and subject kv offers none")
}
