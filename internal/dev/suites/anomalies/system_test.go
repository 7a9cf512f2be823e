package anomalies

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

// durability is no-lost-write, and the claims that a lost write breaks too.
var durability = checkers.ClaimsWhere(func(d checkers.Definition) bool {
	return d.Claim == checkers.NoLostWrites || checkers.ImpliesDurability(d.Claim)
})

// systemAnomalies apply to every workload. They concern its service and its final states.
var systemAnomalies = []anomaly{
	{"lost write", durability, loseWrite},
	{"diverged replica", claims{checkers.Converges, checkers.ConvergesWhenRead}, diverge(unwritten)},
	{"corrupt replica", claims{checkers.Converges, checkers.ConvergesWhenRead}, diverge(history.Garbage)},
	{"dead node", claims{checkers.Available, checkers.Recovers, checkers.Progresses}, stopServing},
	{"serving minority", claims{checkers.ServesBySide}, partition},
	{"crash", claims{checkers.NoCrash}, crash},
}

func crash(r *run, o *op) bool {
	account := *r.Account
	account.Crashes = []harness.Crash{{Node: int(o.Node), At: o.Return, How: "exited with status 2"}}
	r.Account = &account
	return true
}

// loseWrite restores the final state of a key to what it was before the operation.
func loseWrite(r *run, o *op) bool {
	if o.F == history.Transact {
		txn := r.History.TxnOf(o)
		m := txn[len(txn)-1]
		if m.F.ReadOnly() {
			return false
		}
		r.endWith(m.Key, harness.Replica{})
		return true
	}
	other := func(p *op) bool { return p != o && p.Key == o.Key && changes(p) }
	only := r.find(other) == nil
	last := r.find(func(p *op) bool { return other(p) && p.Return >= o.Call }) == nil
	w, overwrites := r.overwriteAt(o)
	switch {
	case !changes(o) || o.F.Removes() || !last:
		return false
	case overwrites && r.find(func(p *op) bool { return p.F == history.ReadAll }) == nil:
		r.endWith(o.Key, harness.Replica{Present: w.old != history.Nil, Value: w.old})
	case o.F == history.Generate:
		r.endWith(o.Key, harness.Replica{Present: true, Values: history.List{o.Out}})
	case o.F == history.Acquire && only:
		r.endWith(o.Key, harness.Replica{Present: true, Values: slices.Repeat(history.List{1}, workloads.Permits)})
	case o.F == history.Add, only && o.F != history.Delete:
		r.endWith(o.Key, harness.Replica{})
	default:
		return false
	}
	return true
}

// diverge adds a replica that differs from the others on one key, even after it was read.
func diverge(v history.Value) planter {
	return func(r *run, o *op) bool {
		odd := withState(r.Replicas[:1], o.Key, harness.Replica{Present: true, Value: v})
		r.Replicas = slices.Concat(r.Replicas, odd)
		r.ReadBack = r.Replicas
		return true
	}
}

// stopServing makes a node fail all calls from an operation in the first half of the run on.
func stopServing(r *run, o *op) bool {
	if o.Call > r.History.End()/2 {
		return false
	}
	for i := range r.History.Ops {
		if p := &r.History.Ops[i]; p.Node == o.Node && p.Call >= o.Call {
			p.Outcome, p.Out = history.Fail, history.Nil
		}
	}
	return true
}

// partition records that a node was cut off from an operation in the first half of the run on.
func partition(r *run, o *op) bool {
	end := r.History.End()
	if o.Call > end/2 {
		return false
	}
	cut, node := &history.Partition{Among: r.Account.Members}, int(o.Node)
	for _, peer := range cut.Among {
		if peer != node {
			cut.Links = append(cut.Links, history.Link{From: node, To: peer}, history.Link{From: peer, To: node})
		}
	}
	first, last := history.Proof{OK: true, At: o.Call}, history.Proof{OK: true, At: end}
	r.History.Faults = []history.Fault{
		{Kind: "partition", Partition: cut, Start: o.Call, End: end, Effect: first, InForce: last, Recovery: last},
	}
	return true
}
