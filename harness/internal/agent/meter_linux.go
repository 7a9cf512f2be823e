package agent

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// meter counts the packets that the nodes of one network send each other, by link:
//
//	table bridge NAME {
//	    set sent      { type ipv4_addr . ipv4_addr; flags dynamic }
//	    set delivered { type ipv4_addr . ipv4_addr; flags dynamic }
//	    chain sent {
//	        type filter hook prerouting priority -300
//	        (a probe) return
//	        ip saddr NET ip daddr NET  update @sent { ip saddr . ip daddr counter }
//	    }
//	    chain delivered { … hook postrouting priority 300 … @delivered … }
//	}
//
// A packet is counted as it comes from its sender's interface, and again as it goes
// out to its receiver's. The cut lies between the two and is no part of either, so a
// cut that lets some packets pass is seen here, whatever became of the probes. The
// clients' packets begin at the hook output and end at input, which have the same chains.
type meter struct {
	sent, delivered *nftables.Set
}

// maxLinks bounds what the kernel keeps: the links among 200 nodes, and those to the
// bridge itself.
const maxLinks = 1 << 16

// start adds the counters to the table.
func (m *meter) start(conn *nftables.Conn, table *nftables.Table, network string, l layout) error {
	prefix, err := parseNetwork(network)
	if err != nil {
		return err
	}
	// Only requests and replies show that clients use a link.
	leftovers := slices.Concat(
		onLinks(prefix, slices.Concat(endIsClients(prefix, 0), carriesNothing, skip)),
		onLinks(prefix, slices.Concat(endIsClients(prefix, 1), carriesNothing, skip)))
	m.sent, err = count(conn, table, prefix, "sent", l.sent.priority, leftovers, l.sent.hooks...)
	if err != nil {
		return err
	}
	m.delivered, err = count(conn, table, prefix, "delivered", l.delivered.priority, leftovers, l.delivered.hooks...)
	if err != nil {
		return err
	}
	if err := conn.Flush(); err != nil {
		return fmt.Errorf("count packets: %w (this needs nftables with dynamic sets)", err)
	}
	return nil
}

// count makes a set, and chains that count into it. What one of the rules in except takes is not counted.
func count(conn *nftables.Conn, table *nftables.Table, network netip.Prefix, name string, priority nftables.ChainPriority, except []rule, hooks ...*nftables.ChainHook) (*nftables.Set, error) {
	pair, err := nftables.ConcatSetType(nftables.TypeIPAddr, nftables.TypeIPAddr)
	if err != nil {
		return nil, err
	}
	set := &nftables.Set{Table: table, Name: name, KeyType: pair, Concatenation: true, Dynamic: true, Size: maxLinks}
	if err := conn.AddSet(set, nil); err != nil {
		return nil, err
	}
	update := rule{
		&expr.Dynset{SrcRegKey: 1, SetName: set.Name, SetID: set.ID, Operation: uint32(unix.NFT_DYNSET_OP_UPDATE), Exprs: rule{&expr.Counter{}}},
	}
	addChains(conn, table, name, priority, slices.Concat([]rule{skipProbes}, except, onLinks(network, update)),
		hooks...)
	return set, nil
}

// read returns the counts of the given links, in their order.
func (m *meter) read(conn *nftables.Conn, links []TrafficLink) ([]Traffic, error) {
	place := make(map[[8]byte][]int, len(links))
	for i, l := range links {
		key, err := addressPair(l.From, l.To)
		if err != nil {
			return nil, fmt.Errorf("traffic: %w", err)
		}
		place[[8]byte(key)] = append(place[[8]byte(key)], i)
	}
	out := make([]Traffic, len(links))
	// What was delivered is read first: a packet counted there was sent before.
	for _, side := range []struct {
		set  *nftables.Set
		into func(*Traffic) *uint64
	}{
		{m.delivered, func(t *Traffic) *uint64 { return &t.Delivered }},
		{m.sent, func(t *Traffic) *uint64 { return &t.Sent }},
	} {
		elements, err := conn.GetSetElements(side.set)
		if err != nil {
			return nil, fmt.Errorf("read the counters of %s packets: %w", side.set.Name, err)
		}
		for _, e := range elements {
			if len(e.Key) != 8 || e.Counter == nil {
				return nil, fmt.Errorf("the kernel returned no counters of %s packets", side.set.Name)
			}
			for _, i := range place[[8]byte(e.Key)] {
				*side.into(&out[i]) = e.Counter.Packets
			}
		}
	}
	return out, nil
}
