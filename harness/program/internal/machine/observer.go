package machine

import (
	"github.com/assay-chaos/assay/harness/internal/simevent"
)

// Observer is told what goes on at machines and between them, for diagrams. It only listens:
// a run is the same with one and without. Machines are given by their index. Times are
// those of the programs, which can be a little ahead of the [Clock].
type Observer interface {
	// Fault: something has happened to a machine as a whole.
	Fault(machine int, kind simevent.Kind, note string)
	// Woken: a program goes on after all of it has waited.
	Woken(machine int)
	// Dialed: a program begins to connect. Connected: it learns what has come of that.
	// What Dialed and Sent return is called whenever the segment is lost; it may be nil.
	Dialed(at int64, c *Connection) (lost func())
	Connected(c *Connection)
	// Sent: the program at one end, which has dialed or not, has written b.
	Sent(at int64, c *Connection, client bool, b []byte) (lost func())
	// Received: the program at one end has read n bytes.
	Received(at int64, c *Connection, client bool, n int)
	// Posted: a program has sent a datagram. What Posted returns is called when a program reads the
	// datagram, or when it is lost; it may be nil.
	Posted(at int64, from, to int, b []byte) (ended func(at int64, read bool))
	// Wrote: a program has written b to a file.
	Wrote(at int64, machine int, file Named, offset int64, b []byte)
	// Syncing: a program begins to make a file durable. Synced: it learns that it is.
	Syncing(machine int, sync uint64, file Named)
	Synced(at int64, machine int, sync uint64)
}

// Named is a file on a disk.
type Named struct{ inode *inode }

// Path returns the latest path that the file has had.
func (n Named) Path() string { return n.inode.Path() }

// Connection is a way between two programs, or the attempt to make one.
type Connection struct {
	Client, Server int // the machines
	client         *socket
}

// nobody observes nothing.
type nobody struct{}

func (nobody) Fault(int, simevent.Kind, string)                 {}
func (nobody) Woken(int)                                        {}
func (nobody) Dialed(int64, *Connection) func()                 { return nil }
func (nobody) Connected(*Connection)                            {}
func (nobody) Sent(int64, *Connection, bool, []byte) func()     { return nil }
func (nobody) Received(int64, *Connection, bool, int)           {}
func (nobody) Posted(int64, int, int, []byte) func(int64, bool) { return nil }
func (nobody) Wrote(int64, int, Named, int64, []byte)           {}
func (nobody) Syncing(int, uint64, Named)                       {}
func (nobody) Synced(int64, int, uint64)                        {}
