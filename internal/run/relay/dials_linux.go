package relay

import (
	"net"
	"unsafe"

	"golang.org/x/sys/unix"
)

// synFilter drops the segments that open a connection. It does not affect a connection that inherits it.
var synFilter = []unix.SockFilter{
	{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: 13},         // the flags of the TCP header
	{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: 2, Jf: 1}, // SYN
	{Code: unix.BPF_RET | unix.BPF_K, K: 0},
	{Code: unix.BPF_RET | unix.BPF_K, K: ^uint32(0)},
}

// dropDials sets whether a listener ignores new connections. It has no effect unless the kernel can both filter and
// count them, because the count verifies a partition.
func dropDials(l *net.TCPListener, drop bool) {
	_, counted := droppedDials(l)
	control(l, func(fd uintptr) {
		if drop && counted {
			_ = attachFilter(fd) // Without it, a dial succeeds and its data waits.
		} else {
			_ = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_DETACH_FILTER, 0) // There may be none.
		}
	})
}

// attachFilter attaches synFilter to a socket. Some kernels permit that only to privileged processes.
func attachFilter(fd uintptr) error {
	program := unix.SockFprog{Len: uint16(len(synFilter)), Filter: &synFilter[0]}
	return unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &program)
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

// control calls f unless the listener is nil or closed.
func control(l *net.TCPListener, f func(fd uintptr)) {
	if raw, err := l.SyscallConn(); err == nil {
		_ = raw.Control(f)
	}
}
