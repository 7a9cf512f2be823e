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

func TestRuleForOtherQuorumsKeepsAnImpliedPromise(t *testing.T) {
	for _, c := range []struct {
		workload        string
		strong, implied checkers.Claim
	}{
		{"register", checkers.Linearizable, checkers.FreshReads},
		{"register", checkers.Linearizable, checkers.NoLostWrites},
		{"txn-bank", checkers.SnapshotIsolation, checkers.Conserved},
	} {
		w, err := workloads.ByName(c.workload)
		require.NoError(t, err)
		set := subject.Setting{System: system, Quorums: "3/2/2", Promises: []subject.Promise{
			{Claim: c.strong, If: "r + w > n"}, {Claim: c.implied, If: "w == n"},
		}}
		require.True(t, set.In(subject.Deployment{Nodes: 3, Workload: &w}).Expect(c.implied).Holds, c.implied)
		disjoint := set.In(subject.Deployment{Nodes: 3, R: 1, W: 1, Workload: &w})
		require.Equal(t, subject.Expectation{Reason: "the setting promises it only if w == n"}, disjoint.Expect(c.implied))
	}
}

func TestCountedPromisesNothingAboutRegisters(t *testing.T) {
	for workload, durable := range map[string]bool{"counter": true, "register": false} {
		w, err := workloads.ByName(workload)
		require.NoError(t, err)
		set := subject.Setting{System: system, Native: []string{"counter"}, Promises: []subject.Promise{{Claim: checkers.Counted}}}
		deployed := set.In(subject.Deployment{Nodes: 3, Workload: &w})
		require.Equal(t, durable, deployed.Expect(checkers.NoLostWrites).Holds, workload)
	}
}
