package instrument

import (
	"io/fs"
	"time"

	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Snapshot receives the state of the nodes at one instant. Taking it does not change the run.
//
// Set At and WithFiles. The other fields are set when the world has passed At, or is closed.
type Snapshot struct {
	// At is a time on the world's clock, which starts when the nodes boot. The snapshot follows all
	// events of that time.
	At time.Duration
	// WithFiles requests copies of the nodes' files.
	WithFiles bool

	// Nodes has the state of each node, including the spares. It is nil if the world was closed before At.
	Nodes []NodeState
	// Ended is the world's time when it was closed.
	Ended time.Duration
}

// NodeState is the state of one node in a [Snapshot].
type NodeState struct {
	Up, Paused bool
	// Starts counts the processes that the node has started.
	Starts int
	// Goroutines are those of its process, without the runtime's own; see program.Goroutine.
	// Err says why they could not be read.
	Goroutines []stacks.Goroutine
	Err        error
	// Written are the files as the process sees them. Durable are the files after a power loss that
	// takes every change which is not yet durable.
	Written, Durable []File
	// Reordered is like Durable, but also lacks each change of names whose directory was not synced. POSIX
	// allows that loss, and power:reorder causes it.
	Reordered []File
}

// State returns "up", "paused" or "down".
func (n *NodeState) State() string {
	switch {
	case n.Paused:
		return "paused"
	case n.Up:
		return "up"
	}
	return "down"
}

// File is a copy of a regular file, a directory or a symbolic link.
type File struct {
	Path   string      // absolute, with slashes
	Type   fs.FileMode // 0, fs.ModeDir or fs.ModeSymlink
	Inode  uint64
	Target string // of a symbolic link
	Size   int64
	// Unsynced is the number of bytes whose latest write is not durable.
	Unsynced int64
	// Provided reports that the machine came with the file, and that no program has written to it.
	Provided bool
	// Data has the content by offset. The rest is holes.
	Data map[int64][]byte
}
