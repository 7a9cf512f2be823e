package exchange

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

// convertedPairs records an operation with a mark and then without, and returns both as each format restores them.
func convertedPairs(t *testing.T, op history.Op, mark func(*history.Op)) map[Format][]history.Op {
	marked := op
	mark(&marked)

	r := history.NewRecorder(nil)
	op.Key = r.Key("k")
	for i, out := range []history.Value{marked.Out, history.Nil} {
		op.Call = int64(2 * i)
		r.Complete(r.Invoke(op), out, history.OK, op.Call+1, "")
	}

	pairs := map[Format][]history.Op{}
	for _, format := range []Format{Assay, JSONL, EDN} {
		var file bytes.Buffer
		require.NoError(t, Export(&file, r.History(), format))
		h, err := Import(&file, "history")
		require.NoError(t, err, format)
		pairs[format] = h.Ops
	}
	return pairs
}

func TestPartialContextSurvivesConversion(t *testing.T) {
	for format, ops := range convertedPairs(t, history.Op{F: history.Delete}, (*history.Op).SetPartialContext) {
		require.True(t, ops[0].PartialContext(), format)
		require.False(t, ops[1].PartialContext(), format)
	}
}

func TestFoundAbsentSurvivesConversion(t *testing.T) {
	for _, removal := range []history.Op{{F: history.Delete, Arg: history.Nil}, {F: history.Remove, Arg: 7}} {
		for format, ops := range convertedPairs(t, removal, (*history.Op).SetFoundAbsent) {
			require.True(t, ops[0].FoundAbsent(), format)
			require.True(t, ops[1].Acknowledged(), format)
		}
	}
}

func TestFoundAbsentIsUnderstoodOrRefused(t *testing.T) {
	read := func(f, invoke, completion string) (*history.History, error) {
		const event = `{"process": 0, "f": %q, "key": "k", "value": 1, %s}` + "\n"
		return Import(strings.NewReader(fmt.Sprintf(event+event, f, invoke, f, completion)), "history.jsonl")
	}

	for _, fields := range [][2]string{
		{`"type": "invoke"`, `"type": "ok", "found-absent?": 1`},
		{`"type": "invoke"`, `"type": "ok", "found-absent?": "yes"`},
		{`"type": "invoke", "found-absent?": true`, `"type": "ok"`},
	} {
		h, err := read("remove", fields[0], fields[1])
		require.NoError(t, err, fields)
		require.True(t, h.Ops[0].FoundAbsent(), fields)
	}

	_, err := read("remove", `"type": "invoke"`, `"type": "ok", "found-absent?": []`)
	require.ErrorContains(t, err, "must be true or false")
	_, err = read("remove", `"type": "invoke"`, `"type": "info", "found-absent?": true`)
	require.ErrorContains(t, err, "applies only to")
	_, err = read("write", `"type": "invoke"`, `"type": "ok", "found-absent?": true`)
	require.ErrorContains(t, err, "applies only to")
}

func TestFinalMarkIsNoOutputOfAnEmptyRead(t *testing.T) {
	h, err := Import(strings.NewReader(`{"process": 0, "type": "ok", "start": 0, "end": 1, "f": "write", "value": 1}
{"process": 0, "type": "ok", "start": 2, "end": 3, "f": "read", "value": null, "final?": true}
`), "history.jsonl")
	require.NoError(t, err)
	require.True(t, h.Ops[1].Final())
	require.Equal(t, history.Nil, h.Ops[1].Out)
}
