// Package refuse says which faults make no sense in a simulated world. Both such worlds ask it,
// and put their name before its errors.
package refuse

import (
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Lease refuses a fault that would be over at once.
func Lease(d time.Duration) error {
	if d <= 0 {
		return fmt.Errorf("the lease of a fault is %v: it must be positive", d)
	}
	return nil
}

// Link refuses a link that is not between two of the nodes.
func Link(l harness.Link, nodes int) error {
	if l.From < 0 || l.From >= nodes || l.To < 0 || l.To >= nodes {
		return fmt.Errorf("link %d→%d: the nodes are 0 to %d", l.From, l.To, nodes-1)
	}
	if l.From == l.To {
		return fmt.Errorf("link %d→%d: a node has no link to itself", l.From, l.To)
	}
	return nil
}

// Impairment refuses what no link can have, or not for so long. A healthy link needs no lease.
func Impairment(i harness.Impairment, lease time.Duration) error {
	if i == (harness.Impairment{}) {
		return nil
	}
	return errors.Join(i.Validate(), Lease(lease))
}

// Clock refuses a drift that no clock has, and a monotonic clock that does not advance.
func Clock(c harness.Clock) error {
	if !(c.Drift >= -1 && c.Drift <= 1e3) {
		return errors.New("a clock's drift must be from -1 (it stands still) to 1000")
	}
	if c.Monotonic && (c.Offset < 0 || c.Drift == -1) {
		return errors.New("a monotonic clock can neither jump back nor stand still")
	}
	return nil
}

// Disk refuses faults that would make a disk faster than it is, and malformed patterns.
func Disk(d harness.Disk) error {
	if d.Rot < 0 || d.Delay < 0 {
		return errors.New("what is wrong with a disk is given in positive times")
	}
	return d.Files.Validate()
}
