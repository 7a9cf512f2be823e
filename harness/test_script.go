package harness

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// A Script directs a run step by step, in place of a schedule of faults. Most tests use it through assay.Script.
type Script interface {
	// Next returns the next step, given the result of the previous one. It is not called after [StepEnd]. A
	// simulated world stands still during the call, and a real one continues. An error aborts the run.
	Next(ctx context.Context, previous StepResult) (Step, error)
}

// A CrashObserver is a [Script] that judges crashes before the run has ended.
type CrashObserver interface {
	// ObserveCrashes is called before the first step. Unlike World.Crashes, list knows the excuses that depend on the
	// faults of the run, such as [Crash.Fenced].
	ObserveCrashes(list func(context.Context) ([]Crash, error))
}

// StepKind is what a [Step] does.
type StepKind string

// The kinds of step.
const (
	StepBegin     StepKind = "begin"      // ends the phase before the faults
	StepOperation StepKind = "operation"  // performs one operation on a register
	StepInject    StepKind = "inject"     // applies and verifies a fault
	StepHeal      StepKind = "heal"       // heals a fault, and verifies that
	StepLeader    StepKind = "leader"     // waits for a leader
	StepStartLoad StepKind = "start-load" // runs the workload in the background
	StepStopLoad  StepKind = "stop-load"  // stops it, and waits for its operations
	StepWait      StepKind = "wait"       // waits for a concurrent step to end, but for at most a millisecond
	StepConnect   StepKind = "connect"    // gives one of the test's own clients an address; the runner does nothing
	StepEnd       StepKind = "end"        // heals the remaining faults, the latest first
)

// UntilHealed is the length of a script's episode that lasts until a step heals it. It also bounds that wait.
const UntilHealed = time.Hour

// ProbeKey is the register on which a scripted run checks that the system serves.
const ProbeKey = "assay-probe"

// Step is one step of a [Script]. It is plain data, so that a run directory can replay it.
type Step struct {
	Kind StepKind `json:"kind"`
	// At is the earliest time of the step, from the start of the current phase.
	At time.Duration `json:"at_ns,omitempty"`

	// Call, if positive, makes the step concurrent. It only begins, and a later StepWait returns its result under
	// this number.
	Call int `json:"call,omitempty"`

	// These describe a StepOperation. It uses a client of its node that is idle, and not one of the workload's.
	Node int           `json:"node,omitempty"`
	Key  string        `json:"key,omitempty"`
	F    history.F     `json:"f,omitempty"`
	Arg  history.Value `json:"arg,omitempty,string"`
	Arg2 history.Value `json:"arg2,omitempty,string"`

	// Text is the script's own name for the value that a StepOperation writes.
	Text string `json:"text,omitempty"`

	// Port is the port of Node that a StepConnect leads to, or 0 for its first.
	Port int `json:"port,omitempty"`
	// Client restricts a StepInject to the client of one StepConnect, counted from 1. Via is then the world as that
	// client sees it, in which the fault is applied and verified.
	Client int   `json:"client,omitempty"`
	Via    World `json:"-"`

	// Fault is the entry of a fault list that a StepInject requests, and Episode is what was drawn for it.
	Fault   string   `json:"fault,omitempty"`
	Episode *Episode `json:"-"`
	// Heals is the fault of a StepHeal, as the number of StepInject before it.
	Heals int `json:"heals,omitempty"`
	// Failed marks the StepEnd of a script that did not pass. No claim then holds.
	Failed bool `json:"failed,omitempty"`
	// Own is set in the StepEnd of a script without operations, in a real world.
	Own *OwnTraffic `json:"own,omitempty"`
}

// OwnTraffic describes a script that uses only the test's own clients. It has no recovery phase, and its assertions
// take the place of the claims about a history.
type OwnTraffic struct {
	// Requests counts the messages that those clients sent to the nodes.
	Requests uint64 `json:"requests"`
}

// StepResult is the result of a [Step].
type StepResult struct {
	// At is when the step ended, from the start of the current phase.
	At time.Duration
	// Call is the concurrent step that ended during a StepWait, or 0. The other fields then describe that step.
	Call int
	// Addr is the host:port of a StepConnect.
	Addr string
	// Op is the completed operation of a StepOperation, and OpErr is its client's error.
	Op    history.Op
	OpErr error
	// Node is the leader.
	Node int
	// Err is why the step could not be performed or verified.
	Err error
}

// ScriptRecord is what the run manifest records of a [Script].
type ScriptRecord struct {
	// Failed and Own are those of the last step.
	Failed bool        `json:"failed,omitempty"`
	Own    *OwnTraffic `json:"own,omitempty"`
}
