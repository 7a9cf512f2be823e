package logline

import (
	"bytes"
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCut(t *testing.T) {
	for _, at := range []int64{0, 1, 999_999_999, 1e9, 1_767_225_600_000_000_001, math.MaxInt64} {
		got, text, ok := Cut(append(AppendTime(nil, at), " text"...))
		require.True(t, ok)
		require.Equal(t, at, got)
		require.Equal(t, "text", string(text))
	}
	for _, line := range []string{"", "1.000000000", "1.00000000 x", "1.0000000000 x", ".000000000 x", "-1.000000000 x", "1.00000000x x", "9999999999.000000000 x"} {
		_, text, ok := Cut([]byte(line))
		require.False(t, ok, line)
		require.Equal(t, line, string(text))
	}
}

func TestStamper(t *testing.T) {
	var s Stamper
	log := s.Append(nil, 5, []byte("one\ntw"))
	log = s.Append(log, 7, []byte("o\n\n"))
	log = s.Append(log, 6, []byte("earlier"))
	log = s.EndLine(s.EndLine(log))
	require.Equal(t, "0.000000005 one\n0.000000005 two\n0.000000007 \n0.000000007 earlier\n", string(log))
	require.Equal(t, "0.000000000 one\n0.000000000 two\n0.000000001 \n0.000000001 earlier\n", string(Shift(log, -6)))
}

func FuzzStamps(f *testing.F) {
	f.Add([]byte("a\n1.000000000 b\n\nc"), uint32(7))
	f.Add([]byte("(12 earlier bytes dropped)\nx"), uint32(0))
	f.Fuzz(func(t *testing.T, output []byte, at uint32) {
		var s Stamper
		log := s.Append(nil, int64(at), output)
		require.Equal(t, string(output), string(Strip(log)))
		require.Equal(t, string(output), string(Strip(Shift(log, -1000))))
		require.Equal(t, string(output), string(Rewrite(output, bytes.Clone)))

		_, length := CutDropped(output)
		require.LessOrEqual(t, length, len(output))
		line := AppendDropped(nil, int(at>>2)+1)
		n, length := CutDropped(append(line, output...))
		require.Equal(t, []int{int(at>>2) + 1, len(line)}, []int{n, length})
	})
}
