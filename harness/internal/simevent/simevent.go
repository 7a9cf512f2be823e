// Package simevent defines the trace events that both simulated worlds report.
package simevent

import (
	"fmt"

	"github.com/assay-chaos/assay/harness/internal/nodelog"
)

// Kind is the type of an [Event].
type Kind uint8

// The kinds of events. Package sim documents them.
const (
	Send Kind = iota + 1
	Deliver
	Drop
	Ask
	Request
	Reply
	Answer
	Wake
	Sync
	Synced
	Boot
	Crash
	Power
	Wipe
	Pause
	Resume
	Clock
	Cut
	Restore
	Disk
	Spoil
	Write
)

var names = [...]string{
	Send: "send", Deliver: "deliver", Drop: "drop", Ask: "ask", Request: "request", Reply: "reply",
	Answer: "answer", Wake: "wake", Sync: "sync", Synced: "synced", Boot: "boot", Crash: "crash",
	Power: "power", Wipe: "wipe", Pause: "pause", Resume: "resume", Clock: "clock", Cut: "cut",
	Restore: "restore", Disk: "disk", Spoil: "spoil", Write: "write",
}

func (k Kind) String() string {
	if int(k) < len(names) && names[k] != "" {
		return names[k]
	}
	return fmt.Sprintf("event%d", uint8(k))
}

// Event is one step of a run. Space-time diagrams are drawn from events.
type Event struct {
	At   int64 // virtual time in nanoseconds
	Kind Kind
	Node int // where it happened; -1: in the network
	Peer int // the other node of a message, or the worker of an Ask; -1: none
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
	case Send:
		s += fmt.Sprintf(" to n%d", e.Peer)
	case Deliver, Drop:
		s += fmt.Sprintf(" from n%d", e.Peer)
	}
	switch e.Kind {
	case Send, Deliver, Drop:
		s += fmt.Sprintf(" #%d", e.ID)
	case Ask, Request, Reply, Answer:
		s += fmt.Sprintf(" call %d", e.ID)
	case Sync, Synced, Boot, Crash, Power:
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
