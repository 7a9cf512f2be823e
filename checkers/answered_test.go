package checkers

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestAStructureThatNobodyLookedIntoDoesNotHold(t *testing.T) {
	for _, f := range []history.F{history.Enqueue, history.Push, history.Send, history.Raise} {
		for _, cut := range []error{nil, io.ErrUnexpectedEOF} {
			for _, outcome := range []history.Outcome{history.OK, history.Info} {
				h := &history.History{Ops: []history.Op{{F: f, Arg: 1, Outcome: outcome}}, Cut: cut}
				all := Judge(Input{History: h}, []Claim{Linearizable}, Budget{}, JudgeOptions{})
				got := all[len(all)-1]
				require.Equal(t, Linearizable, got.Claim)
				require.Equal(t, Unknown, got.Verdict, "%v %v, cut: %v", f, outcome, cut)
				require.Contains(t, got.Reason, "response")
			}
		}
	}
}
