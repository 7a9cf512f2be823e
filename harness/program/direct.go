package program

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"

	"github.com/assay-chaos/assay/harness"
)

// Direct is a [System] whose clients run in this process and reach the nodes through [World.Dial]
// or [World.RoundTrip]. Open and Inspect receive the *World. As in package sim, such clients must
// not start goroutines, read the real clock or block on anything else.
type Direct interface {
	System
	// Serves is called instead of Ready.
	Serves(ctx context.Context, w *World, node int) error
}

// Addr returns the host:port at which clients reach a node's first port.
func (w *World) Addr(node int) string { return w.PortAddr(node, w.nodes[node].ports[0]) }

// PortAddr returns the host:port of one of a node's ports, or "" if its container does not list that port.
func (w *World) PortAddr(node, port int) string {
	if !slices.Contains(w.nodes[node].ports, port) {
		return ""
	}
	return fmt.Sprintf("%v:%d", w.NodeAddr(node), port)
}

// NodeAddr returns a node's address, for both clients and other nodes.
func (w *World) NodeAddr(node int) netip.Addr { return w.nodes[node].Addr() }

// Dial opens a TCP connection to an address such as [World.Addr] returns. The connection blocks in
// virtual time and fails once ctx is done, so use it for one operation. Errors from Dial are
// [harness.Definite].
func (w *World) Dial(ctx context.Context, addr string) (io.ReadWriteCloser, error) {
	conn, err := w.dial(ctx, addr)
	if err != nil {
		return nil, harness.Definite(fmt.Errorf("dial %s: %w", addr, err))
	}
	return conn.Conn, nil
}

// RoundTrip implements [http.RoundTripper] over [World.Dial], with plain HTTP/1.1 and one
// connection per request. Set a timeout on the request's context, never on the [http.Client].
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
