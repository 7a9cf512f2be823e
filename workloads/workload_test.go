package workloads_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/workloads"
)

func TestCanJudgeAgreesWithJudgeable(t *testing.T) {
	for _, w := range workloads.All() {
		judgeable := w.Judgeable()
		for _, c := range append(checkers.Claims(), checkers.Tested, "cursor-stability", "no-such-claim") {
			d, _ := checkers.Define(c)
			require.Equal(t, d.Always != "" || slices.Contains(judgeable, c), w.CanJudge(c), "%s: %s", w.Name, c)
		}
	}
}
