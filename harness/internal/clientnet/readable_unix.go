//go:build unix

package clientnet

import (
	"errors"
	"syscall"
)

// Readable peeks at the socket, which the runtime has made non-blocking.
func (c realConn) Readable() bool {
	socket, ok := c.Conn.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return true
	}

	var peekErr error
	err = raw.Read(func(fd uintptr) bool {
		_, _, peekErr = syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK)
		return true
	})
	wouldBlock := errors.Is(peekErr, syscall.EAGAIN) || errors.Is(peekErr, syscall.EINTR)
	return err != nil || !wouldBlock
}
