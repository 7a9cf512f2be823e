package harness

import (
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/internal/bound"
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
)

// Impairment is what is wrong with a link.
type Impairment struct {
	Effect LinkEffect
	// Share is the chance that a message is struck. The first one always is, so that
	// a system that says little notices too.
	Share float64
	// What is late takes Delay longer, and up to Jitter more.
	Delay, Jitter time.Duration
}

// Validate refuses an impairment that does nothing, or that no link can have.
func (i Impairment) Validate() error {
	switch i.Effect {
	case LinkDelay, LinkDuplicate, LinkReorder:
		if i.Delay == 0 {
			return fmt.Errorf("the Effect %s needs a Delay", i.Effect)
		}
	case LinkLoss, LinkReset:
		if i.Delay != 0 || i.Jitter != 0 {
			return errors.New("what does not arrive has no Delay and no Jitter")
		}
	default:
		return fmt.Errorf("a link cannot have the Effect %q", i.Effect)
	}
	return bound.First(
		bound.Range[float64]{Field: "Share", Least: 0.001, Most: 1}.Check(i.Share),
		bound.Range[time.Duration]{Field: "Delay", Most: time.Hour}.Check(i.Delay),
		bound.Range[time.Duration]{Field: "Jitter", Most: time.Hour}.Check(i.Jitter),
	)
}

// Carried is how the system's own messages have fared that were sent over a link since it
// was last set. It is zero for a link that never was.
type Carried struct {
	Impairment       // what is wrong with the link now
	Since      int64 // when it was set

	// Of those that were sent, the ones that have neither arrived nor were lost are on
	// their way, or have met a cut.
	Sent, Arrived, Lost uint64
	// Late have taken Delay at least. Overtaken are those of them that arrived after
	// one that was sent later.
	Late, Overtaken uint64
	Copies          uint64 // that have arrived besides
	Resets          uint64 // connections whose reset a process has learned of
	// Transit is how long those that have arrived took in all.
	Transit time.Duration
}

// An Impairing is a Fault that makes links bad, and leaves the nodes alone.
type Impairing interface {
	Fault
	Impaired() []Link
}
