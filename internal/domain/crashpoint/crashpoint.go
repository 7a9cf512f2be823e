// Package crashpoint defines the disk states that a crash could leave. The program world records them
// during a run, and can start a node on one; package crashpoints decides what to do with them.
package crashpoint

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// A Crash is one way to end a process at one pass of a site. The fields are as in [harness.SiteTrap].
type Crash struct {
	Node    int
	Site    string
	Pass    uint64
	Power   bool
	Loss    harness.PowerLoss
	Seed    uint64
	Corrupt harness.Files
}

// A State is the disk that a crash leaves.
type State struct {
	Crash
	// At is the time of the crash, from the start of the recording.
	At time.Duration
	// Effect describes what the crash takes, by class of file.
	Effect string
	// Hash is equal for states with the same names and contents.
	Hash uint64
	// Damaged means that the disk has corrupted data, so the node may refuse to start.
	Damaged bool
	// Disk is what the world needs to restore the state.
	Disk any
}

// Faults selects the crashes whose states are recorded.
type Faults struct {
	Kill bool
	// Losses are kinds of power loss.
	Losses []harness.PowerLoss
	// AnyOrder lets [harness.LoseReordered] keep a change of a name after a lost one in the same directory.
	AnyOrder bool
	// Corrupt adds a flipped bit in each class of files.
	Corrupt bool
}

// A Recording receives the states of one run, or of one recovery. Taking them does not change the run.
type Recording struct {
	Faults
	// From and To bound the times of the states. In a run they are on the history's clock.
	From, To time.Duration
	// Groups selects the states. Recordings that share it receive only states of new groups.
	Groups *Groups
	// Context separates the groups of this recording from those of recordings in other situations.
	Context string

	// States are distinct. Of equal ones only the latest is kept, because most was acknowledged by then.
	States []*State
	// Intact, unless it is nil, receives each node's disk just before its first change after the time 0.
	Intact map[int]*State
	// Sites has each operation on a class of files that a distinct call stack has performed.
	Sites map[string]bool
	// Skipped counts the states that did not fit into memory.
	Skipped int
}

// Groups has the groups of similar states that have a representative. States are similar if they arise at
// the same site from the same kind of crash, and that crash affects the same classes of files. The zero
// value is empty.
type Groups struct{ effects map[string][]string }

// maxEffects bounds the groups of one site and kind of crash. A server with many classes of files has
// exponentially many combinations of them.
const maxEffects = 3

// Admits reports whether a state would start a new group.
func (g *Groups) Admits(siteAndCrash, effect string) bool {
	known := g.effects[siteAndCrash]
	return len(known) < maxEffects && !slices.Contains(known, effect)
}

// Add adds the group of a state.
func (g *Groups) Add(siteAndCrash, effect string) {
	if g.effects == nil {
		g.effects = map[string][]string{}
	}
	g.effects[siteAndCrash] = append(g.effects[siteAndCrash], effect)
}

// A Bench has a world whose clients run, and whose nodes are down until they are started on a state.
type Bench interface {
	// Cluster returns the world, which is a [harness.ReadyChecker].
	Cluster() harness.World
	// Restore ends all server processes, and gives the state's node its disk. Call it in a task.
	Restore(ctx context.Context, s *State) error
	// Record passes all further states to a recording, or to none if that is nil.
	Record(*Recording)
}
