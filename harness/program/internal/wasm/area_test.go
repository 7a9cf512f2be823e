package wasm

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func FuzzCounters(f *testing.F) {
	want := []Counter{{Function: 1, To: 3, Watchable: true}, {Function: 70000, From: 300, To: 301}}
	module := appendCounters(slices.Clone(wasmHeader), want)
	got, err := Counters(module)
	require.NoError(f, err)
	require.Equal(f, want, got)
	f.Add(module)
	f.Add(module[:len(module)-1])
	f.Fuzz(func(t *testing.T, module []byte) {
		counters, err := Counters(module)
		if err != nil {
			return
		}
		again, err := Counters(appendCounters(slices.Clone(wasmHeader), counters))
		require.NoError(t, err)
		require.Equal(t, counters, again)
	})
}
