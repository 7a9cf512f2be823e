package docker

import (
	"context"
	"time"
)

// WallClock is a [System] that can read a node's wall clock.
//
// Deprecated: Clock faults are verified from outside the node, so a System
// does not need this method.
type WallClock interface {
	Wall(ctx context.Context, addr string) (time.Time, error)
}
