// Package impair decides what a bad link does to each message, and
// keeps count of what the world reports back. Moving the messages is up to the world.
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
	struck bool  // any message so far
	latest int64 // when the youngest message that has arrived was sent
}

// New returns a link that has an impairment from now on.
func New(now int64, i harness.Impairment, r rand.PCG) *Link {
	return &Link{Carried: harness.Carried{Impairment: i, Since: now}, rand: r}
}

// Strikes draws whether an effect strikes the next message. On a nil Link none does.
func (l *Link) Strikes(e harness.LinkEffect) bool {
	if l == nil || l.Effect != e {
		return false
	}
	first := !l.struck
	l.struck = true
	return first || random.Chance(&l.rand, l.Share)
}

// Lateness draws how many nanoseconds longer something takes that is late.
func (l *Link) Lateness() int64 { return int64(l.Delay) + int64(l.rand.Uint64()%uint64(l.Jitter+1)) }

// Send counts a message, and draws how much longer it takes or whether it is lost.
func (l *Link) Send() (late int64, lost bool) {
	l.Sent++
	if l.Strikes(harness.LinkDelay) || l.Strikes(harness.LinkReorder) {
		return l.Lateness(), false
	}
	return 0, l.Strikes(harness.LinkLoss)
}

// Arrive counts a message that has reached the other machine.
func (l *Link) Arrive(sent, now int64) {
	took := time.Duration(now - sent)
	l.Arrived++
	l.Transit += took
	if l.Delay > 0 && took >= l.Delay {
		l.Late++
		if sent < l.latest {
			l.Overtaken++
		}
	}
	l.latest = max(l.latest, sent)
}

// Report returns the counts so far. A nil Link has none.
func (l *Link) Report() harness.Carried {
	if l == nil {
		return harness.Carried{}
	}
	return l.Carried
}
