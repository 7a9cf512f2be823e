package machine

import (
	"cmp"
	"net/netip"
	"time"
)

var (
	localhost   = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	anywhere    = netip.IPv4Unspecified()
	unreachable = int64(3 * time.Second) // until nobody has said who has the address
)

// Ports that a machine gives to those who want any.
const (
	firstPort = 32768
	lastPort  = 60999
)

// bound are the sockets of one protocol that can be asked for, by their own address.
type bound[S any] map[netip.AddrPort]*S

// at returns the socket that gets what is sent to an address, or nil.
func (b bound[S]) at(to netip.AddrPort) *S {
	return cmp.Or(b[to], b[netip.AddrPortFrom(anywhere, to.Port())])
}

// taken reports whether a socket is in the way of a new one.
func (b bound[S]) taken(at netip.AddrPort) bool {
	for other := range b {
		x, y := at.Addr(), other.Addr()
		if at.Port() == other.Port() && x.Is4() == y.Is4() && (x == y || x == anywhere || y == anywhere) {
			return true
		}
	}
	return false
}

// freePort returns a port that nobody has who could be asked for by it.
func (m *Machine) freePort() uint16 {
	for {
		m.port++
		if m.port < firstPort || m.port > lastPort {
			m.port = firstPort
		}
		if at := netip.AddrPortFrom(anywhere, m.port); !m.listeners.taken(at) && !m.datagrams.taken(at) {
			return m.port
		}
	}
}

// bind returns the address that a socket gets who asks for one. Port 0 stands for any that is
// free.
func (m *Machine) bind(at netip.AddrPort, taken func(netip.AddrPort) bool) (netip.AddrPort, errno) {
	ip, port := at.Addr(), at.Port()
	if ip.IsUnspecified() {
		ip = anywhere
	} else if m.c.find(m, ip) != m {
		return netip.AddrPort{}, eADDRNOTAVAIL
	}
	if port == 0 {
		port = m.freePort()
	}
	if at = netip.AddrPortFrom(ip, port); taken(at) {
		return netip.AddrPort{}, eADDRINUSE
	}
	return at, success
}

// route returns the addresses of both ends of what a machine sends to one.
func (m *Machine) route(ip netip.Addr) (from, to netip.Addr) {
	switch {
	case ip.IsUnspecified():
		return localhost, localhost
	case ip == netip.IPv6Loopback():
		return ip, ip
	case ip.IsLoopback():
		return localhost, ip
	}
	return m.addr, ip
}

// listen makes a listener.
func (m *Machine) listen(p *process, at netip.AddrPort) (*socket, errno) {
	local, e := m.bind(at, m.listeners.taken)
	if e != success {
		return nil, e
	}
	s := &socket{m: m, boot: m.boots, owner: p, listening: true, local: local}
	m.listeners[local] = s
	return s, success
}

// connect begins to make a connection.
func (m *Machine) connect(p *process, to netip.AddrPort) *socket {
	from, ip := m.route(to.Addr())
	s := &socket{
		m: m, boot: m.boots, owner: p, state: eINPROGRESS,
		local: netip.AddrPortFrom(from, m.freePort()), remote: netip.AddrPortFrom(ip, to.Port()),
	}
	target := m.c.find(m, ip)
	if target == nil {
		m.c.at(p.now+unreachable, func() { s.fail(eHOSTUNREACH) })
		return s
	}
	s.connection = &Connection{Client: m.index, Server: target.index, client: s}
	s.lost = m.c.cfg.Observer.Dialed(p.now, s.connection)
	s.syn(p.now, target)
	return s
}

// find returns the machine that has an address, seen from another.
func (c *Cluster) find(from *Machine, ip netip.Addr) *Machine {
	if ip.IsLoopback() {
		return from
	}
	for _, m := range c.machines {
		if m.addr == ip {
			return m
		}
	}
	return nil
}

// connecting reports that the process still waits for the connection.
func (s *socket) connecting() bool { return !s.forgotten() && !s.closed && s.state == eINPROGRESS }

// connectParcel is sent until it arrives, or the process no longer waits for it. The
// connection fails if it takes too long.
func (s *socket) connectParcel(arrived func()) parcel {
	return parcel{
		again: connectAgain,
		over: func(tries int) bool {
			if tries > maxConnectTries && s.connecting() {
				s.fail(eTIMEDOUT)
			}
			return !s.connecting()
		},
		arrived: func() {
			if s.connecting() {
				arrived()
			}
		},
	}
}

// syn asks the target for a connection.
func (s *socket) syn(at int64, target *Machine) {
	p := s.connectParcel(func() { target.answer(s) })
	p.lost = s.lost
	s.m.c.link(s.m, target).insist(at, p)
}

// answer lets s know whether it can have a connection.
func (m *Machine) answer(s *socket) {
	now, back := m.c.clock.Now(), m.c.link(m, s.m)
	l := m.listeners.at(s.remote)
	if l == nil {
		back.insist(now, s.connectParcel(func() { s.fail(eCONNREFUSED) }))
		return
	}
	peer := &socket{m: m, boot: m.boots, local: s.remote, remote: s.local, peer: s, connection: s.connection}
	p := s.connectParcel(func() {
		s.peer, s.state = peer, success
		s.send(m.c.clock.Now(), &segment{kind: ackSegment})
		s.owner.notify()
	})
	over := p.over
	p.over = func(tries int) bool {
		if peer.forgotten() && s.connecting() { // nobody answers, so s asks again
			s.syn(m.c.clock.Now(), m)
			return true
		}
		return over(tries)
	}
	back.insist(now, p)
}
