package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Episode is a scheduled fault.
type Episode struct {
	At    time.Duration // from the start of the fault phase
	For   time.Duration // how long it stays active
	Fault Fault
	// Aim, if not nil, selects the fault at injection time. Fault is then one of the candidates, and
	// represents their kind.
	Aim *Aim
	// UntilFailover extends a fault whose Aim is the leader until another node leads and has served writes.
	UntilFailover bool
	// FailoverFactor extends any other fault to this multiple of the failover time that the run has measured so far.
	FailoverFactor float64
	// Waits delays the episode until all episodes planned to end before it are healed. Otherwise it
	// waits only for those that would interfere with its verification.
	Waits bool
	// Eager starts the episode without waiting for restarted nodes to be ready, so that it can hit
	// them during start-up or overlap with another episode.
	Eager bool
	// Entry, if not empty, is the requested fault in more detail than its kind, such as "kill:all".
	// The faults of an entry are verified separately from the rest of their kind.
	Entry string
	// Traits are those of the fault's kind and variant. They are recorded in the [Account].
	Traits Traits
	// Retarget, if not nil, replaces Fault if some of its nodes have stopped for good.
	Retarget Retargeter
	// Step, if not nil, makes the episode a step. Either all episodes of a test are steps, or none.
	Step *Waits
}

// Extensible reports whether the episode may last longer than For; see [Test.FailoverWithin].
func (e Episode) Extensible() bool { return e.UntilFailover || e.FailoverFactor > 0 }

// Aim makes an [Episode] target the node that is the leader, or is in some other state, when the
// episode begins.
type Aim struct {
	// ID is shared by episodes that target the same node: the leader when the first of them began.
	ID string
	// Faults[i] is injected if node i is selected. It is nil if node i cannot be.
	Faults []Fault
	// State, if not empty, selects a running node in that state instead of the leader; see [StatesOf].
	State string
	// Choice decides among several nodes in the State.
	Choice uint32
	// Optional skips the episode as idle if no node is selected within 10 s, or at once if it is an action for a state
	// that the system defines.
	Optional bool
}

// Target returns the word for the selected node: "leader", or the state.
func (a *Aim) Target() string { return cmp.Or(a.State, leaderState) }

// Check returns an error if the system cannot report the node that the aim selects.
func (a *Aim) Check(s System) error {
	switch {
	case a.State == "", a.State == Follower && !slices.Contains(StatesOf(s), Follower):
		return CheckLed(s)
	case !slices.Contains(StatesOf(s), a.State):
		return fmt.Errorf("%q has no state %q: add it to the key states of the subject file; in Go, "+
			"implement harness.StateSystem", s.Name(), a.State)
	}
	return nil
}

// Candidates returns the faults from which the episode selects one.
func (e Episode) Candidates() []Fault {
	if e.Aim == nil {
		return []Fault{e.Fault}
	}
	return slices.DeleteFunc(slices.Clone(e.Aim.Faults), func(f Fault) bool { return f == nil })
}

func (a *Aim) covers(node int) bool { return node < len(a.Faults) && a.Faults[node] != nil }

// Waits make an [Episode] a step. The steps of a run begin and are healed one at a time, in the order of their planned
// times, once the cluster serves. Each wait postpones all later steps, so the plan follows the speed of the system.
type Waits struct {
	// Before are awaited in order before the fault begins, Begun after that, and Healed after it was healed.
	Before []Condition `json:"before,omitempty"`
	Begun  []Condition `json:"begun,omitempty"`
	Healed []Condition `json:"healed,omitempty"`
	// Patient gives the system all of [Test.RecoverWithin] to react while a fault is in force. Otherwise it gets four
	// operation timeouts, or three times as long as it has needed before.
	Patient bool `json:"patient,omitempty"`
	// OnLeader means that the fault's targets include the node that its [Aim] selects.
	OnLeader bool `json:"on_leader,omitempty"`
}

// Condition is something that a run can wait for. Besides the constants, "20-writes" waits for that many
// acknowledged writes.
type Condition string

// The conditions.
const (
	// Serves means that a write was acknowledged and, unless a node is still faulty, that restarted nodes are ready.
	Serves Condition = "serving"
	// Elected means that another node leads. It needs an earlier step with an [Aim].
	Elected Condition = "elected"
	// Hit means that the latest fault has taken effect, for example that a write has met the failing disk.
	Hit Condition = "hit"
	// ReadBack means that clients have read the recently written registers. No other operation begins meanwhile.
	ReadBack Condition = "read-back"
	// Underway means that an action has begun. Without it, the next step waits until the action is complete.
	Underway Condition = "underway"
	// Agreed means that the cluster serves, and that its replicas then agree without load; see [QuietChecks].
	Agreed Condition = "agreed"
)

// writes returns the number in "20-writes", or 0.
func (c Condition) writes() int {
	number, ok := strings.CutSuffix(string(c), "-writes")
	n, err := strconv.Atoi(number)
	if !ok || err != nil {
		return 0
	}
	return max(n, 0)
}

// Validate returns an error if c is no condition.
func (c Condition) Validate() error {
	if c.writes() > 0 || slices.Contains([]Condition{Serves, Elected, Hit, ReadBack, Underway, Agreed}, c) {
		return nil
	}
	return fmt.Errorf("%q is not a condition: use serving, elected, hit, read-back, underway, agreed, recast, "+
		"or a count as in 20-writes", c)
}
