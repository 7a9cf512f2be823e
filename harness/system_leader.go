package harness

import (
	"context"
	"fmt"

	"github.com/assay-chaos/assay/harness/internal/vote"
)

// Led is a System with a leader or primary that faults can target.
type Led interface {
	System
	// Leader returns the leader according to the given node, or a negative number if that node knows
	// of none. It must not contact other nodes.
	//
	// A node that returns an error has no vote, which suits one that knows only that it does not lead.
	// A node that knows the leader by an identifier of the system returns [LeaderIDs] as the error.
	Leader(ctx context.Context, w World, node int) (int, error)
}

// CheckLed returns an error if s does not implement [Led].
func CheckLed(s System) error {
	if _, ok := s.(Led); !ok {
		return fmt.Errorf("%q does not report its leader: use a different target, such as a node, "+
			"a role or one of the subject file's states, or add the key leader to the subject file; "+
			"in Go, implement harness.Led", s.Name())
	}
	return nil
}

// LeaderIDs is the answer of a node that names itself and the leader by the system's own identifiers.
// [Led.Leader] returns it as its error, because one node cannot supply the leader's number. The runner
// matches the answers of all nodes each time it asks, so identifiers may change during a run.
type LeaderIDs struct {
	Own    string `json:"own"`
	Leader string `json:"leader"` // empty if the node knows of none
}

func (ids LeaderIDs) Error() string { return vote.IDs(ids).String() }

// KnowsNoLeader reports whether a node of a [Led] system says that it has no leader.
func KnowsNoLeader(ctx context.Context, w World, node int) bool {
	none, certain := namesNoLeader(ctx, w, node)
	return none && certain
}

// namesNoLeader asks a node for its leader. Stores write none as -1, 0 or a word, so an identifier stands for it unless
// some node has that identifier. The result is not certain if a node has not given its own.
func namesNoLeader(ctx context.Context, w World, node int) (none, certain bool) {
	led, ok := w.System().(Led)
	if !ok {
		return false, true
	}

	answer := askLeader(ctx, w, led, node)
	if answer.IDs == nil || !answer.KnowsLeader() {
		return answer.Err == nil && !answer.KnowsLeader(), true
	}

	certain = true
	for other := range w.Nodes() + w.Spares() {
		theirs := askLeader(ctx, w, led, other)
		if answer.Names(other, theirs) {
			return false, true
		}
		certain = certain && (theirs.IDs != nil || other >= w.Nodes())
	}
	return true, certain
}
