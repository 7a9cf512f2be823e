package nemesis

import (
	"errors"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// listedNodes returns the nodes that the entry names, in ascending order.
func (d Draw) listedNodes() (nodes []int) {
	for _, word := range d.options {
		if node, err := parseNode(word); err == nil {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return nodes
}

// namesGroup reports whether the target is a zone or a list of nodes. Without a size, it selects all their nodes.
func (d Draw) namesGroup() bool {
	_, zone := zoneTarget.In(d)
	_, state := stateTarget.In(d)
	return (zone && !state) || len(d.listedNodes()) > 1
}

// wholeGroup reports whether the target is all nodes of a zone, a list or a role.
func (d Draw) wholeGroup() bool { return d.sizeOrAim() == "all" && d.placed() }

// TargetsGroup reports whether the entry targets all nodes of a zone, a list or a role.
func (s Spec) TargetsGroup() bool { return s.draw().wholeGroup() }

// zoneNodes returns the nodes of the zone with the given name.
func zoneNodes(zones harness.Zones, name string) []int {
	return xslices.Find(zones, func(z harness.Zone) bool { return z.Name == name }).Nodes
}

// zones returns the cluster's zones, with the nodes that join during the plan.
func (l *plan) zones() harness.Zones {
	zones := l.cluster.Zones
	for i := range l.out {
		zones = zones.After(l.out[i].change())
	}
	return zones
}

// linksBetween returns the links between two groups of nodes, in both directions.
func linksBetween(a, b []int) (links []harness.Link) {
	for _, x := range a {
		for _, y := range b {
			links = append(links, harness.Link{From: x, To: y}, harness.Link{From: y, To: x})
		}
	}
	return links
}

func partitionConflicts(d Draw) error {
	if d.namesGroup() && slices.Contains([]string{shapeHalves, shapeBridge, shapeRing, shapeDeaf}, d.Variant) {
		return errors.New("a zone or a list of nodes is one side of the partition: omit the shape, or use one-way")
	}
	return nil
}

// cutOutgoing cuts the links that lead out of the target. It returns nil if there are none.
func cutOutgoing(d Draw) harness.Fault {
	side := d.Targets()
	rest := allBut(d.Members, side)
	links := slices.DeleteFunc(linksBetween(side, rest), func(l harness.Link) bool {
		return slices.Contains(side, l.To)
	})
	if len(links) == 0 {
		return nil
	}
	return &Partition{
		ID: d.ID, Shape: shapeOneWay, Among: slices.Clone(d.Members), Links: links,
		Text: nodeList(side) + " cannot send to " + nodeList(rest),
	}
}
