package machine

import (
	"bytes"
	"net/netip"

	"github.com/assay-chaos/assay/harness"
)

// datagramSocket is a UDP socket. What is sent through it arrives once or not at all, in any
// order; twice only over a link that duplicates.
type datagramSocket struct {
	m             *Machine
	owner         *process
	local, remote netip.AddrPort // remote is only of a connected one

	received []datagram // and not yet read
	unread   int        // their bytes
	refused  bool       // nobody has the remote port, as its machine says
}

type datagram struct {
	from  netip.AddrPort
	data  []byte
	ended func(at int64, read bool) // see Observer.Posted
}

const (
	longestDatagram = 65507     // what fits into a packet of IPv4
	receiveBuffer   = 208 << 10 // bytes that wait for a reader; what comes then is lost
)

// openDatagrams makes a UDP socket; port 0 stands for any that is free. If remote is valid, the
// socket is connected to it.
func (m *Machine) openDatagrams(p *process, at, remote netip.AddrPort) (*datagramSocket, errno) {
	local, e := m.bind(at, m.datagrams.taken)
	if e != success {
		return nil, e
	}
	s := &datagramSocket{m: m, owner: p, local: local}
	if remote.IsValid() {
		from, to := s.route(remote.Addr())
		s.local, s.remote = netip.AddrPortFrom(from, local.Port()), netip.AddrPortFrom(to, remote.Port())
	}
	m.datagrams[s.local] = s
	return s, success
}

// route is that of the machine, but from the socket's own address if it has one.
func (s *datagramSocket) route(ip netip.Addr) (from, to netip.Addr) {
	from, to = s.m.route(ip)
	if own := s.local.Addr(); own != anywhere {
		from = own
	}
	return from, to
}

// send puts a datagram on its way. Where there is nobody with that address it is lost.
func (s *datagramSocket) send(at int64, to netip.AddrPort, b []byte) errno {
	if len(b) > longestDatagram {
		return eMSGSIZE
	}
	from, ip := s.route(to.Addr())
	target := s.m.c.find(s.m, ip)
	if target == nil {
		return success
	}
	to = netip.AddrPortFrom(ip, to.Port())
	d := datagram{from: netip.AddrPortFrom(from, s.local.Port()), data: bytes.Clone(b)}
	if s.resolve(at, to, d) {
		return success
	}
	d.ended = s.m.c.cfg.Observer.Posted(at, s.m.index, target.index, b)
	l := s.m.c.link(s.m, target)
	if bad := l.bad; bad.Strikes(harness.LinkDuplicate) {
		l.pass(at+bad.Lateness(), &l.rand, func(arrived bool) {
			if arrived && target.take(d, to) {
				bad.Copies++
			}
		})
	}
	l.carry(at, udpHeaders+len(b), func(arrived bool) {
		if arrived && target.take(d, to) {
			return
		}
		if d.ended != nil {
			d.ended(s.m.c.clock.Now(), false)
		}
		if arrived && s.remote.IsValid() {
			target.c.link(target, s.m).carry(target.c.clock.Now(), 2*udpHeaders, func(arrived bool) {
				if arrived {
					s.refused = true
					s.owner.notify()
				}
			})
		}
	})
	return success
}

// take gives a datagram to the socket that it is for, and reports whether there is one.
func (m *Machine) take(d datagram, to netip.AddrPort) bool {
	s := m.datagrams.at(to)
	if s == nil || s.remote.IsValid() && s.remote != d.from {
		return false
	}
	if s.unread+len(d.data) <= receiveBuffer {
		s.received = append(s.received, d)
		s.unread += len(d.data)
		s.owner.notify()
	}
	return true
}

// next takes the datagram that came first.
func (s *datagramSocket) next() (datagram, errno) {
	switch {
	case s.refused:
		s.refused = false
		return datagram{}, eCONNREFUSED
	case len(s.received) == 0:
		return datagram{}, eAGAIN
	}
	d := s.received[0]
	s.received = s.received[1:]
	s.unread -= len(d.data)
	if d.ended != nil {
		d.ended(s.owner.now, true)
	}
	return d, success
}

func (s *datagramSocket) kind() filetype { return socketDatagram }

func (s *datagramSocket) read(_ *process, b []byte) (int, errno) {
	d, e := s.next()
	return copy(b, d.data), e
}

// sendFrom is send with the sites of a process.
func (s *datagramSocket) sendFrom(p *process, to netip.AddrPort, b []byte) (e errno) {
	p.sending(to.Addr(), func() { e = s.send(p.now, to, b) })
	return e
}

func (s *datagramSocket) write(p *process, b []byte) (int, errno) {
	if !s.remote.IsValid() {
		return 0, eDESTADDRREQ
	}
	if e := s.sendFrom(p, s.remote, b); e != success {
		return 0, e
	}
	return len(b), success
}

func (s *datagramSocket) ready(write bool) bool { return write || s.refused || len(s.received) > 0 }

func (s *datagramSocket) close(int64) { delete(s.m.datagrams, s.local) }
