// Package impair decides how an impaired link treats each message, and counts the outcomes that the
// world reports. The world delivers the messages.
package impair

import (
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/random"
)

// Link is one direction between two nodes, from one change of its impairment to the next.
// A message stays with the Link under which it was sent.
type Link struct {
	harness.Carried
	rand   rand.PCG
	struck bool  // some message has been affected
	latest int64 // the latest send time among the delivered messages
	idle   int64 // when a rate-limited link's queue empties, or a hold ends
}

// New returns a link that has an impairment from now on.
func New(now int64, i harness.Impairment, r rand.PCG) *Link {
	return &Link{Carried: harness.Carried{Impairment: i, Since: now}, rand: r}
}

// Reseed replaces the link's random stream. It does nothing on a nil Link.
func (l *Link) Reseed(r rand.PCG) {
	if l != nil {
		l.rand = r
	}
}

// Strikes draws whether an effect applies to the next message. It returns false for a nil Link.
func (l *Link) Strikes(e harness.LinkEffect) bool {
	if l == nil || l.Effect != e {
		return false
	}
	first := !l.struck
	l.struck = true
	return first || random.Chance(&l.rand, l.Share)
}

// Lateness draws the extra delay of a message, in nanoseconds.
func (l *Link) Lateness() int64 { return int64(l.Delay) + int64(l.rand.Uint64()%uint64(l.Jitter+1)) }

// Message is a message in transit. Times are in nanoseconds.
type Message struct {
	Sent  int64
	Bytes int
	Late  int64 // how much longer it takes
	Lost  bool
	// Distance is the part of its transit time that is due to zones. It does not make the message late.
	Distance int64
}

const (
	// longestQueue bounds the queue of a rate-limited link. A message that would wait longer is dropped.
	longestQueue = int64(time.Second)
	// noticeable is the least queueing delay at which a message counts as late.
	noticeable = int64(time.Millisecond)
)

// Send counts a message, and decides whether it is delayed or lost.
func (l *Link) Send(now int64, bytes int) Message {
	l.Sent++
	m := Message{Sent: now, Bytes: bytes}
	switch {
	case l.Effect == harness.LinkRate:
		if m.Lost = l.idle-now > longestQueue; !m.Lost {
			l.idle = max(l.idle, now) + (8*int64(bytes)*int64(time.Second)+l.Rate-1)/l.Rate
			m.Late = l.idle - now
		}
	case l.Effect == harness.LinkHold:
		if now >= l.idle {
			l.idle = now + int64(l.Delay)
		}
		m.Late = l.idle - now
	case l.Strikes(harness.LinkDelay), l.Strikes(harness.LinkReorder):
		m.Late = l.Lateness()
	default:
		m.Lost = l.Strikes(harness.LinkLoss) || l.Strikes(harness.LinkCorrupt)
	}
	return m
}

// Lose counts a message that no process gets.
func (l *Link) Lose() {
	l.Lost++
	if l.Effect == harness.LinkCorrupt {
		l.Rejected++
	}
}

// Arrive counts a message that has reached the other machine.
func (l *Link) Arrive(m Message, now int64) {
	took := time.Duration(now - m.Sent)
	l.Arrived++
	l.Bytes += uint64(m.Bytes)
	l.Transit += took
	took -= time.Duration(m.Distance)
	queues := l.Rate > 0 || l.Effect == harness.LinkHold
	if l.Delay > 0 && took >= l.Delay || queues && m.Late >= noticeable && int64(took) >= m.Late {
		l.Late++
		if m.Sent < l.latest {
			l.Overtaken++
		}
	}
	l.latest = max(l.latest, m.Sent)
}

// Report returns the counts so far. A nil Link has none.
func (l *Link) Report() harness.Carried {
	if l == nil {
		return harness.Carried{}
	}
	return l.Carried
}
