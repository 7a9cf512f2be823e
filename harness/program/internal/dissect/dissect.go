// Package dissect recognizes HTTP in the traffic between two programs, and matches responses to
// requests. For other protocols it only counts bytes.
//
// It must see a connection from its first byte. It never fails: unrecognized data counts as bytes.
package dissect

import (
	"bytes"
	"strings"

	"golang.org/x/net/http2"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Part is what one end says in one exchange: a request, its answer, or more of one of them.
type Part struct {
	// Exchange numbers the exchanges of a connection.
	Exchange uint32
	// Answer: it is said by the end that took the connection.
	Answer bool
	// Name is what its head says: "GET /kv/7", the path of a gRPC method, "200", "Unavailable".
	// It is "" where there is only data.
	Name string
	// Asked is the Name of the request of this exchange, "" if it is not known.
	Asked string
	Bytes int
}

// String is the name, or of data where it belongs.
func (p Part) String() string {
	switch size := textfmt.Bytes(uint64(p.Bytes)); {
	case p.Name != "":
		return p.Name
	case p.Asked == "":
		return size
	case p.Answer:
		return size + " from " + short(p.Asked)
	default:
		return size + " to " + short(p.Asked)
	}
}

// short leaves the package out of the path of a gRPC method.
func short(asked string) string {
	if !strings.HasPrefix(asked, "/") {
		return asked
	}
	service, method, _ := strings.Cut(asked[1:], "/")
	return service[strings.LastIndexByte(service, '.')+1:] + "/" + method
}

// Join adds what is said next in the same exchange, by the same end.
func (p *Part) Join(next Part) {
	if next.Name != "" {
		p.Name = next.Name // of a gRPC call the status at its end counts, not that of HTTP
	}
	p.Asked = next.Asked
	p.Bytes += next.Bytes
}

// Conn is a connection. The zero Conn is one on which nobody has said anything.
type Conn struct {
	opening []byte            // what the client has said while that may be HTTP/2 or not
	decided bool              // which of both it is
	streams map[uint32]string // of HTTP/2: what was asked for; nil for other protocols
	ends    [2]end            // the client's first

	// Without HTTP/2 there is one exchange at a time.
	exchange uint32
	asked    string
	answered bool
	interim  string // held back by skipInterim
}

// end is what one end has said and is not yet understood.
type end struct {
	heard []byte
	named bool // the head of the exchange is over
	frames
}

// longestHead is how many bytes the first line of a head may have.
const longestHead = 8 << 10

// skipInterim removes the informational responses of HTTP/1.1, which do not answer a request, from the start of a
// response. It holds back bytes that may belong to one.
func (c *Conn) skipInterim(b []byte) []byte {
	const interim, final = "HTTP/1.1 10", "HTTP/1.1 101"
	text := c.interim + string(b)
	c.interim = ""
	for strings.HasPrefix(interim, text[:min(len(text), len(interim))]) && !strings.HasPrefix(text, final) {
		_, rest, complete := strings.Cut(text, "\r\n\r\n")
		if !complete {
			c.interim = text
			return nil
		}
		text = rest
	}
	return []byte(text)
}

// Write takes what one end has sent next.
func (c *Conn) Write(client bool, b []byte) []Part {
	if !client && c.asked != "" && !c.answered {
		b = c.skipInterim(b)
	}
	switch {
	case len(b) == 0:
		return nil
	case c.decided:
	case client:
		b = append(c.opening, b...)
		if len(b) < len(http2.ClientPreface) && strings.HasPrefix(http2.ClientPreface, string(b)) {
			c.opening = b
			return nil
		}
		c.decided, c.opening = true, nil
		if rest, ok := bytes.CutPrefix(b, []byte(http2.ClientPreface)); ok {
			c.streams = map[uint32]string{}
			b = rest
		}
	default:
		p := c.plain(client, b)
		if heard := c.ends[1].heard; len(heard) > 0 && heard[0] == 0 { // a server of HTTP/2 need not wait for its client
			return nil
		}
		return []Part{p}
	}
	if c.streams != nil {
		return c.framed(client, b)
	}
	return []Part{c.plain(client, b)}
}

// plain is HTTP/1, and what is not known. The ends take turns: what the client says after an
// answer is the next request.
func (c *Conn) plain(client bool, b []byte) Part {
	e := &c.ends[1]
	if client {
		e = &c.ends[0]
		if c.answered {
			c.exchange++
			c.asked, c.answered, c.ends = "", false, [2]end{}
		}
	} else {
		c.answered = true
	}
	p := Part{Exchange: c.exchange, Answer: !client, Bytes: len(b)}
	if !e.named {
		e.heard = append(e.heard, b...)
		line, _, whole := strings.Cut(string(e.heard[:min(len(e.heard), longestHead)]), "\r\n")
		if whole {
			p.Name = nameOf(line, client)
		}
		if client {
			c.asked = p.Name
		}
		if e.named = whole || len(e.heard) >= longestHead; e.named {
			e.heard = nil
		}
	}
	p.Asked = c.asked
	return p
}

// nameOf returns the method and the path of a request of HTTP/1, or the status of an answer.
func nameOf(line string, request bool) string {
	const version = "HTTP/1."
	first, rest, _ := strings.Cut(line, " ")
	second, third, _ := strings.Cut(rest, " ")
	switch {
	case request && strings.HasPrefix(third, version):
		return first + " " + second
	case !request && strings.HasPrefix(first, version):
		return second
	}
	return ""
}
