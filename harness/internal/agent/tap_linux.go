package agent

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// tap gets the headers of some senders' packets at every interface, with the kernel's time for
// each. No packet waits for it. Those that it has no room for are not counted.
type tap struct {
	socket  int
	senders []netip.Addr
}

// header is the prefix that identifies a packet, up to the TCP sequence number.
type header [ipHeader + 8]byte

// sighting is a packet at an interface.
type sighting struct {
	header header
	device int
	at     int64 // Unix nanoseconds
}

func (t *tap) open() (err error) {
	all := binary.NativeEndian.Uint16([]byte{0, unix.ETH_P_ALL})
	if t.socket, err = unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, int(all)); err != nil {
		return err
	}
	// With SO_TIMESTAMP a packet without a time would get that of its reading.
	const stamps = unix.SOF_TIMESTAMPING_RX_SOFTWARE | unix.SOF_TIMESTAMPING_SOFTWARE
	err = errors.Join(t.filter(),
		unix.SetsockoptInt(t.socket, unix.SOL_SOCKET, unix.SO_TIMESTAMPING_NEW, stamps),
		unix.SetsockoptInt(t.socket, unix.SOL_SOCKET, unix.SO_RCVBUF, queueBytes))
	_ = unix.SetsockoptInt(t.socket, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, queueBytes) // not in a user namespace
	return err
}

// follow adds a sender, or takes it out.
func (t *tap) follow(sender netip.Addr, on bool) error {
	t.senders = slices.DeleteFunc(t.senders, func(a netip.Addr) bool { return a == sender })
	if on {
		t.senders = append(t.senders, sender)
	}
	return t.filter()
}

func (t *tap) filter() error {
	program := []unix.SockFilter{{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: sourceAt}}
	for _, a := range t.senders {
		program = append(program,
			unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ, K: binary.BigEndian.Uint32(a.AsSlice()), Jf: 1},
			unix.SockFilter{Code: unix.BPF_RET, K: uint32(len(header{}))})
	}
	program = append(program, unix.SockFilter{Code: unix.BPF_RET})
	return unix.SetsockoptSockFprog(t.socket, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER,
		&unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]})
}

// read hands each sighting to see, until it fails.
func (t *tap) read(see func(sighting)) error {
	const timespec = 16 // struct scm_timestamping64 has three, and ours is the first
	control := make([]byte, unix.CmsgSpace(3*timespec))
	for {
		var s sighting
		_, n, _, from, err := unix.Recvmsg(t.socket, s.header[:], control, 0)
		if err != nil && !errors.Is(err, unix.EINTR) {
			return fmt.Errorf("read the packet socket: %w", err)
		}
		if link, ok := from.(*unix.SockaddrLinklayer); ok && n == len(control) {
			stamp := control[unix.CmsgLen(0):]
			s.device, s.at = link.Ifindex, int64(binary.NativeEndian.Uint64(stamp)*1e9+binary.NativeEndian.Uint64(stamp[8:]))
			see(s)
		}
	}
}
