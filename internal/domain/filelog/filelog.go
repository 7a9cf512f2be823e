// Package filelog defines the record of what the nodes of a simulated run did with their files, and of what
// faults did to them. The program world fills it, and package life reads it. Recording does not change the run.
package filelog

import (
	"slices"

	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Kind is the kind of an [Event].
type Kind string

// Calls of a program.
const (
	Write    Kind = "write"
	Sync     Kind = "sync"
	Truncate Kind = "truncate" // to the length Offset
	Create   Kind = "create"
	Rename   Kind = "rename"
	Remove   Kind = "remove"
	Read     Kind = "read" // or map into memory
	Open     Kind = "open" // an existing file of Length bytes
	Miss     Kind = "miss" // look for a path that does not exist
)

// Effects of faults on stored data.
const (
	Lose    Kind = "lose"    // a power loss dropped data in the range
	Undo    Kind = "undo"    // a power loss reverted the change in Undone
	Corrupt Kind = "corrupt" // the range was altered or cut off
	Wipe    Kind = "wipe"
)

// Changes of the process.
const (
	Start    Kind = "start"
	Kill     Kind = "kill"
	PowerOff Kind = "power-off"
	Exit     Kind = "exit" // Detail says how
)

// Acknowledge is the reply to a client's write. It comes from the history, and is in no [Log].
const Acknowledge Kind = "acknowledge"

// An Event is one call, effect or change of the process.
type Event struct {
	At   int64 // on the world's clock
	Kind Kind
	// File identifies the file on its node, also after a rename. It is 0 if there is none.
	File uint64
	// Path is the file's name after the event, and From its name before a rename.
	Path, From     string
	Offset, Length int64
	// Size is the file's length before a write or a truncation.
	Size int64
	// Undone is Create, Rename, Remove or Truncate.
	Undone Kind
	// Failed means that a disk fault failed the call. A failed write has still stored Length bytes.
	Failed bool
	// Ignored means that the disk reported a sync as complete without performing it.
	Ignored bool
	// Ended is when a sync completed, or 0 if it never did.
	Ended  int64
	Detail string
	// Copies are the results of [Log.Find] in the data of a write, or on the whole disk at a start.
	Copies []Copy
	// Stack is nil if no call caused the event, as for a store to mapped memory. Events share it.
	Stack stacks.Stack
}

// A Copy is a place in a file that holds the wanted data.
type Copy struct {
	File           uint64
	Path           string
	Offset, Length int64
}

// A Log receives the events of one run.
type Log struct {
	// Find, if not nil, returns the first range of data that holds what the reader wants to follow. The length
	// is 0 if there is none.
	Find func(data []byte) (offset, length int)

	// Nodes has the events of each node in their order.
	Nodes [][]*Event
	// Full means that events are missing, because there were too many.
	Full bool

	events int
	stacks map[[2]stacks.Frame][]stacks.Stack // by their ends
}

const (
	maxEvents = 1 << 20
	maxCopies = 16 // of one file or write
)

// Add appends an event. A read that continues the previous event from the same place is merged into it.
func (l *Log) Add(node int, e *Event) {
	events := l.Nodes[node]
	e.Stack = l.shared(e.Stack)
	if n := len(events); n > 0 && e.Kind == Read && !e.Failed {
		last := events[n-1]
		if last.Kind == Read && !last.Failed && last.File == e.File && last.Offset+last.Length == e.Offset &&
			slices.Equal(last.Stack, e.Stack) {
			last.Length += e.Length
			return
		}
	}
	if l.events++; l.events > maxEvents {
		l.Full = true
		return
	}
	l.Nodes[node] = append(events, e)
}

func (l *Log) shared(s stacks.Stack) stacks.Stack {
	if len(s) == 0 {
		return nil
	}
	key := [2]stacks.Frame{s.Main(1)[0], s[len(s)-1]}
	for _, known := range l.stacks[key] {
		if slices.Equal(known, s) {
			return known
		}
	}
	if l.stacks == nil {
		l.stacks = map[[2]stacks.Frame][]stacks.Stack{}
	}
	l.stacks[key] = append(l.stacks[key], s)
	return s
}

// Search returns the copies in data that lies at an offset of a file.
func (l *Log) Search(file uint64, path string, offset int64, data []byte) (copies []Copy) {
	for l.Find != nil && len(copies) < maxCopies {
		i, n := l.Find(data)
		if n == 0 {
			break
		}
		copies = append(copies, Copy{file, path, offset + int64(i), int64(n)})
		offset, data = offset+int64(i+n), data[i+n:]
	}
	return copies
}
