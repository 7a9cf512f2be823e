package sim

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestKeepUnsynced(t *testing.T) {
	w, d := diskWorld(t, 1, DiskConfig{KeepUnsynced: true})
	for range 1000 {
		d.Append("log", []byte("0123456789"))
	}
	crash(t, w)
	require.EqualValues(t, 10_000, d.Size("log"))
}

func TestNodesHaveNoAddress(t *testing.T) {
	w, _ := diskWorld(t, 1, DiskConfig{})
	require.PanicsWithValue(t, "harness.Addr: the nodes of a *sim.World have no network addresses: use the docker, local or program world", func() { harness.Addr(w, 0) })
}
