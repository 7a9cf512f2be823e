package nemesis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
)

// OnNodes returns a fault list as it applies to a cluster of the given size. A single node has
// links only to its clients, so partitions and link faults act on those.
func OnNodes(specs []Spec, nodes int) []Spec {
	if nodes != 1 || slices.ContainsFunc(specs, Spec.Reconfigures) {
		return specs
	}
	specs = slices.Clone(specs)
	for i, s := range specs {
		switch kind := builtin(s.Kind); {
		case namesClients(s):
		case kind == partitionKind.Name:
			specs[i].Variant = ofClients
		case kind == linkKind.Name:
			specs[i], _ = s.With(ofClients) // CheckNodes rejects an entry that does not accept it
		}
	}
	return specs
}

// OnClientLinks returns the entry as it acts between clients and one node. Unlike [OnNodes], it refuses an entry that
// would have another effect there.
func (s Spec) OnClientLinks() (Spec, error) {
	if builtin(s.Kind) == partitionKind.Name {
		switch s.Variant {
		case shapeOneWay:
			s.Variant = ofReplies
		case "", shapeOne, ofClients, ofReplies:
		default:
			return s, fmt.Errorf("%s needs several nodes: use partition, or partition:replies", s)
		}
	}
	return OnNodes([]Spec{s}, 1)[0], nil
}

// CheckNodes returns an error if the entry needs more nodes than the cluster has.
func (s Spec) CheckNodes(nodes int) error {
	if builtin(s.Kind) == linkKind.Name && nodes > 1 && !s.StrikesClients() {
		if delay, _ := linkLateness.In(Draw{options: strings.Split(s.Options, ":")}); delay > longestAwaited {
			return fmt.Errorf("a delay between nodes is at most %v: add clients or replies for a longer one", longestAwaited)
		}
	}
	if s := OnNodes([]Spec{s}, nodes)[0]; nodes == 1 && builtin(s.Kind) == linkKind.Name && !s.StrikesClients() {
		return fmt.Errorf("it acts on links between nodes, and the cluster has one node: use --nodes 2 or more, "+
			"or one of link:%s",
			strings.Join([]string{linkDelay, linkLoss, linkReset}, ", link:"))
	}
	return nil
}

// masks reports whether one episode stops the only node while the other acts on the links to its
// clients. They would fail either way, so the second would test nothing.
func (l *plan) masks(p, q *planned) bool {
	return l.spare() == 1 && (p.kind.Stops && harness.StrikesClients(q.fault) ||
		q.kind.Stops && harness.StrikesClients(p.fault))
}
