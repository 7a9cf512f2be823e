package anomalies

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
)

// A datatype is the function that changes a key in a transaction.
type datatype history.F

const (
	onList     = datatype(history.Append)
	onRegister = datatype(history.Write)
)

// A txnKey is one of the two keys that planted transactions add to a history.
type txnKey struct {
	number int32
	datatype
}

func (k txnKey) write(v history.Value) history.Mop {
	return history.Mop{F: history.F(k.datatype), Key: k.number, Value: v}
}

// read observes the given writes, of which a register shows the last.
func (k txnKey) read(writes ...history.Value) history.Mop {
	m := history.Mop{F: history.Read, Key: k.number, Value: history.Nil}
	if k.datatype == onList {
		m.F, m.List = history.ReadAll, writes
	} else if len(writes) > 0 {
		m.Value = writes[len(writes)-1]
	}
	return m
}

func txnAnomalies(first, second datatype) []anomaly {
	type txn = history.Txn
	x, y := txnKey{0, first}, txnKey{1, second}
	uncommitted := claims{
		checkers.ReadUncommitted, checkers.ReadUncommitted.Session(), checkers.ReadUncommitted.Strict(),
	}
	committed := checkers.ClaimsWhere(func(d checkers.Definition) bool {
		return checkers.IsLevel(d.Claim) && !slices.Contains(uncommitted, d.Claim)
	})
	all := []anomaly{
		{"G1a", committed, abortFirst(transact(txn{x.write(1)}, txn{x.read(1)}))},
		{"G1b", committed, transact(txn{x.write(1), x.write(2)}, txn{x.read(1)})},
		{"G1c", committed, transact(txn{x.write(1), y.read(2)}, txn{y.write(2), x.read(1)})},
		{"phantom", slices.Concat(uncommitted, committed), transact(txn{y.read(1)})},
		{"own write missed", claims{checkers.ReadAtomic}, transact(txn{y.write(1), y.read()})},
		{"vanishing transaction", claims{checkers.MonotonicAtomicView}, transact(
			txn{x.write(1), y.write(1)}, txn{x.read(1), y.read()})},
		{"fractured read", claims{checkers.ReadAtomic}, transact(
			txn{x.write(1), y.write(1)}, txn{y.read(), x.read(1)})},
		{"effect without cause", claims{checkers.Causal}, transact(
			txn{x.write(1)}, txn{x.read(1), y.write(2)}, txn{y.read(2), x.read()})},
		{"lost update", claims{checkers.ParallelSnapshotIsolation, checkers.RepeatableRead}, transact(
			txn{y.read(), y.write(1)}, txn{y.read(), y.write(2)})},
		{"long fork", claims{checkers.SnapshotIsolation}, transact(
			txn{x.write(1)}, txn{y.write(2)}, txn{x.read(1), y.read()}, txn{x.read(), y.read(2)})},
		{"write skew", claims{checkers.RepeatableRead}, transact(txn{x.read(), y.write(1)}, txn{y.read(), x.write(2)})},
		{"stale read", claims{checkers.SnapshotIsolation.Strict()}, transact(txn{y.write(1)}, txn{y.read()})},
	}
	if first == onList && second == onList { // registers do not show the order of their writes
		all = append(all, anomaly{"G0", uncommitted, transact(
			txn{x.write(1), y.write(1)}, txn{x.write(2), y.write(2)}, txn{x.read(1, 2), y.read(2, 1)})})
	}
	return all
}

// transact inserts transactions on two new keys, one after the other and each in its own session.
func transact(txns ...history.Txn) planter {
	return func(r *run, o *op) bool {
		h := r.History
		for i, txn := range txns {
			txn = txn.Clone()
			for m := range txn {
				txn[m].Key += int32(len(h.Keys))
			}
			index := history.Value(len(h.Txns))
			h.Txns = append(h.Txns, txn)
			planted := op{F: history.Transact, Key: txn[0].Key, Arg: index, Out: index}
			r.insert(o.Call+int64(10*i), outsider+int32(i), planted)
		}
		h.Keys = append(h.Keys, "x", "y")
		return true
	}
}

func abortFirst(plant planter) planter {
	return func(r *run, o *op) bool {
		planted := plant(r, o)
		r.inserted[0].Outcome, r.inserted[0].Out = history.Fail, history.Nil
		return planted
	}
}
