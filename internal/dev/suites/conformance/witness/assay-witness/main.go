// Command assay-witness is package witness as a program.
//
//	assay-witness DIR ID ADDRESS...
//
// The addresses are those of the initial nodes. The program survives every error that a fault can cause.
package main

import (
	"bytes"
	"errors"
	"log"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
)

type node struct {
	dir        string
	began      time.Time
	udp        *net.UDPConn
	lingering  atomic.Bool
	journaling sync.Mutex // held permanently after a Rest request

	mu      sync.Mutex
	witness *witness.Witness
	addrs   map[int]netip.AddrPort
}

func main() {
	id, addrs := must(strconv.Atoi(os.Args[2])), os.Args[3:]
	n := &node{dir: os.Args[1], began: time.Now(), addrs: map[int]netip.AddrPort{}}
	for peer, addr := range addrs {
		n.addrs[peer] = netip.AddrPortFrom(netip.MustParseAddr(addr), witness.Port)
	}
	n.witness = witness.New(n, id, len(addrs), rand.Uint64())
	n.udp = must(net.ListenUDP("udp4", &net.UDPAddr{Port: witness.Port}))
	_ = n.udp.SetReadBuffer(4 << 20) // for a busy machine; a simulated one has no such option
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)

	n.do(witness.Request{Op: witness.Read, Name: witness.Journal})
	n.do(witness.Request{Op: witness.Append, Name: witness.Starts, Data: []byte{1}})
	go n.hear()
	go every(witness.Period, n.tick)
	go every(witness.Period, n.journal)
	for peer := range addrs {
		if peer != id {
			go every(10*witness.Period, func() { _ = n.call(peer) })
		}
	}
	go n.serve(must(net.ListenTCP("tcp4", &net.TCPAddr{Port: witness.Port})))
	for range stop {
		n.do(witness.Request{Op: witness.Append, Name: witness.Farewell})
		if !n.lingering.Load() {
			return
		}
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func every(d time.Duration, f func()) {
	for {
		f()
		time.Sleep(d)
	}
}

func (n *node) Wall() int64        { return time.Now().UnixNano() }
func (n *node) Now() time.Duration { return time.Since(n.began) }

func (n *node) Send(to int, datagram []byte) {
	_, _ = n.udp.WriteToUDPAddrPort(datagram, n.addrs[to]) // the receiver reports missing datagrams
}

func (n *node) tick() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.witness.Tick()
}

func (n *node) hear() {
	buf := make([]byte, 2*witness.DatagramSize)
	for {
		size, addr, err := n.udp.ReadFromUDPAddrPort(buf)
		datagram := buf[:must(size, err)]
		n.mu.Lock()
		if from, ok := n.witness.Hear(datagram); ok {
			n.addrs[from] = addr
		}
		n.mu.Unlock()
	}
}

func (n *node) journal() {
	n.journaling.Lock()
	defer n.journaling.Unlock()
	n.do(witness.Request{Op: witness.Append, Name: witness.Scratch})
	_ = os.Remove(filepath.Join(n.dir, witness.Scratch))
	n.do(witness.Request{Op: witness.Append, Name: witness.Journal, Data: bytes.Repeat([]byte{'j'}, witness.RecordSize)})
	n.do(witness.Request{Op: witness.Sync, Name: witness.Journal})
}

func (n *node) call(peer int) error {
	n.mu.Lock()
	addr := n.addrs[peer]
	n.mu.Unlock()
	conn, err := net.Dial("tcp4", addr.String())
	if err == nil {
		_, err = witness.Ask(conn, witness.Request{Op: witness.Look})
	}
	return err
}

func (n *node) serve(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil { // out of descriptors
			time.Sleep(witness.Period)
			continue
		}
		go witness.Answer(conn, n.do)
	}
}

func (n *node) do(q witness.Request) witness.Reply {
	n.mu.Lock()
	r := n.witness.Do(q)
	n.mu.Unlock()
	var err error
	switch path := filepath.Join(n.dir, q.Name); q.Op {
	case witness.Append:
		err = appendTo(path, q.Data)
	case witness.Truncate:
		err = os.Truncate(path, int64(q.N))
	case witness.Sync:
		err = syncFile(path)
	case witness.Read:
		r.Data, err = os.ReadFile(path)
	case witness.Rest:
		n.journaling.Lock()
	case witness.Call:
		err = n.call(q.N)
	case witness.Linger:
		n.lingering.Store(true)
	case witness.Open:
		err = openMany(n.dir, q.N)
	case witness.Allocate:
		allocate(q.N)
	case witness.Spin:
		spin(time.Duration(q.N))
	case witness.Limits:
		r.Data = limits()
	}
	r.Err, r.Took = nameOf(err), n.Now()-r.Monotonic
	return r
}

// errnos are portable names for errors whose numbers and texts differ between systems.
var errnos = map[syscall.Errno]string{
	syscall.EIO: "EIO", syscall.ENOSPC: "ENOSPC", syscall.ENOENT: "ENOENT", syscall.EMFILE: "EMFILE", syscall.ECONNRESET: "ECONNRESET",
}

func nameOf(err error) string {
	if err == nil {
		return ""
	}
	if errno, _ := errors.AsType[syscall.Errno](err); errnos[errno] != "" {
		return errnos[errno]
	}
	return err.Error()
}
