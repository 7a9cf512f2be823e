package sim

import (
	"context"
	"errors"
	"time"

	"github.com/assay-chaos/assay/harness"
)

var errLimit = errors.New("sim: nodes are state machines here, with no processor, memory or descriptors of their own: use containers")

// SetLimit implements [harness.World]. It cannot be done here.
func (w *World) SetLimit(context.Context, int, harness.Limit, time.Duration) error { return errLimit }

// Pressure implements [harness.World]. There never is any.
func (w *World) Pressure(_ context.Context, node int) (harness.Pressure, error) {
	_, err := w.machine(node)
	return harness.Pressure{}, err
}
