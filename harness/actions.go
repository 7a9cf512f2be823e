package harness

import "context"

// An Action is something that an operator does to a running system, such as compacting a log or
// promoting a replica. The fault list schedules it as "action:NAME".
type Action struct {
	Name string // one word
	Doc  string // one line of help
	// Target is the default target, as in a fault list: "leader", "n0", a role or a state. Empty means
	// any one node.
	Target string
	// Restarts means that the action may stop and start nodes. The run then waits until they are
	// ready, and counts them as faulty meanwhile.
	Restarts bool
	// AfterOutage means that the system cannot recover from a total outage without the action. It is
	// then scheduled, without being requested, as soon as a fault that stopped all nodes is healed.
	AfterOutage bool
}

// An Operable is a [System] with operator actions.
type Operable interface {
	System
	Actions() []Action
	// Act performs an action on a node and returns when it is complete. The evidence says what the
	// system reported. After an error the action is unverified.
	Act(ctx context.Context, w World, name string, node int) (evidence string, err error)
}
