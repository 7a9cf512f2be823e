package machine

import (
	"net/netip"
	"strings"

	"golang.org/x/net/dns/dnsmessage"
)

// nameServer is where Go's resolver sends queries if there is no /etc/resolv.conf.
var nameServer = netip.MustParseAddrPort("127.0.0.1:53")

// resolve answers a datagram that is a DNS query for one of [Config.Aliases], and reports whether it
// was. Aliases are not in /etc/hosts, because any change to that file would change the seeded runs
// of programs that never use them.
func (s *datagramSocket) resolve(at int64, to netip.AddrPort, query datagram) bool {
	if to != nameServer || s.m.datagrams.at(to) != nil {
		return false
	}
	var m dnsmessage.Message
	if m.Unpack(query.data) != nil || len(m.Questions) != 1 {
		return false
	}
	q := m.Questions[0]
	machines, known := s.m.c.cfg.Aliases[strings.ToLower(strings.TrimSuffix(q.Name.String(), "."))]
	if !known {
		return false
	}
	response := dnsmessage.Message{Header: dnsmessage.Header{ID: m.ID, Response: true, Authoritative: true}, Questions: m.Questions}
	if q.Type != dnsmessage.TypeA {
		machines = nil // the name exists, but has no such record
	}
	for _, index := range machines {
		response.Answers = append(response.Answers, dnsmessage.Resource{
			Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class},
			Body:   &dnsmessage.AResource{A: Address(index).As4()},
		})
	}
	data, err := response.Pack()
	if err == nil {
		s.m.c.at(at, func() { s.m.take(datagram{from: to, data: data}, query.from) })
	}
	return err == nil
}
