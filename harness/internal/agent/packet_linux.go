package agent

import (
	"encoding/binary"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// packet is an IPv4 packet (RFC 791) whose IP header the kernel has checked.
type packet []byte

// The lengths of headers without options.
const (
	ipHeader  = 20
	tcpHeader = 20
	udpHeader = 8
)

func (p packet) source() netip.Addr      { return netip.AddrFrom4([4]byte(p[12:])) }
func (p packet) destination() netip.Addr { return netip.AddrFrom4([4]byte(p[16:])) }
func (p packet) length() int             { return int(binary.BigEndian.Uint16(p[2:])) }
func (p packet) payload() []byte         { return p[4*int(p[0]&0xf):] }

// isTCP reports whether it is a whole segment of TCP.
func (p packet) isTCP() bool {
	fragment := binary.BigEndian.Uint16(p[6:])&0x3fff != 0
	return p[9] == unix.IPPROTO_TCP && !fragment && len(p.payload()) >= tcpHeader
}

// hasTCPData reports whether the packet is a TCP segment with a payload.
func (p packet) hasTCPData() bool {
	tcp := p.payload()
	return p.isTCP() && len(tcp) > 4*int(tcp[12]>>4)
}

// sealed fills in TCP's checksum, which the kernel leaves to a network card, and returns p.
func (p packet) sealed() packet {
	if p.isTCP() {
		tcp := p.payload()
		clear(tcp[16:18])
		addresses, padding := []byte(p[12:20]), make([]byte, len(tcp)%2)
		pseudo := binary.BigEndian.AppendUint16([]byte{0, unix.IPPROTO_TCP}, uint16(len(tcp)))
		binary.BigEndian.PutUint16(tcp[16:], checksum(slices.Concat(addresses, pseudo, tcp, padding)))
	}
	return p
}

// checksummed reports whether the receiver is sure to notice a flipped bit in its last byte.
// A datagram may come without a checksum, and flips in two of its fragments may cancel out.
func (p packet) checksummed() bool {
	whole, first := p.length() == len(p), binary.BigEndian.Uint16(p[6:])&0x1fff == 0
	udp := p.payload()
	return whole && (p.isTCP() || first && p[9] == unix.IPPROTO_UDP && len(udp) > udpHeader && udp[6]|udp[7] != 0)
}

// corrupted flips the last bit, and returns p.
func (p packet) corrupted() packet {
	p.sealed()[len(p)-1] ^= 1
	return p
}

// resets returns the packets that reset a segment's connection at its receiver and at its
// sender. Each has the sequence number that its end expects next, as RFC 5961 demands. An end
// that has moved on meanwhile is reset by the other one when it next sends something.
func (p packet) resets() (forth, back packet) {
	tcp := p.payload()
	from := netip.AddrPortFrom(p.source(), binary.BigEndian.Uint16(tcp))
	to := netip.AddrPortFrom(p.destination(), binary.BigEndian.Uint16(tcp[2:]))
	seq, ack := binary.BigEndian.Uint32(tcp[4:]), binary.BigEndian.Uint32(tcp[8:])
	return reset(from, to, seq), reset(to, from, ack)
}

// reset makes a segment with the flag RST (RFC 9293).
func reset(from, to netip.AddrPort, seq uint32) packet {
	const version, ttl, flagRST = 4, 64, 0x04
	addresses := slices.Concat(from.Addr().AsSlice(), to.Addr().AsSlice())

	ip := append([]byte{0: version<<4 | ipHeader/4, 3: ipHeader + tcpHeader, 8: ttl, 9: unix.IPPROTO_TCP, 11: 0},
		addresses...)
	binary.BigEndian.PutUint16(ip[10:], checksum(ip))

	tcp := make([]byte, tcpHeader)
	binary.BigEndian.PutUint16(tcp, from.Port())
	binary.BigEndian.PutUint16(tcp[2:], to.Port())
	binary.BigEndian.PutUint32(tcp[4:], seq)
	tcp[12], tcp[13] = tcpHeader/4<<4, flagRST
	return packet(append(ip, tcp...)).sealed()
}

// checksum is that of RFC 1071, of an even number of bytes.
func checksum(b []byte) uint16 {
	var sum uint32
	for word := range slices.Chunk(b, 2) {
		sum += uint32(binary.BigEndian.Uint16(word))
		sum = sum&0xffff + sum>>16
	}
	return ^uint16(sum)
}
