//go:build chaos

package agent

import (
	"flag"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

var needNetem = flag.Bool("netem", false, "fail if delays are not made by netem")

var (
	testNetwork = netip.MustParsePrefix("198.19.0.0/24")
	testPeer    = netip.MustParseAddr("198.19.0.11")
	testDelay   = harness.Impairment{Effect: harness.LinkDelay, Share: 1, Delay: 50 * time.Millisecond}
)

// inNamespaces reports whether the test has a network of its own. If not, it is run in one.
func inNamespaces(t *testing.T) bool {
	const inside = "ASSAY_TEST_IN_NAMESPACES"
	if os.Getenv(inside) != "" {
		return true
	}
	need.UserNamespaces(t)
	cmd := exec.CommandContext(t.Context(), "/proc/self/exe", "-test.v", "-test.run=^"+t.Name()+"$", "-netem="+flag.Lookup("netem").Value.String())
	cmd.Env = append(os.Environ(), inside+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
	}
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	require.NoError(t, err)
	return false
}

func configure(t *testing.T, name string, addresses ...string) {
	device, err := netlink.LinkByName(name)
	require.NoError(t, err)
	for _, text := range addresses {
		addr, err := netlink.ParseAddr(text)
		require.NoError(t, err)
		require.NoError(t, netlink.AddrAdd(device, addr))
	}
	require.NoError(t, netlink.LinkSetUp(device))
}

// wire is a node with its link agent, an echo server, and connections to that from another namespace.
type wire struct {
	*links
	t               *testing.T
	peer, outsider  net.Conn
	datagrams, sink net.Conn // from the peer, and at the node
}

func newWire(t *testing.T) *wire {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	here, err := netns.Get()
	require.NoError(t, err)
	there, err := netns.New()
	require.NoError(t, err)
	require.NoError(t, netns.Set(here))
	veth := netlink.NewVeth(netlink.NewLinkAttrs())
	veth.Name, veth.PeerName, veth.PeerNamespace = "eth0", "eth1", netlink.NsFd(there)
	require.NoError(t, netlink.LinkAdd(veth))
	configure(t, "lo")
	configure(t, "eth0", "198.19.0.10/24", "192.0.2.1/24")
	server, err := net.Listen("tcp", "198.19.0.10:7")
	require.NoError(t, err)
	sink, err := net.ListenUDP("udp4", &net.UDPAddr{Port: 9})
	require.NoError(t, err)

	require.NoError(t, netns.Set(there))
	configure(t, "eth1", testPeer.String()+"/24", "192.0.2.2/24")
	dial := func(from string) net.Conn {
		c, err := net.DialTCP("tcp", &net.TCPAddr{IP: net.ParseIP(from)}, server.Addr().(*net.TCPAddr))
		require.NoError(t, err)
		served, err := server.Accept()
		require.NoError(t, err)
		go io.Copy(served, served)
		return c
	}
	w := &wire{t: t, peer: dial(testPeer.String()), outsider: dial("192.0.2.2"), sink: sink}
	w.datagrams, err = net.Dial("udp4", "198.19.0.10:9")
	require.NoError(t, err)
	require.NoError(t, netns.Set(here))

	agent, err := newLinks(testNetwork.String())
	require.NoError(t, err)
	_, err = agent.hello()
	require.NoError(t, err)
	w.links = agent.(*links)
	return w
}

func (w *wire) impair(from netip.Addr, i harness.Impairment, lease time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	require.NoError(w.t, w.set(ImpairArgs{From: from, Impairment: i, Lease: lease}))
}

func (w *wire) echo(c net.Conn, bytes int) time.Duration {
	began, data := time.Now(), make([]byte, bytes)
	require.NoError(w.t, c.SetDeadline(began.Add(30*time.Second)))
	_, err := c.Write(data)
	require.NoError(w.t, err)
	_, err = io.ReadFull(c, data)
	require.NoError(w.t, err)
	require.Equal(w.t, make([]byte, bytes), data)
	return time.Since(began)
}

// passes sends datagrams until one arrives, for half a minute at most.
func (w *wire) passes(text string) {
	w.t.Helper()
	for range 300 {
		_, err := io.WriteString(w.datagrams, text)
		require.NoError(w.t, err)
		require.NoError(w.t, w.sink.SetDeadline(time.Now().Add(100*time.Millisecond)))
		buf := make([]byte, 64)
		if n, err := w.sink.Read(buf); err == nil && string(buf[:n]) == text {
			return
		}
	}
	w.t.Fatalf("no datagram arrives %s", text)
}

func (w *wire) await(from netip.Addr, enough func(harness.Carried) bool) (c harness.Carried) {
	w.t.Helper()
	require.Eventually(w.t, func() bool {
		w.locked(func() (err error) {
			c, err = w.carried(from)
			return err
		})
		return enough(c)
	}, 30*time.Second, 10*time.Millisecond)
	return c
}

// TestLinkMechanisms needs no engine, so that it can run under any kernel: .ci/release netem boots one with netem.
func TestLinkMechanisms(t *testing.T) {
	if !inNamespaces(t) {
		return
	}
	w := newWire(t)
	// This comes first: a packet that an earlier fault still held would make up for the one that is lost.
	queueFails(t, w)

	jittery := testDelay
	jittery.Jitter = testDelay.Delay
	for _, i := range []harness.Impairment{jittery, testDelay} {
		w.impair(testPeer, i, time.Minute)
		for _, bytes := range []int{1, 1, 1, 1000, 50_000} {
			require.GreaterOrEqual(t, w.echo(w.peer, bytes), i.Delay)
		}
		c := w.await(testPeer, func(c harness.Carried) bool { return c.Bytes > 51_000 })
		require.Equal(t, c.Arrived, c.Late)
		require.Equal(t, w.netem != nil, c.Mechanism == byNetem)
		t.Logf("%v and up to %v more by %s: %d packets took %v on average", i.Delay, i.Jitter, c.Mechanism, c.Late, c.Transit/time.Duration(c.Late))
	}

	w.impair(testPeer, harness.Impairment{Effect: harness.LinkCorrupt, Share: 0.001}, time.Minute)
	w.echo(w.peer, 50_000)
	w.await(testPeer, func(c harness.Carried) bool { return c.Rejected > 0 && c.Mechanism == byQueue })

	if w.netem != nil {
		netemFails(t, w)
	} else if *needNetem {
		_, err := openNetem(testNetwork)
		t.Fatalf("no netem: %v", err)
	}

	// This comes last: when a table goes, the kernel drops what the queue holds.
	clients := ClientsAddr(testNetwork)
	w.impair(clients, testDelay, time.Minute)
	require.GreaterOrEqual(t, w.echo(w.outsider, 1), testDelay.Delay, "an address outside of the network is a client's")
	w.await(clients, func(c harness.Carried) bool { return c.Late > 0 })
}

// queueFails has the agent count what it has not done, and then ends a fault behind its back.
func queueFails(t *testing.T, w *wire) {
	w.impair(testPeer, harness.Impairment{Effect: harness.LinkLoss, Share: 0.001}, time.Hour)
	w.passes("but for the first")
	w.locked(func() error {
		l := w.from[testPeer]
		l.Lost, l.Copies = l.Sent, l.Sent
		return nil
	})
	c := w.await(testPeer, func(c harness.Carried) bool { return c.Lost > 0 })
	require.LessOrEqual(t, c.Lost+c.Arrived, c.Sent)
	require.Zero(t, c.Copies)

	w.locked(func() error { return w.queue.divert(testPeer, 0) })
	w.passes("beside the queue")
	w.await(testPeer, func(c harness.Carried) bool { return c.Bypassed > 0 })
}

// netemFails breaks netem behind the agent's back, and then the agent.
func netemFails(t *testing.T, w *wire) {
	forever := harness.Impairment{Effect: harness.LinkDelay, Share: 1, Delay: time.Minute} // longer than passes waits
	early := func(c harness.Carried) bool { return c.Arrived > c.Late }

	w.impair(testPeer, forever, time.Second)
	w.locked(func() error { // the agent stands still, and the kernel ends the lease
		w.passes("after the lease")
		return nil
	})

	w.impair(testPeer, forever, time.Hour)
	require.NoError(t, setDelay(w.netem.devices[testPeer], harness.Impairment{}))
	w.passes("without the delay")
	w.await(testPeer, early) // it does not bite, and the tap sees that

	w.impair(testPeer, forever, time.Hour)
	require.NoError(t, w.netem.rules.CloseLasting()) // as when the agent dies
	w.passes("without the agent")
	w.await(testPeer, early) // packets go round netem, and are counted
}
