package harness

import (
	"context"
	"errors"
	"time"
)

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
var ErrNoMoments = errors.New("only a simulator can observe the steps of a node: use the sim or the program world, " +
	"or the fault kill:quick or power:unsynced")
