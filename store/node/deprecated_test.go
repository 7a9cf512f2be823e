package node

//lint:file-ignore SA1019 These are the tests of the deprecated stream protocol.

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/store/httpapi"
)

const upgradeRequest = "GET /v1/stream HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: assay-stream/1\r\n"

// testStream is the client end of a stream.
type testStream struct {
	t testing.TB
	net.Conn
	in *bufio.Reader
}

// upgrade asks for a stream on conn. The status is 0 if there is no response.
func upgrade(t testing.TB, conn net.Conn, headers string) (s *testStream, status int) {
	t.Cleanup(func() { conn.Close() })
	require.NoError(t, conn.SetDeadline(time.Now().Add(patience)))
	fmt.Fprint(conn, upgradeRequest, headers, "\r\n")
	s = &testStream{t, conn, bufio.NewReader(conn)}
	resp, err := http.ReadResponse(s.in, nil)
	if err != nil {
		return s, 0
	}
	return s, resp.StatusCode
}

func dialNode(t testing.TB, n *Node) net.Conn {
	conn, err := net.Dial("tcp", n.ClientAddr().String())
	require.NoError(t, err)
	return conn
}

func openStream(t testing.TB, n *Node) *testStream {
	s, status := upgrade(t, dialNode(t, n), "")
	require.Equal(t, http.StatusSwitchingProtocols, status)
	return s
}

func frameBytes(t testing.TB, method, path string, body []byte) []byte {
	data, err := (&httpapi.Frame{ID: 7, Method: method, Path: path, Body: body}).Append(nil)
	require.NoError(t, err)
	return data
}

func (s *testStream) send(method, path string, body []byte) {
	_, err := s.Write(frameBytes(s.t, method, path, body))
	require.NoError(s.t, err)
}

func (s *testStream) receive() *httpapi.Frame {
	f, err := httpapi.ReadFrame(s.in, httpapi.MaxFrame)
	require.NoError(s.t, err)
	require.EqualValues(s.t, 7, f.ID)
	return f
}

func (s *testStream) do(method, path string, body []byte) *httpapi.Frame {
	s.send(method, path, body)
	return s.receive()
}

func (s *testStream) awaitClose() {
	_, err := io.Copy(io.Discard, s.in)
	require.False(s.t, os.IsTimeout(err), "the stream stays open")
}

func TestStreamAnswersAsHTTPDoes(t *testing.T) {
	s := openStream(t, serveAlone(t, io.Discard, nil))
	for _, size := range []int{1, maxHeaderBytes - 30, maxHeaderBytes, httpapi.MaxValue} {
		value := bytes.Repeat([]byte("abc"), size)[:size]
		require.Equal(t, http.StatusNoContent, s.do("PUT", "/v1/kv/a%2F..%2Fb?w=1", value).Status)
		require.Equal(t, value, s.do("GET", "/v1/kv/a%2F..%2Fb", nil).Body)
	}
	require.Equal(t, http.StatusRequestEntityTooLarge, s.do("PUT", "/v1/kv/a", make([]byte, httpapi.MaxValue+1)).Status)
	require.Equal(t, http.StatusNotFound, s.do("GET", "/v1/kv/a", nil).Status)
	require.Equal(t, http.StatusBadRequest, s.do("GET", "%zz", nil).Status)
	require.Equal(t, http.StatusBadRequest, s.do("GET", httpapi.PathStream, nil).Status)
	require.Equal(t, http.StatusOK, s.do("GET", httpapi.PathMetrics, nil).Status)
}

func TestStreamKeepsTheLimits(t *testing.T) {
	t.Run("memory", func(t *testing.T) {
		s := openStream(t, serveAlone(t, io.Discard, func(n *Node) { n.budget.maxBytes = 1 << 10 }))
		require.Equal(t, http.StatusTooManyRequests, s.do("PUT", "/v1/kv/a", make([]byte, 200<<10)).Status)
		require.Equal(t, http.StatusNoContent, s.do("PUT", "/v1/kv/a", []byte("1")).Status)
	})
	t.Run("requests", func(t *testing.T) {
		s := openStream(t, serveAlone(t, io.Discard, func(n *Node) { n.budget.maxRequests = 0 }))
		require.Equal(t, http.StatusTooManyRequests, s.do("GET", "/v1/kv/a", nil).Status)
	})
	t.Run("idle", func(t *testing.T) {
		openStream(t, serveAlone(t, io.Discard, func(n *Node) { n.clientServer.IdleTimeout = time.Millisecond })).awaitClose()
	})
	t.Run("slow frame", func(t *testing.T) {
		s := openStream(t, serveAlone(t, io.Discard, func(n *Node) { n.clientServer.ReadTimeout = 50 * time.Millisecond }))
		_, err := s.Write(frameBytes(t, "GET", "/v1/kv/a", nil)[:9])
		require.NoError(t, err)
		s.awaitClose()
	})
	t.Run("truncated value", func(t *testing.T) {
		n := serveAlone(t, io.Discard, nil)
		s := openStream(t, n)
		_, err := s.Write(frameBytes(t, "PUT", "/v1/kv/a", make([]byte, 200<<10))[:100<<10])
		require.NoError(t, err)
		require.NoError(t, s.Conn.(*net.TCPConn).CloseWrite())
		require.Equal(t, http.StatusBadRequest, s.receive().Status)
		require.Equal(t, http.StatusNotFound, openStream(t, n).do("GET", "/v1/kv/a", nil).Status)
	})
	t.Run("web page", func(t *testing.T) {
		_, status := upgrade(t, dialNode(t, serveAlone(t, io.Discard, nil)), "Origin: http://example.test\r\n")
		require.Equal(t, http.StatusForbidden, status)
	})
}

func TestStreamNeedsACertificate(t *testing.T) {
	c, a, _ := startTLS(t, 1)
	n := c.nodes[0].node
	files, err := a.Client("client")
	trusted := load(t, files, err).Client()
	trusted.ServerName = host(t, n.ClientAddr().String())
	anonymous := trusted.Clone()
	anonymous.Certificates = nil
	_, status := upgrade(t, tls.Client(dialNode(t, n), anonymous), "")
	require.Zero(t, status)
	_, status = upgrade(t, tls.Client(dialNode(t, n), trusted), "")
	require.Equal(t, http.StatusSwitchingProtocols, status)
}

// A request that waits for a quorum does not delay the next one, and is
// answered when the node stops.
func TestStreamAnswersOutOfOrderAndAtShutdown(t *testing.T) {
	c := startCluster(t, 2, true, func(c *Config) { c.Timeout = 2 * time.Second })
	c.crash(1)
	s := openStream(t, c.nodes[0].node)
	s.send("PUT", "/v1/kv/a", []byte("1"))
	require.Equal(t, http.StatusOK, s.do("GET", httpapi.PathHealth, nil).Status)
	require.NoError(t, c.stop(0))
	require.Equal(t, http.StatusServiceUnavailable, s.receive().Status)
	s.awaitClose()
}

func FuzzStream(f *testing.F) {
	f.Add(frameBytes(f, "PUT", "/v1/kv/a", []byte("1")))
	f.Add(frameBytes(f, "", "*", nil))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff})
	f.Add([]byte{0, 0, 0, 1, 0})
	n := serveAlone(f, io.Discard, nil)
	f.Fuzz(func(t *testing.T, data []byte) {
		s := openStream(t, n)
		_, _ = s.Write(data) // The node may close the connection first.
		_ = s.Conn.(*net.TCPConn).CloseWrite()
		s.awaitClose()
		require.Zero(t, n.budget.bytes.Load())
	})
}
