package system

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A stretch is a time in which no fault begins or ends, and no quiet check stops the load.
type stretch struct {
	from, to int64
	faulty   []int // ascending; the other nodes are healthy, and so are the links between them
	remote   []int // the faulty nodes whose links to the clients are cut or impaired
}

// stretches returns those of a run that last at least so long, in order.
func stretches(in verdict.Input, least int64) (all []stretch) {
	end := in.History.End()
	edges := []int64{0, end}
	for i := range in.History.Faults {
		f := &in.History.Faults[i]
		edges = append(edges, min(f.Start, end), min(f.End, end))
	}
	for _, j := range in.Account.Rejoins {
		edges = append(edges, min(j.From, end), min(j.To, end))
	}
	pauses := pausesOf(in)
	for _, p := range pauses {
		edges = append(edges, min(p.from, end), min(p.to, end))
	}
	slices.Sort(edges)
	for i, to := range edges[1:] {
		if from := edges[i]; to-from >= least && pauses.overlap(from, to) == 0 {
			all = append(all, stretch{from, to, faultyWithin(in, from, to), remoteWithin(in.History, from, to)})
		}
	}
	return all
}

// remoteWithin returns the nodes whose links to the clients are cut or impaired.
func remoteWithin(h *history.History, from, to int64) (nodes []int) {
	for i := range h.Faults {
		f := &h.Faults[i]
		links := f.Impaired
		if f.Partition != nil {
			links = f.Partition.Links
		}
		for _, l := range links {
			if l.OfClients() && f.Start < to && from < f.End {
				nodes = append(nodes, max(l.From, l.To))
			}
		}
	}
	return nodes
}

// faultyWithin returns the nodes that a fault targets, that are not ready or that have crashed, and those that cut or
// impaired links make faulty: see cutOff.
func faultyWithin(in verdict.Input, from, to int64) (nodes []int) {
	var links []history.Link
	for i := range in.History.Faults {
		switch f := &in.History.Faults[i]; {
		case f.Start >= to || f.End <= from:
		case f.Partition != nil:
			links = append(links, f.Partition.Links...)
		case len(f.Impaired) > 0:
			links = append(links, f.Impaired...)
		case len(f.Nodes) == 0: // nobody knows whom it strikes
			nodes = append(nodes, nodesOf(in.History)...)
		default:
			nodes = append(nodes, f.Nodes...)
		}
	}
	for _, j := range in.Account.Rejoins {
		if j.From < to && from < j.To {
			nodes = append(nodes, j.Node)
		}
	}
	for _, c := range in.Account.Crashes {
		if c.At < to && !c.Outage && !c.Reconfigured { // otherwise the node is restarted, or is no member
			nodes = append(nodes, c.Node)
		}
	}
	nodes = append(nodes, cutOff(links, nodes, nodesIn(in))...)
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// cutOff returns the nodes that bad links make faulty, given those that are down. Intact links divide
// the cluster into groups, and every node outside the largest group is faulty. Within that group a
// bad link belongs to both of its ends, as under partition:bridge: either end may be the leader
// that the other needs. A bad link to the clients belongs to its node.
func cutOff(links []history.Link, down, cluster []int) (faulty []int) {
	bad := make(map[history.Link]bool)
	cluster = slices.Clone(cluster)
	for _, l := range links {
		if min(l.From, l.To) < 0 {
			faulty = append(faulty, max(l.From, l.To))
			continue
		}
		bad[l], bad[history.Link{From: l.To, To: l.From}] = true, true
		cluster = append(cluster, l.From, l.To)
	}
	slices.Sort(cluster)
	up := slices.DeleteFunc(slices.Compact(cluster), func(n int) bool { return slices.Contains(down, n) })
	var largest []int
	for _, first := range up {
		group := []int{first}
		for i := 0; i < len(group); i++ {
			for _, n := range up {
				if !bad[history.Link{From: group[i], To: n}] && !slices.Contains(group, n) {
					group = append(group, n)
				}
			}
		}
		if len(group) > len(largest) {
			largest = group
		}
	}
	for _, n := range up {
		cut := func(peer int) bool { return bad[history.Link{From: n, To: peer}] }
		if !slices.Contains(largest, n) || slices.ContainsFunc(largest, cut) {
			faulty = append(faulty, n)
		}
	}
	return faulty
}
