package machine

import (
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/distance"
	"github.com/assay-chaos/assay/harness/internal/impair"
	"github.com/assay-chaos/assay/harness/internal/random"
)

// link is one direction between two machines, or a machine's way to itself.
type link struct {
	c        *Cluster
	from, to *Machine
	rand     rand.PCG
	cuts     int
	traffic  harness.Traffic // of the programs
	bad      *impair.Link    // nil: it was never set
	distance *distance.Link  // nil: its ends are in one zone
}

// loopback is how long a segment takes that does not leave its machine. Nothing that
// goes from one process to another is faster.
const loopback = int64(20 * time.Microsecond)

func (c *Cluster) link(from, to *Machine) *link { return &c.links[from.index*len(c.machines)+to.index] }

// Cut drops what is sent from one machine to another, and what would arrive, until
// Restore has been called as often.
func (c *Cluster) Cut(from, to int) { c.link(c.machines[from], c.machines[to]).cuts++ }

// Restore undoes one Cut.
func (c *Cluster) Restore(from, to int) { c.link(c.machines[from], c.machines[to]).cuts-- }

// SetLink changes what is wrong with the way from one machine to another.
func (c *Cluster) SetLink(from, to int, i harness.Impairment) {
	now := c.clock.Now()
	r := random.Stream(c.cfg.Seed, forImpair, uint64(from)<<16|uint64(to), uint64(now))
	c.link(c.machines[from], c.machines[to]).bad = impair.New(now, i, r)
}

// SetDistance adds the delay between zones to a link.
func (c *Cluster) SetDistance(from, to int, d *distance.Link) {
	c.link(c.machines[from], c.machines[to]).distance = d
}

// Carried tells how segments and datagrams have fared since SetLink.
func (c *Cluster) Carried(from, to int) harness.Carried {
	return c.link(c.machines[from], c.machines[to]).bad.Report()
}

// Traffic counts the segments and datagrams of the programs on a link: also segments that
// were sent again, and not those of Probe.
func (c *Cluster) Traffic(from, to int) harness.Traffic {
	return c.link(c.machines[from], c.machines[to]).traffic
}

// Probe sends one segment that no process sees, the way that those of the programs
// take, and calls done when it arrives, or when it is lost.
func (c *Cluster) Probe(from, to int, done func(arrived bool)) {
	l := c.link(c.machines[from], c.machines[to])
	l.passLocal(c.clock.Now(), &l.from.probeRand, done)
}

// pass takes something over the link, and calls done at the other end, or in its
// place if it was lost.
func (l *link) pass(at int64, r *rand.PCG, done func(arrived bool)) {
	l.passLocal(at+l.distance.Delay(), r, done)
}

// passLocal is pass without the delay between zones.
func (l *link) passLocal(at int64, r *rand.PCG, done func(arrived bool)) {
	delay := loopback
	if l.from != l.to {
		delay = l.c.cfg.Latency(r.Uint64())
	}
	lost := l.cuts > 0
	l.c.at(at+delay, func() { done(!lost && l.cuts == 0) })
}

// The bytes that a packet has before its data on Linux, with those of IPv4.
const (
	tcpHeaders = 52
	udpHeaders = 28
)

// carry is pass for what programs say. It arrives only at a machine that is on.
func (l *link) carry(at int64, bytes int, done func(arrived bool)) {
	l.traffic.Sent++
	measured := l.distance // the delay does not apply to what was sent before it was set
	end := func(arrived bool) {
		if arrived {
			l.traffic.Delivered++
			measured.Record(at, l.c.clock.Now())
		}
		done(arrived && !l.to.off)
	}
	if l.bad == nil {
		l.pass(at, &l.rand, end)
	} else {
		l.passImpaired(at, bytes, end)
	}
}

// passImpaired is pass over a link that has been set.
func (l *link) passImpaired(at int64, bytes int, done func(arrived bool)) {
	bad := l.bad
	fate := bad.Send(at, bytes)
	fate.Distance = l.distance.Delay()
	l.pass(at+fate.Late, &l.rand, func(arrived bool) {
		if fate.Lost {
			bad.Lose()
		} else if arrived {
			bad.Arrive(fate, l.c.clock.Now())
		}
		done(arrived && !fate.Lost)
	})
}

// What a kernel does about segments that are lost.
const (
	retransmission  = int64(harness.TCPRetransmission)
	longestWait     = int64(harness.TCPBackoff)
	maxTries        = 15                 // then the connection has failed
	connectAgain    = int64(time.Second) // as retransmission, for those that make a connection
	maxConnectTries = 6

	keepaliveInterval = int64(15 * time.Second) // as Go sets it
	keepaliveTries    = 9
)

// parcel is what insist takes over a link.
type parcel struct {
	bytes   int                  // of data
	again   int64                // after what time it is sent again first
	over    func(tries int) bool // reports whether that is of no use any more
	lost    func()               // each time; nil: nobody cares
	arrived func()
}

// insist sends something until it has arrived at a machine that is on.
func (l *link) insist(at int64, p parcel) { l.try(at, 0, p) }

func (l *link) try(at int64, tries int, p parcel) {
	l.carry(at, tcpHeaders+p.bytes, func(arrived bool) {
		if arrived {
			p.arrived()
			return
		}
		if p.lost != nil {
			p.lost()
		}
		l.c.at(at+min(p.again<<tries, longestWait), func() {
			if !p.over(tries + 1) {
				l.try(l.c.clock.Now(), tries+1, p)
			}
		})
	})
}
