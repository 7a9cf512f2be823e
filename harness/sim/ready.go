package sim

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
)

// A SlowStarter is a [System] whose nodes need time after Boot before they serve. A restarted node
// of any other system is ready as soon as it has booted.
type SlowStarter interface {
	System
	// Serves returns nil when the node is ready. It may use [World.Node] and [World.Call].
	Serves(ctx context.Context, w *World, node int) error
}

var _ harness.ReadyChecker = (*World)(nil)

// Ready implements [harness.ReadyChecker], for a [harness.NodeReadier] or a [SlowStarter].
func (w *World) Ready(ctx context.Context, node int) error {
	if s, ok := w.cfg.System.(harness.NodeReadier); ok {
		return s.NodeReady(ctx, w, node)
	}
	s, ok := w.cfg.System.(SlowStarter)
	if !ok {
		return fmt.Errorf("sim: the system does not implement SlowStarter: %w", errors.ErrUnsupported)
	}
	return s.Serves(ctx, w, node)
}
