package httpkv

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

func FuzzDecodeBody(f *testing.F) {
	_, err := decodeBody([]byte("7"), "br")
	require.ErrorContains(f, err, "Accept-Encoding: identity")

	f.Add(`{"value": 7}`)
	f.Fuzz(func(t *testing.T, text string) {
		var reply bytes.Buffer
		for coding, w := range map[string]io.WriteCloser{"GZIP": gzip.NewWriter(&reply), "deflate": zlib.NewWriter(&reply)} {
			reply.Reset()
			_, err := io.WriteString(w, text)
			require.NoError(t, err)
			require.NoError(t, w.Close())

			decoded, err := decodeBody(reply.Bytes(), coding)
			require.NoError(t, err)
			require.Equal(t, text, string(decoded))

			_, err = decodeBody(reply.Bytes()[:reply.Len()-1], coding)
			require.Error(t, err, "a truncated body")
			require.NotPanics(t, func() { _, _ = decodeBody([]byte(text), coding) })
		}
	})
}
