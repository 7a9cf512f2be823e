package checkers

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/harness"
)

func TestReplacesSeen(t *testing.T) {
	const (
		atOneNode = "w1@1-2#0:0 r1@3-4#1:1 w2@5-6#1:1"
		moved     = "w1@1-2#0:0 r1@3-4#0:1 w2@5-6#1:1"
	)
	for name, c := range map[string]struct {
		history string
		ending  []string
		tokens  bool
		want    Verdict
	}{
		"the write wins":                    {atOneNode, []string{"2", "2"}, false, Held},
		"the value that was read wins":      {atOneNode, []string{"1", "1"}, false, Broken},
		"one replica lags":                  {atOneNode, []string{"1", "2"}, false, Unknown},
		"one replica was not read":          {atOneNode, []string{"1", "-"}, false, Unknown},
		"the session reads the value again": {atOneNode + " r1@7-8#1:1", nil, false, Broken},
		"a stale read by another session":   {atOneNode + " r1@7-8#0:0", []string{"2", "2"}, false, Held},
		"a stale read at another node":      {atOneNode + " r1@7-8#0:1", []string{"2", "2"}, false, Held},
		"the same with a token":             {atOneNode + " r1@7-8#0:1", []string{"2", "2"}, true, Broken},
		"a write after a move":              {moved, []string{"1", "1"}, false, Unknown},
		"a write after a move with a token": {moved, []string{"1", "1"}, true, Broken},
		"an earlier write that nobody saw":  {"w1@1-2#0:0 w2@3-4#1:1 w3@5-6#1:1", []string{"1", "1"}, false, Held},
		"a delete loses":                    {"w1@1-2#0:0 d@3-4#0:0", []string{"1", "1"}, false, Broken},
		"a write loses to its own delete":   {"d@1-2#0:0 w1@3-4#0:0", []string{"nil", "nil"}, false, Broken},
		"another delete may have won":       {"d@1-2#0:0 d@1-2#1:1 w1@3-4#0:0", []string{"nil", "nil"}, false, Held},
		"the write timed out":               {"w1@1-2#0:0 w2@3-4?#0:0", []string{"1", "1"}, false, Unknown},
	} {
		in := Input{History: checktest.Parse(t, c.history), Account: &harness.Account{SessionTokens: c.tokens}}
		in.Replicas = checktest.ReplicasOf(c.ending...)

		r := Check(in, []Claim{ReplacesSeen}, Budget{}, JudgeOptions{})[0]
		assert.Equal(t, c.want, r.Verdict, "%s: %s", name, r.Reason)
	}
}
