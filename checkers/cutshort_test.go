package checkers

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestClaimsOfAWaitThatWasCutShortAreUnknown(t *testing.T) {
	outdated := slices.Repeat([][]harness.Replica{{{Present: true, Value: 1}}}, 3)
	claims := []Claim{Linearizable, NoLostWrites, Converges, Recovers}
	for cut, want := range map[harness.Wait][]Verdict{
		"":                   {Broken, Broken, Held, Held},
		harness.WaitReads:    {Broken, Unknown, Held, Held},
		harness.WaitReplicas: {Broken, Unknown, Unknown, Held},
		harness.WaitRecovery: {Broken, Unknown, Unknown, Unknown},
	} {
		in := accounted()
		in.Replicas, in.FinalReads, in.Account.CutShort = outdated, outdated, cut
		for i, r := range Check(in, claims, Budget{}, JudgeOptions{}) {
			require.Equal(t, want[i], r.Verdict, "%q, %s: %s", cut, r.Claim, r.Reason)
		}
	}

	in := accounted()
	in.Replicas, in.Account.CutShort = outdated, harness.WaitReplicas
	require.Equal(t, Unknown, Check(in, claims, Budget{}, JudgeOptions{})[0].Verdict, "the replicas may only lag")
}
