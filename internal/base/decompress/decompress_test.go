package decompress

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"
)

func TestSize(t *testing.T) {
	z, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))
	require.NoError(t, err)
	for _, size := range []int{1000, 2 * sample} {
		var content []byte
		for i := 0; len(content) < size; i++ {
			content = fmt.Appendf(content, "{:type :invoke, :f :write, :value %d}\n", i*7919%100003)
		}
		var gz bytes.Buffer
		w := gzip.NewWriter(&gz)
		_, err := w.Write(content)
		require.NoError(t, err)
		require.NoError(t, w.Close())
		for name, file := range map[string][]byte{"plain": content, "gzip": gz.Bytes(), "zstd": z.EncodeAll(content, nil)} {
			path := filepath.Join(t.TempDir(), name)
			require.NoError(t, os.WriteFile(path, file, 0o600))
			if size < sample || name == "plain" {
				require.EqualValues(t, len(content), Size(path), name)
			} else {
				require.InEpsilon(t, len(content), Size(path), 0.5, name)
			}
		}
	}
	require.Zero(t, Size(t.TempDir()))
}
