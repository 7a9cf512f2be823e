package tally

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStatus(t *testing.T) {
	for tally, want := range map[Tally]int{
		{}:                                   Unknown,
		{Runs: 1}:                            Held,
		{Runs: 3, Undecided: 1}:              Unknown,
		{Runs: 20, Undecided: 5}:             Held,
		{Runs: 20, Undecided: 6}:             Unknown,
		{Runs: 20, Undecided: 19, Failed: 1}: Failed,
		{Runs: 20, Undecided: 18, Failed: 1, Broken: 1}: Broken,
	} {
		require.Equal(t, want, tally.Status(), "%#v", tally)
	}
}

func TestWorst(t *testing.T) {
	require.Equal(t, Unknown, Worst())
	order := []int{Held, Unknown, Failed, Interrupted, Broken}
	for i, want := range order {
		require.Equal(t, want, Worst(order[:i+1]...))
	}
}
