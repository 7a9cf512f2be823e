// Package distance holds the delays between zones, and the transit times that verify them. The world delays
// the messages.
package distance

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/refuse"
)

// Link is one direction between two zones. A nil Link is within a zone.
type Link struct {
	delay   time.Duration
	transit harness.Transit
}

// NewLink returns a link with a one-way delay.
func NewLink(delay time.Duration) *Link { return &Link{delay: delay} }

// Delay returns the nanoseconds to add to each message.
func (l *Link) Delay() int64 {
	if l == nil {
		return 0
	}
	return int64(l.delay)
}

// Record adds a message to the measurements. Times are in nanoseconds.
func (l *Link) Record(sent, arrived int64) {
	if l != nil {
		took := time.Duration(arrived - sent)
		l.transit.Add(harness.Transit{Messages: 1, Shortest: took, Total: took})
	}
}

// Transit returns the measurements so far.
func (l *Link) Transit() harness.Transit { return l.transit }

// Network is the [harness.WideArea] of a simulated world.
type Network struct {
	nodes   int
	attach  func(harness.Link, *Link)
	links   map[harness.Link]*Link
	longest time.Duration
}

// NewNetwork returns a network without delays. It passes each link that gets a delay to attach.
func NewNetwork(nodes int, attach func(harness.Link, *Link)) *Network {
	return &Network{nodes: nodes, attach: attach, links: map[harness.Link]*Link{}}
}

// SetDelays implements [harness.WideArea].
func (n *Network) SetDelays(_ context.Context, delays map[harness.Link]time.Duration) error {
	for l, delay := range delays {
		if err := refuse.Link(l, n.nodes); err != nil {
			return err
		}
		n.links[l] = NewLink(delay)
		n.longest = max(n.longest, delay)
		n.attach(l, n.links[l])
	}
	return nil
}

// LongestDelay implements [harness.WideArea].
func (n *Network) LongestDelay() time.Duration { return n.longest }

// Transits implements [harness.WideArea].
func (n *Network) Transits(context.Context) (map[harness.Link]harness.Transit, error) {
	transits := map[harness.Link]harness.Transit{}
	for l, measured := range n.links {
		transits[l] = measured.Transit()
	}
	return transits, nil
}
