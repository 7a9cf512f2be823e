package machine

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"time"
)

// preemptVariable makes a program's runtime report its preemption points. It has one before each atomic
// operation, lock, channel operation and allocation, except where Go forbids preemption.
const preemptVariable = "ASSAY_PREEMPT=1"

// The kinds of preemption points.
const (
	atSync = iota
	atAllocation
)

const (
	// A goroutine stays descheduled for a time between these bounds, whose logarithm is about uniform.
	minDelay, maxDelay = 8 * time.Microsecond, 32 * time.Millisecond
	// The delays of a process add up to at most one part in delayShare of its lifetime, plus maxCredit.
	delayShare, maxCredit = 4, 250 * time.Millisecond
	// forgetAfter is the time in which a site's gap halves.
	forgetAfter = 2 * time.Second
)

// preempter decides where the goroutines of one process are preempted, and for how long. The more
// often a site is passed, the smaller the share of its passes that are preempted. Rare paths, such
// as a change of leader, thus get as many preemptions as hot ones.
type preempter struct {
	sites  map[uint16]site
	credit int64 // for delays
	at     int64 // when credit was updated
}

// site is the state of one preemption point in one calling context.
type site struct {
	level uint8 // the mean gap between its preemptions is about 2^level passes
	at    int64 // when it was last reported
}

// preempt is preempt(site, kind, *skip, *delay).
func preempt(p *process, m memory, a []uint64) errno {
	skip, delay := uint32(math.MaxUint16), int64(-1)
	if p.preempter != nil { // otherwise the variable is the user's
		skip, delay = p.preempter.decide(rand.New(p.rand), uint16(a[0]), a[1] == atAllocation, p.now)
	}
	if delay > 0 { // the program sleeps by its own clock, which may run fast or slow
		delay = max(p.m.clocks.Monotonic(p.now+delay)-p.monotonic(), 1)
	}
	p.c.trail.add(uint64(delay))
	m.putUint32(a[2], skip)
	m.putUint64(a[3], uint64(delay))
	return success
}

// decide returns how many passes of a site to skip after this one, and for how long this one is
// delayed. A delay of 0 only lets the other ready goroutines run, and a negative one does nothing.
func (e *preempter) decide(r *rand.Rand, id uint16, allocation bool, now int64) (skip uint32, delay int64) {
	e.credit, e.at = min(e.credit+(now-e.at)/delayShare, int64(maxCredit)), now
	s, known := e.sites[id]
	least := 1
	if allocation { // these points matter only to data races
		least = 4
	}
	level := max(least, min(int(s.level)+1-int((now-s.at)/int64(forgetAfter)), 15))
	e.sites[id] = site{uint8(level), now}
	skip = r.Uint32N(2 << level)
	if !known && r.Uint32N(1<<least) != 0 {
		return skip, -1
	}
	octaves := bits.Len64(uint64(maxDelay / minDelay))
	longest := int64(maxDelay) >> r.IntN(octaves)
	if delay = longest - r.Int64N(longest/2); r.IntN(2) == 0 || delay > e.credit {
		return skip, 0
	}
	e.credit -= delay
	return skip, delay
}
