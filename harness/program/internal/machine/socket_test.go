package machine

import (
	"bytes"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// connectTo makes a connection between two machines, without programs.
func connectTo(t *testing.T, c *Cluster, clock *events, from, to int) (client, server *socket) {
	l, e := c.Machine(to).listen(nil, netip.AddrPortFrom(anywhere, 80))
	require.Equal(t, success, e)
	client = c.Machine(from).connect(&process{now: clock.now}, netip.AddrPortFrom(c.Machine(to).addr, 80))
	clock.run(time.Duration(clock.now) + time.Second)
	require.Equal(t, success, client.state)
	require.Len(t, l.backlog, 1)
	return client, l.backlog[0]
}

// All bytes arrive, in their order, whatever the network does. A sender waits for a slow
// reader.
func TestStream(t *testing.T) {
	for name, i := range map[string]harness.Impairment{
		"healthy":   {},
		"delay":     {Effect: harness.LinkDelay, Share: 1, Delay: 20 * time.Millisecond, Jitter: 50 * time.Millisecond},
		"loss":      {Effect: harness.LinkLoss, Share: 0.1},
		"duplicate": {Effect: harness.LinkDuplicate, Share: 0.5, Delay: time.Millisecond},
		"reorder":   {Effect: harness.LinkReorder, Share: 0.5, Delay: 50 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) { stream(t, i) })
	}
}

func stream(t *testing.T, bad harness.Impairment) {
	c, clock := newCluster(t, 2, 1)
	client, server := connectTo(t, c, clock, 0, 1)
	c.SetLink(0, 1, bad)
	c.SetLink(1, 0, bad)
	r := rand.New(rand.NewPCG(1, 1))
	var sent, got []byte
	waited := false
	for i := 0; len(got) < max(len(sent), 2<<20); i++ {
		p := &process{now: clock.now}
		if len(sent) < 2<<20 {
			b := bytes.Repeat([]byte{byte(i)}, r.IntN(40_000))
			n, e := client.write(p, b)
			require.Contains(t, []errno{success, eAGAIN}, e)
			require.Equal(t, e == success, client.ready(true) || n > 0)
			waited = waited || e == eAGAIN
			sent = append(sent, b[:n]...)
		}
		b := make([]byte, r.IntN(50_000))
		n, _ := server.read(p, b)
		got = append(got, b[:n]...)
		switch i {
		case 10, 60:
			c.Cut(0, 1)
		case 15, 65:
			c.Cut(1, 0)
		case 20, 70:
			c.Restore(0, 1)
			c.Restore(1, 0)
		}
		clock.run(time.Duration(clock.now) + time.Duration(r.IntN(int(20*time.Millisecond))))
		require.Less(t, i, 10_000)
	}
	require.True(t, bytes.Equal(sent, got))
	require.True(t, waited)
	client.close(clock.now)
	clock.run(time.Duration(clock.now) + time.Second)
	n, e := server.read(&process{now: clock.now}, make([]byte, 10))
	require.Equal(t, success, e)
	require.Zero(t, n)
}

func TestConnectFails(t *testing.T) {
	c, clock := newCluster(t, 3, 1)
	connect := func(to netip.Addr) *socket {
		return c.Machine(0).connect(&process{now: clock.now}, netip.AddrPortFrom(to, 80))
	}
	_, e := c.Machine(1).listen(nil, netip.AddrPortFrom(localhost, 80))
	require.Equal(t, success, e)
	c.Cut(2, 0) // of the answers
	c.Machine(2).LosePower()
	local, cut, nobody := connect(c.Machine(1).addr), connect(c.Machine(2).addr), connect(Address(100))
	clock.run(6 * time.Second)
	require.Equal(t, eCONNREFUSED, local.state)
	require.Equal(t, eHOSTUNREACH, nobody.state)
	require.Equal(t, eINPROGRESS, cut.state)
	clock.run(8 * time.Second) // Linux 6.18 with the same back-off gives up after 7.2 s
	require.Equal(t, eTIMEDOUT, cut.state)
}

// However long a link was cut, a connection goes on soon after it, unless it has failed:
// on Linux 6.18 with the same back-off that takes 15 s.
func TestConnectionAfterACut(t *testing.T) {
	for cut := time.Second; cut <= 20*time.Second; cut += time.Second {
		c, clock := newCluster(t, 2, 1)
		client, server := connectTo(t, c, clock, 0, 1)
		c.Cut(0, 1)
		_, e := client.write(&process{now: clock.now}, []byte("hello"))
		require.Equal(t, success, e)
		healed := time.Duration(clock.now) + cut
		clock.run(healed)
		c.Restore(0, 1)
		clock.run(healed + harness.TCPBackoff)
		if cut < 14*time.Second {
			require.Equal(t, "hello", string(server.received), "cut for %v", cut)
		} else {
			require.Equal(t, eTIMEDOUT, client.broken, "cut for %v", cut)
		}
	}
}

// One who only reads learns too that the other end has lost its power, when that is back.
func TestHalfOpen(t *testing.T) {
	c, clock := newCluster(t, 2, 1)
	client, server := connectTo(t, c, clock, 0, 1)
	c.Machine(1).process = &process{m: c.Machine(1), stop: func() {}, files: []file{server}}
	c.Machine(1).LosePower()
	clock.run(20 * time.Second)
	require.Equal(t, success, client.broken)
	c.Machine(1).off = false
	clock.run(40 * time.Second)
	require.Equal(t, eCONNRESET, client.broken)
}

func TestAnIdleEndLearnsThatItsPeerHasTimedOut(t *testing.T) {
	c, clock := newCluster(t, 2, 1)
	client, server := connectTo(t, c, clock, 0, 1)
	c.Cut(0, 1)
	c.Cut(1, 0)
	_, e := client.write(&process{now: clock.now}, []byte("hello"))
	require.Equal(t, success, e)

	clock.run(70 * time.Second)
	require.Equal(t, []errno{eTIMEDOUT, success}, []errno{client.broken, server.broken})

	c.Restore(0, 1)
	c.Restore(1, 0)
	clock.run(90 * time.Second)
	require.Equal(t, eCONNRESET, server.broken)
}

// Both ends learn of a reset, and it counts once, when the first does.
func TestReset(t *testing.T) {
	c, clock := newCluster(t, 2, 1)
	client, server := connectTo(t, c, clock, 0, 1)
	c.SetLink(0, 1, harness.Impairment{Effect: harness.LinkReset, Share: 1})
	_, e := client.write(&process{now: clock.now}, []byte("hello"))
	require.Equal(t, success, e)
	clock.run(2 * time.Second)
	require.Zero(t, c.Carried(0, 1).Resets)
	for _, s := range []*socket{server, client} {
		_, e := s.read(&process{now: clock.now}, make([]byte, 10))
		require.Equal(t, eCONNRESET, e)
		require.EqualValues(t, 1, c.Carried(0, 1).Resets)
	}
}

func TestProbe(t *testing.T) {
	c, clock := newCluster(t, 2, 1)
	var arrived []bool
	probe := func() {
		for _, l := range [][2]int{{0, 1}, {1, 0}} {
			c.Probe(l[0], l[1], func(ok bool) { arrived = append(arrived, ok) })
			clock.run(time.Duration(clock.now) + time.Second)
		}
	}
	c.Cut(0, 1)
	c.Cut(0, 1)
	probe()
	c.Restore(0, 1)
	probe()
	c.Restore(0, 1)
	probe()
	require.Equal(t, []bool{false, true, false, true, true, true}, arrived)
	c.Probe(0, 1, func(ok bool) { require.False(t, ok, "what is on its way when the link is cut does not arrive") })
	c.Cut(0, 1)
	clock.run(time.Duration(clock.now) + time.Second)
	require.Zero(t, c.Traffic(0, 1))
}

// Datagrams come once or not at all. Only a connected socket hears that nobody takes them.
func TestDatagrams(t *testing.T) {
	c, clock := newCluster(t, 2, 1)
	open := func(machine int, at, peer netip.AddrPort) *datagramSocket {
		s, e := c.Machine(machine).openDatagrams(nil, at, peer)
		require.Equal(t, success, e)
		return s
	}
	there := netip.AddrPortFrom(c.Machine(1).addr, 80)
	client, asking := open(0, netip.AddrPortFrom(anywhere, 0), netip.AddrPort{}), open(0, netip.AddrPortFrom(anywhere, 0), there)
	send := func(s *datagramSocket, text string) {
		require.Equal(t, success, s.send(clock.now, there, []byte(text)))
		clock.run(time.Duration(clock.now) + time.Second)
	}
	send(client, "to nobody")
	send(asking, "to nobody")
	_, e := client.next()
	require.Equal(t, eAGAIN, e)
	_, e = asking.next()
	require.Equal(t, eCONNREFUSED, e)

	server := open(1, netip.AddrPortFrom(anywhere, 80), netip.AddrPort{})
	_, e = c.Machine(1).openDatagrams(nil, there, netip.AddrPort{})
	require.Equal(t, eADDRINUSE, e)
	send(client, "one")
	c.Cut(0, 1)
	send(client, "two")
	c.Restore(0, 1)
	send(asking, "three")
	for _, want := range []datagram{{from: netip.AddrPortFrom(c.Machine(0).addr, client.local.Port()), data: []byte("one")}, {from: asking.local, data: []byte("three")}} {
		got, e := server.next()
		require.Equal(t, success, e)
		require.Equal(t, want, got)
	}
	require.False(t, server.ready(false))

	require.Equal(t, eMSGSIZE, client.send(clock.now, there, make([]byte, longestDatagram+1)))
	for range 5 {
		send(client, string(make([]byte, longestDatagram)))
	}
	require.Len(t, server.received, 3, "the others found no room")
}
