package matrix

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// A situation is a condition under which latency and availability are measured.
type situation struct {
	kind situationKind
	name string
	lost []int // the nodes that are stopped or cut off, ascending
	// alternatives counts the other splits with which this one shares its weight.
	alternatives int
	// ofClients means that a split separates the lost nodes from all clients, and not from the other nodes.
	ofClients bool
}

type situationKind int

const (
	healthy situationKind = iota
	nodeDown
	split
	lagging // one node is cut off under the ordinary load, which shows its staleness and its repair
)

// priceColumns name the cells of a results.PriceRow. The sides are those of the split with the largest minority.
var priceColumns = []string{"no fault", "one node down", "majority side", "minority side"}

// situationsOf returns the situations of a cluster: no fault, one node down, each zone cut off, and a split of
// each size that no zone has. If everyNode is set, each node is cut off in turn.
func situationsOf(s *experiment.Spec, everyNode bool) []situation {
	all := []situation{{kind: healthy, name: priceColumns[healthy]}}
	if s.Nodes < 2 {
		return all
	}
	nodes := firstNodes(s.Nodes)
	all = append(all, situation{kind: nodeDown, name: priceColumns[nodeDown], lost: nodes[s.Nodes-1:]})
	splits := zoneSplits(zonesOf(s), nodes)
	for _, size := range splitSizes(s.Nodes) {
		if !slices.ContainsFunc(splits, func(x situation) bool { return len(x.lost) == size }) {
			splits = append(splits, splitOff(nodes[s.Nodes-size:], s.Nodes))
		}
	}
	if everyNode && s.Nodes > 2 {
		splits = slices.DeleteFunc(splits, func(x situation) bool { return len(x.lost) == 1 })
		for _, node := range nodes { // The nodes of a server may own very different shares of the keys.
			x := splitOff([]int{node}, s.Nodes)
			x.name += fmt.Sprintf(" (n%d)", node)
			x.alternatives = s.Nodes - 1
			all = append(all, x)
		}
	}
	return append(all, splits...)
}

func splitOff(lost []int, nodes int) situation {
	return situation{kind: split, name: fmt.Sprintf("%d|%d", nodes-len(lost), len(lost)), lost: lost}
}

// zoneSplits returns the distinct splits between a zone and the other nodes. The smaller side is the lost one.
func zoneSplits(zones harness.Zones, nodes []int) (splits []situation) {
	slices.SortStableFunc(zones, func(a, b harness.Zone) int { return len(a.Nodes) - len(b.Nodes) })
	for _, z := range zones {
		lost := z.Nodes
		rest := xslices.Without(nodes, z.Nodes...)
		known := slices.ContainsFunc(splits, func(x situation) bool { return slices.Equal(x.lost, rest) })
		if len(rest) < len(lost) {
			lost = rest
		}
		if len(lost) > 0 && !known {
			x := splitOff(lost, len(nodes))
			x.name += " (" + z.Name + ")"
			splits = append(splits, x)
		}
	}
	return splits
}

// zonesOf returns nil if a spec has no zones. An invalid spec reports its error when it runs.
func zonesOf(s *experiment.Spec) harness.Zones {
	if s.Zones == "" {
		return nil
	}
	r, err := s.Resolve()
	if err != nil {
		return nil
	}
	return r.Zones()
}

// splitSizes returns the sizes of the smaller side. It samples them evenly in clusters of over ten nodes.
func splitSizes(nodes int) (sizes []int) {
	const steps = 3
	for i := range steps + 1 {
		sizes = append(sizes, 1+i*(largestMinority(nodes)-1)/steps)
	}
	return slices.Compact(append(sizes, nodes/2))
}

func largestMinority(nodes int) int { return max((nodes-1)/2, 1) }

func firstNodes(n int) []int {
	nodes := make([]int, n)
	for i := range nodes {
		nodes[i] = i
	}
	return nodes
}

func (x *situation) isLost(node int) bool { return slices.Contains(x.lost, node) }

// fault returns the fault that causes the situation, or nil.
func (x *situation) fault(nodes int) harness.Fault {
	switch x.kind {
	case healthy:
		return nil
	case nodeDown:
		return &nemesis.Kill{Targets: x.lost}
	}
	if x.ofClients {
		return nemesis.NewClientPartition("price", x.lost, firstNodes(nodes))
	}
	p := &nemesis.Partition{ID: "price", Shape: "isolated", Text: x.name, Among: firstNodes(nodes)}
	for from := range nodes {
		for to := range nodes {
			if x.isLost(from) != x.isLost(to) {
				p.Links = append(p.Links, harness.Link{From: from, To: to})
			}
		}
	}
	return p
}
