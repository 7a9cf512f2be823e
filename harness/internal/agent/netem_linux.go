package agent

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/vishvananda/netlink"

	"github.com/assay-chaos/assay/harness"
)

// netem has the kernel delay the packets of some senders, so that the delay does not depend on
// when the agent gets a processor. Each sender has a device of type ifb with the queueing
// discipline netem, which hands packets back to the interface that they came in on:
//
//	table netdev assay { flags owner
//	    map delayed { type ipv4_addr : iface_index; flags timeout }
//	    chain ingress {
//	        type filter hook ingress device eth0
//	        (a probe) return
//	        ip saddr @delayed  meta mark set MARK  fwd to ip saddr map @delayed
//	    }
//	}
//
// A queueing discipline has no lease, but the way to it has: a timeout, in a table that goes
// with the agent. The proof does not take netem's word: a [tap] times the packets.
type netem struct {
	rules   *nftables.Conn
	delayed *nftables.Set
	in      netlink.Link // the node's interface
	devices map[netip.Addr]*netlink.Ifb
	tap     tap
}

// delayedMark is on packets that have been through netem, until [skipDelayed] takes it off.
var delayedMark = binary.NativeEndian.AppendUint32(nil, 0xa55a0000)

// skipDelayed keeps them from being counted as packets that have escaped their fault.
var skipDelayed = slices.Concat(metaIs(expr.MetaKeyMARK, delayedMark...), setMark(make([]byte, 4)), skip)

func setMark(mark []byte) rule {
	return rule{
		&expr.Immediate{Register: 2, Data: mark}, &expr.Meta{Key: expr.MetaKeyMARK, SourceRegister: true, Register: 2},
	}
}

// suitsNetem reports whether netem behaves exactly like package impair. It cannot target the first packet,
// and bounds its buffer by packets instead of time, so only delays that fit its 32 bits qualify.
func suitsNetem(i harness.Impairment) bool {
	return i.Effect == harness.LinkDelay && i.Share == 1 && i.Delay <= time.Minute && i.Jitter <= 4*time.Second
}

// openNetem sets everything up, with no sender delayed, or says what the kernel lacks.
func openNetem(network netip.Prefix) (*netem, error) {
	routes, err := netlink.RouteGet(ClientsAddr(network).AsSlice())
	if err != nil || len(routes) == 0 {
		return nil, errors.Join(fmt.Errorf("no route to %s", network), err)
	}
	n := &netem{devices: map[netip.Addr]*netlink.Ifb{}}
	if n.in, err = netlink.LinkByIndex(routes[0].LinkIndex); err != nil {
		return nil, err
	}
	trial, err := addDevice("assay-trial")
	if err != nil {
		return nil, err
	}
	if err := errors.Join(setDelay(trial, harness.Impairment{}), netlink.LinkDel(trial)); err != nil {
		return nil, err
	}
	if err := n.build(); err != nil {
		return nil, fmt.Errorf("redirect packets to netem: %w", err)
	}
	if err := n.tap.open(); err != nil {
		return nil, fmt.Errorf("open a packet socket: %w", err)
	}
	return n, nil
}

func (n *netem) build() error {
	rules, socket, err := openRules()
	if err != nil {
		return err
	}
	table := &nftables.Table{Family: nftables.TableFamilyNetdev, Name: "assay"}
	if err := createOwnedTable(socket, table); err != nil {
		return err
	}
	n.rules = rules
	n.delayed = &nftables.Set{
		Table: table, Name: "delayed", KeyType: nftables.TypeIPAddr, IsMap: true,
		DataType: nftables.TypeIFIndex, HasTimeout: true,
	}
	chain := rules.AddChain(&nftables.Chain{
		Name: "ingress", Table: table, Type: nftables.ChainTypeFilter, Device: n.in.Attrs().Name,
		Hooknum: nftables.ChainHookIngress, Priority: nftables.ChainPriorityFilter,
	})
	rules.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: skipProbes})
	if err := errors.Join(rules.AddSet(n.delayed, nil), rules.Flush()); err != nil {
		return err
	}
	device := rule{&expr.Lookup{SourceRegister: 1, DestRegister: 1, IsDestRegSet: true, SetName: n.delayed.Name}}
	return appendForward(socket, chain, slices.Concat(isIPv4, loadHeader(sourceAt, 4), device, setMark(delayedMark)))
}

// addDevice makes a device without an address, which a node will not take for its own.
func addDevice(name string) (*netlink.Ifb, error) {
	device := &netlink.Ifb{LinkAttrs: netlink.NewLinkAttrs()}
	device.Name = name
	if err := netlink.LinkAdd(device); err != nil {
		return nil, fmt.Errorf("add a device of type ifb: %w", err)
	}
	const none = 1                                  // IN6_ADDR_GEN_MODE_NONE
	_ = netlink.LinkSetIP6AddrGenMode(device, none) // fails in a kernel without IPv6
	return device, netlink.LinkSetUp(device)
}

// setDelay does not affect the packets that the device already holds.
func setDelay(device *netlink.Ifb, i harness.Impairment) error {
	// The jitter of netem goes both ways. Rounding must make no packet early.
	jitter := uint32(i.Jitter.Microseconds() / 2)
	err := netlink.QdiscReplace(netlink.NewNetem(
		netlink.QdiscAttrs{LinkIndex: device.Index, Parent: netlink.HANDLE_ROOT, Handle: netlink.MakeHandle(1, 0)},
		netlink.NetemQdiscAttrs{Latency: uint32(i.Delay.Microseconds()) + 2 + jitter, Jitter: jitter,
			Limit: queueLength}))
	if err != nil {
		return fmt.Errorf("set up netem: %w", err)
	}
	return nil
}

// delay delays a sender's packets until the lease expires.
func (n *netem) delay(from netip.Addr, i harness.Impairment, lease time.Duration) error {
	if n.devices[from] == nil {
		device, err := addDevice(fmt.Sprintf("assay%x", from.AsSlice()))
		if err != nil {
			return err
		}
		n.devices[from] = device
	}
	if err := setDelay(n.devices[from], i); err != nil {
		return err
	}
	return n.divert(from, lease)
}

// divert leads a sender's packets to its device for a time; 0 ends that.
func (n *netem) divert(from netip.Addr, d time.Duration) error {
	index := binary.NativeEndian.AppendUint32(nil, uint32(n.devices[from].Index))
	return errors.Join(n.tap.follow(from, d > 0), leaseSender(n.rules, n.delayed, from, index, d))
}
