package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFaultsSaysWhatAWorldCannotDo(t *testing.T) {
	out, _, code := assay(t, t.TempDir(), "faults")
	require.Zero(t, code)
	require.Contains(t, out, "✓ bitflip, slow")
	require.Contains(t, out, "✗ eio, full: the calls")
	require.Contains(t, out, "needs /dev/fuse")
	require.NotRegexp(t, `.{81}|the fault `, out)
	out, _, _ = assay(t, t.TempDir(), "faults", "--world", "program")
	require.Contains(t, out, "✓ eio, full, bitflip, slow")
	_, complaint, code := assay(t, t.TempDir(), "faults", "--world", "dokker")
	require.Equal(t, 3, code)
	require.Contains(t, complaint, "docker")
}
