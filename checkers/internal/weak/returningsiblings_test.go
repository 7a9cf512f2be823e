package weak

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

func TestNothingExcusesAReturningSibling(t *testing.T) {
	const second, millisecond = int64(1e9), int64(1e6)
	for name, c := range map[string]struct {
		latency, faultAt int64
		want             verdict.Verdict
	}{
		"fault during the delete":        {millisecond, 3 * second, verdict.Broken},
		"fault during the write":         {millisecond, second, verdict.Broken},
		"slow write":                     {60 * millisecond, 3 * second, verdict.Broken},
		"write that outlasts the delete": {9 * second, second, verdict.Broken},
	} {
		h := &history.History{Keys: []string{"k"}, Lists: []history.List{{1, 2}, {}, {2}}, Ops: []history.Op{
			{F: history.Write, Arg: 1}, {F: history.Write, Arg: 2, Process: 1}, {F: history.ReadAll},
			{F: history.Delete}, {F: history.ReadAll, Out: 1}, {F: history.ReadAll, Out: 2},
		}}
		for i := range h.Ops {
			o := &h.Ops[i]
			o.Outcome, o.Call, o.Return = history.OK, int64(i)*second, int64(i)*second+millisecond
		}
		h.Ops[1].Return = second + c.latency
		h.Faults = []history.Fault{{Start: c.faultAt, End: c.faultAt + millisecond}}
		r := NoResurrectionsWith(verdict.Options{})(verdict.Input{History: h}, verdict.Budget{})
		require.Equal(t, c.want, r.Verdict, "%s: %s", name, r.Reason)
	}
}
