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
