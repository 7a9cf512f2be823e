package watched

import (
	"context"
	"errors"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/subject"
)

func withInvariant(x harness.Invariant) subject.Setting {
	x.Name = "same-starts"
	return subject.Setting{Invariants: []harness.Invariant{x}}
}

func TestConflictNamesFactsAndFault(t *testing.T) {
	out := execute(t, specOf(t, withInvariant(harness.Invariant{Read: readStarts}), killNode1))
	r := out.Result(checkers.Invariants)
	require.Equal(t, checkers.Broken, out.Verdict)
	require.EqualValues(t, "broken-invariant", r.Code)
	require.Equal(t, "same-starts", r.Detail)
	require.Regexp(t, "^same-starts: `starts` was `1` on node . at .*, but `2` on node 1 at 1\\.", r.Reason)
	require.Greater(t, out.Run.Account.Invariants[0].Conflict.Later.At, out.Run.History.Faults[0].Start)
	require.Contains(t, unwrapped(out.Story()), "Faults before invariants broke preceded by kill")
}

// grows is the check that a node's own number never decreases or, if negated, never increases.
func grows(sign int) func(earlier, later harness.Fact) error {
	return func(earlier, later harness.Fact) error {
		a, _ := strconv.Atoi(earlier.Value)
		b, _ := strconv.Atoi(later.Value)
		switch {
		case earlier.Node != later.Node:
			return harness.ErrUnrelated
		case sign*b < sign*a:
			return errors.New("wrong direction")
		}
		return nil
	}
}

func TestVerdictsOfInvariants(t *testing.T) {
	byNode := func(read func(node int) (harness.Facts, error)) harness.Invariant {
		return harness.Invariant{Read: func(_ context.Context, _ harness.World, node int) (harness.Facts, error) { return read(node) }}
	}
	// Each node reports the key in a different second, so no snapshot would show both values.
	inTurn := harness.Invariant{Read: func(_ context.Context, w harness.World, node int) (harness.Facts, error) {
		if w.Now()/1e9 != int64(node) {
			return nil, nil
		}
		return harness.Facts{"k": password + strconv.Itoa(node/2)}, nil
	}}
	for name, c := range map[string]struct {
		x      harness.Invariant
		want   checkers.Verdict
		reason string
	}{
		"agree":         {byNode(func(int) (harness.Facts, error) { return harness.Facts{"k": "v"}, nil }), checkers.Held, "comparisons"},
		"across time":   {inTurn, checkers.Broken, "but `[redacted]1` on node 2"},
		"custom holds":  {harness.Invariant{Read: readStarts, Check: grows(1)}, checkers.Held, "comparisons"},
		"custom breaks": {harness.Invariant{Read: readStarts, Check: grows(-1)}, checkers.Broken, "wrong direction"},
		"no facts":      {byNode(func(int) (harness.Facts, error) { return nil, nil }), checkers.Unknown, "no two facts"},
		"no shared key": {byNode(func(n int) (harness.Facts, error) { return harness.Facts{strconv.Itoa(n): "v"}, nil }), checkers.Unknown, "no two facts"},
		"panic":         {byNode(func(int) (harness.Facts, error) { panic("oops") }), checkers.Unknown, "Invariant.Read panicked: oops"},
		"unreadable node": {byNode(func(n int) (harness.Facts, error) {
			return harness.Facts{"k": "v"}, map[int]error{2: errors.New("refused")}[n]
		}), checkers.Unknown, "node 2 could never be read: refused"},
	} {
		t.Run(name, func(t *testing.T) {
			out := execute(t, specOf(t, withInvariant(c.x), killNode1))
			require.Equal(t, c.want, out.Verdict, out.Story())
			require.Contains(t, out.Result(checkers.Invariants).Reason, c.reason)
		})
	}
}

func TestInvalidSettings(t *testing.T) {
	valid := harness.Invariant{Name: "x", Read: readStarts}
	for want, set := range map[string]subject.Setting{
		"missing closing )":    {LogNever: []string{"(a"}},
		"matches every line":   {LogExpect: []string{""}},
		"line break":           {LogNever: []string{"a\nb"}},
		"has no Read function": {Invariants: []harness.Invariant{{Name: "x"}}},
		"two invariants":       {Invariants: []harness.Invariant{valid, valid}},
		"the system has none":  withInvariant(harness.Invariant{Read: readStarts, Roles: []string{"db"}}),
		"no exceptions":        {Promises: []subject.Promise{{Claim: checkers.Invariants, Except: "kill"}}},
	} {
		set.Name, set.System = "only", store{}
		require.ErrorContains(t, (&subject.Subject{Name: "s", Settings: []subject.Setting{set}}).Validate(), want)
	}
}
