package system

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A stretch is a time in which no fault begins or ends.
type stretch struct {
	from, to int64
	faulty   []int // ascending; the other nodes are healthy, and so are the links between them
}

// stretches returns those of a run that last at least so long, in order.
func stretches(in verdict.Input, least int64) (all []stretch) {
	end := in.History.End()
	edges := []int64{0, end}
	for i := range in.History.Faults {
		f := &in.History.Faults[i]
		edges = append(edges, min(f.Start, end), min(f.End, end))
	}
	slices.Sort(edges)
	for i, to := range edges[1:] {
		if from := edges[i]; to-from >= least {
			all = append(all, stretch{from, to, faultyWithin(in, from, to)})
		}
	}
	return all
}

// faultyWithin returns the nodes that a fault strikes or that have ended by themselves, and an end
// of each link that is cut or bad. The ends are chosen greedily: to blame too many only means that
// less is judged.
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
	for _, c := range in.Account.Crashes {
		if c.At < to {
			nodes = append(nodes, c.Node)
		}
	}
	covered := func(l history.Link) bool { return slices.Contains(nodes, l.From) || slices.Contains(nodes, l.To) }
	for links = slices.DeleteFunc(links, covered); len(links) > 0; links = slices.DeleteFunc(links, covered) {
		nodes = append(nodes, busiest(links))
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// busiest returns the node at the most of some links. The clients are none.
func busiest(links []history.Link) int {
	best, count := max(links[0].From, links[0].To), map[int]int{}
	for _, l := range links {
		for _, n := range []int{l.From, l.To} {
			if count[n]++; n >= 0 && count[n] > count[best] {
				best = n
			}
		}
	}
	return best
}
