package supervisor

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"sync"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness"
)

// bridge joins the containers that have an address, in the supervisor's network namespace.
type bridge struct{ index, bits int }

func (b *bridge) create(gateway netip.Prefix) error {
	link := &netlink.Bridge{LinkAttrs: linkAttrs("br0")}
	// By default a bridge uses the lowest address of its ports, which changes as ports are added.
	link.HardwareAddr = append(net.HardwareAddr{2, 0}, gateway.Addr().AsSlice()...)
	if err := netlink.LinkAdd(link); err != nil {
		return fmt.Errorf("create a bridge (kernel option BRIDGE): %w", err)
	}
	b.index, b.bits = link.Index, gateway.Bits()
	// Clients' connections begin here, and back off as the nodes' do. Older kernels lack the setting.
	_ = os.WriteFile(RTOMax, fmt.Append(nil, harness.TCPBackoff.Milliseconds()), 0)
	return configure(link.Name, gateway)
}

func linkAttrs(name string) netlink.LinkAttrs {
	a := netlink.NewLinkAttrs()
	a.Name, a.Flags = name, net.FlagUp
	return a
}

// configure brings up the loopback interface of the calling thread's namespace and, if the
// address is valid, another one.
func configure(name string, addr netip.Prefix) error {
	if err := netlink.LinkSetUp(&netlink.Device{LinkAttrs: linkAttrs("lo")}); err != nil || !addr.IsValid() {
		return err
	}
	link := &netlink.Device{LinkAttrs: linkAttrs(name)}
	ip := &net.IPNet{IP: addr.Addr().AsSlice(), Mask: net.CIDRMask(addr.Bits(), 32)}
	return errors.Join(netlink.AddrAdd(link, &netlink.Addr{IPNet: ip}), netlink.LinkSetUp(link))
}

// network is a network namespace.
type network struct {
	ns   *os.File // nil: the supervisor's
	addr netip.Addr
	diag nl.SocketHandle // asks for its sockets, if it has an address

	mu    sync.Mutex
	ports []*port
}

// newNetwork makes a namespace, on the bridge if the address is valid.
func (b *bridge) newNetwork(addr netip.Addr) (*network, error) {
	n := &network{addr: addr}
	err := onOwnThread(func() (err error) {
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return os.NewSyscallError("unshare", err)
		}
		// As an engine does. A kernel may lack either.
		_ = os.WriteFile("/proc/sys/net/ipv6/conf/default/disable_ipv6", []byte("1"), 0) // it would pass every cut
		_ = os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0)
		n.ns, err = os.Open("/proc/thread-self/ns/net")
		if err == nil && addr.IsValid() {
			n.diag.Socket, err = nl.Subscribe(unix.NETLINK_INET_DIAG)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	const inside = "eth0"
	if addr.IsValid() {
		veth := netlink.NewVeth(linkAttrs(fmt.Sprintf("veth%x", addr.AsSlice())))
		veth.MasterIndex, veth.PeerName, veth.PeerNamespace = b.index, inside, netlink.NsFd(n.ns.Fd())
		if err := netlink.LinkAdd(veth); err != nil {
			return nil, fmt.Errorf("create a veth pair (kernel option VETH): %w", err)
		}
	}
	return n, n.within(func() error { return configure(inside, netip.PrefixFrom(addr, b.bits)) })
}

// join moves the calling thread into the namespace.
func (n *network) join() error {
	if n.ns == nil {
		return nil
	}
	return os.NewSyscallError("setns", unix.Setns(int(n.ns.Fd()), unix.CLONE_NEWNET))
}

// within runs f in the namespace.
func (n *network) within(f func() error) error {
	return onOwnThread(func() error {
		if err := n.join(); err != nil {
			return err
		}
		return f()
	})
}
