package matrix

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// A situation is a condition under which latency and availability are measured.
type situation struct {
	kind situationKind
	name string
	lost []int // the nodes that are stopped or cut off, ascending
}

type situationKind int

const (
	healthy situationKind = iota
	nodeDown
	split
)

// priceColumns name the cells of a results.PriceRow. The sides are those of the split with the largest minority.
var priceColumns = []string{"no fault", "one node down", "majority side", "minority side"}

// situationsOf returns the situations of a cluster: no fault, one node down, and a split of each size.
func situationsOf(s *experiment.Spec) []situation {
	all := []situation{{kind: healthy, name: priceColumns[healthy]}}
	if s.Nodes < 2 {
		return all
	}
	nodes := firstNodes(s.Nodes)
	all = append(all, situation{nodeDown, priceColumns[nodeDown], nodes[s.Nodes-1:]})
	for _, size := range splitSizes(s.Nodes) {
		all = append(all, situation{split, fmt.Sprintf("%d|%d", s.Nodes-size, size), nodes[s.Nodes-size:]})
	}
	return all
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
