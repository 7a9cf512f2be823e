package sim

import (
	"context"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness/internal/nodelog"
)

// EventKind is the type of an [Event].
type EventKind uint8

// The kinds of events.
const (
	EventSend    EventKind = iota + 1 // Node sends Msg to Peer
	EventDeliver                      // Node receives Msg from Peer
	EventDrop                         // Msg, sent to Node by Peer, is dropped; Note says why
	EventAsk                          // a client sends Node the request Msg; Peer is the client's worker, -1: it has none
	EventRequest                      // a client's request Msg arrives at Node
	EventReply                        // Node answers the request with Msg
	EventAnswer                       // the client has the answer Msg from Node; Note: or an error instead
	EventWake                         // Node.Wake
	EventSync                         // Node asks its disk to sync; ID is the token
	EventSynced                       // Node.Synced; ID is the token
	EventBoot                         // Node's process starts; ID is its incarnation
	EventCrash                        // Node's process exits; ID is its incarnation
	EventPower                        // Node's machine loses power; ID is the incarnation of its process
	EventWipe                         // Node's disk is erased
	EventPause                        // Node's process is paused
	EventResume                       // Node's process resumes
	EventClock                        // a clock of Node changes; Note says how
	EventCut                          // links are cut; Note is the id and the links
	EventRestore                      // links are restored; Note is the id
	EventDisk                         // Node's disk changes; Note says how
	EventSpoil                        // a record on Node's disk is corrupted; Note says where
	EventWrite                        // Node writes to a file; only the program world reports it
)

var eventNames = [...]string{
	EventSend: "send", EventDeliver: "deliver", EventDrop: "drop", EventAsk: "ask", EventRequest: "request", EventReply: "reply",
	EventAnswer: "answer", EventWake: "wake", EventSync: "sync", EventSynced: "synced", EventBoot: "boot", EventCrash: "crash", EventPower: "power", EventWipe: "wipe",
	EventPause: "pause", EventResume: "resume", EventClock: "clock", EventCut: "cut", EventRestore: "restore",
	EventDisk: "disk", EventSpoil: "spoil", EventWrite: "write",
}

func (k EventKind) String() string {
	if int(k) < len(eventNames) && eventNames[k] != "" {
		return eventNames[k]
	}
	return fmt.Sprintf("event%d", uint8(k))
}

// Describer is a [System] that labels its messages for diagrams. Without it, a message is shown by
// its String method or its type name.
type Describer interface {
	System
	// Describe returns the key that a message, request or reply concerns, a short label such as "store
	// 7", and the version that it refers to: a timestamp, ballot or term. The key and the version may
	// be empty.
	Describe(msg any) (key, label, version string)
}

// Event is one step of a run. Space-time diagrams are drawn from events.
type Event struct {
	At   int64 // virtual time in nanoseconds
	Kind EventKind
	Node int // where it happened; -1: in the network
	Peer int // the other node of a message, or the worker of an EventAsk; -1: none
	// ID identifies a message or, in a separate sequence, a client call. The send, each delivery and
	// the answer share one ID.
	ID   uint64
	Msg  any // must not be changed
	Note string
}

// String formats the event as one line, such as
//
//	0.001234567 n2 deliver from n0 #17 {…}
func (e Event) String() string {
	s := string(nodelog.Stamp(nil, e.At))
	if e.Node >= 0 {
		s += fmt.Sprintf(" n%d", e.Node)
	}
	s += " " + e.Kind.String()
	switch e.Kind {
	case EventSend:
		s += fmt.Sprintf(" to n%d", e.Peer)
	case EventDeliver, EventDrop:
		s += fmt.Sprintf(" from n%d", e.Peer)
	}
	switch e.Kind {
	case EventSend, EventDeliver, EventDrop:
		s += fmt.Sprintf(" #%d", e.ID)
	case EventAsk, EventRequest, EventReply, EventAnswer:
		s += fmt.Sprintf(" call %d", e.ID)
	case EventSync, EventSynced, EventBoot, EventCrash, EventPower:
		s += fmt.Sprintf(" %d", e.ID)
	}
	if e.Msg != nil {
		s += fmt.Sprintf(" %v", e.Msg)
	}
	if e.Note != "" {
		s += " (" + e.Note + ")"
	}
	return s
}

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
