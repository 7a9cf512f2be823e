package checkers

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/harness/history"
)

func TestReasonReportsAValueThatATimeoutAllowsToReturn(t *testing.T) {
	const deleted = "w1@1-2:0 r1@3-4:1 d@5-6:1 rnil@7-8:2 r1@9-10:2"
	const replaced = "w1@1-2:0 r1@3-4:1 w2@5-6:1 r2@7-8:2 r1@9-10:2"
	for name, c := range map[string]struct {
		claim    Claim
		history  string
		timedOut int
		reported bool
	}{
		"the write":             {NoResurrections, deleted, 0, true},
		"the delete":            {NoResurrections, deleted, 2, true},
		"the replaced write":    {NoComebacks, replaced, 0, true},
		"the replacement":       {NoComebacks, replaced, 2, true},
		"a write that was late": {NoResurrections, "w1@1-2:0 d@5-6:1 rnil@7-8:2 r1@9-10:2", 0, false},
	} {
		h := checktest.Parse(t, c.history)
		h.Ops[c.timedOut].Outcome = history.Info

		r := JudgeOptions{}.checker(c.claim)(Input{History: h}, Budget{})
		require.NotEqual(t, Broken, r.Verdict, name)
		require.Equal(t, c.reported, strings.Contains(r.Reason, "1 read did return a value"), "%s: %s", name, r.Reason)
	}
}
