package wasm

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/assay-chaos/assay/internal/dev/testutil/property"
)

func TestNumbers(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		v := rapid.Int64().Draw(t, "v")
		r := &reader{b: append(appendInt(nil, v), 7)}
		require.Equal(t, v, r.int())
		require.Equal(t, []byte{7}, r.b)
	})
	for _, v := range []int64{math.MinInt64, math.MaxInt64, -64, 63, 64, -65, 0, -1} {
		require.Equal(t, v, (&reader{b: appendInt(nil, v)}).int())
	}
}

func TestJoinData(t *testing.T) {
	const a, b, c = "\x00\x41\x10\x0b\x02ab", "\x00\x41\x15\x0b\x01c", "\x00\x41\x80\x80\x04\x0b\x01d" // at 16, 21 and 65536
	joined := &reader{b: joinData(nil, &reader{b: []byte("\x03" + b + c + a)})}
	require.EqualValues(t, 2, joined.uint())
	for _, want := range []struct {
		at   int64
		data string
	}{{16, "ab\x00\x00\x00c"}, {65536, "d"}} {
		require.Equal(t, []byte{0, opI32Const}, joined.take(2))
		require.Equal(t, want.at, joined.int())
		require.Equal(t, []byte{opEnd}, joined.take(1))
		require.Equal(t, want.data, string(joined.take(int(joined.uint()))))
	}
	require.Empty(t, joined.b)

	cut := &reader{b: []byte("\x03" + a + b)}
	joinData(nil, cut)
	require.ErrorContains(t, cut.err, "truncated")
}

func TestNoModule(t *testing.T) {
	_, err := Adapt([]byte("ELF"))
	require.ErrorContains(t, err, "not a version 1 WebAssembly module")
}
