package nemesis_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// hastyNode writes twice while its disk is being set, before and after that takes effect, and
// never again: as etcd, which exits at its first error.
type hastyNode struct {
	harness.World
	disk harness.Disk
	felt harness.Felt
}

func (w *hastyNode) SetDisk(_ context.Context, _ int, d harness.Disk, _ time.Duration) error {
	w.felt.Served[harness.DiskWrite]++
	w.disk = d
	w.felt.Failed[harness.DiskWrite]++
	return nil
}

func (*hastyNode) Now() int64 { return 0 }
func (*hastyNode) All(ctx context.Context, _ int, f func(context.Context, int) error) error {
	return f(ctx, 0)
}
func (*hastyNode) Status(context.Context, int) (harness.Status, error) { return harness.Status{}, nil }
func (w *hastyNode) Felt(context.Context, int) (harness.Felt, error)   { return w.felt, nil }
func (w *hastyNode) ProbeDisk(context.Context, int) (harness.DiskProbe, error) {
	return harness.DiskProbe{Disk: w.disk}, nil
}

func TestTheFirstFailedCallCounts(t *testing.T) {
	w, f := &hastyNode{}, &nemesis.FailingDisk{Targets: []int{0}, Calls: []harness.DiskCall{harness.DiskWrite}}
	require.NoError(t, f.Apply(t.Context(), w, time.Second))
	evidence, err := f.ProveInForce(t.Context(), w)
	require.NoError(t, err)
	require.Equal(t, "1 write of n0 failed with EIO", evidence)
}
