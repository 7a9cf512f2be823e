package clientnet

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"net/http"
	"net/http/httptrace"
)

// transport speaks HTTP/1.1 to one simulated address. It behaves like [http.Transport], but needs no goroutines.
type transport struct {
	simulator Simulator
	keepAlive bool
	idle      *httpConn // may be nil
}

type httpConn struct {
	SimulatedConn
	in *bufio.Reader
}

// RoundTrip implements [http.RoundTripper].
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	message, err := t.encode(r)
	if err != nil {
		return nil, err
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	if conn := t.takeIdle(); conn != nil {
		err := conn.send(r, message)
		if err == nil {
			return t.receive(r, conn)
		}
		// The server may have lost the connection while it was idle.
		if !repeatable(r) || r.Context().Err() != nil {
			return nil, err
		}
	}
	socket, err := t.simulator.Dial(r.Context(), r.URL.Host)
	if err != nil {
		return nil, err
	}
	conn := &httpConn{socket, bufio.NewReader(socket)}
	if err := conn.send(r, message); err != nil {
		return nil, err
	}
	return t.receive(r, conn)
}

// repeatable reports whether a request only reads. A client marks any other GET with a body that cannot be rewound.
func repeatable(r *http.Request) bool {
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead
	rewinds := r.Body == nil || r.Body == http.NoBody || r.GetBody != nil
	return reads && rewinds
}

// encode returns a request as it is sent. It reads the body first, because [http.Request.Write] would probe a body of
// unknown length with a goroutine and a real timer.
func (t *transport) encode(r *http.Request) ([]byte, error) {
	sized := *r
	sized.Body = nil
	sized.Close = r.Close || !t.keepAlive
	if r.Body != nil {
		defer r.Body.Close()
		content, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, err
		}
		sized.ContentLength = int64(len(content))
		if len(content) > 0 {
			sized.Body = io.NopCloser(bytes.NewReader(content))
		}
	}
	var message bytes.Buffer
	err := sized.Write(&message)
	return message.Bytes(), err
}

// takeIdle returns the idle connection, or nil if the server has closed it or has sent something unsolicited.
func (t *transport) takeIdle() *httpConn {
	conn := t.idle
	t.idle = nil
	if conn != nil && (conn.Readable() || conn.in.Buffered() > 0) {
		conn.Close()
		return nil
	}
	return conn
}

// CloseIdleConnections is called by [http.Client.CloseIdleConnections].
func (t *transport) CloseIdleConnections() {
	if conn := t.takeIdle(); conn != nil {
		conn.Close()
	}
}

// send writes a request, and waits for the first byte of the response. After an error the connection is closed.
func (c *httpConn) send(r *http.Request, message []byte) error {
	if trace := httptrace.ContextClientTrace(r.Context()); trace != nil && trace.GotConn != nil {
		trace.GotConn(httptrace.GotConnInfo{Conn: c})
	}
	release := c.Bind(r.Context())
	defer release()
	_, writeErr := c.Write(message)
	// A server may reject a large request, and close the connection without reading all of it.
	if _, err := c.in.Peek(1); err != nil {
		c.Close()
		return cmp.Or(writeErr, err)
	}
	return nil
}

// receive reads the header of the final response.
func (t *transport) receive(r *http.Request, conn *httpConn) (*http.Response, error) {
	release := conn.Bind(r.Context())
	for {
		response, err := http.ReadResponse(conn.in, r)
		if err != nil {
			release()
			conn.Close()
			return nil, err
		}
		if response.StatusCode/100 == 1 {
			continue
		}
		response.Body = &body{content: response.Body, closed: func(complete bool) {
			release()
			if complete && t.keepAlive && !response.Close && t.idle == nil {
				t.idle = conn
			} else {
				conn.Close()
			}
		}}
		return response, nil
	}
}

// body is the body of a response, which holds its connection until it is closed.
type body struct {
	content  io.Reader
	complete bool
	closed   func(complete bool) // nil after Close
}

func (b *body) Read(p []byte) (int, error) {
	n, err := b.content.Read(p)
	b.complete = err == io.EOF
	return n, err
}

func (b *body) Close() error {
	if b.closed != nil {
		b.closed(b.complete)
		b.closed = nil
	}
	return nil
}
