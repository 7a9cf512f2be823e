package exchange

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestConversionKeepsAnUncertainUnit(t *testing.T) {
	const microseconds = `{"process": 0, "type": "invoke", "f": "write", "value": 1, "time": 1000000}
{"process": 0, "type": "ok", "f": "write", "value": 1, "time": 1300000}
`
	for field, want := range map[string]bool{"time": true, "time_us": false} {
		h, err := Importer{}.Import(strings.NewReader(strings.ReplaceAll(microseconds, "time", field)), "in")
		require.NoError(t, err)
		for _, format := range []Format{"assay", "jsonl"} {
			var file bytes.Buffer
			require.NoError(t, Export(&file, h, format))
			require.Equal(t, want && format == "jsonl", strings.Contains(file.String(), `"version":2`))
			converted, err := Importer{}.Import(&file, "out")
			require.NoError(t, err)
			require.Equal(t, want, converted.UnitGuessed, "%s as %s", field, format)
		}
	}
}
