package relay

import (
	"context"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
)

// A message is data on its way, or a new connection if it has none.
type message struct {
	data  []byte
	sent  time.Time
	late  time.Duration
	under *harness.Carried // the impairment with which it was sent
}

// serve forwards one connection. It resets both ends if either fails, or if the node refuses the connection.
func (r *Relay) serve(client *net.TCPConn) {
	ctx, reset := context.WithCancel(r.ctx)
	defer reset()
	defer closeWith(ctx, client)()
	defer r.track(client, reset)()
	opening, _ := r.send(&r.requests, nil)
	if !r.deliver(ctx, &r.requests, opening) {
		return
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", r.target())
	if err != nil {
		reset()
		return
	}
	server := conn.(*net.TCPConn)
	defer closeWith(ctx, server)()
	var both sync.WaitGroup
	both.Go(func() { r.forward(ctx, reset, &r.requests, client, server) })
	both.Go(func() { r.forward(ctx, reset, &r.replies, server, client) })
	both.Wait()
}

// track lists a connection as open until the returned function is called.
func (r *Relay) track(client net.Conn, reset func()) func() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.open[client] = reset
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.open, client)
	}
}

// closeWith resets a connection when ctx is done. The returned function closes it normally, unless that has happened.
func closeWith(ctx context.Context, conn *net.TCPConn) func() {
	stop := context.AfterFunc(ctx, func() {
		_ = conn.SetLinger(0)
		_ = conn.Close()
	})
	return func() {
		if ctx.Err() == nil && stop() {
			_ = conn.Close()
		}
	}
}

// forward copies one direction of a connection. It reads ahead, so that delays do not add up.
func (r *Relay) forward(ctx context.Context, reset func(), d *direction, from, to *net.TCPConn) {
	inTransit := make(chan message, 64)
	r.tasks.Go(func() {
		defer close(inTransit)
		buffer := make([]byte, 64<<10)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			if d == &r.requests && r.options.Observe != nil {
				r.options.Observe(buffer[:n])
			}
			m, resets := r.send(d, slices.Clone(buffer[:n]))
			if resets {
				_ = from.SetReadDeadline(time.Now().Add(d.resetDelay)) // It fails only if the connection has ended.
				_, _ = io.Copy(io.Discard, from)
				reset()
				return
			}
			inTransit <- m
		}
	})
	for m := range inTransit {
		if !r.deliver(ctx, d, m) {
			continue // The reader ends when the connection has been reset.
		}
		if _, err := to.Write(m.data); err != nil {
			reset()
		}
	}
	r.mu.Lock()
	r.awaitOpen(d)
	r.mu.Unlock()
	if ctx.Err() == nil { // An orderly end must not overtake a reset.
		_ = to.CloseWrite() // It fails only if the connection has ended.
	}
}

// send counts a message, and draws its fate. The first message under a reset is always affected.
func (r *Relay) send(d *direction, data []byte) (m message, resets bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := d.carried
	d.traffic.Sent++
	c.Sent++
	m = message{data: data, sent: time.Now(), under: c}
	switch {
	case c.Effect == harness.LinkDelay:
		m.late = c.Delay + rand.N(c.Jitter+1)
	case c.Effect == harness.LinkReset && data != nil && (c.Resets == 0 || rand.Float64() < c.Share):
		c.Resets++
		return m, true
	}
	return m, false
}

// deliver waits until a message is due and its link is open, and counts it. It reports false if ctx is done.
func (r *Relay) deliver(ctx context.Context, d *direction, m message) bool {
	if !ctxwait.Sleep(ctx, time.Until(m.sent.Add(m.late))) {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.awaitOpen(d)
	if ctx.Err() != nil {
		return false
	}
	d.traffic.Delivered++
	m.under.Arrived++
	m.under.Transit += time.Since(m.sent)
	if m.late > 0 {
		m.under.Late++
	}
	return true
}

// awaitOpen waits while a link is cut and the relay runs. The caller holds the lock.
func (r *Relay) awaitOpen(d *direction) {
	for r.isCut(d) && r.ctx.Err() == nil {
		r.restored.Wait()
	}
}
