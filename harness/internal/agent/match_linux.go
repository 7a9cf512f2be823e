package agent

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// rule is a rule of nftables, or a part of one.
type rule = []expr.Any

// Where the addresses are in the header of IPv4.
const sourceAt, destinationAt = 12, 16

var (
	isIPv4 = metaIs(expr.MetaKeyPROTOCOL, 0x08, 0x00)
	isTCP  = metaIs(expr.MetaKeyL4PROTO, unix.IPPROTO_TCP)
	skip   = rule{&expr.Verdict{Kind: expr.VerdictReturn}}
	// Probes are known by the first bytes of their payload, 8 after the UDP header.
	skipProbes = slices.Concat(isIPv4, metaIs(expr.MetaKeyL4PROTO, unix.IPPROTO_UDP), rule{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: 8, Len: uint32(len(probeMagic))},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte(probeMagic)},
	}, skip)
)

func metaIs(key expr.MetaKey, value ...byte) rule { return compareMeta(key, expr.CmpOpEq, value) }

func compareMeta(key expr.MetaKey, op expr.CmpOp, value []byte) rule {
	return rule{&expr.Meta{Key: key, Register: 1}, &expr.Cmp{Op: op, Register: 1, Data: value}}
}

// loadHeader puts bytes of the IP header into register 1.
func loadHeader(at, bytes int) rule {
	return rule{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: uint32(at), Len: uint32(bytes)},
	}
}

// inSet matches if register 1 begins with a key of the set.
func inSet(s *nftables.Set) rule {
	return rule{&expr.Lookup{SourceRegister: 1, SetName: s.Name, SetID: s.ID}}
}

func parseNetwork(text string) (netip.Prefix, error) {
	network, err := netip.ParsePrefix(text)
	if err != nil || !network.Addr().Is4() {
		return netip.Prefix{}, fmt.Errorf("network %q in %s: want an IPv4 network", text, EnvNetwork)
	}
	return network, nil
}

// onLinks returns the rules that do something to all packets of a network's links. The action
// finds the link in register 1: source, then destination, either of which may be [ClientsAddr].
func onLinks(network netip.Prefix, action rule) []rule {
	compare := func(at int, op expr.CmpOp) rule {
		mask := net.CIDRMask(network.Bits(), 32)
		return append(loadHeader(at, 4),
			&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 4, Mask: mask, Xor: make([]byte, 4)},
			&expr.Cmp{Op: op, Register: 1, Data: network.Masked().Addr().AsSlice()})
	}
	ends := func(source, destination expr.CmpOp) rule {
		return slices.Concat(compare(sourceAt, source), compare(destinationAt, destination), loadHeader(sourceAt, 8))
	}
	clients := func(word uint32) rule { // register 1 is made of the first four words
		return rule{&expr.Immediate{Register: unix.NFT_REG32_00 + word, Data: ClientsAddr(network).AsSlice()}}
	}
	const inside, outside = expr.CmpOpEq, expr.CmpOpNeq
	rules := []rule{
		slices.Concat(isIPv4, ends(inside, inside), action),
		slices.Concat(isIPv4, isTCP, ends(outside, inside), clients(0), action),
		slices.Concat(isIPv4, isTCP, ends(inside, outside), clients(1), action),
	}
	if adoptedNodes() == nil {
		return rules
	}
	otherContainer := func(at int) rule {
		r := loadHeader(at, 4)
		for _, addr := range append([]netip.Addr{ClientsAddr(network)}, adoptedNodes()...) {
			r = append(r, &expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: addr.AsSlice()})
		}
		return r
	}
	return append(rules,
		slices.Concat(isIPv4, isTCP, otherContainer(sourceAt), ends(inside, inside), clients(0), action),
		slices.Concat(isIPv4, isTCP, otherContainer(destinationAt), ends(inside, inside), clients(1), action))
}

// adoptedNodes returns the addresses of [EnvNodes], or nil.
var adoptedNodes = sync.OnceValue(func() (nodes []netip.Addr) {
	for _, text := range strings.Fields(os.Getenv(EnvNodes)) {
		if addr, err := netip.ParseAddr(text); err == nil {
			nodes = append(nodes, addr)
		}
	}
	return nodes
})

// endIsClients matches, in an action of [onLinks], if the clients are the source (0) or the destination (1).
func endIsClients(network netip.Prefix, end uint32) rule {
	return rule{&expr.Cmp{Op: expr.CmpOpEq, Register: unix.NFT_REG32_00 + end, Data: ClientsAddr(network).AsSlice()}}
}

// carriesNothing matches a TCP segment that neither opens a connection nor ends a message, such as a late
// acknowledgement. It overwrites register 1.
var carriesNothing = slices.Concat(isTCP, rule{
	&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: 13, Len: 1},
	&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 1, Mask: []byte{flagSYN | flagPSH}, Xor: []byte{0}},
	&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{0}},
})

const flagSYN, flagPSH = 0x02, 0x08

// addChains adds a chain with the same rules at each of the hooks.
func addChains(conn *nftables.Conn, table *nftables.Table, name string, priority nftables.ChainPriority, rules []rule, hooks ...*nftables.ChainHook) {
	for _, hook := range hooks {
		chain := conn.AddChain(&nftables.Chain{
			Name: fmt.Sprint(name, *hook), Table: table, Type: nftables.ChainTypeFilter, Hooknum: hook, Priority: &priority,
		})
		for _, r := range rules {
			conn.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: r})
		}
	}
}
