package main

import (
	"net"
	"sync"
)

// A rejectingListener closes new connections while all of its slots are taken.
type rejectingListener struct {
	net.Listener
	slots chan struct{}
}

func (l rejectingListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}

		select {
		case l.slots <- struct{}{}:
			return slotConn{conn, sync.OnceFunc(func() { <-l.slots })}, nil
		default:
			conn.Close()
		}
	}
}

// A slotConn frees its slot when it is closed.
type slotConn struct {
	net.Conn
	free func()
}

func (c slotConn) Close() error {
	c.free()
	return c.Conn.Close()
}
