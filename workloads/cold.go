package workloads

import (
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// coldKeys is the state of a load with [Options.ColdKeys]. Its methods do not change the receiver.
//
// A slow write has often taken a fallback path. A read can show that it is invisible only if no other write to the
// key overlaps or follows it, which is rare on a hot key. And under a fault, a client may complete only a few
// operations before one blocks, so it has to read that key first.
type coldKeys struct {
	writing []int32    // the key of each write in flight
	slow    []readBack // oldest first
	typical int64      // an estimate of the median latency of acknowledged writes
}

// readBack is a slow write that was acknowledged, and that some clients have yet to read.
type readBack struct {
	key     int32
	workers []int // the writer, and those that have read the key since
}

const (
	slowFactor = 10 // a write is slow if it takes this many times the typical latency
	// These bound the operations that reading back takes from the rest of the load.
	mostReadBacks = 4
	mostReaders   = 10
)

// key draws the key of an operation from the window that begins at first. The newest key is the hot one. With its
// share, two writes meet there as often as they do on all keys of an even load together.
func (k *coldKeys) key(o *RegisterOptions, first int, writes bool, r *gen.Rand) int32 {
	cold := o.Window - 1
	hot := int32((first + cold) % o.Keys)
	if r.Float64() < max(o.Skew, 1/math.Sqrt(float64(o.Window))) {
		return hot
	}
	start := r.IntN(cold)
	for i := range cold {
		key := int32((first + (start+i)%cold) % o.Keys)
		if !writes || !k.reserved(key) {
			return key
		}
	}
	return hot
}

// reserved reports whether a write to the key could hide an earlier one.
func (k *coldKeys) reserved(key int32) bool {
	return slices.Contains(k.writing, key) || slices.ContainsFunc(k.slow, func(b readBack) bool { return b.key == key })
}

// nextReadBack returns the key of the latest slow write that a worker has not read, and the state once it has.
func (k *coldKeys) nextReadBack(worker, workers int) (key int32, _ *coldKeys, ok bool) {
	for i, b := range slices.Backward(k.slow) {
		if slices.Contains(b.workers, worker) {
			continue
		}
		next := *k
		next.slow = slices.Clone(k.slow)
		next.slow[i].workers = append(slices.Clip(b.workers), worker)
		if len(next.slow[i].workers) >= min(workers, 1+mostReaders) {
			next.slow = slices.Delete(next.slow, i, i+1)
		}
		return b.key, &next, true
	}
	return 0, k, false
}

// beginWrite returns the state with one more write in flight.
func (k *coldKeys) beginWrite(key int32) *coldKeys {
	next := *k
	next.writing = append(slices.Clip(k.writing), key)
	return &next
}

// endWrite returns the state after the completion of a write.
func (k *coldKeys) endWrite(d gen.Completion) *coldKeys {
	next := *k
	if i := slices.Index(k.writing, d.Key); i >= 0 {
		next.writing = slices.Concat(k.writing[:i], k.writing[i+1:])
	}
	if d.Outcome != history.OK {
		return &next
	}
	latency := d.Return - d.Call
	switch {
	case k.typical == 0:
		next.typical = latency
	case latency > k.typical:
		next.typical += k.typical / 8
	default:
		next.typical -= k.typical / 9
	}
	if latency > slowFactor*next.typical {
		latest := k.slow[max(0, len(k.slow)+1-mostReadBacks):]
		next.slow = append(slices.Clip(latest), readBack{key: d.Key, workers: []int{d.Worker}})
	}
	return &next
}

// coldKeys returns the initial state, or nil for an even load.
func (o *Options) coldKeys() *coldKeys {
	if !o.ColdKeys {
		return nil
	}
	return new(coldKeys)
}
