package workloads

import (
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness/gen"
)

// WriteOnce sends a share of the writes to keys of their own, which no other write uses.
// No later write can cover up that such a write was lost, or that one replica skipped or
// misapplied it. The zero value is none.
//
// The share falls as keys are used up, so that a long run has such writes until its end without
// having too many keys. Which writes they are, and the names of their keys, do not depend on the
// length of the run.
type WriteOnce struct {
	// Share is the share of the writes at the beginning, up to 1.
	Share float64
	// Keys is the number of these keys. They follow the other keys of the workload.
	Keys int
}

// halfShareAt is the number of used keys at which the share has fallen to one half.
const halfShareAt = 500

// mostWriteOnce bounds the keys, since each is read back at the end. With a share of a tenth they
// last for 13 million writes.
const mostWriteOnce = 10_000

// WriteOnceFor returns a WriteOnce with enough keys for about so many writes.
func WriteOnceFor(share, writes float64) WriteOnce {
	w := WriteOnce{Share: share}
	for left := 1.25 * writes; share > 0 && left > 0 && w.Keys < mostWriteOnce; w.Keys++ {
		left -= 1 / w.shareAfter(w.Keys)
	}
	return w
}

// shareAfter returns the share once n keys are used.
func (w WriteOnce) shareAfter(n int) float64 {
	const half = halfShareAt * halfShareAt
	return w.Share * half / float64(half+n*n)
}

// streamOnce is the random stream that selects the writes, so that all other draws are the
// same with and without them.
const streamOnce = 2

// target returns the key of a write: by chance the next write-once key, or else the given key.
func (g *register) target(key int32, r *gen.Rand) int32 {
	if w := g.o.WriteOnce; g.once >= w.Keys || r.Float64() >= w.shareAfter(g.once) {
		return key
	}
	g.once++
	return int32(g.o.Keys + g.once - 1)
}

// names returns the names of so many ordinary keys, followed by those of the write-once keys.
func (w WriteOnce) names(prefix string, ordinary int) []string {
	names := keyNames(prefix, ordinary)
	for i := range w.Keys {
		names = append(names, prefix+"-once"+strconv.Itoa(i))
	}
	return slices.Clip(names)
}

// writtenOnce reports whether a key is one of [WriteOnce].
func (o *RegisterOptions) writtenOnce(key int32) bool { return int(key) >= o.Keys }
