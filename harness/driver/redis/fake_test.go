package redis

import (
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"

	redigo "github.com/gomodule/redigo/redis"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
)

// Replies that make a fake do something other than answer.
const (
	hangUp = "hang up"
	silent = "silent"
	// timeOut acknowledges a command, and then closes the idle connection.
	timeOut = "time out"
)

// script maps a command, or its first words, to a reply in RESP without the last line end.
type script map[string]string

// A fake is a server that answers from a script and records the commands.
type fake struct {
	addr string

	mu       sync.Mutex
	script   script
	got      []string
	received func()
}

func newFake(t *testing.T, s script) *fake {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	f := &fake{addr: l.Addr().String(), script: s}
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go f.serve(c)
		}
	}()
	return f
}

func (f *fake) serve(c net.Conn) {
	defer c.Close()
	for in := redigo.NewConn(c, 0, 0); ; {
		words, err := redigo.Strings(in.Receive())
		if err != nil {
			return
		}
		if reply := f.answer(words); reply == hangUp {
			return
		} else if reply == timeOut {
			io.WriteString(c, "+OK\r\n")
			return
		} else if reply != silent {
			io.WriteString(c, reply+"\r\n")
		}
	}
}

func (f *fake) answer(words []string) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.got = append(f.got, strings.Replace(strings.Join(words, " "), swapScript, "swap", 1))
	if f.received != nil {
		f.received()
	}
	for n := len(words); n > 0; n-- {
		if reply, ok := f.script[strings.Join(words[:n], " ")]; ok {
			return reply
		}
	}
	return fmt.Sprintf("-ERR unknown command '%s', with args beginning with: %q", words[0], words[1:])
}

func (f *fake) set(command, reply string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.script[command] = reply
}

// onCommand has the server call received when a command arrives, before it replies.
func (f *fake) onCommand(received func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.received = received
}

// commands returns what the server has received since the last call.
func (f *fake) commands() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	got := f.got
	f.got = nil
	return got
}

func bulk(s string) string { return fmt.Sprintf("$%d\r\n%s", len(s), s) }

func array(replies ...string) string {
	return strings.Join(append([]string{fmt.Sprint("*", len(replies))}, replies...), "\r\n")
}

func bulks(words ...string) string {
	replies := make([]string, len(words))
	for i, w := range words {
		replies[i] = bulk(w)
	}
	return array(replies...)
}

func asPrimary(replicas int) string {
	online := make([]string, replicas)
	for i := range online {
		online[i] = bulks("host", "6379", "0")
	}
	return array(bulk("master"), ":0", array(online...))
}

func asReplicaOf(host, link string) string {
	return array(bulk("slave"), bulk(host), ":6379", bulk(link), ":0")
}

// clusterOf names the nodes n0, n1 and so on, at 10.0.0.1 and up. The first ones hold data, and the rest
// are sentinels.
func clusterOf(data int, fakes ...*fake) (c driver.Cluster) {
	for i, f := range fakes {
		n := driver.Node{Name: fmt.Sprint("n", i), IP: netip.AddrFrom4([4]byte{10, 0, 0, byte(i + 1)}), Addr: f.addr, Role: "redis", Serves: true}
		if i >= data {
			n.Role, n.Serves = "sentinel", false
		}
		c = append(c, n)
	}
	return c
}

func open(t *testing.T, d Driver, c driver.Cluster, node int) *client {
	t.Helper()
	cl, err := d.Open(t.Context(), c, node)
	require.NoError(t, err)
	t.Cleanup(func() { cl.Close() })
	return cl.(*client)
}

// outcome names what the runner records for an error.
func outcome(err error) string {
	switch {
	case err == nil:
		return "ok"
	case harness.IsDefinite(err):
		return "fail"
	}
	return "unknown"
}
