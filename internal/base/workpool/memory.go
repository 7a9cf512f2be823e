package workpool

import (
	"context"
	"math"
	"os"
	"sync"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
)

// Memory returns how many bytes this process may use: those of the machine, unless a control group has a lower limit.
var Memory = sync.OnceValue(func() int64 {
	membership, _ := os.ReadFile("/proc/self/cgroup") // Only Linux has it.
	limit := cgroup{os.DirFS("/sys/fs/cgroup")}.memoryLimit(string(membership))
	return int64(min(limit, float64(rangecheck.Memory()), math.MaxInt64/2))
})

// Jobs share half of the memory, in equal portions. The rest is for compiled code, garbage and other processes.
const portions = 1024

var (
	takenPortions = make(chan struct{}, portions)
	// collecting lets one job at a time take portions. Two could each wait for those of the other.
	collecting sync.Mutex
)

// TakeMemory waits until the jobs of all pools leave so many bytes. A job that needs more than they share runs alone.
// The caller must not take more before release.
func TakeMemory(ctx context.Context, bytes int64) (release func(), err error) {
	needed := min(portions, 1+bytes/(Memory()/2/portions))
	var taken int64
	release = func() {
		for range taken {
			<-takenPortions
		}
	}

	collecting.Lock()
	defer collecting.Unlock()
	for ; taken < needed; taken++ {
		select {
		case takenPortions <- struct{}{}:
		case <-ctx.Done():
			release()
			return nil, ctx.Err()
		}
	}
	return release, nil
}
