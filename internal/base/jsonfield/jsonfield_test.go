package jsonfield

import (
	"testing"

	"github.com/stretchr/testify/require"
)

const document = `{"kvs": [{"value": "a"}], "odd[0]": "b"}`

func TestPathNotations(t *testing.T) {
	for path, want := range map[string]string{
		"kvs.0.value": "a", "kvs[0].value": "a", ".kvs[0].value": "a", "$.kvs[0].value": "a", ".kvs.[0].value": "a",
		"odd[0]": "b",
	} {
		for _, optional := range []bool{false, true} {
			got, err := Text([]byte(document), path, optional)
			require.NoError(t, err, path)
			require.Equal(t, want, got, path)
		}
	}
	got, err := Text([]byte(`[{"Value": 7}]`), "[0].Value", false)
	require.NoError(t, err)
	require.Equal(t, "7", got)
	_, err = Text([]byte(document), "kvs[1].value", false)
	require.EqualError(t, err, "no kvs[1].value")
}

func FuzzText(f *testing.F) {
	f.Add(document, "$.kvs[0].value")
	f.Fuzz(func(t *testing.T, document, path string) {
		if required, err := Text([]byte(document), path, false); err == nil {
			optional, err := Text([]byte(document), path, true)
			require.NoError(t, err)
			require.Equal(t, required, optional)
		}
	})
}
