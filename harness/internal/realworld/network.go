//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
)

// network cuts, impairs, delays, probes and counts the links between the nodes.
type network struct {
	*cluster
	agents *agents

	filters  []*channel // by node; nil if the host's agent cuts the links
	cutErr   error      // why links cannot be cut
	countErr error      // why packets cannot be counted
	cuts     cuts
	links    linkAgents
	wideArea wideArea
	silent   []bool // by node, under its lock: its packets are dropped after a power loss
}

// checkEnds refuses a link with an end that is neither a node nor the clients.
func (nw *network) checkEnds(l harness.Link) error {
	for _, end := range []int{l.From, l.To} {
		if err := nw.check(end); err != nil && end != harness.Clients {
			return err
		}
	}
	return nw.checkClientLink(l)
}

// clientsErr returns an error if the agents cannot recognize the clients' packets.
func (nw *network) clientsErr() error {
	if nw.bridge.Direct || !nw.traits.ForwardsInside {
		return nil
	}
	return fmt.Errorf("the engine forwards the clients' connections inside each node, where no fault reaches them; "+
		"use --world local, or an engine that runs as root: %w", errors.ErrUnsupported)
}

// checkClientLink refuses a link of the clients if no fault would affect it.
func (nw *network) checkClientLink(l harness.Link) error {
	if l.From != harness.Clients && l.To != harness.Clients {
		return nil
	}
	return nw.clientsErr()
}

// endAddr is the address by which agents know one end of a link.
func (nw *network) endAddr(end int) netip.Addr {
	if end == harness.Clients {
		return agent.ClientsAddr(nw.bridge.Subnet)
	}
	return nw.NodeAddr(end)
}

// addressPairs returns the source and destination of a link's packets, and those of its probes if they differ.
func (nw *network) addressPairs(l harness.Link) [][2]netip.Addr {
	pairs := [][2]netip.Addr{{nw.endAddr(l.From), nw.endAddr(l.To)}}
	if l.From != harness.Clients && l.To != harness.Clients && nw.nodes[l.From].prober.IsValid() {
		pairs = append(pairs, [2]netip.Addr{nw.nodes[l.From].prober, nw.nodes[l.To].prober})
	}
	return pairs
}

// silence drops the nodes' outgoing packets if links can be cut, so that their kernel cannot close
// connections. A lease of 0 ends the silence. The nodes must be locked.
func (nw *network) silence(ctx context.Context, numbers []int, lease time.Duration) error {
	if nw.cutErr != nil || len(numbers) == 0 {
		return nil
	}
	shares := map[*channel][]netip.Addr{}
	for _, number := range numbers {
		nw.silent[number] = lease > 0
		filter := nw.filterOf(number)
		shares[filter] = append(shares[filter], nw.nodes[number].addr)
	}
	var tasks []func() error
	for filter, nodes := range shares {
		tasks = append(tasks, func() error {
			return filter.call(ctx, agent.OpSilence, agent.SilenceArgs{Nodes: nodes, Lease: lease}, nil)
		})
	}
	return all(tasks...)
}

// endSilence lets a node's packets pass again after a power loss.
func (nw *network) endSilence(ctx context.Context, n *member) error {
	if !nw.silent[n.number] {
		return nil
	}
	return nw.silence(ctx, []int{n.number}, 0)
}
