package matrix

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/subject"
)

type unbootable struct{ sim.System }

func (unbootable) Name() string { return "unbootable" }

func (unbootable) Boot(sim.Host) (sim.Node, error) { return nil, errors.New("no licence") }

func TestFailedStartLeavesOneDirectoryForItsCell(t *testing.T) {
	of := &subject.Subject{Name: "store", Settings: []subject.Setting{{Name: "only", System: unbootable{}}}}
	c := Config{Base: Base(of), Settings: []string{"only"}, Mixes: []Mix{{Name: "none"}}, Runs: 3, Claims: []checkers.Claim{checkers.Linearizable}, Out: t.TempDir()}
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	dirs, err := filepath.Glob(filepath.Join(c.Out, "*"))
	require.NoError(t, err)
	require.Len(t, dirs, 1)
	require.Contains(t, m.Rows[0].Cells[0].Cause, dirs[0])
	log, err := os.ReadFile(filepath.Join(dirs[0], "logs", "node-0.log"))
	require.NoError(t, err)
	require.Contains(t, string(log), "no licence")
}
