// Command surface names what only Linux has.
package main

import (
	"net"
	"os/exec"
	"syscall"

	"golang.org/x/sys/unix"
)

func main() {
	var address syscall.RawSockaddrUnix
	var usage syscall.Rusage
	var _ uint32 = unix.EPOLLET
	var limit unix.Rlimit
	_ = exec.Cmd{SysProcAttr: &syscall.SysProcAttr{Setpgid: true}}
	_, err := unix.IoctlGetTermios(0, unix.TCGETS)
	switch err {
	case unix.ENODATA, unix.EREMOTEIO, unix.ENOTSOCK, unix.EPROTO, unix.ETXTBSY: // all differ
	}
	_, _ = net.Listen("unix", "socket")
	println(len(address.Path), usage.Maxrss, unix.Getrlimit(unix.RLIMIT_NOFILE, &limit), unix.Unlink("socket"))
}
