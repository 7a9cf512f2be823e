// Package witness implements a node that executes requests and reports what it observes. It is independent of the
// faults and of the worlds' own counters.
//
// This is the part without I/O. The program in assay-witness gives it sockets and files, and
// the conformance tests give it a host of package sim.
package witness

import (
	"encoding/binary"
	"hash/crc32"
	"slices"
	"time"
)

const (
	// Port takes requests by TCP, one to a connection, and the peers' datagrams by UDP.
	Port = 7000
	// Period is how often a witness reads its clocks, sends to its peers, and appends a record to Journal and syncs it.
	// Faults can be verified only on an active system.
	Period = 20 * time.Millisecond
	// BurstLength is the number of datagrams in a burst, and DatagramSize the bytes of each.
	BurstLength  = 64
	DatagramSize = 128
	// RecordSize is two sectors of a disk, so that a record can be torn.
	RecordSize = 1024

	// Journal is the file of the periodic writes. A node reads it when it starts, so that it counts as data and not as
	// a log.
	Journal = "journal"
	// Scratch is a file that is created and removed with each periodic write.
	Scratch = "scratch"
	// Starts is a file to which each process adds a byte.
	Starts = "starts"
	// Farewell is the file that a witness makes when it gets SIGTERM.
	Farewell = "farewell"
)

// Op is the operation of a [Request].
type Op string

// Every witness does these.
const (
	Look     Op = "look"     // only reply
	Burst    Op = "burst"    // send the burst number N to each peer
	Arrivals Op = "arrivals" // return the received datagrams of burst N
	Put      Op = "put"      // remember Data under Name
	Get      Op = "get"      // return the data stored under Name
	Rest     Op = "rest"     // stop writing to Journal; at most once per process
	Append   Op = "append"   // add Data to the file Name
	Sync     Op = "sync"     // sync the file Name; "." is the directory
	Read     Op = "read"     // return the contents of the file Name
)

// Only the program does these.
const (
	Call     Op = "call"     // make a request of the peer N by TCP
	Truncate Op = "truncate" // cut the file Name to N bytes
	Linger   Op = "linger"   // do not end after SIGTERM
	Open     Op = "open"     // have N more files open at once
	Allocate Op = "allocate" // have N more bytes of memory at once
	Spin     Op = "spin"     // compute for N nanoseconds of processor time
	Limits   Op = "limits"   // return the kernel's limits on the process
)

// Request is an Op with its arguments.
type Request struct {
	Op   Op
	Name string `json:",omitempty"`
	Data []byte `json:",omitempty"`
	N    int    `json:",omitempty"`
}

// Reply is the result of a Request, and the state of the witness when the request arrived.
type Reply struct {
	Err      string        `json:",omitempty"` // the name of an errno, or else a text
	Data     []byte        `json:",omitempty"`
	Arrivals []Arrival     `json:",omitempty"` // in their order
	Took     time.Duration // by the monotonic clock

	Life      uint64 // differs from process to process
	Wall      int64  // Unix nanoseconds
	Monotonic time.Duration
	Ticks     int           // how often its timer has fired
	Stall     time.Duration // the longest time between two ticks
	Garbled   int           // datagrams with a wrong size or checksum
}

// Arrival is a received datagram of a burst.
type Arrival struct {
	From, Seq int
	Transit   time.Duration // the receiver's wall clock less the sender's
}

// Machine is what a Witness runs on.
type Machine interface {
	Wall() int64
	Now() time.Duration
	Send(to int, datagram []byte)
}

// Witness is the memory of one process. Calls must not overlap.
type Witness struct {
	machine  Machine
	id       int
	peers    []int
	state    Reply
	ticked   time.Duration
	arrivals map[int][]Arrival // by burst
	memory   map[string][]byte
}

// New returns witness number id of a cluster with the given initial size.
func New(m Machine, id, nodes int, life uint64) *Witness {
	w := &Witness{machine: m, id: id, state: Reply{Life: life}, ticked: m.Now(), arrivals: map[int][]Arrival{}, memory: map[string][]byte{}}
	for peer := range nodes {
		w.meet(peer)
	}
	return w
}

func (w *Witness) meet(peer int) {
	if peer != w.id && !slices.Contains(w.peers, peer) {
		w.peers = append(w.peers, peer)
	}
}

// Tick is to be called once in each Period.
func (w *Witness) Tick() {
	now := w.machine.Now()
	w.state.Ticks++
	w.state.Stall, w.ticked = max(w.state.Stall, now-w.ticked), now
	w.broadcast(0, 0)
}

// A datagram has a checksum of the rest, its burst (0: none), the time, its sender and its number.
const atBurst, atWall, atFrom, atSeq = 4, 8, 16, 17

func (w *Witness) broadcast(burst, seq int) {
	d := make([]byte, DatagramSize)
	binary.BigEndian.PutUint32(d[atBurst:], uint32(burst))
	binary.BigEndian.PutUint64(d[atWall:], uint64(w.machine.Wall()))
	d[atFrom], d[atSeq] = byte(w.id), byte(seq)
	binary.BigEndian.PutUint32(d, crc32.ChecksumIEEE(d[atBurst:]))
	for _, peer := range w.peers {
		w.machine.Send(peer, d)
	}
}

// Hear handles a datagram. Unless it is garbled, Hear returns its sender and adds that node to the peers.
func (w *Witness) Hear(d []byte) (from int, ok bool) {
	if len(d) != DatagramSize || binary.BigEndian.Uint32(d) != crc32.ChecksumIEEE(d[atBurst:]) {
		w.state.Garbled++
		return 0, false
	}
	from = int(d[atFrom])
	w.meet(from)
	if burst := int(binary.BigEndian.Uint32(d[atBurst:])); burst != 0 {
		transit := time.Duration(w.machine.Wall() - int64(binary.BigEndian.Uint64(d[atWall:])))
		w.arrivals[burst] = append(w.arrivals[burst], Arrival{From: from, Seq: int(d[atSeq]), Transit: transit})
	}
	return from, true
}

// Do begins the reply to a request. What needs a disk or a kernel is left to the caller.
func (w *Witness) Do(q Request) Reply {
	r := w.state
	r.Wall, r.Monotonic = w.machine.Wall(), w.machine.Now()
	switch q.Op {
	case Burst:
		for seq := range BurstLength {
			w.broadcast(q.N, seq)
		}
	case Arrivals:
		r.Arrivals = slices.Clone(w.arrivals[q.N])
	case Put:
		w.memory[q.Name] = q.Data
	case Get:
		// gofail: var get struct{}
		r.Data = w.memory[q.Name]
	}
	return r
}
