package relay

import (
	"net"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// maxTTL is above the TTL with which clients send, so a socket that requires it drops their segments.
const maxTTL = 255

// dropDials sets whether a listener ignores new connections, and reports whether it now does. The kernel must also
// count them, because the count verifies a partition. Unlike a socket filter, a minimum TTL needs no privilege.
func dropDials(l *net.TCPListener, drop bool) (drops bool) {
	if _, counted := droppedDials(l); !drop || !counted {
		dropNothing(l)
		return false
	}
	control(l, func(fd uintptr) {
		defaultTTL, err := unix.GetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_TTL)
		if err != nil || defaultTTL == maxTTL {
			return
		}
		drops = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_MINTTL, maxTTL) == nil
	})
	return drops
}

// dropNothing undoes dropDials for a listener, or for a connection that has inherited it during the handshake.
func dropNothing(socket syscall.Conn) {
	control(socket, func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_IP, unix.IP_MINTTL, 0) // It fails only where it cannot be set.
	})
}

// droppedDials returns how many segments a listener has dropped.
func droppedDials(l *net.TCPListener) (count uint32, ok bool) {
	control(l, func(fd uintptr) {
		var info [unix.SK_MEMINFO_VARS]uint32
		size := uint32(unsafe.Sizeof(info))
		_, _, errno := unix.Syscall6(unix.SYS_GETSOCKOPT, fd, unix.SOL_SOCKET, unix.SO_MEMINFO,
			uintptr(unsafe.Pointer(&info)), uintptr(unsafe.Pointer(&size)), 0)
		count, ok = info[unix.SK_MEMINFO_DROPS], errno == 0
	})
	return count, ok
}

// control calls f unless the socket is nil or closed.
func control(socket syscall.Conn, f func(fd uintptr)) {
	if raw, err := socket.SyscallConn(); err == nil {
		_ = raw.Control(f)
	}
}
