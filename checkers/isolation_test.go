package checkers_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
)

// missedAppend has an append of client 0, and after it a read of the empty list.
func missedAppend(reader int32) *history.History {
	return &history.History{Keys: []string{"x"},
		Txns: []history.Txn{{{F: history.Append, Value: 1}}, {{F: history.ReadAll, Value: history.Nil}}},
		Ops: []history.Op{
			{F: history.Transact, Outcome: history.OK, Return: 1},
			{F: history.Transact, Outcome: history.OK, Process: reader, Call: 2, Return: 3, Arg: 1, Out: 1},
		}}
}

func TestWitnessKeepsTheOrderOfItsClaim(t *testing.T) {
	for c, byReader := range map[checkers.Claim][2]bool{
		checkers.Serializable:           {true, true},
		checkers.Serializable.Session(): {false, true},
		checkers.StrictSerializable:     {false, false},
	} {
		for reader, want := range byReader {
			_, err := checkers.Witness(missedAppend(int32(reader)), c, checkers.Options{}, checkers.Budget{})
			require.Equal(t, want, err == nil, "%s, read by %d: %v", c, reader, err)
		}
	}
}

func TestFormsOfLevelsImplyTheWeaker(t *testing.T) {
	for name, want := range map[string]string{
		"snapshot-isolation":                "parallel-snapshot-isolation",
		"strong-session-snapshot-isolation": "snapshot-isolation session-parallel-snapshot-isolation",
		"strong-snapshot-isolation":         "session-snapshot-isolation strict-parallel-snapshot-isolation",
	} {
		claims, err := checkers.ParseClaims(name, checkers.Claims())
		require.NoError(t, err)
		d, _ := checkers.Define(claims[0])
		var got []string
		for _, c := range d.Implies {
			got = append(got, string(c))
		}
		require.Equal(t, want, strings.Join(got, " "), name)
	}
}
