// Package clientnet provides the connections and the clock of the built-in drivers, so that the same driver code
// serves real and simulated worlds.
//
// In a simulated world a driver runs as a task of the event loop. It must therefore block only in the methods of
// [Network] and [Conn]. It must not start goroutines, read the real clock, or send in the order of a map.
package clientnet

import (
	"context"
	"net"
	"net/http"
	"time"
)

// Network connects clients to nodes. The zero value is the real network, with the real clock.
type Network struct{ simulator Simulator }

// A Simulator implements the methods of [Network] in virtual time.
type Simulator interface {
	Dial(ctx context.Context, addr string) (SimulatedConn, error)
	Until(deadline time.Time) time.Duration
	Timeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc)
	Sleep(ctx context.Context, d time.Duration) error
}

// Conn is a TCP connection that serves one request at a time. Contexts take the place of its deadlines.
type Conn interface {
	net.Conn
	// Bind makes reads and writes fail once ctx is done, until release is called. After such a failure the
	// connection is unusable.
	Bind(ctx context.Context) (release func())
}

// SimulatedConn is a connection of a [Simulator].
type SimulatedConn interface {
	Conn
	// Readable reports whether Read would return at once.
	Readable() bool
}

// Stale reports whether the server has closed an idle connection, or has sent something unsolicited. It returns false
// if only a request could show that.
func Stale(idle Conn) bool {
	c, ok := idle.(interface{ Readable() bool })
	return ok && c.Readable()
}

// Simulated returns the network of a simulator.
func Simulated(s Simulator) Network { return Network{s} }

// Dial connects to a host:port. ctx bounds only the connection attempt.
func (n Network) Dial(ctx context.Context, addr string) (Conn, error) {
	if n.simulator != nil {
		return n.simulator.Dial(ctx, addr)
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return realConn{conn}, nil
}

// Accepts returns nil if a host:port accepts a connection.
func (n Network) Accepts(ctx context.Context, addr string) error {
	conn, err := n.Dial(ctx, addr)
	if err != nil {
		return err
	}
	return conn.Close()
}

// HTTP returns the transport for one client of one address. On the real network, that is the given one.
func (n Network) HTTP(standard *http.Transport) http.RoundTripper {
	if n.simulator != nil {
		return &transport{simulator: n.simulator, keepAlive: !standard.DisableKeepAlives}
	}
	return standard
}

// Until returns the time that remains until the deadline of a context.
func (n Network) Until(deadline time.Time) time.Duration {
	if n.simulator != nil {
		return n.simulator.Until(deadline)
	}
	return time.Until(deadline)
}

// Timeout is [context.WithTimeout] on the network's clock.
func (n Network) Timeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	if n.simulator != nil {
		return n.simulator.Timeout(ctx, d)
	}
	return context.WithTimeout(ctx, d)
}

// Sleep waits for d, or returns the error of ctx if that is done first.
func (n Network) Sleep(ctx context.Context, d time.Duration) error {
	if n.simulator != nil {
		return n.simulator.Sleep(ctx, d)
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

type realConn struct{ net.Conn }

// Bind closes the socket when ctx is done, which interrupts writes as well as reads.
func (c realConn) Bind(ctx context.Context) (release func()) {
	stop := context.AfterFunc(ctx, func() { c.Close() })
	return func() { stop() }
}
