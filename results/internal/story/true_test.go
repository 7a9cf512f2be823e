package story

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/results/rundir"
)

// A broken promise is never told as if it were to be expected, and what nothing promises never
// as if it were news.
func TestWhatIsExpectedIsTheoryOnly(t *testing.T) {
	for _, promised := range []bool{true, false} {
		run := &rundir.Run{Test: rundir.Test{World: "sim", Theory: []rundir.Theory{{Claim: checkers.Linearizable, Promised: promised, Reason: "of the quorums"}}},
			Verdicts: &rundir.Verdicts{Verdict: checkers.Broken, Results: []checkers.Result{{Claim: checkers.Linearizable, Verdict: checkers.Broken, Key: -1}}}}
		told := strings.ToLower(Story(run))
		require.Equal(t, promised, strings.Contains(told, "unexpected, because of the quorums"), told)
		require.Equal(t, map[bool]int{true: 0, false: 2}[promised], strings.Count(told, "as expected"), told)
	}
}

// A run that failed did not hold, whatever was judged of it.
func TestARunThatFailedDidNotHold(t *testing.T) {
	run := &rundir.Run{Verdicts: &rundir.Verdicts{Verdict: checkers.Held, Error: "no space"}}
	require.Equal(t, "run failed", VerdictText(run))
}

// Each lack of a proof is told, and a fault only where it was in force.
func TestFaultsAreToldAsTheyWere(t *testing.T) {
	const s = int64(1e9)
	run := sample.ViolationOf(&history.History{Ops: []history.Op{sample.Write(1, 5000, 5001, history.OK), sample.Read(2, 5002, 5003)}}, checkers.Options{})
	run.Test.World = "sim"
	proof := history.Proof{OK: true, Evidence: "seen"}
	for i, when := range [][2]int64{{0, 1}, {4, 6}, {8, 9}} {
		run.History.Faults = append(run.History.Faults, history.Fault{ID: i, Kind: "kill", Start: when[0] * s, End: when[1] * s, Effect: proof, InForce: proof, Recovery: proof})
	}
	told := Tell(run, &run.Verdicts.Results[0], 10, 10)
	require.Equal(t, []string{"kill #1, 4.000–6.000 s"}, told.Meanwhile)
	require.Contains(t, strings.Join(Facts(run), "\n"), "3 faults: 3 kill; all took effect and were healed.")
	run.Verdicts.Results[0].Unverified = []string{"kill"}
	require.Contains(t, Facts(run), "3 faults: 3 kill; injected and healed, but the requested faults were NOT ALL VERIFIED.")
	remedy := strings.Repeat("/directory", 20) + ": set the key data"
	require.Equal(t, remedy, ProofText(history.Proof{Evidence: remedy}))
	for lack, of := range map[string]func(*history.Fault) *history.Proof{
		"TAKE EFFECT": func(f *history.Fault) *history.Proof { return &f.Effect },
		"STAY ACTIVE": func(f *history.Fault) *history.Proof { return &f.InForce },
		"HEAL":        func(f *history.Fault) *history.Proof { return &f.Recovery },
	} {
		p := of(&run.History.Faults[2])
		*p = history.Proof{Evidence: "nothing changed"}
		require.Contains(t, strings.Join(Facts(run), "\n"), "; 1 NOT VERIFIED TO "+lack+", first kill #2: nothing changed.")
		*p = proof
	}
}
