package checkers

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// requireSpecificCode fails unless a result has a code that fits its verdict and is not a fallback.
func requireSpecificCode(t *testing.T, r Result) {
	t.Helper()
	ok := r.Code == ""
	switch r.Verdict {
	case Broken:
		ok = code.Anomalies[r.Code] != "" && r.Code != code.Violation
	case Unknown:
		ok = code.Unknowns[r.Code] != "" && r.Code != code.Undecided
	}
	if !ok {
		t.Fatalf("%s is %s with the code %q: %s", r.Claim, r.Verdict, r.Code, r.Reason)
	}
}

// Each built-in checker sets its codes itself, so they are also there when it is called directly.
func TestEveryCheckerSetsCodes(t *testing.T) {
	seen := map[Code]bool{}
	for n := range 1500 {
		r := rand.New(rand.NewPCG(uint64(n), 33))
		data := make([]byte, 160)
		for i := range data {
			data[i] = byte(r.Uint32())
		}
		hostile, opts := nonsense(data)
		registers := checktest.Weak{Rand: r, Ops: 30, Keys: 1 + n%2, Deletes: n%3 == 0, CAS: n%3 == 1}.History()
		for _, c := range append(Claims(), Tested) {
			for _, res := range []Result{
				JudgeOptions{}.checker(c)(Input{History: registers}, Budget{}),
				JudgeOptions{Linearizable: opts, Fresh: opts, Values: opts}.checker(c)(hostile, Budget{Memory: 4 << 20}),
			} {
				requireSpecificCode(t, res)
				seen[res.Code] = true
			}
		}
	}
	require.Subset(t, slices.Collect(maps.Keys(seen)), []Code{code.StaleRead, code.UnwrittenValue, code.LostUpdate, code.RevertedWrite, code.Resurrection,
		code.MissedOwnWrite, code.NonMonotonicRead, code.NonMonotonicWrite, code.CausalityViolation, code.DivergedReplicas, code.Unsuitable, code.NoEvidence, Untested})
}

func TestCodesOfLinearizability(t *testing.T) {
	for text, want := range map[string]Code{
		"w1@1-2 r1@3-4":                       "",
		"w1@1-2 w2@3-4 r1@5-6":                code.StaleRead,
		"w1@1-2 rnil@3-4":                     code.StaleRead,
		"w1@1-2 c1>2@3-4 r1@5-6":              code.StaleRead,
		"w1@1-2 r7@3-4":                       code.UnwrittenValue,
		"w1@1-2 w2@3-4! r2@5-6":               code.FailedWriteRead,
		"r1@1-2 w1@3-4":                       code.FutureRead,
		"w1@1-2 c1>2@3-4 c1>3@3-6":            code.LostUpdate,
		"w1@1-2 w2@3-4 c1>3@5-6":              code.LostUpdate,
		"w1@1-2 w1@3-4 w2@5-6 w2@7-8 r1@9-10": code.NotLinearizable,
	} {
		h := checktest.Parse(t, text)
		r := CheckModel(h, ModelCASRegister, Options{}, Budget{})
		require.Equal(t, want, r.Code, "%s: %s", text, r.Reason)
		if want == code.NotLinearizable {
			continue // a stream can name the anomaly of repeated values where the search cannot
		}
		r, _, err := CheckStream(func(to history.Sink) (cut, err error) {
			for _, e := range checktest.Events(h.Ops) {
				if err := to.Event(&e); err != nil {
					return nil, err
				}
			}
			return nil, nil
		}, Options{Model: ModelCASRegister}, Budget{})
		require.NoError(t, err)
		if want != code.FutureRead { // the stream has not seen the write when the read ends
			require.Equal(t, want, r.Code, "stream of %s: %s", text, r.Reason)
		}
		requireSpecificCode(t, r)
	}
}

func TestCodesOfRegisteredCheckers(t *testing.T) {
	defer func(old []Definition) { registry = old }(slices.Clone(registry))
	for i, c := range []struct {
		verdict     Verdict
		given, want Code
	}{
		{Broken, "", code.Violation},
		{Broken, "split-brain", "split-brain"},
		{Broken, code.NoEvidence, code.Violation},
		{Unknown, "", code.Undecided},
		{Unknown, code.StaleRead, code.Undecided},
		{Held, code.StaleRead, ""},
	} {
		claim := Claim(fmt.Sprint("mine-", i))
		Register(Definition{Claim: claim, Meaning: "a claim of a user", Checker: func(JudgeOptions) Checker {
			return func(Input, Budget) Result { return Result{Claim: claim, Verdict: c.verdict, Code: c.given} }
		}})
		require.Equal(t, c.want, Check(Input{History: checktest.Parse(t, "w1@1-2")}, []Claim{claim}, Budget{}, JudgeOptions{})[0].Code, "%v", c)
	}
	require.Equal(t, "split brain", Code("split-brain").Name())
	require.Equal(t, "aborted read (G1a)", code.G1a.Name())
}

func TestDetailTellsCrashesApart(t *testing.T) {
	detail := func(c harness.Crash) string {
		r := ResultOf(Check(Input{Account: &harness.Account{Crashes: []harness.Crash{c}}}, []Claim{NoCrash}, Budget{}, JudgeOptions{}), NoCrash)
		require.Equal(t, code.Crash, r.Code)
		return r.Detail
	}
	simulated := func(node int, message, call string) string {
		how := "panicked: " + message
		return detail(harness.Crash{Node: node, At: int64(node) * 1e9, How: how, Log: "1.0 " + how + "\n\t" + call + "\n"})
	}
	exited := func(status int, log string) string {
		return detail(harness.Crash{How: fmt.Sprint("exited with status ", status), Log: log})
	}
	require.Equal(t, simulated(0, `index [3] of "a"`, "get (a.go:7)"), simulated(2, `index [14] of "b"`, "get (a.go:7)"))
	require.Equal(t, exited(1, "12:00:01 record 7 is damaged"), exited(1, "12:07:30 record 19 is damaged"))
	different := []string{
		simulated(0, "index [3]", "get (a.go:7)"), simulated(0, "index [3]", "get (a.go:9)"), simulated(0, "nil map", "get (a.go:7)"),
		exited(1, "record 7 is damaged"), exited(3, "record 7 is damaged"), exited(1, "no leader"),
	}
	require.Len(t, slices.Compact(slices.Sorted(slices.Values(different))), len(different))
}

func TestRevisionsKeepBrokenResults(t *testing.T) {
	for _, c := range []struct {
		revise        func([]Result)
		held, unknown Code
	}{
		{MarkInterrupted, code.Interrupted, code.Interrupted},
		{MarkSurvivable, code.Survivable, code.Budget},
		{func(all []Result) { MarkTruncated(all, errors.New("unexpected EOF")) }, code.Truncated, code.Budget},
		{func(all []Result) { MarkTruncated(all, nil) }, "", code.Budget},
	} {
		broken := Result{Verdict: Broken, Code: code.StaleRead, Reason: "stale"}
		all := []Result{{Verdict: Held}, {Code: code.Budget}, broken}
		c.revise(all)
		require.Equal(t, []Code{c.held, c.unknown}, []Code{all[0].Code, all[1].Code})
		require.Equal(t, broken, all[2])
		for _, r := range all {
			requireSpecificCode(t, r)
		}
	}
}

func TestDropIncidental(t *testing.T) {
	stay := []Result{{Claim: Linearizable}, {Claim: Progresses, Checked: 4}}
	kept, dropped := DropIncidental(append([]Result{{Claim: ServesBySide}}, stay...))
	require.Equal(t, stay, kept)
	require.Equal(t, []Claim{ServesBySide}, dropped)
	require.Equal(t, code.NotJudged, ResultOf(kept, ServesBySide).Code)
}

func TestCodesAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../docs/reference/claims.md")
	require.NoError(t, err)
	_, lists, _ := strings.Cut(string(page), "\n### Broken")
	broken, unknown, _ := strings.Cut(lists, "\n### Unknown")
	codes := func(pattern, text string) (all []Code) {
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
			all = append(all, Code(m[1]))
		}
		return all
	}
	require.ElementsMatch(t, slices.Collect(maps.Keys(code.Anomalies)), codes("`([a-z0-9-]+)`[,\n]", broken))
	require.ElementsMatch(t, slices.Collect(maps.Keys(code.Unknowns)), codes("\n- `([a-z0-9-]+)`:", unknown))
}
