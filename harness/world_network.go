package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Addressable is a [World] whose nodes have network addresses. The docker, local and program worlds
// are addressable; the sim world is not.
type Addressable interface {
	// Addr returns the host:port at which clients reach a node's first port. The
	// address does not change when the node restarts, unless it is an adopted container.
	Addr(node int) string
}

// LinkEffect is what an impaired link does to a message.
type LinkEffect string

// The effects.
const (
	LinkDelay     LinkEffect = "delay"     // it is delayed
	LinkLoss      LinkEffect = "loss"      // it is dropped; TCP retransmits it
	LinkReset     LinkEffect = "reset"     // its connection is reset instead
	LinkDuplicate LinkEffect = "duplicate" // a copy arrives later; TCP hides this
	LinkReorder   LinkEffect = "reorder"   // it is delayed, and later messages overtake it
	LinkCorrupt   LinkEffect = "corrupt"   // one bit is flipped, and the receiver's checksum rejects it
	LinkRate      LinkEffect = "rate"      // it is queued on a slow link, or dropped if the queue is full
	LinkHold      LinkEffect = "hold"      // it is held for Delay, and released with all that followed it
)

// TCPRetransmission is the initial retransmission timeout of simulated TCP, which is the minimum on
// Linux. It doubles with each retransmission.
const TCPRetransmission = 200 * time.Millisecond

// TCPBackoff is the maximum TCP retransmission timeout in every world whose nodes have a kernel.
// With the Linux default of two minutes, a healed connection could stay silent for as long as the
// fault had lasted, and the system would appear not to recover.
const TCPBackoff = time.Second

// Impairment describes the fault of a link.
type Impairment struct {
	Effect LinkEffect
	// Share is the probability that a message is affected. The first message always is, so that the
	// fault also affects a system with little traffic.
	Share float64
	// Delayed messages take Delay longer, plus up to Jitter.
	Delay, Jitter time.Duration
	// Rate is the bandwidth in bits per second, including IP headers. It applies only to [LinkRate].
	Rate int64 `json:",omitempty"`
}

// severs reports whether the impairment can keep a link silent for as long as a node waits for its peers.
func (i Impairment) severs() bool {
	drops := i.Effect == LinkLoss || i.Effect == LinkReset || i.Effect == LinkCorrupt
	return (drops && i.Share >= 0.5) || i.Delay+i.Jitter >= time.Duration(leastAbsence)
}

// Validate returns an error if the impairment is invalid or has no effect.
func (i Impairment) Validate() error {
	if i.Effect != LinkRate && i.Rate != 0 {
		return fmt.Errorf("the Effect %s does not take a Rate", i.Effect)
	}
	switch i.Effect {
	case LinkRate:
		if i.Share != 1 || i.Delay != 0 || i.Jitter != 0 {
			return errors.New("a Rate applies to all messages: set Share to 1, and omit Delay and Jitter")
		}
		return rangecheck.Range[int64]{Field: "Rate", Least: 1e3, Most: 1e11}.Check(i.Rate)
	case LinkHold:
		if i.Share != 1 || i.Delay == 0 || i.Jitter != 0 {
			return errors.New("a hold applies to all messages: set Share to 1 and a Delay, and omit Jitter")
		}
	case LinkDelay, LinkDuplicate, LinkReorder:
		if i.Delay == 0 {
			return fmt.Errorf("the Effect %s needs a Delay", i.Effect)
		}
	case LinkLoss, LinkReset, LinkCorrupt:
		if i.Delay != 0 || i.Jitter != 0 {
			return errors.New("dropped messages cannot have a Delay or Jitter")
		}
	default:
		return fmt.Errorf("unknown link Effect %q", i.Effect)
	}
	return rangecheck.First(
		rangecheck.Range[float64]{Field: "Share", Least: 0.001, Most: 1}.Check(i.Share),
		rangecheck.Range[time.Duration]{Field: "Delay", Most: time.Hour}.Check(i.Delay),
		rangecheck.Range[time.Duration]{Field: "Jitter", Most: time.Hour}.Check(i.Jitter),
	)
}

// ValidateOn is like Validate, but also checks that l supports the impairment.
func (i Impairment) ValidateOn(l Link) error {
	switch {
	case l.To == Clients && !slices.Contains([]LinkEffect{LinkDelay, LinkLoss, LinkReset}, i.Effect):
		return fmt.Errorf("%s: replies can be delayed, lost or reset, but have no effect %s", l, i.Effect)
	case l.From == Clients && i.Effect == LinkDuplicate:
		return errors.New("clients use TCP, which hides duplicates")
	}
	return i.Validate()
}

// Carried counts the system's own messages on a link since the link was last set. It is zero for a
// link that was never set.
type Carried struct {
	Impairment       // the link's current impairment
	Since      int64 // when it was set
	// Mechanism names how the link is impaired, if the world has several methods.
	Mechanism string

	// Sent messages that are neither Arrived nor Lost are in transit, or were dropped by a cut.
	Sent, Arrived, Lost uint64
	// Late counts messages delayed by at least Delay, or by at least a millisecond under a Rate or a hold.
	// Overtaken counts the late messages that arrived after a message sent later.
	Late, Overtaken uint64
	Copies          uint64 // duplicates that arrived
	Resets          uint64 // connection resets that a process observed
	Rejected        uint64 // lost messages that failed the receiver's checksum
	Bytes           uint64 // total size of the messages that arrived
	Bypassed        uint64 // messages that arrived without passing through the Mechanism
	// Transit is the total transit time of the messages that arrived.
	Transit time.Duration
}

// A ZoneWorld is a [World] that supports [Test.Zones].
type ZoneWorld interface {
	WideArea() WideArea
}

// A WideArea is the network between zones. Its delays are not faults: they have no lease, faults add to them,
// and probes bypass them.
type WideArea interface {
	// SetDelays delays every later message on the given links, until the world is closed. It is called at most once.
	SetDelays(ctx context.Context, delays map[Link]time.Duration) error
	// LongestDelay returns the longest of those delays, or 0.
	LongestDelay() time.Duration
	// Transits returns the measurements of the delayed links.
	Transits(ctx context.Context) (map[Link]Transit, error)
}

// Transit is how long the system's own messages took on a link between zones. A simulated world times the whole
// link, including faults. A real world times only the part that delays packets between zones.
type Transit struct {
	Messages uint64        `json:"messages"`
	Shortest time.Duration `json:"shortest_ns"`
	Total    time.Duration `json:"total_ns"`
	// Bypassed counts the further messages that arrived without being delayed or timed.
	Bypassed uint64 `json:"bypassed,omitempty"`
}

// Add merges other measurements into t.
func (t *Transit) Add(other Transit) {
	if other.Messages > 0 && (t.Messages == 0 || other.Shortest < t.Shortest) {
		t.Shortest = other.Shortest
	}
	t.Messages += other.Messages
	t.Total += other.Total
	t.Bypassed += other.Bypassed
}

// ZoneRecord is the zones of a run, and the evidence for their delays.
type ZoneRecord struct {
	Zones Zones `json:"zones"`
	// Links has every link between two zones.
	Links []ZoneLink `json:"links,omitempty"`
	// Unmeasured is why the measurements could not be read, or "".
	Unmeasured string `json:"unmeasured,omitempty"`
}

// ZoneLink is a link between two zones, with its planned delay and its measurements.
type ZoneLink struct {
	Link  Link          `json:"link"`
	Delay time.Duration `json:"delay_ns"`
	Transit
}

// Verify returns an error unless some messages passed between the zones, and all of them were delayed. It
// returns nil for a nil record.
func (r *ZoneRecord) Verify() error {
	if r == nil || len(r.Links) == 0 {
		return nil
	}
	if r.Unmeasured != "" {
		return errors.New(r.Unmeasured)
	}
	var messages uint64
	for _, l := range r.Links {
		switch {
		case l.Bypassed > 0:
			return fmt.Errorf("%s on %s bypassed it", textfmt.Plural(int(l.Bypassed), "message"), l.Link)
		case l.Messages > 0 && l.Shortest < l.Delay:
			return fmt.Errorf("a message on %s took %v, less than %v", l.Link, l.Shortest, l.Delay)
		}
		messages += l.Messages
	}
	if messages == 0 {
		return errors.New("no message passed from one zone to another: " +
			"if clients contact the replicas themselves, place them with clients=ZONE")
	}
	return nil
}
