// Package vote decides which node leads, from the answers of nodes that may disagree.
package vote

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// IDs are the system's own identifiers of a node and of its leader; see harness.LeaderIDs.
type IDs struct{ Own, Leader string }

func (ids IDs) String() string { return fmt.Sprintf("own ID %q, leader %q", ids.Own, ids.Leader) }

// Answer is what one node says about its leader.
type Answer struct {
	Leader int   // negative if the node knows of none
	IDs    *IDs  // if not nil, it replaces Leader
	Err    error // why the node has no vote; nil if IDs is set
}

// KnowsLeader reports whether the answer names any leader.
func (a Answer) KnowsLeader() bool {
	if a.IDs != nil {
		return a.IDs.Leader != ""
	}
	return a.Err == nil && a.Leader >= 0
}

// Names reports whether the answer names a node as the leader. That node's own answer supplies its identifier.
func (a Answer) Names(node int, theirs Answer) bool {
	if a.IDs != nil {
		return a.KnowsLeader() && theirs.IDs != nil && a.IDs.Leader == theirs.IDs.Own
	}
	return a.Err == nil && a.Leader == node
}

func (a Answer) String() string {
	switch {
	case a.Err != nil:
		return textfmt.Clip(strings.Join(strings.Fields(a.Err.Error()), " "), 300)
	case a.IDs != nil:
		return textfmt.Clip(a.IDs.String(), 300)
	case a.Leader < 0:
		return "no leader"
	}
	return fmt.Sprintf("leader n%d", a.Leader)
}

// Count returns the nodes that name themselves and have a majority, and the number of votes. The answers are indexed by
// node. Several nodes qualify only if they report the same identifier.
func Count(answers []Answer) (elected []int, votes int) {
	votes = xslices.Count(answers, func(a Answer) bool { return a.Err == nil })

	for node, candidate := range answers {
		support := xslices.Count(answers, func(a Answer) bool { return a.Names(node, candidate) })
		if candidate.Names(node, candidate) && 2*support > votes {
			elected = append(elected, node)
		}
	}
	return elected, votes
}
