package harness

import (
	"fmt"
	"time"
)

// A Fork changes the seed of a simulated run at one instant. Before At, the run is identical to the
// run without the fork. From At on, the world and the workload's generator draw from Seed.
//
// A fork does not change the fault schedule, or the time of an event that is already queued, such as
// the arrival of a message in flight. It does not reach a generator that a node has seeded for
// itself, which in the program world includes that of the Go runtime. Such a generator diverges only
// when different timing changes the order of its draws.
type Fork struct {
	At time.Duration `json:"at_ns"` // on the history's clock
	// Seed is encoded as a string, because JSON numbers lose precision above 2^53.
	Seed uint64 `json:"seed,string"`
}

// A Forker is a World that can run a [Test] with Forks. Both simulated worlds are Forkers.
type Forker interface {
	World
	// Fork makes every random stream of the world draw from seed, from the world's time at on.
	Fork(at int64, seed uint64)
}

// CheckForks returns an error unless the forks are in ascending order of time, from 0 on.
func CheckForks(forks []Fork) error {
	var earliest time.Duration
	for i, f := range forks {
		if f.At < earliest || f.At > latestFork {
			return fmt.Errorf("fork %d is at %v: it must be from %v to %v", i, f.At, earliest, latestFork)
		}
		earliest = f.At
	}
	return nil
}

// latestFork keeps the world's time of a fork from overflowing.
const latestFork = 1_000_000 * time.Hour

// scheduleForks passes the test's forks to the world. The history's clock must have started.
func (e *env) scheduleForks() {
	for _, f := range e.test.Forks {
		e.world.(Forker).Fork(e.start+int64(f.At), f.Seed)
	}
}

// seedAt returns the seed that is in force at a time of the history.
func (t *Test) seedAt(now int64) uint64 {
	seed := t.Seed
	for _, f := range t.Forks {
		if int64(f.At) > now {
			break
		}
		seed = f.Seed
	}
	return seed
}
