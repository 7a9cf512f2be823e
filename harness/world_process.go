package harness

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A ReadyChecker is a [World] that can check whether a node is ready to serve requests.
type ReadyChecker interface {
	// Ready checks once, and returns at the latest when ctx is done. The error wraps
	// [errors.ErrUnsupported] if the system has no readiness check.
	Ready(ctx context.Context, node int) error
}

// A variant is a named way to start a node; see docker.Container.Variants. Two names have a fixed
// meaning. Any other is used only on request; see [VariantStarter].
const (
	// FirstStart is used for a node's first start on an empty disk, and not for restarts.
	FirstStart = "first"
	// Upgraded is the node's next version. Once a node has been started with it, every later start
	// uses it too, with any other variant applied on top.
	Upgraded = "upgraded"
)

// A VariantStarter is a [World] that can start a node in a different way.
type VariantStarter interface {
	// HasVariant reports whether a node defines the variant.
	HasVariant(node int, variant string) bool
	// StartVariant is [World.Start] with a variant, for a node that has no process. The node keeps its
	// data directory, address and log. Except for [Upgraded], the variant applies to this start only.
	// In the form NAME=VALUE, VALUE replaces "{value}" in the variant's arguments and environment. That
	// passes what is known only at run time, such as the current members.
	StartVariant(ctx context.Context, node int, variant string) error
}

// A CommandRunner is a [World] that can run a command inside a running node.
type CommandRunner interface {
	// RunCommand runs argv without a shell, with the node's files, network, user and environment. It
	// returns the standard output. If the command fails, the error has its status and the end of its
	// outputs.
	RunCommand(ctx context.Context, node int, argv []string) (string, error)
}

// Ending describes how a process exited after it was asked to stop.
type Ending struct {
	How string // as in "exited with status 0"
	// Signalled reports that the process handled the signal, or was ended by it. In a simulated world, a signal that
	// the process ignores counts too.
	Signalled bool
	// Signal is the signal that was sent, such as "SIGINT". Empty means SIGTERM.
	Signal string
}

// StartError is the error of a world whose nodes were started but did not form a cluster. It
// carries the nodes' logs, because the world is already closed.
type StartError struct {
	Err  error
	Logs [][]byte // by node, without the spares
	// Timed reports that the logs are those of a [TimedLogger].
	Timed bool
}

// FailedStart returns a [StartError] with the logs of a world's nodes. Call it before the world is
// closed. It fetches them even if ctx is done, and notes in a log why that log is incomplete.
// The error also names the first assertion that a node violated.
func FailedStart(ctx context.Context, w World, err error) *StartError {
	logs := make([][]byte, w.Nodes())
	for n := range logs {
		var unread error
		if logs[n], unread = ReadLog(context.WithoutCancel(ctx), w, n); unread != nil {
			logs[n] = fmt.Appendf(logs[n], "\nassay: this log could not be read in full: %v\n", unread)
		}
	}
	if a := assertionsOf(ctx, w).FirstViolated(); a != nil {
		err = fmt.Errorf("%w\nnode %d had violated the %s",
			err, a.Failed.Node, textfmt.Printable(strings.TrimSpace(a.String()+" "+a.Failed.Details)))
	}
	_, timed := w.(TimedLogger)
	return &StartError{Err: err, Logs: logs, Timed: timed}
}

func (e *StartError) Error() string { return e.Err.Error() }

// Unwrap returns why the start failed.
func (e *StartError) Unwrap() error { return e.Err }

// Moment is a window in a node's work that is too short for a random kill to hit.
type Moment string

// The moments.
const (
	// WhileSyncing is between the start of a sync and its completion.
	WhileSyncing Moment = "syncing"
	// WhileSending is between two messages that a node sends in one step, so that only some peers
	// receive a request.
	WhileSending Moment = "sending"
)

// MomentKiller is a World with [CanChooseMoment].
type MomentKiller interface {
	World
	// KillAt waits until one of the nodes reaches the moment, kills all of them, and returns that
	// node. If none reaches it within patience, KillAt kills them anyway and returns -1.
	KillAt(ctx context.Context, nodes []int, at Moment, patience, lease time.Duration) (int, error)
}

// ErrNoMoments is the error of worlds that lack [CanChooseMoment].
var ErrNoMoments = errors.New("only a simulator can observe the steps of a node: use --world sim or --world program, " +
	"or the fault kill:quick or power:unsynced")

// A BootInterruption ends a node's first process after one step of its start, and starts it again in
// the same way. A step is a write, a truncation, a change of names or a sync before the node is ready.
// The world counts the steps in a trial start without faults.
type BootInterruption struct {
	Node int
	// Power cuts the machine's power instead of killing the process. If Loss is not [LoseAny], only the steps after
	// which it would drop data count.
	Power bool
	Loss  PowerLoss
	// Files selects the files whose steps count.
	Files Files
	// Step is the number of the step, from 1. If it is 0, Choice modulo the number of steps selects one.
	Step   int
	Choice uint32
}

// BootInterruptions returns the interruptions that a schedule requests.
func BootInterruptions(episodes []Episode) (all []BootInterruption) {
	for _, e := range episodes {
		if f, ok := e.Fault.(BootFault); ok {
			all = append(all, f.Interruptions()...)
		}
	}
	return all
}

// A BootInterrupter is a [World] with [CanInterruptBoot]. Once it has interrupted a node, it starts
// even if its nodes do not, so that the run can report that as a violation.
type BootInterrupter interface {
	// InterruptedBoot returns the outcome of a node's interruption. It is zero if there was none.
	InterruptedBoot(node int) InterruptedBoot
	// FailedBoot returns a node that then did not become ready, and why. The error is nil if all did.
	FailedBoot() (node int, err error)
}

// InterruptedBoot is the outcome of a [BootInterruption].
type InterruptedBoot struct {
	// Steps is the number of steps in the trial start.
	Steps int
	// Step is the one after which the process ended, or 0 if it was not reached. After describes it.
	Step  int
	After string
	// Incarnation is that of the process that ended.
	Incarnation uint64
}

// ErrNoBootFaults is the error of worlds that lack [CanInterruptBoot].
var ErrNoBootFaults = errors.New("only a simulated world can interrupt a first start: use --world program or sim, " +
	"or the fault kill:loop for restarts")

// Resource is a resource that can be limited for a node's processes.
type Resource string

// The resources.
const (
	CPU         Resource = "cpu"
	Memory      Resource = "memory"
	Descriptors Resource = "files"
)

// The capabilities needed to limit each resource.
const (
	CanLimitCPU         = canLimit + Capability(CPU)
	CanLimitMemory      = canLimit + Capability(Memory)
	CanLimitDescriptors = canLimit + Capability(Descriptors)

	canLimit Capability = "limit "
)

// Capability returns what a world needs to limit the resource.
func (r Resource) Capability() Capability { return canLimit + Capability(r) }

// Limit restricts one resource of a node. It never raises an existing limit. The zero Limit sets no
// limit.
type Limit struct {
	Of Resource
	// Share is a fraction of one processor for [CPU]. For [Memory], it is a fraction of the node's
	// usage when the limit is set.
	Share float64 `json:",omitempty"`
	// Bytes is an absolute [Memory] limit, used instead of Share.
	Bytes int64 `json:",omitempty"`
	// Spare is the number of additional [Descriptors] that each process may open.
	Spare int `json:",omitempty"`
}

// The bounds of a [Limit].
const (
	MinShare = 0.01 // Linux grants at least 1 ms per 100 ms period
	MaxShare = 64
	MaxSpare = 1 << 20
)

// Validate returns an error if the amount is missing, out of range, or wrong for the resource.
func (l Limit) Validate() error {
	share := l.Share >= MinShare && l.Share <= MaxShare
	switch {
	case share && l == Limit{Of: CPU, Share: l.Share},
		share && l == Limit{Of: Memory, Share: l.Share},
		l.Bytes > 0 && l == Limit{Of: Memory, Bytes: l.Bytes},
		l.Spare >= 0 && l.Spare <= MaxSpare && l == Limit{Of: Descriptors, Spare: l.Spare}:
		return nil
	}
	return fmt.Errorf("%#v: want %s with a Share of %v to %v, %s with that or Bytes, or %s with a Spare of 0 to %d",
		l, CPU, MinShare, MaxShare, Memory, Descriptors, MaxSpare)
}

// MemoryFor returns the memory limit in bytes for a node that has used bytes in use.
func (l Limit) MemoryFor(used int64) int64 {
	if l.Bytes > 0 {
		return l.Bytes
	}
	return int64(l.Share * float64(used))
}

func (l Limit) String() string {
	switch {
	case l.Of == CPU:
		return fmt.Sprintf("%.4g %% of a processor", 100*l.Share)
	case l.Of == Memory && l.Bytes > 0:
		return textfmt.Bytes(uint64(l.Bytes)) + " of memory"
	case l.Of == Memory:
		return fmt.Sprintf("%.4g %% of the memory in use", 100*l.Share)
	case l.Of == Descriptors:
		return textfmt.Plural(l.Spare, "spare descriptor")
	}
	return "no limit"
}

// Pressure is the effect of a limit on a node's processes since it was set.
type Pressure struct {
	Limit Limit // the current limit; if there is none, all fields are zero
	// Hits counts throttled scheduler periods, allocations that reached the memory limit, or calls
	// that failed with EMFILE.
	Hits uint64
	// Bytes is the effective memory limit.
	Bytes int64
	// OOMKills counts the processes killed for lack of memory while the node kept running. If the
	// node itself is killed, that is a [Crash].
	OOMKills uint64
	// Throttled is the total time for which the processes were throttled, over all processors.
	Throttled time.Duration
}

// OOMKilled is the [Crash.How] of a process that the kernel killed at its memory limit.
const OOMKilled = "was killed for want of memory"

// Excused reports whether the crash was a legitimate response to a fault.
func (c Crash) Excused() bool {
	return c.DiskError != "" || c.Damaged || c.OutOf != "" || c.Outage || c.Reconfigured || c.Fenced != ""
}
