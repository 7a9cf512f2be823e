package harness

import (
	"cmp"
	"context"
	"fmt"
	"strings"
)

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
	// then scheduled, without being requested, as soon as the faults that stopped all nodes are healed,
	// and any others that act on nodes or on the clients' links.
	// Healing has restarted the nodes by then; they may hang, or may have exited, which is no crash.
	// Nodes that are down when the action returns are started. Nodes that serve no clients need not
	// have been stopped. The action implies Restarts, and is never drawn for an entry without a name.
	AfterOutage bool
	// NeedsPeers makes the actions after an outage wait for partitions too, because the nodes must reach
	// each other to form a cluster. Otherwise they are performed during a partition.
	NeedsPeers bool
}

// ActionKind is the kind of the faults that perform an [Action].
const ActionKind = "action"

// An Operable is a [System] with operator actions.
type Operable interface {
	System
	Actions() []Action
	// Act performs an action on a node and returns when it is complete. The evidence says what the
	// system reported. After an error the action is unverified.
	Act(ctx context.Context, w World, name string, node int) (evidence string, err error)
}

// ActionsOf returns the actions of a system, or nil if it has none.
func ActionsOf(s System) []Action {
	if o, ok := s.(Operable); ok {
		return o.Actions()
	}
	return nil
}

// Act performs an action of the world's system. The evidence is one line, and is never empty.
func Act(ctx context.Context, w World, name string, node int) (evidence string, err error) {
	system, ok := w.System().(Operable)
	if !ok {
		return "", fmt.Errorf("%q has no actions: add the key actions to the subject file; in Go, "+
			"implement harness.Operable", w.System().Name())
	}
	if evidence, err = system.Act(ctx, w, name, node); err != nil {
		return "", fmt.Errorf("%s on n%d failed: %w", name, node, err)
	}
	return cmp.Or(firstWords(evidence, 300), "it completed without output"), nil
}

// firstWords returns the start of a text as one line. It never splits a word, because a part of a
// secret would not be redacted.
func firstWords(text string, limit int) string {
	var words []string
	for word := range strings.FieldsSeq(text) {
		if limit -= len(word) + 1; limit < 0 {
			return strings.Join(append(words, "…"), " ")
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}
