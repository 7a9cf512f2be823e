package antithesis

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func line(kind string, hit, mustHit, condition bool, message string) []byte {
	return fmt.Appendf(nil, `{"antithesis_assert":{"location":{"class":"main","function":"put","file":"a.go","begin_line":7,"begin_column":0},`+
		`"details":{"n":9007199254740993,"a":"x\u003ey"},"assert_type":%q,"message":%q,"id":%[2]q,"hit":%t,"must_hit":%t,"condition":%t}}`+"\n", kind, message, hit, mustHit, condition)
}

func TestKindsAndResults(t *testing.T) {
	for _, c := range []struct {
		kind                    string
		hit, mustHit, condition bool
		want                    harness.AssertionKind
		passed, violated        bool
	}{
		{"always", true, true, true, harness.AssertAlways, true, false},
		{"always", true, true, false, harness.AssertAlways, false, true},
		{"always", false, true, false, harness.AssertAlways, false, false},
		{"always", true, false, false, harness.AssertAlwaysOrUnreachable, false, true},
		{"sometimes", true, true, true, harness.AssertSometimes, true, false},
		{"sometimes", true, true, false, harness.AssertSometimes, false, false},
		{"reachability", true, true, true, harness.AssertReachable, true, false},
		{"reachability", false, true, true, harness.AssertReachable, false, false},
		{"reachability", true, false, false, harness.AssertUnreachable, false, true},
		{"reachability", true, false, true, harness.AssertUnreachable, false, true},
		{"reachability", false, false, false, harness.AssertUnreachable, false, false},
	} {
		var all Collector
		all.Line(0, 5, line(c.kind, c.hit, c.mustHit, c.condition, "m"))
		a := all.Scan().All[0]
		require.Equal(t, []any{c.want, c.hit, c.passed, c.violated}, []any{a.Kind, a.Reached(), a.Passed != nil, a.Violated()}, "%+v", c)
	}
}

func TestEarliestFailureIsKept(t *testing.T) {
	var c Collector
	failure := line("always", true, true, false, "m")
	c.Write(2, 30, failure[:40])
	c.Write(1, 20, failure)
	c.Write(2, 30, failure[40:])
	c.Line(0, 25, failure)
	c.Line(0, 40, line("always", true, true, true, "m"))
	c.Line(0, 21, line("always", true, true, false, "later"))
	c.Scan().FirstViolated().Failed.At = 0 // it is a copy
	require.Equal(t, &harness.Assertion{Message: "m", Kind: harness.AssertAlways, File: "a.go", Line: 7, FailedOn: []int{0, 1, 2},
		Passed: &harness.Evaluation{At: 40}, Failed: &harness.Evaluation{Node: 1, At: 20, Details: `{"a":"x>y","n":9007199254740993}`}}, c.Scan().FirstViolated())
}

func TestOtherLinesAreIgnored(t *testing.T) {
	var c Collector
	c.Write(0, 0, []byte(`{"antithesis_sdk":{"sdk_version":"0.9.0"}}
{"event":{"name":"antithesis_assert"}}
{"antithesis_assert":{"id":"`+cgoNotice+`","assert_type":"always","hit":true,"must_hit":true,"condition":false,"location":{"file":""}}}
not JSON
`))
	require.Nil(t, c.Scan())
}

func TestInvalidAssertionsAreReported(t *testing.T) {
	for _, text := range []string{
		string(line("always", true, true, false, "m")[:60]),
		string(line("eventually", true, true, false, "m")),
		`{"antithesis_assert":{"id":"m","assert_type":"always","hit":true,"must_hit":true}}`,
	} {
		var c Collector
		c.Line(3, 0, []byte(text))
		require.Contains(t, c.Scan().Unread, "node 3 wrote an invalid assertion")
		require.Empty(t, c.Scan().All)
	}
}

func TestViolationIsKeptBeyondTheLimit(t *testing.T) {
	var c Collector
	for i := range maxAssertions + 5 {
		c.Add(harness.Assertion{Message: fmt.Sprint(i), Kind: harness.AssertSometimes})
	}
	c.Line(0, 0, line("always", true, true, false, "m"))
	require.Len(t, c.Scan().All, maxAssertions+1)
	require.NotNil(t, c.Scan().FirstViolated())
}

// FuzzCollector checks that the result does not depend on how the output is split.
func FuzzCollector(f *testing.F) {
	f.Add(append(line("always", true, true, false, "m"), line("sometimes", true, true, true, "n")...), uint(9))
	f.Fuzz(func(t *testing.T, output []byte, cut uint) {
		var whole, split Collector
		whole.Write(0, 1, output)
		cut %= uint(len(output) + 1)
		split.Write(0, 1, output[:cut])
		split.Write(0, 1, output[cut:])
		require.Equal(t, whole.Scan(), split.Scan())
	})
}
