//go:build !unix

package clientnet

// Readable cannot peek at a socket on this platform, so a request finds out that the connection was closed.
func (realConn) Readable() bool { return false }
