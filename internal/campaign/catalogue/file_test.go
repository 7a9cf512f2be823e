package catalogue

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestScenarioFileLimits(t *testing.T) {
	wide := "x-row: &row [" + strings.Repeat("kill,", 300) + "]\nfaults: [" + strings.Repeat("*row,", 300) + "]"
	for text, want := range map[string]string{
		strings.Repeat(" ", maxScenarioBytes+1): "larger than 1 MiB",
		wide:                                    "50,000 values",
		"&self [*self]":                         "50,000 values",
	} {
		_, err := decodeScenarios([]byte(text))
		require.ErrorContains(t, err, want)
	}
}
