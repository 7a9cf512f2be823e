package node

//lint:file-ignore SA1019 This file serves the deprecated stream protocol.

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/base/logging"
	"github.com/assay-chaos/assay/store/httpapi"
)

// LogConfig is the format and level of a node's log.
//
// Deprecated: Use the field Log of [CommandLine] without naming its type.
type LogConfig = logging.Config

const pathStream = httpapi.PathStream

// stream adapts a connection that carries frames (see [httpapi.Frame]) to the
// node's HTTP handler, so the handler's limits apply to every frame.
type stream struct {
	node    *Node
	upgrade *http.Request // the request that opened the stream
	conn    net.Conn
	in      *bufio.Reader
	writing sync.Mutex
}

// serveStream upgrades a connection to a stream and serves it until it ends.
func (n *Node) serveStream(w http.ResponseWriter, r *http.Request) {
	hijacker, ok := w.(http.Hijacker)
	if !ok || r.Method != http.MethodGet || !strings.EqualFold(r.Header.Get("Upgrade"), httpapi.StreamProtocol) {
		refuse(w, httpapi.CodeInvalid, fmt.Sprintf("this path opens a stream: GET it with Connection: Upgrade and Upgrade: %s, or use %s{key}", httpapi.StreamProtocol, httpapi.PathKV))
		return
	}
	conn, buffered, err := hijacker.Hijack()
	if err != nil {
		refuse(w, httpapi.CodeInvalid, "this connection cannot be upgraded to a stream: "+err.Error())
		return
	}
	defer conn.Close()
	if !n.streams.add(conn) {
		return
	}
	defer n.streams.remove(conn)
	s := &stream{node: n, upgrade: r, conn: conn, in: buffered.Reader}
	s.write([]byte("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: " + httpapi.StreamProtocol + "\r\n\r\n"))
	var network net.Error
	if err := s.serve(); !errors.Is(err, io.EOF) && !errors.Is(err, errStopping) && !errors.As(err, &network) {
		n.log.Warn("stream from client closed", "from", conn.RemoteAddr().String(), "error", err)
	}
}

// serve answers requests until reading fails, and waits for those in progress.
func (s *stream) serve() error {
	var requests sync.WaitGroup
	defer requests.Wait()
	// The extra slot lets the handler refuse a request, as it does over HTTP.
	slots := make(chan struct{}, s.node.cfg.MaxInFlight+1)
	for {
		f, unread, err := s.next()
		if err != nil {
			return err
		}
		if unread == 0 {
			slots <- struct{}{}
			requests.Go(func() {
				s.answer(f, http.NoBody, 0)
				<-slots
			})
			continue
		}
		// The handler reads a long body from the connection, after it has
		// checked the length and reserved the memory.
		rest := &remainder{s.in, unread}
		s.answer(f, rest, unread)
		if err := s.node.streams.allowRead(s.conn, s.node.clientServer.ReadTimeout); err != nil {
			return err
		}
		if _, err := io.Copy(io.Discard, rest); err != nil {
			return err
		}
	}
}

// next reads the first maxHeaderBytes of a frame, and returns how many bytes of
// its body are still unread.
func (s *stream) next() (f *httpapi.Frame, unread int64, err error) {
	limits := s.node.clientServer
	if err := s.node.streams.allowRead(s.conn, limits.IdleTimeout); err != nil {
		return nil, 0, err
	}
	if _, err := s.in.Peek(1); err != nil {
		return nil, 0, err
	}
	if err := s.node.streams.allowRead(s.conn, limits.ReadTimeout); err != nil {
		return nil, 0, err
	}
	var size uint32
	if err := binary.Read(s.in, binary.BigEndian, &size); err != nil {
		return nil, 0, err
	}
	if size > httpapi.MaxFrame {
		return nil, 0, fmt.Errorf("a frame has %d bytes; the limit is %d", size, httpapi.MaxFrame)
	}
	head := min(size, maxHeaderBytes)
	shortened := io.MultiReader(bytes.NewReader(binary.BigEndian.AppendUint32(nil, head)), &remainder{s.in, int64(head)})
	f, err = httpapi.ReadFrame(bufio.NewReader(shortened), maxHeaderBytes)
	return f, int64(size - head), err
}

// answer passes a request to the handler and writes the response. The body is
// f.Body followed by the unread bytes of rest.
func (s *stream) answer(f *httpapi.Frame, rest io.Reader, unread int64) {
	w := frameWriter{httpapi.Frame{ID: f.ID, Header: http.Header{}}}
	if target, err := url.ParseRequestURI(f.Path); err != nil {
		refuse(&w, httpapi.CodeInvalid, "invalid path: "+err.Error())
	} else {
		r := s.upgrade.WithContext(context.WithoutCancel(s.upgrade.Context()))
		r.Method, r.URL, r.RequestURI, r.Header = f.Method, target, f.Path, f.Header
		r.Body, r.ContentLength = io.NopCloser(io.MultiReader(bytes.NewReader(f.Body), rest)), int64(len(f.Body))+unread
		s.node.serveHTTP(&w, r)
	}
	w.WriteHeader(http.StatusOK)
	data, err := w.frame.Append(nil)
	if err != nil {
		s.node.log.Error("response to client lost", "error", err)
		s.conn.Close()
		return
	}
	s.write(data)
}

// write sends data. If that fails it closes the connection, which ends serve.
func (s *stream) write(data []byte) {
	s.writing.Lock()
	defer s.writing.Unlock()
	_ = s.conn.SetWriteDeadline(time.Now().Add(answerTime)) // Write reports a closed connection.
	if _, err := s.conn.Write(data); err != nil {
		s.conn.Close()
	}
}

// remainder reads the next n bytes of r. Unlike [io.LimitedReader] it fails if
// r ends early, so that a truncated value is never stored.
type remainder struct {
	r io.Reader
	n int64
}

func (r *remainder) Read(p []byte) (int, error) {
	if r.n == 0 {
		return 0, io.EOF
	}
	n, err := r.r.Read(p[:min(int64(len(p)), r.n)])
	if r.n -= int64(n); r.n > 0 && err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

// frameWriter collects a handler's response in a frame.
type frameWriter struct{ frame httpapi.Frame }

func (w *frameWriter) Header() http.Header { return w.frame.Header }

func (w *frameWriter) WriteHeader(status int) {
	if w.frame.Status == 0 {
		w.frame.Status = status
	}
}

func (w *frameWriter) Write(p []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	w.frame.Body = append(w.frame.Body, p...)
	return len(p), nil
}

// streams tracks a node's streams for shutdown, because [http.Server] does not
// track hijacked connections.
type streams struct {
	mu      sync.Mutex
	open    map[net.Conn]struct{}
	stopped bool
	running sync.WaitGroup
}

// add registers a stream. It returns false if the node is stopping.
func (s *streams) add(conn net.Conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return false
	}
	if s.open == nil {
		s.open = map[net.Conn]struct{}{}
	}
	s.open[conn] = struct{}{}
	s.running.Add(1)
	return true
}

func (s *streams) remove(conn net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, conn)
	s.running.Done()
}

// allowRead sets the read deadline of conn, unless the node is stopping.
func (s *streams) allowRead(conn net.Conn, d time.Duration) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return errStopping
	}
	return conn.SetReadDeadline(time.Now().Add(d))
}

// stopReading makes every stream end when its current requests are answered.
func (s *streams) stopReading() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopped = true
	for conn := range s.open {
		_ = conn.SetReadDeadline(time.Unix(1, 0)) // It fails only if the stream has ended.
	}
}

// wait returns when all streams have ended. It closes them when grace is done.
func (s *streams) wait(grace context.Context) {
	defer context.AfterFunc(grace, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		for conn := range s.open {
			conn.Close()
		}
	})()
	s.running.Wait()
}
