package experiment

import (
	"cmp"
	"context"
	"sync"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/workpool"
)

// unmeasuredNode is the memory that a simulated server is assumed to need until one of its runs has ended.
const unmeasuredNode = 512 << 20

// footprints has the most bytes per node that a run of programs has needed, by subject and setting.
var footprints = struct {
	sync.Mutex
	perNode map[[2]string]int64
}{perNode: map[[2]string]int64{}}

// takeMemory waits until a run of programs fits beside the others. Only a measurement can show what a server needs, so
// release records that from the run's closed world, which is nil if it did not start.
func (r *Run) takeMemory(ctx context.Context) (release func(harness.World), err error) {
	key := [2]string{r.spec.Subject.Name, r.setting.Name}
	nodes := int64(r.spec.Nodes)

	footprints.Lock()
	perNode := cmp.Or(footprints.perNode[key], unmeasuredNode)
	footprints.Unlock()

	free, err := workpool.TakeMemory(ctx, nodes*perNode+int64(r.spec.Memory()))
	if err != nil {
		return nil, err
	}
	return func(w harness.World) {
		defer free()
		if measured, ok := w.(interface{ PeakMemory() int64 }); ok {
			footprints.Lock()
			defer footprints.Unlock()
			footprints.perNode[key] = max(footprints.perNode[key], measured.PeakMemory()/nodes)
		}
	}, nil
}
