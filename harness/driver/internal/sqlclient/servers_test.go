//go:build nightly && linux

package sqlclient_test

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// A server is an installed database that runs on loopback in a temporary directory.
type server struct {
	t         *testing.T
	dir, port string
}

const nobody = 65534

func newServer(t *testing.T) server {
	dir, err := os.MkdirTemp("", "assay-sql-") // t.TempDir is closed to other users
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
	if os.Geteuid() == 0 {
		require.NoError(t, os.Chown(dir, nobody, nobody))
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	return server{t, dir, fmt.Sprint(l.Addr().(*net.TCPAddr).Port)}
}

func (s server) command(pattern string, args ...string) *exec.Cmd {
	found, _ := filepath.Glob(pattern)
	if len(found) == 0 {
		need.Facility(s.t, pattern, os.ErrNotExist)
	}
	cmd := exec.Command(found[len(found)-1], args...)
	cmd.Dir, cmd.Env = s.dir, []string{"PATH=/usr/bin:/bin", "TMPDIR=" + s.dir}
	if os.Geteuid() == 0 { // the servers refuse to run as root
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	return cmd
}

func (s server) run(pattern string, args ...string) {
	out, err := s.command(pattern, args...).CombinedOutput()
	require.NoError(s.t, err, "%s", out)
}

// start returns the address of the server, which stop ends after the test.
func (s server) start(stop os.Signal, pattern string, args ...string) string {
	var log bytes.Buffer
	cmd := s.command(pattern, args...)
	cmd.Stderr = &log
	require.NoError(s.t, cmd.Start())
	s.t.Cleanup(func() {
		_ = cmd.Process.Signal(stop)
		_ = cmd.Wait()
		if s.t.Failed() {
			s.t.Log(log.String())
		}
	})
	return "127.0.0.1:" + s.port
}

func startPostgres(t *testing.T) string {
	s := newServer(t)
	s.run("/usr/lib/postgresql/*/bin/initdb", "-D", "data", "-U", "postgres", "--no-sync", "--locale=C")
	return s.start(syscall.SIGQUIT, "/usr/lib/postgresql/*/bin/postgres", "-D", "data", "-h", "127.0.0.1", "-p", s.port, "-k", "", "-F")
}

func startMariaDB(t *testing.T) string {
	s := newServer(t)
	common := []string{"--no-defaults", "--datadir=" + s.dir + "/data", "--innodb-log-file-size=4M", "--innodb-flush-log-at-trx-commit=0"}
	s.run("/usr/bin/mariadb-install-db", append(common, "--auth-root-authentication-method=normal", "--skip-name-resolve")...)
	return s.start(os.Kill, "/usr/sbin/mariadbd", append(common, "--bind-address=127.0.0.1", "--port="+s.port, "--socket="+s.dir+"/socket", "--skip-name-resolve")...)
}

// A cut is what a proxy does with the next request that contains a text.
type cut struct {
	text    string
	forward bool   // the request reaches the server, which answers it
	hang    func() // if not nil, is called instead of closing the connection
}

// A proxy forwards connections to a server.
type proxy struct {
	addr     string
	next     atomic.Pointer[cut]
	accepted atomic.Int32
}

func startProxy(t *testing.T, server string) *proxy {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	p := &proxy{addr: l.Addr().String()}
	var running sync.WaitGroup
	t.Cleanup(func() { l.Close(); running.Wait() })
	running.Go(func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			p.accepted.Add(1)
			running.Go(func() { p.serve(t.Context(), client, server) })
		}
	})
	return p
}

func (p *proxy) serve(ctx context.Context, client net.Conn, addr string) {
	defer client.Close()
	defer context.AfterFunc(ctx, func() { client.Close() })()
	server, err := net.DialTimeout("tcp", addr, time.Minute)
	if err != nil {
		return
	}
	defer server.Close()
	var dropping atomic.Bool
	answered := make(chan struct{})
	go func() {
		defer close(answered)
		relay(server, func(b []byte) bool {
			if dropping.Load() {
				return false
			}
			_, err := client.Write(b)
			return err == nil
		})
	}()
	relay(client, func(b []byte) bool {
		c := p.next.Load()
		if c == nil || !bytes.Contains(b, []byte(c.text)) {
			_, err := server.Write(b)
			return err == nil
		}
		p.next.Store(nil)
		if dropping.Store(true); c.forward {
			_, _ = server.Write(b)
			<-answered
		}
		if c.hang != nil {
			c.hang()
			<-ctx.Done()
		}
		return false
	})
}

// relay passes what it reads to handle, until that returns false.
func relay(from net.Conn, handle func([]byte) bool) {
	for b := make([]byte, 1<<16); ; {
		if n, err := from.Read(b); err != nil || !handle(b[:n]) {
			return
		}
	}
}
