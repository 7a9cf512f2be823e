package clientnet

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/httponce"
)

// server answers each request with its next reply, and refuses connections when it has none left.
// After a reply, or in place of an empty one, the client reads EOF.
type server struct {
	Simulator
	replies, requests []string
	dials, open       int
	writeErr          error
	closesIdle        bool
}

func (s *server) Dial(context.Context, string) (SimulatedConn, error) {
	if len(s.replies) == 0 {
		return nil, errors.New("refused")
	}
	s.dials++
	s.open++
	return &scriptedConn{server: s}, nil
}

type scriptedConn struct {
	Conn
	*server
	reply strings.Reader
}

func (c *scriptedConn) Bind(context.Context) func() { return func() {} }
func (c *scriptedConn) Readable() bool              { return c.closesIdle || c.reply.Len() > 0 }
func (c *scriptedConn) Read(b []byte) (int, error)  { return c.reply.Read(b) }

func (c *scriptedConn) Write(b []byte) (int, error) {
	c.requests = append(c.requests, string(b))
	c.reply.Reset(c.replies[0])
	c.replies = c.replies[1:]
	return len(b), c.writeErr
}

func (c *scriptedConn) Close() error {
	c.open--
	return nil
}

// outcomes sends requests as the HTTP driver does, and returns for each its body, "unknown" or "not sent".
// The method CHANGE is a GET that changes the store.
func (s *server) outcomes(t *testing.T, methods ...string) (all []string) {
	client := http.Client{Transport: Simulated(s).HTTP(new(http.Transport))}
	for _, method := range methods {
		r, err := http.NewRequest(strings.Replace(method, "CHANGE", "GET", 1), "http://node/k", strings.NewReader(""))
		require.NoError(t, err)
		if method != "GET" {
			httponce.NoRepeat(r)
		}
		var text []byte
		response, sent, err := httponce.Do(client.Transport, r)
		if err == nil {
			text, err = io.ReadAll(response.Body)
			require.NoError(t, response.Body.Close())
		}
		switch {
		case !sent:
			all = append(all, "not sent")
		case err != nil:
			all = append(all, "unknown")
		default:
			all = append(all, string(text))
		}
	}
	client.CloseIdleConnections()
	require.Zero(t, s.open, "open connections")
	return all
}

const (
	plain   = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
	chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\no\r\n1\r\nk\r\n0\r\n\r\n"
	unsized = "HTTP/1.0 200 OK\r\n\r\nok"
	hint    = "HTTP/1.1 103 Early Hints\r\n\r\n"
	lost    = ""
)

func TestTransport(t *testing.T) {
	replies := func(all ...string) server { return server{replies: all} }
	for name, c := range map[string]struct {
		server          server
		methods, want   string
		dials, requests int
	}{
		"keeps its connection":        {replies(plain, chunked, hint+plain), "PUT,GET,GET", "ok,ok,ok", 1, 3},
		"body ends with EOF":          {replies(unsized, plain), "GET,PUT", "ok,ok", 2, 2},
		"repeats a read once":         {replies(plain, lost, lost, plain), "GET,GET", "ok,unknown", 2, 3},
		"never repeats a write":       {replies(plain, lost, plain), "GET,PUT", "ok,unknown", 1, 2},
		"never repeats a marked GET":  {replies(plain, lost, plain), "GET,CHANGE", "ok,unknown", 1, 2},
		"refused":                     {replies(), "PUT", "not sent", 0, 0},
		"truncated body":              {replies(plain[:len(plain)-1], plain), "PUT,PUT", "unknown,ok", 2, 2},
		"extra response is no answer": {replies(plain+plain, lost), "PUT,PUT", "ok,unknown", 2, 2},
		"closed while idle":           {server{replies: []string{plain}, closesIdle: true}, "PUT,PUT", "ok,not sent", 1, 1},
		"early response":              {server{replies: []string{plain}, writeErr: io.ErrClosedPipe}, "PUT", "ok", 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, strings.Split(c.want, ","), c.server.outcomes(t, strings.Split(c.methods, ",")...))
			require.Equal(t, c.dials, c.server.dials)
			require.Len(t, c.server.requests, c.requests)
		})
	}
}

func FuzzResponse(f *testing.F) {
	for _, reply := range []string{plain, chunked, unsized, hint + plain} {
		f.Add(reply)
	}
	f.Fuzz(func(t *testing.T, reply string) {
		s := server{replies: []string{reply, plain}}
		require.Equal(t, "ok", s.outcomes(t, "PUT", "PUT")[1], "a reply must not affect the next request")
		require.Len(t, s.requests, 2)
	})
}
