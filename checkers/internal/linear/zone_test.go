package linear

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Each history needs one condition of the zone decision: with that condition
// altered as the name says, the decision would give the other verdict.
func TestZoneConditions(t *testing.T) {
	for _, c := range []struct {
		name    string
		history string
		want    verdict.Verdict
		rule    Rule
	}{
		{"plain", "w1@1-2 r1@3-4 w2@5-6 r2@7-8", verdict.Held, ""},
		{"nothing written", "rnil@1-2 rnil@3-4", verdict.Held, ""},

		{"read before write not looked at", "r1@1-2 w1@3-4", verdict.Broken, ReadBeforeWrite},
		{"read before write compared with <=", "r1@1-3 w1@3-4", verdict.Held, ""},
		{"value from nowhere let through", "w1@1-2 r7@3-4", verdict.Broken, ReadFromNowhere},
		{"initial value not known from others", "w1@1-9 rnil@2-3", verdict.Held, ""},

		{"forward zones not compared", "w1@1-10 w2@1-10 r1@2-3 r2@4-5 r1@6-7 r2@8-9", verdict.Broken, ForwardOverlap},
		{"forward zones compared with <=", "w1@1-5 r1@2-3 w2@1-5 r1@5-6 r2@3-5 r2@7-8", verdict.Held, ""},
		{"forward zone hidden by a shorter one", "w1@1-2 r1@20-21 w2@3-4 r2@6-7 w3@8-9 r3@11-12", verdict.Broken, ForwardOverlap},

		{"backward zone not looked at", "w1@1-2 w2@3-4 r1@5-6", verdict.Broken, BackwardInside},
		{"backward zone compared with <= at its start", "w1@1-3 w2@3-5 r1@6-7", verdict.Held, ""},
		{"backward zone compared with <= at its end", "w1@1-2 w2@3-5 r1@5-6", verdict.Held, ""},

		{"no cluster for the initial value", "w1@1-2 rnil@3-4", verdict.Broken, BackwardInside},
		{"initial value and a forward zone", "w1@1-2 r1@4-5 rnil@3-6", verdict.Broken, ForwardOverlap},
		{"initial value written at the first call", "w1@1-2 rnil@3-4 r1@5-6", verdict.Broken, ForwardOverlap},
		{"initial write concurrent with the first call", "w1@1-2 rnil@2-3", verdict.Held, ""},

		{"info write ends at its return", "w1@1-2? w2@3-4 r2@5-6 r1@7-8", verdict.Held, ""},
		{"info write never ends, but its reads do", "w1@1? r1@2-3 w2@4-5 r1@6-7", verdict.Broken, BackwardInside},
		{"info write dropped though it was read", "w1@1? r1@2-3", verdict.Held, ""},
		{"info write that nobody read kept at its call", "w1@1-2 w2@3? r1@4-5 r1@6-7", verdict.Held, ""},
		{"info write read before its call", "r1@1-2 w1@3?", verdict.Broken, ReadBeforeWrite},

		{"failed write kept", "w1@1-2 w2@3-4! r1@5-6", verdict.Held, ""},
		{"failed write read", "w1@1-2 w2@3-4! r2@5-6", verdict.Broken, ReadFromNowhere},
		{"info read kept as a read of nil", "w1@1-2 rnil@3?", verdict.Held, ""},
		{"failed read kept", "w1@1-2 rnil@3-4!", verdict.Held, ""},

		{"new, then old, during one write", "w1@1-2 w2@3-10 r2@4-5 r1@6-7", verdict.Broken, BackwardInside},
		{"failed cas that tells what it saw is a read", "w1@1-2 w2@3-4 c5>6=1@5-6!", verdict.Broken, BackwardInside},
		{"failed cas that tells nothing is none", "w1@1-2 c5>6@5-6!", verdict.Held, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := checktest.Parse(t, c.history)
			require.Equal(t, c.want, checktest.VerdictOf(checktest.Oracle(h.Ops, verdict.Options{})), "the expectation itself")
			r := DecideZones(h, checktest.Whole(h), verdict.Options{})
			require.Equal(t, c.want, r.Verdict, r.Why)
			require.Equal(t, c.rule, r.rule, r.Why)
			require.Equal(t, c.want == verdict.Broken, r.Violations > 0)
			require.Equal(t, c.want == verdict.Broken, len(r.Proof) > 0)
			require.Equal(t, c.want, byPorcupine(t, h, verdict.Options{}))
		})
	}
}

func TestZonesDoNotApply(t *testing.T) {
	for _, c := range []struct {
		history string
		opts    verdict.Options
		why     string
	}{
		{"w1@1-2 w1@3-4", verdict.Options{}, "1 was written twice"},
		{"w1@1-2 w1@3?", verdict.Options{}, "1 was written twice"},
		{"w0@1-2", verdict.Options{Initial: checktest.ValuePtr(0)}, "the initial value 0 was written"},
		{"wnil@1-2", verdict.Options{}, "the initial value nil was written"},
		{"d@1-2", verdict.Options{}, "delete is not a read or a write"},
		{"c1>2@1-2", verdict.Options{}, "a compare-and-set may have taken effect"},
		{"c1>2@1-2!", verdict.Options{FailedCAS: verdict.ObserveFailedCAS}, "a failed compare-and-set shows only what the value was not"},
	} {
		t.Run(c.history, func(t *testing.T) {
			h := checktest.Parse(t, c.history)
			r := DecideZones(h, checktest.Whole(h), c.opts)
			require.Equal(t, verdict.Unknown, r.Verdict)
			require.Equal(t, c.why, r.Why)
		})
	}
}

func TestZonesKnowTheInitialValue(t *testing.T) {
	h := checktest.Parse(t, "r5@1-2 w1@3-4 r1@5-6")
	require.Equal(t, verdict.Broken, DecideZones(h, checktest.Whole(h), verdict.Options{}).Verdict)
	require.Equal(t, verdict.Held, DecideZones(h, checktest.Whole(h), verdict.Options{Initial: checktest.ValuePtr(5)}).Verdict)
	h = checktest.Parse(t, "w1@1-2 rnil@3-4")
	require.Equal(t, verdict.Broken, DecideZones(h, checktest.Whole(h), verdict.Options{}).Verdict)
	require.Equal(t, verdict.Held, DecideZones(h, checktest.Whole(h), verdict.Options{NilRead: verdict.NilAny}).Verdict)
}

func TestReasonsAreSentences(t *testing.T) {
	for _, c := range []struct{ history, want string }{
		{"w1@1-2 w2@3-4 r1@5-6", `key "k0": client 2's read of 1 (5 ns to 6 ns) saw a replaced value: client 1's write of 2 (3 ns to 4 ns) had already completed`},
		{"w1@1-2 rnil@3-4", `key "k0": client 1's read of nil (3 ns to 4 ns) saw a replaced value: client 0's write of 1 (1 ns to 2 ns) had already completed`},
		{"w1@1-2 w2@3-10 r2@4-5 r1@6-7", `key "k0": client 3's read of 1 (6 ns to 7 ns) saw a replaced value: client 2's read of 2 (4 ns to 5 ns) had already completed`},
		{"w2@1-2! r2@3-4", `key "k0": client 1's read of 2 (3 ns to 4 ns) saw a value that was never written: client 0's failed write of 2 (1 ns to 2 ns) was reported as failed`},
		{"w1@1-2 r1@3-4", `2 operations on 1 key`},
		{"w1@1-2 w2@3-4 w1@5-6 w2@7-8 r1@9-10", `key "k0": no order of the operations explains client 4's read of 1 (9 ns to 10 ns); the history up to that point is valid without it`},
	} {
		r := CheckModel(checktest.Parse(t, c.history), "", verdict.Options{}, verdict.Budget{})
		require.Equal(t, c.want, r.Reason)
	}
}

func TestLowestBrokenKeyIsReported(t *testing.T) {
	text := ""
	for k := range 40 {
		text += fmt.Sprintf("w1@%d-%d/%d ", 10*k+1, 10*k+2, k)
	}
	h := checktest.Parse(t, text+"r9@900-901/31 r9@900-901/17 r9@900-901/23")
	for range 20 {
		r := CheckModel(h, "", verdict.Options{}, verdict.Budget{})
		require.Equal(t, verdict.Broken, r.Verdict)
		require.Equal(t, int32(17), r.Key)
		require.Equal(t, []int{41}, r.Ops)
		require.Equal(t, 3, r.Violations)
		require.Equal(t, 43, r.Checked)
		require.Contains(t, r.Reason, "and 2 more keys are broken")
	}
}

func TestKeysFarApart(t *testing.T) {
	h := checktest.Parse(t, "w1@1-2 r1@3-4 w2@5-6")
	h.Ops[0].Key, h.Ops[1].Key, h.Ops[2].Key = 1<<30, 1<<30, -7
	r := CheckModel(h, "", verdict.Options{}, verdict.Budget{})
	require.Equal(t, verdict.Held, r.Verdict, r.Reason)
	keys := view.ByKey(h.Ops)
	require.Len(t, keys, 2)
	require.Equal(t, int32(-7), keys[0].Key)
	require.Equal(t, []int32{0, 1}, keys[1].Idx)
}

func TestMalformedHistoryIsNotJudged(t *testing.T) {
	require.Equal(t, verdict.Unknown, CheckModel(nil, "", verdict.Options{}, verdict.Budget{}).Verdict)
	require.Equal(t, verdict.Unknown, CheckModel(&history.History{}, "", verdict.Options{}, verdict.Budget{}).Verdict)
	r := CheckModel(checktest.Parse(t, "w1@5-3"), "", verdict.Options{}, verdict.Budget{})
	require.Equal(t, verdict.Unknown, r.Verdict)
	require.Contains(t, r.Reason, "ends at 3 ns, before it begins at 5 ns")
}
