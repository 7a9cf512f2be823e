package supervisor

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// A port forwards connections from the harness's loopback interface over the bridge. It listens
// only while its target does: a client that is refused knows that it has sent nothing, and one
// whose connection is accepted and then breaks does not.
type port struct {
	network *network
	target  netip.AddrPort
	socket  *os.File // always bound, which reserves the port number

	mu       sync.Mutex
	listener net.Listener // nil: it refuses
	next     *time.Timer  // of follow
}

const (
	// A closed port asks for its target after a tenth of the time that it has waited, within
	// these bounds.
	minPoll, maxPoll = 2 * time.Millisecond, 50 * time.Millisecond
	// dialTimeout bounds how long a connection waits for a link that is cut.
	dialTimeout = 30 * time.Second
)

// reservePort returns a TCP socket that is bound to a free port of 127.0.0.1.
func reservePort() (*os.File, int, error) {
	// A socket that stops listening loses an ephemeral port, but keeps one that it bound explicitly.
	first, number, err := bind(0)
	if err != nil {
		return nil, 0, err
	}
	defer first.Close()
	return bind(number)
}

func bind(number int) (*os.File, int, error) {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, 0, err
	}
	err = errors.Join(
		unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1),
		unix.Bind(fd, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: number}))
	bound, nameErr := unix.Getsockname(fd)
	if err != nil || nameErr != nil {
		return nil, 0, errors.Join(err, nameErr, unix.Close(fd))
	}
	return os.NewFile(uintptr(fd), "port"), bound.(*unix.SockaddrInet4).Port, nil
}

func (n *network) publish(socket *os.File, number int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ports = append(n.ports, &port{network: n, socket: socket, target: netip.AddrPortFrom(n.addr, uint16(number))})
}

// changed brings the ports up to date after a process has started or ended.
func (n *network) changed() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, p := range n.ports {
		p.follow(time.Now())
	}
}

// follow opens or closes the port to match its target, and polls until it is open.
func (p *port) follow(since time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.next != nil {
		p.next.Stop()
	}
	switch listens := p.network.listens(p.target.Port()); {
	case listens && p.listener == nil:
		p.open()
	case !listens && p.listener != nil:
		p.listener.Close()
		p.listener = nil
		must(unix.Shutdown(int(p.socket.Fd()), unix.SHUT_RD))
	}
	if p.listener == nil {
		p.next = time.AfterFunc(min(max(time.Since(since)/10, minPoll), maxPoll), func() { p.follow(since) })
	}
}

// must exits the supervisor on a background error, which ends the run. A broken port would otherwise be
// blamed on the node.
func must(err error) {
	if err != nil {
		log.Fatalf("forward a port: %v", err)
	}
}

// listens reports whether a socket in the namespace listens on a TCP port. It asks the kernel,
// since the program would notice a connection.
func (n *network) listens(number uint16) (found bool) {
	for _, family := range []byte{unix.AF_INET, unix.AF_INET6} {
		// struct inet_diag_req_v2. The library's own asks for all states, which walks
		// through the connections of the whole machine.
		var query [56]byte
		query[0], query[1] = family, unix.IPPROTO_TCP
		binary.NativeEndian.PutUint32(query[4:], 1<<netlink.TCP_LISTEN)
		binary.BigEndian.PutUint16(query[8:], number)
		q := nl.NewNetlinkRequest(nl.SOCK_DIAG_BY_FAMILY, unix.NLM_F_DUMP)
		q.AddRawData(query[:])
		q.Sockets = map[int]*nl.SocketHandle{unix.NETLINK_INET_DIAG: &n.diag}
		sockets, err := q.Execute(unix.NETLINK_INET_DIAG, nl.SOCK_DIAG_BY_FAMILY)
		if err != nil {
			must(fmt.Errorf("list sockets (kernel option INET_DIAG): %w", err))
		}
		found = found || len(sockets) > 0
	}
	return found
}

func (p *port) open() {
	must(unix.Listen(int(p.socket.Fd()), unix.SOMAXCONN))
	l, err := net.FileListener(p.socket)
	must(err)
	p.listener = l
	go func() {
		for {
			client, err := l.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			}
			must(err)
			go p.forward(client.(*net.TCPConn))
		}
	}()
}

func (p *port) forward(client *net.TCPConn) {
	defer client.Close()
	d := net.Dialer{Timeout: dialTimeout, KeepAlive: -1}
	server, err := d.DialTCP(context.Background(), "tcp4", netip.AddrPort{}, p.target)
	if err != nil {
		p.follow(time.Now())
		reset(client)
		return
	}
	defer server.Close()
	var back sync.WaitGroup
	back.Go(func() { relay(client, server) })
	relay(server, client)
	back.Wait()
}

// relay copies one direction, and passes on how it has ended.
func relay(to, from *net.TCPConn) {
	// Not by splice, which holds a pipe for as long as it waits.
	if _, err := io.Copy(struct{ io.Writer }{to}, struct{ io.Reader }{from}); err != nil {
		reset(to)
		return
	}
	_ = to.CloseWrite() // the other direction finds it broken too
}

func reset(c *net.TCPConn) {
	_ = c.SetLinger(0) // it may be closed already
	c.Close()
}
