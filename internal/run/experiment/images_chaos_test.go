//go:build chaos && linux

package experiment_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/httpkv"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// imageless has no Image. Its Ready always fails, so it starts only if the world finds the optional NodeReady.
type imageless struct{ kv }

func (imageless) NodeReady(ctx context.Context, w harness.World, node int) error {
	return httpkv.API{}.Ready(ctx, harness.Addr(w, node))
}

func (imageless) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return httpkv.API{}.Open(harness.Addr(w, node))
}

func (imageless) Program() program.Program {
	return program.Program{Package: "../../dev/suites/planted/testdata/tutorial/server"}
}

func (imageless) Container(int, []node.Peer) node.Container {
	return node.Container{Ports: []int{8080}, DataDir: "/data"}
}

func TestImageIsBuiltFromTheProgram(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.Local(t)
	s := programSpec(imageless{})
	require.Equal(t, []string{"program", "docker", "local"}, experiment.Worlds(s.Subject))
	s.World, s.Nemesis = experiment.Local, "none"
	s.SetDuration(4 * time.Second) // A stall too short to be measured can leave a shorter run unknown.
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	requireHeld(t, out, checkers.Linearizable)
}
