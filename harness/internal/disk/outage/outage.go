// Package outage decides which unsynced data survives a power loss, so that each
// [harness.PowerLoss] means the same in every world.
package outage

import (
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/random"
)

// Patience is how long a world waits for a moment at which a chosen loss takes something.
const Patience = 500 * time.Millisecond

// ReorderPatience is how long a world first waits for a name that [harness.LoseReordered] can undo.
// Most stores change names rarely.
const ReorderPatience = 2 * time.Second

// Linger draws how long the power stays on after such a name has appeared, from 4 to 512 ms. The loss
// matters only once the node has made something durable that depends on the name.
func Linger(upTo func(n int) int) time.Duration {
	least := 4 * time.Millisecond << upTo(6)
	return least + time.Duration(upTo(int(least)))
}

// An Outage is one loss of power of one disk.
type Outage struct {
	Loss harness.PowerLoss
	UpTo func(n int) int // draws a number from 0 to n
}

// New returns an outage that draws from r.
func New(loss harness.PowerLoss, r *rand.PCG) Outage {
	return Outage{loss, func(n int) int { return random.UpTo(r, n) }}
}

// Mildest returns the outage in which chance takes as little as it can. It tells whether a loss
// is sure to take something, without using up random numbers.
func Mildest(loss harness.PowerLoss) Outage { return Outage{loss, func(n int) int { return n }} }

// fewWrites is the number of unsynced writes up to which a random loss is likely to spare them all.
const fewWrites = 20

// Effective returns the outage for the writes of a real disk that has so many unsynced ones. A real run has too
// few faults to rely on chance, so if the writes are few, a random loss takes at least each file's last one.
func (o Outage) Effective(unsynced int) Outage {
	if o.Loss == harness.LoseAny && unsynced <= fewWrites {
		o.Loss = harness.LoseSuffix
	}
	return o
}

// Names returns how many of n changes of names survive, oldest first.
func (o Outage) Names(n int) int {
	switch o.Loss {
	case harness.LoseAny:
		return o.UpTo(n)
	case harness.LoseUnsynced, harness.LoseNames:
		return 0
	}
	return n
}

// Writes returns how many of a file's n writes survive whole, oldest first. Under
// [harness.LoseTorn] the next one, if there is one, is to be torn by [Outage.Tear].
func (o Outage) Writes(n int, write func(i int) Extent) int {
	switch o.Loss {
	case harness.LoseAny:
		return o.UpTo(n)
	case harness.LoseUnsynced:
		return 0
	case harness.LoseSuffix, harness.LosePadded:
		return o.UpTo(max(n-1, 0))
	case harness.LoseTorn:
		for i := n - 1; i >= 0; i-- {
			if write(i).boundaries() > 0 {
				return i
			}
		}
	}
	return n
}

// Tear returns how many bytes stay of a write that spans sectors: some, and not all.
func (o Outage) Tear(e Extent) int {
	return (1+o.UpTo(e.boundaries()-1))*e.Sector - e.skip()
}

// Extent is where a write went, in bytes.
type Extent struct {
	Offset int64
	Length int
	Sector int // what the disk writes whole or not at all
}

// skip is how far into its first sector the write begins.
func (e Extent) skip() int { return int(e.Offset % int64(e.Sector)) }

func (e Extent) boundaries() int { return max(e.skip()+e.Length-1, 0) / e.Sector }

// BeforeLastChange returns how many bytes of a write precede the last sector that it changes. A later tear would lose
// nothing, and a database page often changes only at its beginning.
func (e Extent) BeforeLastChange(old, written []byte) int {
	last := len(written) - 1
	for last > 0 && last < len(old) && old[last] == written[last] {
		last--
	}
	return max((e.skip()+last)/e.Sector*e.Sector-e.skip(), 0)
}

// Missing returns how many bytes of what was written are not in what is read in its place.
func Missing(written, read []byte) (n uint64) {
	for i, b := range written {
		if i >= len(read) || read[i] != b {
			n++
		}
	}
	return n
}
