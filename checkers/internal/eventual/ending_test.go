package eventual_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/eventual"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

func TestEndingOfRun(t *testing.T) {
	// The counter must end with 4, or with 14 if the first addition took effect.
	add := func(n history.Value) history.Op { return history.Op{F: history.Add, Arg: n, Out: history.Nil} }
	h := checktest.Tried(1, func(int) history.Op { return add(10) }, add(7), add(-3))

	for name, c := range map[string]struct {
		reads, replicas string
		unhealed        bool
		want            verdict.Verdict
	}{
		"every node is right":                   {"4 4", "4 4", false, verdict.Held},
		"the unknown addition took effect":      {"14 14", "14 14", false, verdict.Held},
		"the decrement is lost":                 {"7 7", "7 7", false, verdict.Broken},
		"the value is in range, but no sum":     {"9 9", "9 9", false, verdict.Broken},
		"one node never caught up":              {"4 7", "4 7", false, verdict.Broken},
		"the same without replicas":             {"4 7", "", false, verdict.Broken},
		"the same behind a fault":               {"4 7", "4 7", true, verdict.Unknown},
		"a read lags behind its replica":        {"4 7", "4 4", false, verdict.Unknown},
		"reads hide a lagging replica":          {"4 4", "4 7", false, verdict.Held},
		"Inspect knows no counters":             {"4 4", "nil nil", false, verdict.Held},
		"so that nothing waited for the others": {"4 7", "nil nil", false, verdict.Unknown},
		"a node did not answer":                 {"4 -", "4 -", false, verdict.Unknown},
		"only that node may have the addition":  {"7 -", "7 -", true, verdict.Unknown},
	} {
		h.Faults = []history.Fault{{Recovery: history.Proof{OK: !c.unhealed}}}
		in := verdict.Input{History: h, FinalReads: checktest.ReplicasOf(strings.Fields(c.reads)...)}
		in.Replicas = checktest.ReplicasOf(strings.Fields(c.replicas)...)

		r := eventual.CheckCounters(verdict.Options{})(in, verdict.Budget{})
		assert.Equal(t, c.want, r.Verdict, "%s: %s", name, r.Reason)
	}
}
