package workloads

import (
	"time"

	"github.com/assay-chaos/assay/harness/gen"
)

// WriteOnce sends a share of the writes to keys of their own, which no other operation uses.
// No later write can cover up that such a write was lost, or that one replica skipped or
// misapplied it. The zero value is none.
type WriteOnce struct {
	// Share is the share of the writes, up to 1.
	Share float64
	// Keys is the number of these keys. They follow the other keys of the workload.
	Keys int
	// Over is the planned length of the run. The keys are spread over that time, and a fifth
	// of them is kept for a run that lasts longer. With 0 they are used as they come.
	Over time.Duration
}

// reserveSpacing is how much further apart the reserved keys are used. The reserve then lasts
// for twice the planned length.
const reserveSpacing = 8

// due returns the earliest time at which the n-th key is used.
func (w WriteOnce) due(n int) int64 {
	planned := w.Keys - w.Keys/5
	steps := min(n, planned) + reserveSpacing*max(n-planned, 0)
	return int64(w.Over) / int64(planned) * int64(steps)
}

// streamOnce is the random stream that selects the writes, so that all other draws are the
// same with and without them.
const streamOnce = 2

// target returns the key of a write: the next write-once key if one is due, or else the given key.
func (g *register) target(key int32, now int64, r *gen.Rand) int32 {
	w := g.o.WriteOnce
	if g.once >= w.Keys || now < w.due(g.once) || r.Float64() >= w.Share {
		return key
	}
	g.once++
	return int32(g.o.Keys + g.once - 1)
}

// allKeys returns the number of keys, including those that are written once.
func (o *RegisterOptions) allKeys() int { return o.Keys + max(o.WriteOnce.Keys, 0) }

// writtenOnce reports whether a key is one of [WriteOnce].
func (o *RegisterOptions) writtenOnce(key int32) bool { return int(key) >= o.Keys }
