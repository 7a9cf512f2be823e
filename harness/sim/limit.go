package sim

import (
	"context"
	"errors"
	"time"

	"github.com/assay-chaos/assay/harness"
)

var errLimit = errors.New("sim: nodes are state machines with no CPU, memory or file descriptors to limit: use containers")

// SetLimit implements [harness.World]. This world does not support it.
func (w *World) SetLimit(context.Context, int, harness.Limit, time.Duration) error { return errLimit }
