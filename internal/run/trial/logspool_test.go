package trial

import (
	"bytes"
	"io"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLogSpoolStopsAtItsLimit(t *testing.T) {
	s := &logSpool{dir: t.TempDir(), limit: 2*logInMemory + 1}
	defer s.close()
	piece := bytes.Repeat([]byte("x"), logInMemory)
	for _, b := range [][]byte{piece, piece, piece, []byte("y")} {
		_, _ = s.Write(b)
	}
	n, err := s.WriteTo(io.Discard)
	require.NoError(t, err)
	require.EqualValues(t, 2*logInMemory, n, "nothing follows a dropped piece")
	require.True(t, s.truncated)

	s = &logSpool{dir: filepath.Join(t.TempDir(), "missing"), limit: maxLog}
	_, _ = s.Write(append(piece, '\n'))
	_, err = s.WriteTo(io.Discard)
	require.Error(t, err)
}
