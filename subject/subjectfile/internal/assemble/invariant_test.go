package assemble

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestParseFacts(t *testing.T) {
	facts, err := parseFacts("17 term 2\r\n\n  a key\ta\tvalue\nempty\t\n17 term 2")
	require.NoError(t, err)
	require.Equal(t, harness.Facts{"17": "term 2", "a key": "a\tvalue", "empty": ""}, facts)

	_, err = parseFacts("OK\n")
	require.ErrorContains(t, err, `the line "OK" is not a fact`)
	_, err = parseFacts(`{"error": "not found"}`)
	require.ErrorContains(t, err, "is not a fact")
	_, err = parseFacts("k 1\nk 2")
	require.ErrorContains(t, err, `two values for the key "k"`)
}

func FuzzParseFacts(f *testing.F) {
	f.Add("17 term 2\r\n\na key\ta value\n")
	f.Fuzz(func(t *testing.T, text string) {
		facts, err := parseFacts(text)
		if err != nil {
			return
		}
		var printed strings.Builder
		for key, value := range facts {
			fmt.Fprintf(&printed, "%s\t%s\n", key, value)
		}
		again, err := parseFacts(printed.String())
		require.NoError(t, err)
		require.Equal(t, facts, again)
	})
}
