package machine

import (
	"errors"
	"io"
	"net/netip"
)

// Conn is a TCP connection that the caller has on a machine, in place of a program.
type Conn struct {
	owner process // stands for the caller
	s     *socket
	wait  func(until func() bool) error
}

// Dial connects from the machine. To block, it and the connection call wait, which has to
// look at its condition again whenever changed is called.
func (m *Machine) Dial(to netip.AddrPort, wait func(until func() bool) error, changed func()) (*Conn, error) {
	c := &Conn{owner: process{now: m.c.clock.Now(), outside: changed}, wait: wait}
	c.s = m.connect(&c.owner, to)
	err := c.await(true)
	if err == nil && c.s.state != success {
		err = c.s.state
	}
	if err != nil {
		c.s.close(c.owner.now)
		return nil, err
	}
	return c, nil
}

func (c *Conn) await(write bool) error {
	err := c.wait(func() bool { return c.s.ready(write) })
	c.owner.now = c.s.m.c.clock.Now()
	return err
}

func (c *Conn) Read(b []byte) (int, error) {
	if err := c.await(false); err != nil {
		return 0, err
	}
	switch n, e := c.s.read(&c.owner, b); {
	case e != success:
		return 0, e
	case n == 0 && len(b) > 0:
		return 0, io.EOF
	default:
		return n, nil
	}
}

func (c *Conn) Write(b []byte) (written int, err error) {
	for written < len(b) {
		if err := c.await(true); err != nil {
			return written, err
		}
		n, e := c.s.write(&c.owner, b[written:])
		if written += n; e != success && e != eAGAIN {
			return written, e
		}
	}
	return written, nil
}

// Readable reports whether Read would return at once.
func (c *Conn) Readable() bool { return c.s.ready(false) }

// Local returns the address of this end.
func (c *Conn) Local() netip.AddrPort { return c.s.local }

// Close ends the connection.
func (c *Conn) Close() error {
	c.s.close(c.s.m.c.clock.Now())
	return nil
}

// connErrors has the texts of Linux. Those of package syscall depend on the host, and a history must not.
var connErrors = map[errno]error{
	eCONNREFUSED: errors.New("connection refused"),
	eCONNRESET:   errors.New("connection reset by peer"),
	eHOSTUNREACH: errors.New("no route to host"),
	ePIPE:        errors.New("broken pipe"),
	eTIMEDOUT:    errors.New("connection timed out"),
}

// Spelled returns an error of a [Conn] in words, in place of a name such as EPIPE.
func Spelled(err error) error {
	if e, ok := err.(errno); ok && connErrors[e] != nil {
		return connErrors[e]
	}
	return err
}
