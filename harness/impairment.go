package harness

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/util/rangecheck"
)

// LinkEffect is what a bad link does to a message.
type LinkEffect string

// The effects.
const (
	LinkDelay     LinkEffect = "delay"     // it is late
	LinkLoss      LinkEffect = "loss"      // it is dropped; TCP sends it again
	LinkReset     LinkEffect = "reset"     // its connection is reset in its place
	LinkDuplicate LinkEffect = "duplicate" // a copy of it comes late; TCP hides that
	LinkReorder   LinkEffect = "reorder"   // it is late, and later ones do not wait for it
	LinkCorrupt   LinkEffect = "corrupt"   // a bit of it is flipped, and the receiver's checksum rejects it
	LinkRate      LinkEffect = "rate"      // it waits its turn on a narrow link, or is dropped if too many do
)

// TCPRetransmission is how long simulated TCP waits before it sends a lost segment again for the
// first time: the least that Linux does. Each further wait is twice as long.
const TCPRetransmission = 200 * time.Millisecond

// TCPBackoff is the longest that TCP waits before it sends a segment again, in every world whose
// nodes have a kernel. With Linux's own two minutes a connection would stay silent after healing
// for as long as the fault had lasted, and the system would be blamed for it.
const TCPBackoff = time.Second

// Impairment is what is wrong with a link.
type Impairment struct {
	Effect LinkEffect
	// Share is the chance that a message is struck. The first one always is, so that
	// a system that says little notices too.
	Share float64
	// What is late takes Delay longer, and up to Jitter more.
	Delay, Jitter time.Duration
	// Rate is how many bits the link carries a second, with the headers of IP. It is for
	// [LinkRate] only.
	Rate int64 `json:",omitempty"`
}

// Validate refuses an impairment that does nothing, or that no link can have.
func (i Impairment) Validate() error {
	if i.Effect != LinkRate && i.Rate != 0 {
		return fmt.Errorf("the Effect %s has no Rate", i.Effect)
	}
	switch i.Effect {
	case LinkRate:
		if i.Share != 1 || i.Delay != 0 || i.Jitter != 0 {
			return errors.New("a Rate is for all messages: want a Share of 1, and no Delay or Jitter")
		}
		return rangecheck.Range[int64]{Field: "Rate", Least: 1e3, Most: 1e11}.Check(i.Rate)
	case LinkDelay, LinkDuplicate, LinkReorder:
		if i.Delay == 0 {
			return fmt.Errorf("the Effect %s needs a Delay", i.Effect)
		}
	case LinkLoss, LinkReset, LinkCorrupt:
		if i.Delay != 0 || i.Jitter != 0 {
			return errors.New("what does not arrive has no Delay and no Jitter")
		}
	default:
		return fmt.Errorf("a link cannot have the Effect %q", i.Effect)
	}
	return rangecheck.First(
		rangecheck.Range[float64]{Field: "Share", Least: 0.001, Most: 1}.Check(i.Share),
		rangecheck.Range[time.Duration]{Field: "Delay", Most: time.Hour}.Check(i.Delay),
		rangecheck.Range[time.Duration]{Field: "Jitter", Most: time.Hour}.Check(i.Jitter),
	)
}

// ValidateOn also refuses what this link cannot have.
func (i Impairment) ValidateOn(l Link) error {
	switch {
	case l.To == Clients:
		return fmt.Errorf("%s: the way back to the clients can be cut, but not made bad", l)
	case l.From == Clients && i.Effect == LinkDuplicate:
		return errors.New("clients speak TCP, which hides duplicates")
	}
	return i.Validate()
}

// Carried is how the system's own messages have fared that were sent over a link since it
// was last set. It is zero for a link that never was.
type Carried struct {
	Impairment       // what is wrong with the link now
	Since      int64 // when it was set
	// Mechanism names what makes the link bad, in a world that has several ways.
	Mechanism string

	// Of those that were sent, the ones that have neither arrived nor were lost are on
	// their way, or have met a cut.
	Sent, Arrived, Lost uint64
	// Late have taken Delay at least, or were held up by a Rate for a millisecond or more.
	// Overtaken are those of them that arrived after one that was sent later.
	Late, Overtaken uint64
	Copies          uint64 // that have arrived besides
	Resets          uint64 // connections whose reset a process has learned of
	Rejected        uint64 // of the lost, those whose checksum the receiver has found wrong
	Bytes           uint64 // of those that have arrived
	Bypassed        uint64 // of those that have arrived, the ones that the Mechanism never saw
	// Transit is how long those that have arrived took in all.
	Transit time.Duration
}

// An Impairing is a Fault that makes links bad, and leaves the nodes alone.
type Impairing interface {
	Fault
	Impaired() []Link
}

// StrikesClients reports whether a fault cuts or impairs links of the [Clients]. What the harness
// itself asks of nodes takes those links too.
func StrikesClients(f Fault) bool {
	switch f := f.(type) {
	case Partitioning:
		return slices.ContainsFunc(f.Partition().Links, Link.OfClients)
	case Impairing:
		return slices.ContainsFunc(f.Impaired(), Link.OfClients)
	}
	return false
}
