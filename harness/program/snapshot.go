package program

import (
	"time"

	"github.com/assay-chaos/assay/harness/program/internal/machine"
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
	// Goroutines are those of its process, without the runtime's own. Err says why they could not be read.
	Goroutines []Goroutine
	Err        error
	// Written are the files as the process sees them. Durable are the files after a power loss that
	// takes every change which is not yet durable.
	Written, Durable []File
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

// Goroutine is a goroutine of a node. Its String method returns it as in a traceback. The fields are:
//
//	ID         uint64
//	State      string // why it waits, or "running" or "runnable"
//	Stack      Stack
//	Incomplete string // why the outer frames are missing, if they are
//	CreatedBy  Frame  // the go statement
//	Parent     uint64 // the goroutine that executed it
type Goroutine = stacks.Goroutine

// Stack is a list of frames, the innermost first.
type Stack = stacks.Stack

// Frame is one call on a [Stack]. The fields are:
//
//	Function string
//	File     string // on this computer, if the source was found
//	Line     int
//	Origin   Origin // "own", "dependency" or "standard"
type Frame = stacks.Frame

// File is a copy of a node's file. The fields are:
//
//	Path     string
//	Type     fs.FileMode      // 0, fs.ModeDir or fs.ModeSymlink
//	Inode    uint64
//	Target   string           // of a symbolic link
//	Size     int64
//	Unsynced int64            // bytes whose latest write is not durable
//	Provided bool             // it came with the machine, and is unchanged
//	Data     map[int64][]byte // the content by offset; the rest is holes
type File = machine.File

// planSnapshots arranges for the snapshots of the configuration to be taken.
func (w *World) planSnapshots() {
	for _, s := range w.cfg.Snapshots {
		s.Nodes = nil
		w.loop.Peek(int64(s.At), func() { w.take(s) })
	}
}

// finishSnapshots takes the snapshots of the world's last instant.
func (w *World) finishSnapshots() {
	w.loop.FinishPeeks()
	for _, s := range w.cfg.Snapshots {
		s.Ended = time.Duration(w.loop.Now())
	}
}

func (w *World) take(s *Snapshot) {
	s.Nodes = make([]NodeState, len(w.nodes))
	for i := range w.nodes {
		m, n := w.nodes[i].Machine, &s.Nodes[i]
		status := m.Status()
		n.Up, n.Paused, n.Starts = status.Up, status.Paused, int(status.Incarnation)
		n.Goroutines, n.Err = m.Goroutines()
		if s.WithFiles {
			n.Written, n.Durable = m.Files(int64(s.At))
		}
	}
}
