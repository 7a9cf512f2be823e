package program

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"time"

	"github.com/assay-chaos/assay/harness/internal/clientnet"
	"github.com/assay-chaos/assay/harness/internal/virtual"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
)

// ClientNetwork returns the network on which assay's own drivers reach the nodes from this process. The clients of a
// [Direct] system use [World.Dial] instead.
func (w *World) ClientNetwork() clientnet.Network { return clientnet.Simulated(clientNetwork{w}) }

// clientNetwork implements [clientnet.Simulator].
type clientNetwork struct{ *World }

func (n clientNetwork) Until(deadline time.Time) time.Duration {
	return deadline.Sub(virtual.Epoch) - time.Duration(n.loop.Now())
}

func (n clientNetwork) Dial(ctx context.Context, addr string) (clientnet.SimulatedConn, error) {
	conn, err := n.dial(ctx, addr)
	if err != nil {
		return nil, conn.failed("dial", err)
	}
	conn.ctx = context.Background()
	return conn, nil
}

// clientConn is a connection from the clients' machine that blocks the calling task in virtual time.
type clientConn struct {
	*machine.Conn
	w       *World
	remote  netip.AddrPort
	ctx     context.Context
	waiting *virtual.Task
}

// dial returns a connection that is bound to ctx. After an error it has only its remote address.
func (w *World) dial(ctx context.Context, addr string) (c *clientConn, err error) {
	c = &clientConn{w: w, ctx: ctx}
	c.remote, err = netip.ParseAddrPort(addr)
	if err != nil {
		return c, err
	}
	if task := w.loop.Current(); task != nil {
		w.tracer.turn(task.Worker())
	}
	c.Conn, err = w.clients.Dial(c.remote, c.wait, c.wake)
	return c, err
}

func (c *clientConn) wait(until func() bool) error {
	return c.w.loop.Task(c.ctx, func(ctx context.Context, t *virtual.Task) error {
		entered, err := t.Enter(ctx)
		if err != nil {
			return err
		}
		defer t.Leave(entered)
		c.waiting = t
		for !until() && entered.Err() == nil {
			t.Park("a connection")
		}
		c.waiting = nil
		c.w.tracer.turn(t.Worker())
		return entered.Err()
	})
}

func (c *clientConn) wake() {
	if c.waiting != nil {
		c.w.loop.Wake(c.waiting)
	}
}

func (c *clientConn) Bind(ctx context.Context) (release func()) {
	c.ctx = ctx
	return func() { c.ctx = context.Background() }
}

func (c *clientConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	return n, c.failed("read", err)
}

func (c *clientConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	return n, c.failed("write", err)
}

// failed words the error of a call as package net does.
func (c *clientConn) failed(call string, err error) error {
	if err == nil || err == io.EOF {
		return err
	}
	return &net.OpError{Op: call, Net: "tcp", Addr: c.RemoteAddr(), Err: machine.Spelled(err)}
}

func (c *clientConn) LocalAddr() net.Addr  { return net.TCPAddrFromAddrPort(c.Local()) }
func (c *clientConn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.remote) }

func (c *clientConn) SetReadDeadline(t time.Time) error  { return c.SetDeadline(t) }
func (c *clientConn) SetWriteDeadline(t time.Time) error { return c.SetDeadline(t) }

// SetDeadline accepts only the zero time, because any other would come from the real clock.
func (c *clientConn) SetDeadline(t time.Time) error {
	if !t.IsZero() {
		return errors.New("a simulated connection has no deadlines: bind it to a context")
	}
	return nil
}
