package system

import (
	"fmt"
	"slices"
	"sort"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// visits are the operations that clients called at one node: when, ascending, and the
// latest end of each and all before it.
type visits struct{ calls, ends []int64 }

// during reports whether a client called the node in an interval, or waited for it for the
// first three quarters and more: what is paused answers nobody, and its clients call
// nothing else until they give up.
func (v *visits) during(from, to int64) bool {
	n := sort.Search(len(v.calls), func(i int) bool { return v.calls[i] >= from })
	return n < len(v.calls) && v.calls[n] <= to || n > 0 && v.ends[n-1] >= to-(to-from)/4
}

// between counts the operations that were called in an interval.
func (v *visits) between(from, to int64) int {
	at := func(t int64) int { return sort.Search(len(v.calls), func(i int) bool { return v.calls[i] >= t }) }
	return max(0, at(to)-at(from))
}

// asked is what clients called, by node.
type asked struct {
	members []int // that serve clients at the end, ascending
	first   int   // nodes from this one on joined later
	nodes   map[int]*visits
}

// askedIn finds it; nil where no account tells who could be asked, where the history
// does not tell who was, and where clients are fewer than nodes: they go round, and need
// not come by while a fault lasts.
func askedIn(in verdict.Input) *asked {
	if in.Account == nil || in.Account.Clients < len(in.Account.Serving()) {
		return nil
	}
	a := &asked{members: in.Account.Serving(), first: in.Account.Nodes, nodes: make(map[int]*visits)}
	for _, n := range a.members {
		share := len(in.History.Ops) / len(a.members) * 5 / 4
		a.nodes[n] = &visits{calls: make([]int64, 0, share), ends: make([]int64, 0, share)}
	}
	ends := endsOf(in)
	for i := range in.History.Ops {
		o := &in.History.Ops[i]
		if o.Node < 0 {
			return nil
		}
		v := a.nodes[int(o.Node)]
		if v == nil {
			continue
		}
		latest := ends[i]
		if n := len(v.ends); n > 0 {
			latest = max(latest, v.ends[n-1])
		}
		v.calls, v.ends = append(v.calls, o.Call), append(v.ends, latest)
	}
	return a
}

// belongs reports whether a node was in the cluster before some time, as far as clients
// have shown.
func (a *asked) belongs(node int, at int64) bool {
	v := a.nodes[node]
	return node < a.first || len(v.calls) > 0 && v.calls[0] < at
}

// missed says whom clients left out while a fault was in force, "" if nobody: each node
// that it struck must have been asked, and one of the others. Nodes that have left the
// cluster since do not count, nor those that joined it later. A fault that was over
// before clients can have come to every node by chance left out nobody.
func (a *asked) missed(f *history.Fault) string {
	if a == nil {
		return ""
	}
	var struck, spared []int // and not asked
	reached, calls, from := false, 0, max(f.Start, f.Effect.At)
	for _, n := range a.members {
		calls += a.nodes[n].between(from, f.End)
		switch met := a.nodes[n].during(from, f.End); {
		case !a.belongs(n, f.Start):
		case !slices.Contains(f.Nodes, n):
			spared, reached = append(spared, n), reached || met
		case !met:
			struck = append(struck, n)
		}
	}
	switch {
	case idleByChance(len(a.members), calls) > 0:
		return ""
	case len(struck) > 0:
		return fmt.Sprintf("was active while no client sent a request to %s, which it affected", nodesText(struck))
	case len(spared) > 0 && !reached:
		return fmt.Sprintf("was active while no client sent a request to %s, which it did not affect", nodesText(spared))
	}
	return ""
}
