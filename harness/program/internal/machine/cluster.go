package machine

import (
	"cmp"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness/internal/latency"
	"github.com/assay-chaos/assay/internal/domain/filelog"
)

// Clock is virtual time.
type Clock interface {
	// Now is nanoseconds since the world began.
	Now() int64
	// At has f called at a time, in the order of time, then of the calls of At. A
	// time that has passed means now, after what is due already.
	At(at int64, f func())
}

// Delay draws how long something takes: it maps 64 random bits to nanoseconds.
type Delay func(random uint64) int64

// Between is a delay of which all values from least to most are as likely.
func Between(least, most time.Duration) Delay {
	return func(random uint64) int64 { return int64(least) + int64(random%uint64(most-least+1)) }
}

// Config describes a cluster. Clock, Names and Fail must be set.
type Config struct {
	Clock Clock
	// Names are the host names of the machines.
	Names []string
	// Aliases are further names in lower case, each for the machines with those indices.
	Aliases map[string][]int
	// Seed decides everything that is left to chance.
	Seed uint64
	// Epoch is the true wall-clock time at time 0.
	Epoch time.Time
	// Fail is told of what no run can go on after: a mistake of this package, or of
	// how a program was built.
	Fail func(error)
	// Latency is of a segment between two machines, by default from 0.2 to 2 ms; Sync of
	// making a file durable, by default latency.DefaultSync.
	Latency, Sync Delay
	// CallCost is how long a host call takes; by default 100 ns.
	CallCost time.Duration
	// Fuel is how many passes of loops a program may make without a host call; by
	// default what takes some ten seconds.
	Fuel uint64
	// ShuttingDown replaces [harness.ShuttingDown], unless it is 0.
	ShuttingDown time.Duration
	// Record, when not nil, is given the text of some host calls.
	Record *Record
	// Observer, when not nil, is told what goes on.
	Observer Observer
	// Files, when not nil, receives the file operations of as many machines as it has nodes.
	Files *filelog.Log
}

// Cluster is a set of machines and the network between them.
type Cluster struct {
	cfg      Config
	clock    Clock
	machines []*Machine
	links    []link // by from*len(machines)+to
	trail    Trail
	fuel     uint64 // see fullTank
	closed   bool
}

// New makes a cluster of machines that are on and run nothing.
func New(cfg Config) *Cluster {
	if cfg.Latency == nil {
		cfg.Latency = Between(200*time.Microsecond, 2*time.Millisecond)
	}
	if cfg.Sync == nil {
		cfg.Sync = latency.DefaultSync.Sampler().Draw
	}
	if cfg.CallCost == 0 {
		cfg.CallCost = 100 * time.Nanosecond
	}
	if cfg.Observer == nil {
		cfg.Observer = nobody{}
	}
	n := len(cfg.Names)
	c := &Cluster{cfg: cfg, clock: cfg.Clock, machines: make([]*Machine, n), links: make([]link, n*n), fuel: cmp.Or(cfg.Fuel, fullTank)}
	var hosts strings.Builder
	fmt.Fprintln(&hosts, "127.0.0.1 localhost")
	for i, name := range cfg.Names {
		c.machines[i] = newMachine(c, i)
		fmt.Fprintln(&hosts, c.machines[i].addr, name)
	}
	for i, m := range c.machines {
		m.hosts = []byte(hosts.String())
		m.format()
		for j, to := range c.machines {
			c.links[i*n+j] = link{c: c, from: m, to: to}
		}
	}
	c.Reseed(cfg.Seed)
	return c
}

// Machine returns a machine by its index in Config.Names.
func (c *Cluster) Machine(i int) *Machine { return c.machines[i] }

// Trail tells what has happened so far.
func (c *Cluster) Trail() *Trail { return &c.trail }

// Close ends all processes. Nobody is told.
func (c *Cluster) Close() {
	c.closed = true
	for _, m := range c.machines {
		if m.process != nil {
			m.process.end()
		}
	}
}

// at has f called at a time, unless the cluster is closed by then.
func (c *Cluster) at(at int64, f func()) {
	c.clock.At(at, func() {
		if !c.closed {
			f()
		}
	})
}

func (c *Cluster) fail(m *Machine, err error) {
	c.cfg.Fail(fmt.Errorf("%s: %w", m.Name(), err))
}

// Address returns the address of the i-th machine.
func Address(i int) netip.Addr { return netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)}).Next() }

// purpose separates the streams of random numbers.
type purpose uint64

const (
	forLink    purpose = iota + 1 // delays from one machine to another
	forProbe                      // Cluster.Probe
	forSync                       // how long syncs take
	forPower                      // what a loss of power leaves on a disk
	forTrial                      // what it leaves of a trial
	forRot                        // what a bad disk spoils
	forDisk                       // Machine.ProbeDisk
	forProcess                    // what a process is given as random numbers
	forImpair                     // what a bad link does
)
