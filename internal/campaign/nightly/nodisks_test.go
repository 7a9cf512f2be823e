package nightly

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// disklessWorld is a machine on which no disk mechanism works.
type disklessWorld struct{ starts atomic.Int32 }

func (w *disklessWorld) Start(context.Context, linked.RealConfig) (harness.World, error) {
	w.starts.Add(1)
	return nil, node.ErrNoFaultyDisks
}

func (w *disklessWorld) ProbeDisks(context.Context) error { return node.ErrNoFaultyDisks }

func TestNamedPowerWithoutFaultyDisksIsUnknown(t *testing.T) {
	world, original := new(disklessWorld), linked.Local
	linked.Local = world
	t.Cleanup(func() { linked.Local = original })
	cfg := config(t)
	cfg.Worlds, cfg.Overrides.Nemesis, cfg.Workers = []string{experiment.Local}, "power", 1
	s, err := Run(t.Context(), cfg)
	require.NoError(t, err)
	require.Equal(t, results.ExitUnknown, s.ExitStatus())
	require.Contains(t, strings.Join(s.Doubts, "\n"), node.ErrNoFaultyDisks.Error())
	require.EqualValues(t, 1, world.starts.Load())
}
