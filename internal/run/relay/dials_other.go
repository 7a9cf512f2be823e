//go:build !linux

package relay

import "net"

// Only Linux counts the segments that a socket drops. Elsewhere a dial succeeds under a partition, and its data waits.
func dropDials(*net.TCPListener, bool) (drops bool) { return false }

func dropNothing(*net.TCPConn) {}

func droppedDials(*net.TCPListener) (count uint32, ok bool) { return 0, false }
