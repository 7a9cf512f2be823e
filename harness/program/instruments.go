package program

import (
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/harness/program/internal/build"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Cover counts how often the nodes execute each block of their code; see [instrument.Cover].
type Cover = instrument.Cover

// Block is the code of one function within one basic block; see [instrument.Block].
type Block = instrument.Block

// Calls reports the nodes' calls of selected functions; see [instrument.Calls].
type Calls = instrument.Calls

// Call is one call of a function; see [instrument.Call].
type Call = instrument.Call

// Trace reports the messages that selected operations cause; see [instrument.Trace].
type Trace = instrument.Trace

// Detail says what code caused an event of a [Trace]; see [instrument.Detail].
type Detail = instrument.Detail

// Record stores the text of a range of host calls; see [instrument.Record].
type Record = instrument.Record

// Snapshot receives the state of the nodes at one instant; see [instrument.Snapshot].
type Snapshot = instrument.Snapshot

// NodeState is the state of one node in a [Snapshot]; see [instrument.NodeState].
type NodeState = instrument.NodeState

// File is a copy of a node's file; see [instrument.File].
type File = instrument.File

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

// SourceOf returns the source file for the File of a [Block]. The names differ for a file of another
// system that the build has selected. It is not ok for a file that the build has added.
func SourceOf(file string) (source string, ok bool) { return build.SourceOf(file) }
