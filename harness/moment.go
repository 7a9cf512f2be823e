package harness

import (
	"context"
	"errors"
	"time"
)

// Moment is a point in a node's work that is too short for a kill to meet by chance.
type Moment string

// The moments.
const (
	// WhileSyncing is after a node has asked its disk for a sync, and before it hears of the end.
	WhileSyncing Moment = "syncing"
	// WhileSending is between two messages that a node sends in one step: some peers hear of a
	// request, and the others never do.
	WhileSending Moment = "sending"
)

// MomentKiller is a World with [CanChooseMoment].
type MomentKiller interface {
	World
	// KillAt waits until one of the nodes is at such a moment, kills all of them then, and
	// returns that node. If none is within patience they are killed anyway, and it returns -1.
	KillAt(ctx context.Context, nodes []int, at Moment, patience, lease time.Duration) (int, error)
}

// ErrNoMoments is why other worlds lack [CanChooseMoment].
var ErrNoMoments = errors.New("only the world sim sees the steps of a node: take that, or kill:quick, or power:unsynced")
