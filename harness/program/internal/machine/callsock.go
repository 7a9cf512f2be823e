package machine

import "net/netip"

// Host calls on sockets. An IP address is 16 bytes.

func sockAccept(p *process, m memory, a []uint64) errno {
	l, ok := p.file(a[0]).(*socket)
	switch {
	case !ok:
		return eNOTSOCK
	case !l.listening:
		return eINVAL
	case len(l.backlog) == 0:
		return eAGAIN
	}
	s := l.backlog[0]
	l.backlog = l.backlog[1:]
	m.putUint32(a[2], p.open(s))
	return success
}

func sockShutdown(p *process, _ memory, a []uint64) errno {
	const read, write = 1, 2
	s, ok := p.file(a[0]).(*socket)
	if !ok {
		return eNOTSOCK
	}
	if a[1]&write != 0 {
		s.shutdown(p.now)
	}
	if a[1]&read != 0 {
		s.eof = true
	}
	return success
}

func getAddr(m memory, ip, port uint64) netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom16([16]byte(m.bytes(ip, 16))).Unmap(), uint16(port))
}

// sockListen is sim.listen(ip *[16]byte, port uint32, fd *int32). Port 0 is any that is
// free.
func sockListen(p *process, m memory, a []uint64) errno {
	s, e := p.m.listen(p, getAddr(m, a[0], a[1]))
	if e == success {
		m.putUint32(a[2], p.open(s))
	}
	return e
}

// sockConnect is sim.connect(ip *[16]byte, port uint32, fd *int32): it begins to connect.
// The descriptor is writable when the connection is there, or will not be.
func sockConnect(p *process, m memory, a []uint64) errno {
	m.putUint32(a[2], p.open(p.m.connect(p, getAddr(m, a[0], a[1]))))
	return success
}

// sockConnected is sim.connected(fd int32): whether there is a connection, or why not.
func sockConnected(p *process, _ memory, a []uint64) errno {
	s, ok := p.file(a[0]).(*socket)
	if !ok {
		return eNOTSOCK
	}
	if s.state != eINPROGRESS && s.connection != nil {
		p.c.cfg.Observer.Connected(s.connection)
	}
	return s.state
}

// sockAddr is sim.addr(fd int32, peer uint32, ip *[16]byte, port *uint32): the socket's
// own address, or the one of its peer.
func sockAddr(p *process, m memory, a []uint64) errno {
	var local, remote netip.AddrPort
	switch s := p.file(a[0]).(type) {
	case *socket:
		local, remote = s.local, s.remote
	case *datagramSocket:
		local, remote = s.local, s.remote
	default:
		return eNOTSOCK
	}
	if a[1] != 0 {
		local = remote
	}
	putAddr(m, a[2], a[3], local)
	return success
}

func putAddr(m memory, ip, port uint64, addr netip.AddrPort) {
	b := [16]byte{}
	if addr.IsValid() && !addr.Addr().IsUnspecified() {
		b = addr.Addr().As16()
	}
	copy(m.bytes(ip, 16), b[:])
	m.putUint32(port, uint32(addr.Port()))
}

// openUDP is sim.udp(ip *[16]byte, port uint32, peer *[16]byte, peerPort uint32, fd *int32).
// Without a port of its peer the socket is not connected.
func openUDP(p *process, m memory, a []uint64) errno {
	var peer netip.AddrPort
	if a[3] != 0 {
		peer = getAddr(m, a[2], a[3])
	}
	s, e := p.m.openDatagrams(p, getAddr(m, a[0], a[1]), peer)
	if e == success {
		m.putUint32(a[4], p.open(s))
	}
	return e
}

// sendTo is sim.sendto(fd int32, data *byte, n uint32, ip *[16]byte, port uint32).
func sendTo(p *process, m memory, a []uint64) errno {
	s, ok := p.file(a[0]).(*datagramSocket)
	if !ok {
		return eNOTSOCK
	}
	b := m.bytes(a[1], a[2])
	p.c.trail.addBytes(b)
	return s.sendFrom(p, getAddr(m, a[3], a[4]), b)
}

// receiveFrom is sim.recvfrom(fd int32, buf *byte, n uint32, size *uint32, ip *[16]byte, port
// *uint32). What does not fit into the buffer is lost.
func receiveFrom(p *process, m memory, a []uint64) errno {
	s, ok := p.file(a[0]).(*datagramSocket)
	if !ok {
		return eNOTSOCK
	}
	d, e := s.next()
	if e == success {
		n := copy(m.bytes(a[1], a[2]), d.data)
		p.c.trail.addBytes(d.data[:n])
		m.putUint32(a[3], uint32(n))
		putAddr(m, a[4], a[5], d.from)
	}
	return e
}
