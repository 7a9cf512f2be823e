package net

import (
	"context"
	"os"
	_ "unsafe" // for go:linkname
)

//go:linkname bindSocketName syscall.bindSocketName
func bindSocketName(path string) error

// localSocket returns a socket within the process. A machine runs no other one.
func localSocket(ctx context.Context, net string, family, sotype, proto int, laddr, raddr sockaddr) (*netFD, error) {
	if a, ok := laddr.(*UnixAddr); ok && a != nil && a.Name != "" && a.Name[0] != '@' && a.Name[0] != 0 {
		if err := bindSocketName(a.Name); err != nil {
			return nil, os.NewSyscallError("bind", err)
		}
	}
	return stdSocket(ctx, net, family, sotype, proto, false, laddr, raddr, nil)
}
