// Package refuse validates the arguments of faults. Callers add their own context to its errors.
package refuse

import (
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Lease rejects a lease that is not positive.
func Lease(d time.Duration) error {
	if d <= 0 {
		return fmt.Errorf("the lease is %v: use a positive duration, because every fault must expire", d)
	}
	return nil
}

// Link refuses a link that is not between two of the nodes, or one of them and the clients.
func Link(l harness.Link, nodes int) error {
	if min(l.From, l.To) < harness.Clients || max(l.From, l.To) >= nodes {
		return fmt.Errorf("link %d→%d names an unknown node: use 0 to %d", l.From, l.To, nodes-1)
	}
	if l.From == l.To {
		return fmt.Errorf("link %d→%d: a node has no link to itself", l.From, l.To)
	}
	return nil
}

// Probe refuses a link over which no probe can be sent.
func Probe(l harness.Link, nodes int) error {
	if l.OfClients() {
		return fmt.Errorf("link %s: only links between nodes can be probed", l)
	}
	return Link(l, nodes)
}

// Impairment validates a link's impairment and its lease. A healthy link needs no lease.
func Impairment(l harness.Link, i harness.Impairment, lease time.Duration) error {
	if i == (harness.Impairment{}) {
		return nil
	}
	return errors.Join(i.ValidateOn(l), Lease(lease))
}

// Clock rejects an invalid drift or period, and a monotonic clock that does not advance.
func Clock(c harness.Clock) error {
	if !(c.Drift >= -1 && c.Drift <= 1e3) {
		return errors.New("a clock's drift must be from -1 (stopped) to 1000")
	}
	if c.Period < 0 || c.Period > 0 && c.Monotonic {
		return errors.New("only a wall clock can strobe, and its period must be positive")
	}
	if c.Monotonic && (c.Offset < 0 || c.Drift == -1) {
		return errors.New("a monotonic clock can neither jump back nor stand still")
	}
	return nil
}

// Disk refuses negative values, contradictory faults, and malformed patterns.
func Disk(d harness.Disk) error {
	if d.Rot < 0 || d.DamageLimit < 0 || d.Delay < 0 {
		return errors.New("a disk fault's Rot, DamageLimit and Delay must not be negative")
	}
	if d.Hangs[harness.DiskAllocate] || d.Hanging() && d.Failing() {
		return errors.New("only reads, writes and syncs can hang, and not on a disk that also fails")
	}
	return d.Files.Validate()
}
