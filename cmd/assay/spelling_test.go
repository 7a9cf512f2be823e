package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

func TestOneSpellingInEveryCommand(t *testing.T) {
	former := map[string]string{"settings": "setting", "profile": "setting", "profiles": "setting",
		"workloads": "workload", "claim": "claims"}
	for _, c := range program().Root().Commands() {
		for old, now := range former {
			require.Same(t, c.Flags().Lookup(now), c.Flags().Lookup(old), "%s --%s", c.Name(), old)
		}
		c.Flags().VisitAll(func(f *pflag.Flag) {
			require.NotRegexp(t, `--(settings|profiles?|workloads|claim|time|budget|faults|seeds)\b`,
				strings.Join([]string{"--" + f.Name, f.Usage, c.Long, c.Example}, " "), c.Name())
		})
	}
}

func TestSharedFlagsThatDoNotFit(t *testing.T) {
	for args, says := range map[string]string{
		"run --setting abd,caspaxos":           "is a list, but run takes one setting",
		"hunt --workloads set,bank":            "is a list, but hunt takes one workload",
		"shrink x --claims converges,recovers": "is a list, but shrink takes one claim",
		"run --for 1s":                         "use --duration",
		"matrix --json --format html":          "use either --json or --format html",
	} {
		_, stderr, code := assay(t, t.TempDir(), strings.Fields(args)...)
		require.Equal(t, results.ExitFailed, code, args)
		require.Contains(t, stderr, says)
	}
}

func TestMatrixPrintsACommandThatRepeatsIt(t *testing.T) {
	testsize.Long(t)
	stdout, stderr, _ := assay(t, t.TempDir(), strings.Fields("matrix --json --settings majority-lww --runs 1 --out= "+
		"--quorums 3/1/1,3/2/2 --nemesis none --prices=false")...)
	require.Empty(t, stderr)
	require.Contains(t, stdout,
		`matrix --nemesis none --prices=false --quorums 3/1/1,3/2/2 --runs 1 --setting majority-lww"`)
}

func TestSynonymsOfFaultsGiveTheSameHistory(t *testing.T) {
	hash := func(faults string) string {
		args := strings.Fields("run --json --seed 1 --duration 3s --nemesis " + faults)
		stdout, stderr, _ := assay(t, t.TempDir(), args...)
		var v results.Verdicts
		require.NoError(t, json.Unmarshal([]byte(stdout), &v), stderr)
		require.NotEmpty(t, v.HistoryHash)
		return v.HistoryHash
	}
	require.Equal(t, hash("kill:one,clock"), hash("crash:one,skew"))
}
