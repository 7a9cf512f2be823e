package checkers

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// Replicas that hold what the missing part of a history wrote lost nothing.
func TestCutHistoryProvesNoLoss(t *testing.T) {
	h := &history.History{Keys: []string{"x"}, Errors: []string{""}, Ops: []history.Op{
		{F: history.Write, Arg: 1, Out: history.Nil, Call: 1, Return: 2, Outcome: history.OK},
		{F: history.Read, Out: 1, Call: 3, Return: 4, Outcome: history.OK},
	}}
	in := Input{History: h, Replicas: [][]harness.Replica{{{Present: true, Value: 9}}, {{Present: true, Value: 9}}}}
	claims := []Claim{NoLostWrites, Recovers, NoPhantoms}
	whole := Check(in, claims, Budget{}, JudgeOptions{})
	require.Equal(t, Broken, whole[0].Verdict)
	require.Equal(t, Broken, whole[2].Verdict)
	h.Cut = errors.New("cut at byte 7")
	for _, r := range Check(in, claims, Budget{}, JudgeOptions{})[:2] {
		require.Equal(t, Unknown, r.Verdict, r.Claim)
		require.ErrorContains(t, errors.New(r.Reason), "cut at byte 7")
	}
	require.Equal(t, Held, Check(in, claims, Budget{}, JudgeOptions{})[2].Verdict, "of what was seen; the command says that it is a part")
}

// What was in flight when the file ends, and a phase that is there in part, refuse nobody.
func TestCutHistoryAccusesNobodyOfRefusing(t *testing.T) {
	op := func(at int64, outcome history.Outcome) history.Op {
		return history.Op{F: history.Read, Process: int32(at), Out: history.Nil, Call: at, Return: at + 1, Outcome: outcome}
	}
	h := &history.History{Keys: []string{"x"}, Phases: []history.Phase{{Name: history.PhaseBefore, End: 20}, {Name: history.PhaseFaults, Start: 20, End: history.Never}}}
	for at := range int64(15) {
		h.Ops = append(h.Ops, op(at, history.OK), op(20+at, history.Fail))
	}
	for i := range 5 {
		h.Ops = append(h.Ops, history.Op{F: history.Read, Process: int32(100 + i), Out: history.Nil, Call: 19, Return: history.Never, Outcome: history.Info})
	}
	for _, cut := range []error{nil, errors.New("cut at byte 7")} {
		h.Cut = cut
		want := map[bool]Verdict{true: Unknown, false: Broken}[cut != nil]
		r := Check(Input{History: h}, []Claim{Available}, Budget{}, JudgeOptions{})[0]
		require.Equal(t, want, r.Verdict, r.Reason)
	}
}

func TestSuits(t *testing.T) {
	bank := &history.History{Keys: []string{""}, Ops: []history.Op{{F: history.Transfer, Arg: history.Accounts(0, 1), Arg2: 3}}}
	require.NoError(t, Suits(bank, Options{Model: ModelBank}))
	require.ErrorContains(t, Suits(bank, Options{Model: ModelRegister}), "operation 0 is a transfer, which is not in the model register; try --model bank")
	texts := &history.History{Keys: []string{""}, Texts: []string{"a"}, Ops: []history.Op{{F: history.Add}}}
	require.ErrorContains(t, Suits(texts, Options{Model: ModelCounter}), `a counter holds numbers`)
	require.NoError(t, Suits(texts, Options{Model: ModelSet}))
}
