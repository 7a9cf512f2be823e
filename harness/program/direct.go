package program

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

// Direct is a [System] whose clients are no program: they run in this process, and reach the nodes
// by [World.Dial] or [World.RoundTrip]. Open and Inspect are given the *World. As in package sim,
// such clients must not start goroutines, read the real clock or wait for anything else.
type Direct interface {
	System
	// Serves is asked in place of Ready.
	Serves(ctx context.Context, w *World, node int) error
}

// Addr is where clients reach a node: its address and its first port.
func (w *World) Addr(node int) string {
	return fmt.Sprintf("%v:%d", w.nodes[node].Addr(), w.container(node).Ports[0])
}

// Dial connects by TCP to an address such as [World.Addr] returns. The connection blocks on virtual
// time, and fails once ctx is done: it is for one operation. An error of Dial is [harness.Definite].
func (w *World) Dial(ctx context.Context, addr string) (io.ReadWriteCloser, error) {
	to, err := netip.ParseAddrPort(addr)
	if err != nil {
		return nil, harness.Definite(fmt.Errorf("dial %s: %w", addr, err))
	}
	var waiting *virtual.Task
	wait := func(until func() bool) error {
		return w.loop.Task(ctx, func(ctx context.Context, t *virtual.Task) error {
			c, err := t.Enter(ctx)
			if err != nil {
				return err
			}
			defer t.Leave(c)
			for waiting = t; !until() && c.Err() == nil; {
				t.Park("a connection")
			}
			waiting = nil
			w.tracer.turn(t.Worker())
			return c.Err()
		})
	}
	conn, err := w.clients.Dial(to, wait, func() {
		if waiting != nil {
			w.loop.Wake(waiting)
		}
	})
	if err != nil {
		return nil, harness.Definite(fmt.Errorf("dial %s: %w", addr, err))
	}
	return conn, nil
}

// RoundTrip implements [http.RoundTripper] with [World.Dial]: plain HTTP/1.1, a connection for each
// request. The time limit is that of the request's context; an [http.Client] must have none.
func (w *World) RoundTrip(r *http.Request) (*http.Response, error) {
	conn, err := w.Dial(r.Context(), r.URL.Host)
	if err != nil {
		if r.Body != nil {
			r.Body.Close()
		}
		return nil, err
	}
	var resp *http.Response
	if err = r.Write(conn); err == nil {
		resp, err = http.ReadResponse(bufio.NewReader(conn), r)
	}
	if err != nil {
		conn.Close()
		return nil, err
	}
	resp.Body = struct {
		io.Reader
		io.Closer
	}{resp.Body, conn}
	return resp, nil
}
