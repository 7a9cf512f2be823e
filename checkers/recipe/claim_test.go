// Package recipe follows docs/how-to/extend.md from outside: what it says is enough has to be.
package recipe

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results"
)

// This is all that it takes.

const even checkers.Claim = "even"

func init() {
	checkers.Register(checkers.Definition{
		Claim:   even,
		Meaning: "only even numbers are read",
		Models:  []string{checkers.ModelRegister, checkers.ModelCASRegister},
		Checker: func(checkers.JudgeOptions) checkers.Checker { return checkEven },
	})
}

func checkEven(in checkers.Input, _ checkers.Budget) checkers.Result {
	r := checkers.Result{Claim: even, Key: -1}
	for i, o := range in.History.Ops {
		if o.F != history.Read || o.Outcome != history.OK || o.Out == history.Nil {
			continue
		}
		r.Checked++
		if o.Out%2 != 0 && r.Violations == 0 {
			r.Verdict, r.Key, r.Ops, r.Reason = checkers.Broken, o.Key, []int{i}, fmt.Sprintf("%d was read", o.Out)
			r.Violations++
		}
	}
	if r.Verdict != checkers.Broken && r.Checked > 0 {
		r.Verdict, r.Reason = checkers.Held, fmt.Sprintf("%d reads, all even", r.Checked)
	}
	return r
}

// A claim that a module registers is found, judged and minimised like the others.
func TestClaimOfAnotherModule(t *testing.T) {
	claims, err := checkers.ParseClaims("linearizable,even", nil)
	require.NoError(t, err)
	require.Equal(t, []checkers.Claim{checkers.Linearizable, even}, claims)
	require.Contains(t, checkers.Claims(), even)
	_, err = checkers.ParseClaims("odd", nil)
	require.ErrorContains(t, err, "even, ")

	op := func(f history.F, arg, out history.Value, call int64) history.Op {
		return history.Op{F: f, Arg: arg, Arg2: history.Nil, Out: out, Outcome: history.OK, Call: call, Return: call + 1}
	}
	in := checkers.Input{History: &history.History{Keys: []string{"x"}, Ops: []history.Op{
		op(history.Write, 2, history.Nil, 1), op(history.Read, history.Nil, 2, 3),
		op(history.Write, 3, history.Nil, 5), op(history.Read, history.Nil, 3, 7),
	}}}
	var opts checkers.JudgeOptions
	require.Contains(t, opts.Judgeable(in), even)
	found := checkers.Check(in, claims, checkers.Budget{}, opts)
	require.Equal(t, checkers.Held, found[0].Verdict, found[0].Reason)
	require.Equal(t, checkers.Broken, found[1].Verdict)
	opts.Minimize(in, found, checkers.MinimizeOptions{})
	require.Equal(t, []int{2, 3}, found[1].Minimal)

	// Whoever opens the run finds it too.
	dir, err := results.Create(t.TempDir(), "even")
	require.NoError(t, err)
	run := &results.Run{Path: dir.Path(), History: in.History, Test: results.Test{Plan: results.Plan{Claims: claims}},
		Verdicts: &results.Verdicts{Verdict: checkers.Overall(found), Results: found}}
	require.NoError(t, dir.WriteVerdicts(*run.Verdicts))
	require.NoError(t, results.WritePage(dir, run))
	for _, path := range []string{dir.PagePath(), filepath.Join(dir.Path(), "verdicts.json")} {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		require.Contains(t, string(text), "even")
		require.Contains(t, string(text), "3 was read")
	}
	require.Contains(t, results.Story(run), "Why even is broken")

	opts.Linearizable.Model = checkers.ModelCounter
	require.Equal(t, checkers.Unknown, checkers.Check(in, []checkers.Claim{even}, checkers.Budget{}, opts)[0].Verdict)
}

func TestRegisterRefuses(t *testing.T) {
	whole := checkers.Definition{Claim: "odd", Meaning: "only odd numbers are read", Checker: func(checkers.JudgeOptions) checkers.Checker { return checkEven }}
	for why, change := range map[string]func(*checkers.Definition){
		`"" is not a valid name`: func(d *checkers.Definition) { d.Claim = "" },
		"a meaning":              func(d *checkers.Definition) { d.Meaning = "" },
		"a checker":              func(d *checkers.Definition) { d.Checker = nil },
		`"odd,even" is`:          func(d *checkers.Definition) { d.Claim = "odd,even" },
		"as even is":             func(d *checkers.Definition) { d.Claim = even },
		`"tested" is reserved`:   func(d *checkers.Definition) { d.Aliases = []string{"tested"} },
		`name "all" is reserved`: func(d *checkers.Definition) { d.Claim = "all" },
	} {
		t.Run(why, func(t *testing.T) {
			d := whole
			change(&d)
			defer func() { require.Contains(t, fmt.Sprint(recover()), why) }()
			checkers.Register(d)
		})
	}
}

// docs/how-to/extend.md shows what this file does.
func TestRecipeIsThisFile(t *testing.T) {
	page, err := os.ReadFile("../../docs/how-to/extend.md")
	require.NoError(t, err)
	_, shown, found := strings.Cut(string(page), "## Add a claim\n")
	require.True(t, found)
	_, shown, found = strings.Cut(shown, "```go\n")
	require.True(t, found)
	shown, _, found = strings.Cut(shown, "```\n")
	require.True(t, found)
	file, err := os.ReadFile("claim_test.go")
	require.NoError(t, err)
	require.Contains(t, string(file), shown)
}
