package etcd

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

// The oracle of random reports uses this store too, and cannot find its mistakes.
func TestStoreRefusesEachWrongAnswer(t *testing.T) {
	leased := put("a", "1", 2)
	leased.in.Txn.OperationsOnSuccess[0].Put.LeaseID = 7
	s, _ := emptyStore().apply(leased.in, nil)
	accepts := func(x *exchange) bool { return step(s, x.in, x.out) != nil }
	only := func(what string, x *exchange, field *int64) {
		require.True(t, accepts(x), what)
		*field++
		require.False(t, accepts(x), what)
		*field--
	}

	read := get("a", "1", 2, 2)
	kv := &read.out.Range.KVs[0]
	kv.Version = 1
	only("count", &read, &read.out.Range.Count)
	only("version", &read, &kv.Version)
	only("revision", &read, &kv.ModRevision)

	txn := put("a", "2", 3)
	remove := etcdreport.Action{Type: etcdreport.ActionDelete}
	remove.Delete.Key = "a"
	txn.in.Txn.Conditions = []etcdreport.Condition{{Key: "a", ExpectedVersion: 1}, {Key: "a", ExpectedRevision: 2}}
	txn.in.Txn.OperationsOnSuccess = []etcdreport.Action{{Type: etcdreport.ActionRange, Range: read.in.Range}, remove}
	txn.out.Txn.Results = []etcdreport.Result{read.out.Range, {Deleted: 1}}
	only("expected version", &txn, &txn.in.Txn.Conditions[0].ExpectedVersion)
	only("expected revision", &txn, &txn.in.Txn.Conditions[1].ExpectedRevision)
	only("range in a txn", &txn, &kv.ModRevision)
	only("deleted", &txn, &txn.out.Txn.Results[1].Deleted)

	revoke := exchange{in: etcdreport.Request{Type: etcdreport.TypeLeaseRevoke}, out: &etcdreport.Response{Revision: 3}}
	revoke.in.LeaseRevoke.LeaseID = 7
	only("lease", &revoke, &revoke.in.LeaseRevoke.LeaseID)

	kv.Value.Value = "other"
	require.False(t, accepts(&read), "value")
}
