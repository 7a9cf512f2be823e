package agent

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"

	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"
)

// A tcpSocket is the beginning of the kernel's struct inet_diag_msg.
type tcpSocket struct {
	family byte
	id     [48]byte // struct inet_diag_sockid
}

func (s tcpSocket) peer() netip.Addr {
	const offset = 20 // of idiag_dst
	if s.family == unix.AF_INET {
		return netip.AddrFrom4([4]byte(s.id[offset:]))
	}
	return netip.AddrFrom16([16]byte(s.id[offset:])).Unmap()
}

// request returns a message with a struct inet_diag_req_v2.
func (s tcpSocket) request(kind netlink.HeaderType, flags netlink.HeaderFlags) netlink.Message {
	// A listener ends with its process, so any that remains is the engine's name server.
	const states = (1<<unix.BPF_TCP_NEW_SYN_RECV - 1) &^ (1 << unix.BPF_TCP_LISTEN)
	data := binary.NativeEndian.AppendUint32([]byte{s.family, unix.IPPROTO_TCP, 0, 0}, states)
	return netlink.Message{
		Header: netlink.Header{Type: kind, Flags: netlink.Request | flags},
		Data:   append(data, s.id[:]...),
	}
}

// abortConnections destroys this network namespace's TCP connections with some peers, and checks that none remains.
// A connection outlives its process: it goes on sending, and can keep the next server from binding its port.
func abortConnections(isPeer func(netip.Addr) bool) error {
	kernel, err := netlink.Dial(unix.NETLINK_SOCK_DIAG, nil)
	if err != nil {
		return fmt.Errorf("list connections: %w", err)
	}
	defer kernel.Close()

	sockets, listErr := listConnections(kernel, isPeer)
	for _, s := range sockets {
		_, _ = kernel.Execute(s.request(unix.SOCK_DESTROY, netlink.Acknowledge)) // It may have ended meanwhile.
	}

	sockets, err = listConnections(kernel, isPeer)
	if len(sockets) > 0 {
		return fmt.Errorf("%d connections remain (ending them needs the kernel option INET_DIAG_DESTROY)", len(sockets))
	}
	return errors.Join(listErr, err)
}

func listConnections(kernel *netlink.Conn, isPeer func(netip.Addr) bool) (sockets []tcpSocket, err error) {
	for _, family := range []byte{unix.AF_INET, unix.AF_INET6} {
		messages, err := kernel.Execute(tcpSocket{family: family}.request(unix.SOCK_DIAG_BY_FAMILY, netlink.Dump))
		if err != nil {
			return nil, fmt.Errorf("list connections: %w", err)
		}
		for _, m := range messages {
			if s := (tcpSocket{family, [48]byte(m.Data[4:])}); isPeer(s.peer()) {
				sockets = append(sockets, s)
			}
		}
	}
	return sockets, nil
}
