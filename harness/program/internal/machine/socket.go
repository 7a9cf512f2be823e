package machine

import (
	"net/netip"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/impair"
)

// socket is a TCP socket: a listener, or one end of a connection.
type socket struct {
	m             *Machine
	boot          int // of the machine: with its power all sockets are gone
	owner         *process
	local, remote netip.AddrPort

	listening bool
	backlog   []*socket // connections that nobody has accepted yet

	state      errno // of connecting: eINPROGRESS, success, or why it failed
	peer       *socket
	connection *Connection // for the observer
	lost       func()      // tells it of a lost attempt to connect
	out        outgoing
	received   []byte // and not yet read
	eof        bool   // the peer sends nothing more
	broken     errno  // why there is no connection any more
	shut       bool   // this end sends nothing more
	closed     bool   // the process does not have it any more

	resetBy *impair.Link // that has reset the connection, until a process learns of it
}

// outgoing is what one end of a connection sends.
type outgoing struct {
	flight []*segment // sent and not yet received, in order
	unread int        // bytes that were sent and not yet read
	full   bool       // the sender has to wait until it is told of room
	told   bool       // that is on its way
}

// segment is a part of what is sent.
type segment struct {
	kind    segmentKind
	data    []byte
	arrived bool
	resetBy *impair.Link // that resets the connection in its place; nil: none does
	lost    func()
}

type segmentKind uint8

const (
	dataSegment segmentKind = iota
	ackSegment              // the last of the three that make a connection
	finSegment
)

// window is how many bytes may be sent and not yet read.
const window = 256 << 10

// forgotten reports that the machine has lost its power since.
func (s *socket) forgotten() bool { return s.boot != s.m.boots }

// client reports that this end has dialed.
func (s *socket) client() bool { return s.connection.client == s }

// link is the way to the peer.
func (s *socket) link() *link { return s.m.c.link(s.m, s.peer.m) }

// send puts a segment on its way. What was sent before it is received before it.
func (s *socket) send(at int64, g *segment) {
	if bad := s.link().bad; g.kind == dataSegment && bad.Strikes(harness.LinkReset) {
		g.resetBy = bad
	}
	s.out.flight = append(s.out.flight, g)
	s.link().insist(at, parcel{
		again: retransmission,
		over: func(tries int) bool {
			if tries > maxTries {
				s.timeOut()
			}
			return s.forgotten() || s.broken != success
		},
		bytes: len(g.data),
		lost:  g.lost,
		arrived: func() {
			g.arrived = true
			s.deliver()
		},
	})
}

// deliver gives the peer what has arrived and has nothing missing before it.
func (s *socket) deliver() {
	for len(s.out.flight) > 0 && s.out.flight[0].arrived {
		g := s.out.flight[0]
		s.out.flight[0] = nil
		s.out.flight = s.out.flight[1:]
		s.peer.receive(g)
	}
}

func (s *socket) receive(g *segment) {
	if s.forgotten() || s.broken != success || s.closed && g.kind == dataSegment {
		s.reset(s.m.c.clock.Now())
		return
	}
	if g.resetBy != nil {
		s.resetBy, s.peer.resetBy = g.resetBy, g.resetBy
		s.reset(s.m.c.clock.Now())
		return
	}
	switch g.kind {
	case finSegment:
		s.eof = true
	case ackSegment:
		l := s.m.listeners.at(s.local)
		if l == nil {
			s.reset(s.m.c.clock.Now())
			return
		}
		s.owner = l.owner
		l.backlog = append(l.backlog, s)
	case dataSegment:
		s.received = append(s.received, g.data...)
	}
	s.owner.notify()
}

// reset ends the connection at once, and tells the peer so: for as long as the peer
// would go on to send and be told so again.
func (s *socket) reset(at int64) {
	if !s.forgotten() {
		s.closed = true
		s.fail(eCONNRESET)
	}
	peer := s.peer
	s.link().insist(at, parcel{
		again: retransmission,
		over: func(tries int) bool {
			if tries > maxTries {
				peer.keepalive(1)
			}
			return tries > maxTries || peer.forgotten() || peer.broken != success
		},
		arrived: func() { peer.fail(eCONNRESET) },
	})
}

// timeOut gives up a connection over which nothing gets through. An idle peer learns of that only by its keepalive.
func (s *socket) timeOut() {
	if !s.forgotten() && s.broken == success {
		s.fail(eTIMEDOUT)
		s.peer.keepalive(1)
	}
}

// fail ends the connection, or the attempt to make one, at this end.
func (s *socket) fail(e errno) {
	if s.forgotten() || s.broken != success {
		return
	}
	s.broken = e
	s.out.flight = nil
	if s.state == eINPROGRESS {
		s.state = e
	}
	s.owner.notify()
}

// failure tells the process why the connection is broken. A reset by a bad link counts when
// the first of the two ends is told.
func (s *socket) failure() errno {
	if s.resetBy != nil {
		s.resetBy.Resets++
		s.resetBy, s.peer.resetBy = nil, nil
	}
	return s.broken
}

func (s *socket) kind() filetype { return socketStream }

func (s *socket) read(p *process, b []byte) (int, errno) {
	switch {
	case len(s.received) > 0:
		n := copy(b, s.received)
		if s.received = s.received[n:]; len(s.received) == 0 {
			s.received = nil
		}
		s.room(p.now, n)
		s.m.c.cfg.Observer.Received(p.now, s.connection, s.client(), n)
		return n, success
	case s.broken != success:
		return 0, s.failure()
	case s.eof:
		return 0, success
	case s.listening || s.state != success:
		return 0, eNOTCONN
	}
	return 0, eAGAIN
}

// room tells the peer that n bytes were read, if it waits for that.
func (s *socket) room(at int64, n int) {
	peer := s.peer
	peer.out.unread -= n
	if !peer.out.full || peer.out.told || peer.out.unread > window/2 {
		return
	}
	peer.out.told = true
	s.link().insist(at, parcel{
		again: retransmission,
		over:  func(int) bool { return s.forgotten() || peer.forgotten() || peer.broken != success },
		arrived: func() {
			peer.out.full, peer.out.told = false, false
			peer.owner.notify()
		},
	})
}

// write takes as much as there is room for.
func (s *socket) write(p *process, b []byte) (int, errno) {
	switch {
	case s.broken != success:
		return 0, s.failure()
	case s.shut:
		return 0, ePIPE
	case s.listening || s.state != success:
		return 0, eNOTCONN
	case len(b) == 0:
		return 0, success
	}
	n := min(len(b), window-s.out.unread)
	if s.out.full = s.out.full || n <= 0; s.out.full {
		return 0, eAGAIN
	}
	p.sending(s.remote.Addr(), func() {
		s.out.unread += n
		s.send(p.now, &segment{
			data: append([]byte(nil), b[:n]...),
			lost: s.m.c.cfg.Observer.Sent(p.now, s.connection, s.client(), b[:n]),
		})
	})
	return n, success
}

func (s *socket) ready(write bool) bool {
	switch {
	case s.listening:
		return len(s.backlog) > 0
	case s.broken != success:
		return true
	case write:
		return s.state == success && (s.shut || !s.out.full)
	}
	return len(s.received) > 0 || s.eof
}

// shutdown lets the peer know that nothing more will be sent.
func (s *socket) shutdown(at int64) {
	if !s.shut && s.peer != nil && s.state == success && s.broken == success {
		s.send(at, &segment{kind: finSegment})
	}
	s.shut = true
}

func (s *socket) close(at int64) {
	switch {
	case s.closed:
	case s.listening:
		delete(s.m.listeners, s.local)
		for _, c := range s.backlog {
			c.reset(at)
		}
	case len(s.received) > 0 && s.broken == success: // as the kernel does: somebody waits for an answer
		s.reset(at)
	default:
		s.shutdown(at)
	}
	s.closed = true
}

// keepalive asks after a while whether the peer still knows of the connection, as the
// kernel does for a Go program. It is called when there is reason to doubt it.
func (s *socket) keepalive(tries int) {
	c := s.m.c
	c.at(c.clock.Now()+keepaliveInterval, func() {
		if s.forgotten() || s.broken != success {
			return
		}
		l := s.link()
		l.pass(c.clock.Now(), &l.rand, func(arrived bool) {
			switch {
			case arrived && !s.peer.m.off && (s.peer.forgotten() || s.peer.broken != success):
				s.fail(eCONNRESET)
			case tries == keepaliveTries:
				s.fail(eTIMEDOUT)
			default:
				s.keepalive(tries + 1)
			}
		})
	})
}
