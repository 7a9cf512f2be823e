package hunt

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/cli/gctuning"
	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// BenchmarkHunt is the first b.N runs of "assay hunt --promised --jobs 1". Runs differ widely in
// size, so compare only figures of the same count, such as -benchtime 300x.
func BenchmarkHunt(b *testing.B) {
	defer gctuning.LetWait()()
	for _, setting := range []string{"abd", "caspaxos"} {
		b.Run(setting, func(b *testing.B) {
			c := Usual(sut.Subject(), experiment.Sim)
			c.Base.Setting, c.Base.Promised, c.Seeds, c.Jobs = setting, true, b.N, 1
			b.ReportAllocs()
			var r *Report
			spent := cputime.Spent(func() { r = run(b, c) })
			require.Equal(b, b.N, r.Total().Runs)
			b.ReportMetric(float64(b.N)/spent.Seconds(), "runs/cpu-s")
		})
	}
}
