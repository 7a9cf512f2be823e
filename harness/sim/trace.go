package sim

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/harness/internal/simevent"
)

// EventKind is the type of an [Event]. Its String method returns a name such as "send".
type EventKind = simevent.Kind

// The kinds of events.
const (
	EventSend    = simevent.Send    // Node sends Msg to Peer
	EventDeliver = simevent.Deliver // Node receives Msg from Peer
	EventDrop    = simevent.Drop    // Msg, sent to Node by Peer, is dropped; Note says why
	EventAsk     = simevent.Ask     // a client sends Node the request Msg; Peer is the client's worker, or -1
	EventRequest = simevent.Request // a client's request Msg arrives at Node
	EventReply   = simevent.Reply   // Node answers the request with Msg
	EventAnswer  = simevent.Answer  // the client has the answer Msg from Node; Note: or an error instead
	EventWake    = simevent.Wake    // Node.Wake
	EventSync    = simevent.Sync    // Node asks its disk to sync; ID is the token
	EventSynced  = simevent.Synced  // Node.Synced; ID is the token
	EventBoot    = simevent.Boot    // Node's process starts; ID is its incarnation
	EventCrash   = simevent.Crash   // Node's process exits; ID is its incarnation
	EventPower   = simevent.Power   // Node's machine loses power; ID is the incarnation of its process
	EventWipe    = simevent.Wipe    // Node's disk is erased
	EventPause   = simevent.Pause   // Node's process is paused
	EventResume  = simevent.Resume  // Node's process resumes
	EventClock   = simevent.Clock   // a clock of Node changes; Note says how
	EventCut     = simevent.Cut     // links are cut; Note is the id and the links
	EventRestore = simevent.Restore // links are restored; Note is the id
	EventDisk    = simevent.Disk    // Node's disk changes; Note says how
	EventSpoil   = simevent.Spoil   // a record on Node's disk is corrupted; Note says where
	EventWrite   = simevent.Write   // Node writes to a file; only the program world reports it
)

// Describer is a [System] that labels its messages for diagrams. Without it, a message is shown by
// its String method or its type name.
type Describer interface {
	System
	// Describe returns the key that a message, request or reply concerns, a short label such as "store
	// 7", and the version that it refers to: a timestamp, ballot or term. The key and the version may
	// be empty.
	Describe(msg any) (key, label, version string)
}

// Event is one step of a run. Space-time diagrams are drawn from events. Its String method formats it
// as one line. The fields are:
//
//	At   int64     // virtual time in nanoseconds
//	Kind EventKind
//	Node int       // where it happened; -1: in the network
//	Peer int       // the other node of a message, or the worker of an EventAsk; -1: none
//	ID   uint64    // of a message or, in a separate sequence, a client call
//	Msg  any       // must not be changed
//	Note string
//
// The send, each delivery and the answer share one ID.
type Event = simevent.Event

// trace tells the listener, if there is one. Callers on the message path ask
// first whether there is, so as not to build the event.
func (w *World) trace(e Event) {
	if w.cfg.Trace != nil {
		e.At = w.Now()
		w.cfg.Trace(e)
	}
}

// Observe implements [harness.Observed]: f sees the world as it is, and no event is
// handled meanwhile.
func (w *World) Observe(ctx context.Context, f func(ctx context.Context) error) error {
	w.observed = true
	defer func() { w.observed = false }()
	return f(ctx)
}

// Stats counts what happened in a world.
type Stats struct {
	Now    time.Duration // virtual time
	Events uint64        // of all kinds
	// Messages between nodes. Each message in Sent or Duplicated is still in flight or is counted in
	// one of Delivered, Cut, Lost and Down.
	Sent       uint64
	Duplicated uint64
	Delivered  uint64
	Cut        uint64 // dropped on a cut link
	Lost       uint64 // dropped by the network, or by a full backlog
	Down       uint64 // dropped because the receiver was down
	Calls      uint64 // requests of clients
}

// Stats returns the counts so far.
func (w *World) Stats() Stats {
	s := w.stats
	s.Now, s.Events = time.Duration(w.Now()), w.loop.Events()
	return s
}
