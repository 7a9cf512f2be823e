package backend

import (
	"net/netip"
	"time"

	"github.com/assay-chaos/assay/harness/internal/linuxsig"
)

// State describes a container and its latest main process.
type State struct {
	ID         string
	Labels     map[string]string
	Program    string                // the first word of its command
	StopSignal string                // see [linuxsig.ParseStop]
	Published  map[int]string        // the host:port at which this process reaches each port of [Spec.Publish]
	Addrs      map[string]netip.Addr // by network; only a [Daemon] reports them

	Running   bool // also while it is paused
	Paused    bool
	PID       int // in the [Host] namespace
	Started   time.Time
	ExitCode  int // 128 plus the signal, if one killed the process
	OOMKilled bool
}

// An Event is a change of a container.
type Event struct {
	Action Action
	ID     string
	Labels map[string]string // not for Disconnected
	At     int64             // on the runtime's clock, in Unix nanoseconds

	ExitCode int             // for Exited; -1 if unknown
	Signal   linuxsig.Signal // for Signalled; 0 if unknown
	Network  string          // for Disconnected: the name that was passed to [Runtime.CreateNetwork]
}

// Action is the kind of an [Event].
type Action string

// The actions.
const (
	Started      Action = "started"
	Signalled    Action = "signalled"
	Exited       Action = "exited"
	Paused       Action = "paused"
	Resumed      Action = "resumed"
	Removed      Action = "removed"
	Disconnected Action = "disconnected"
)
