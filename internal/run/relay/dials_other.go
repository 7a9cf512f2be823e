//go:build !linux

package relay

import "net"

// Only Linux has socket filters. Elsewhere a dial succeeds under a partition, and its data waits.
func dropDials(*net.TCPListener, bool) {}

func droppedDials(*net.TCPListener) (count uint32, ok bool) { return 0, false }
