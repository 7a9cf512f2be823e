package program

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

type fdatasync struct{ kv }

func (fdatasync) Program() Program { return Program{Package: "./testdata/fdatasync"} }

func TestFdatasyncBlocksOnlyItsGoroutine(t *testing.T) {
	testsize.Long(t)
	_, err := Start(t.Context(), Config{System: fdatasync{}, Nodes: 1, Seed: 1})
	var failed *harness.StartError
	require.ErrorAs(t, err, &failed)
	require.Contains(t, string(failed.Logs[0]), "error <nil>, others ran: true")
}
