package prebuilt

import (
	"testing"
	"testing/fstest"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"
)

func TestProgram(t *testing.T) {
	before := files
	t.Cleanup(func() { files = before })
	files = nil
	require.False(t, Has(Agent, "arm64"))

	encoder, err := zstd.NewWriter(nil)
	require.NoError(t, err)
	files = fstest.MapFS{
		File(Agent, "arm64"): {Data: encoder.EncodeAll([]byte("the agent"), nil)},
		File(Node, "arm64"):  {Data: []byte("not compressed")},
	}
	program, err := Program(Agent, "arm64")
	require.NoError(t, err)
	require.Equal(t, "the agent", string(program))

	_, err = Program(Agent, "amd64")
	require.ErrorContains(t, err, "not embedded for linux/amd64")
	_, err = Program(Node, "arm64")
	require.ErrorContains(t, err, "decompressing")
	require.False(t, Has("example.org/assay-agent", "arm64"), "a user's package with the same name")
}
