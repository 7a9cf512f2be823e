package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// A run directory is judged by what its run was judged by, with the same answers.
func TestCheckOfARun(t *testing.T) {
	t.Chdir(t.TempDir())
	p := two(t)
	for _, args := range []string{
		"--setting abd --workload balance", // names no model
		"--setting abd --workload bank",
		"--setting one-one --nemesis partition", // what it promises, to converge, is not about operations
		"--setting abd --rate 1",                // tests too little
		"--subject other --nemesis kill",
	} {
		_ = call(t, p, append(strings.Fields(args), "run", "-q", "--seed", "1", "--duration", "2s", "--out", "runs")...)
		found, err := filepath.Glob("runs/*")
		require.NoError(t, err)
		require.Len(t, found, 1, args)
		run, err := results.Load(found[0])
		require.NoError(t, err)
		k := check{program: p, claims: []checkers.Claim{checkers.Linearizable}}
		again, err := k.file(found[0])
		require.NoError(t, err)
		require.Equal(t, answers(run.Verdicts), answers(again.Verdicts), args)

		// What does not say what was judged is not judged by something else.
		require.NoError(t, os.WriteFile(filepath.Join(found[0], "test.json"), []byte("{"), 0o644))
		_, err = k.file(found[0])
		require.ErrorContains(t, err, "test.json is damaged")
		require.NoError(t, os.RemoveAll("runs"))
	}
}

// A file of another run is not taken for one of this.
func TestCheckOfAMixedRun(t *testing.T) {
	t.Chdir(t.TempDir())
	p := two(t)
	for _, seed := range []string{"1", "2"} {
		_ = call(t, p, "run", "-q", "--setting", "abd", "--seed", seed, "--duration", "2s", "--out", "runs")
	}
	const run, other = "runs/sim-abd-3-2-2-none-1", "runs/sim-abd-3-2-2-none-2"
	for file, says := range map[string]string{"replicas.json": "", "account.json": "", "history.assay": "is not the history that was checked"} {
		k := check{program: p, claims: []checkers.Claim{checkers.Linearizable}}
		whole, err := os.ReadFile(filepath.Join(run, file))
		require.NoError(t, err)
		foreign, err := os.ReadFile(filepath.Join(other, file))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(run, file), foreign, 0o644))
		switch judged, err := k.file(run); says {
		case "":
			require.NoError(t, err)
			require.Equal(t, checkers.Unknown, judged.Verdicts.Verdict, file)
		default:
			require.ErrorContains(t, err, says)
		}
		require.NoError(t, os.WriteFile(filepath.Join(run, file), whole, 0o644))
	}
}

func answers(v *results.Verdicts) map[checkers.Claim]checkers.Verdict {
	all := map[checkers.Claim]checkers.Verdict{"": v.Verdict}
	for _, r := range v.Results {
		all[r.Claim] = r.Verdict
	}
	return all
}

// What is made smaller is what the story begins with: a crash, and not what followed from it.
func TestShrinkChoosesTheCause(t *testing.T) {
	broken := func(c checkers.Claim) checkers.Result {
		return checkers.Result{Claim: c, Verdict: checkers.Broken, Key: -1}
	}
	run := &results.Run{Verdicts: &results.Verdicts{Results: []checkers.Result{broken(checkers.Recovers), broken(checkers.NoCrash)}}}
	claim, err := brokenClaim(run, "", "shrink")
	require.NoError(t, err)
	require.Equal(t, checkers.NoCrash, claim)
	claim, err = brokenClaim(run, "recovers", "shrink")
	require.NoError(t, err)
	require.Equal(t, checkers.Recovers, claim)
}

// Who is refused a replay is not told to replay.
func TestAdviceOnOtherPrograms(t *testing.T) {
	for command, want := range map[string]string{
		"kv run --seed 1": "again:\n  kv run --seed 1",
		"kv replay small": "run the original test again",
	} {
		run := &results.Run{Test: results.Test{Replay: strings.Fields(command)}}
		require.ErrorContains(t, sameAgain(run, experiment.ErrPrograms), want)
	}
}
