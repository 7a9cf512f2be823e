package experiment

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results"
)

func TestALocalRunKeepsTheLoadAndLosesTheCuts(t *testing.T) {
	shrunk := Spec{World: Program, Plan: results.Plan{
		Nemesis: "pause", Rate: 10, Clients: 2, MaxOps: 3, Deletes: 0.1, Preempt: true, Brief: true,
		StopOn: []checkers.Claim{checkers.Linearizable}, Forks: []harness.Fork{{}}, During: time.Second,
	}}
	want := Spec{World: Local, Plan: results.Plan{Rate: 10, Clients: 2, Deletes: 0.1}}
	want.SetDuration(20 * time.Second)
	require.Equal(t, want, shrunk.inLocal())
}

func TestDifference(t *testing.T) {
	// The only operation ends at 10, and the faults begin at 5, 10, 15, and so on.
	run := func(claim checkers.Claim, code checkers.Code, faults ...string) *results.Run {
		h := &history.History{Ops: []history.Op{{Call: 1, Return: 10}}}
		for i, kind := range faults {
			h.Faults = append(h.Faults, history.Fault{Kind: kind, Start: int64(5 * (i + 1))})
		}
		r := checkers.Result{Claim: claim, Verdict: checkers.Broken, Code: code, Ops: []int{0}}
		return &results.Run{History: h, Verdicts: &results.Verdicts{Results: []checkers.Result{r}}}
	}

	const claim = checkers.Linearizable
	original := run(claim, "stale-read", "kill", "pause", "clock")
	require.Empty(t, Difference(original, run(claim, "stale-read", "pause"), claim))
	require.Empty(t, Difference(run(claim, "stale-read"), run(claim, "stale-read"), claim))
	require.Contains(t, Difference(original, run(claim, "lost-write", "kill"), claim), `from "stale read" to "lost write"`)
	require.Contains(t, Difference(original, run(claim, "stale-read"), claim), "(kill and pause)")
	require.NotEmpty(t, Difference(original, run(claim, "stale-read", "clock"), claim), "that fault followed the violation")

	const final = checkers.NoLostWrites // A later fault may lose the write.
	require.Empty(t, Difference(run(final, "", "kill", "pause", "power"), run(final, "", "power"), final))
}
