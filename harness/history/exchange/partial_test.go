package exchange

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestPartialContextSurvivesConversion(t *testing.T) {
	partial := history.Op{F: history.Delete}
	partial.SetPartialContext()

	r := history.NewRecorder(nil)
	key := r.Key("k")
	for i, out := range []history.Value{partial.Out, history.Nil} {
		id := r.Invoke(history.Op{F: history.Delete, Key: key, Call: int64(2 * i)})
		r.Complete(id, out, history.OK, int64(2*i+1), "")
	}

	for _, format := range []Format{Assay, JSONL, EDN} {
		var file bytes.Buffer
		require.NoError(t, Export(&file, r.History(), format))
		h, err := Import(&file, "history")
		require.NoError(t, err, format)
		require.True(t, h.Ops[0].PartialContext(), format)
		require.False(t, h.Ops[1].PartialContext(), format)
	}
}
