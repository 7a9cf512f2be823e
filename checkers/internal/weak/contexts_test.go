package weak

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestOwnClientMayDeleteWithAPartOfItsContext(t *testing.T) {
	for _, c := range []struct {
		ignored int
		whole   bool
		want    verdict.Verdict
	}{{1, false, verdict.Held}, {1, true, verdict.Broken}, {50, false, verdict.Broken}} {
		read := history.Op{F: history.ReadAll}
		h := &history.History{Keys: []string{"k"}, Lists: []history.List{{1}}}
		h.Ops = []history.Op{{F: history.Write, Arg: 1}, read}
		for range c.ignored {
			h.Ops = append(h.Ops, history.Op{F: history.Delete}, read)
		}
		for i := range h.Ops {
			h.Ops[i].Outcome = history.OK
			h.Ops[i].Call = int64(2 * i)
			h.Ops[i].Return = int64(2*i + 1)
		}

		in := verdict.Input{History: h, Account: &harness.Account{WholeContexts: c.whole}}
		require.Equal(t, c.want, FreshReadsWith(verdict.Options{})(in, verdict.Budget{}).Verdict, "%+v", c)
	}
}
