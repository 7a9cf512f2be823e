package simstore_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Without faults, CASPaxos serves every client of a contended key, and its replicas converge.
func TestContendedCASPaxos(t *testing.T) {
	const common = "--setting caspaxos --nemesis none --duration 3s --op-timeout 200ms --rate 1500 " +
		"--claims linearizable,converges,available --checker assay "
	for _, load := range []string{
		"--nodes 3 --clients 3 --keys 1 --workload register --reads 0.1",
		"--nodes 3 --clients 12 --keys 2",
		"--nodes 5 --clients 12 --keys 2",
		"--nodes 5 --n 3 --clients 24 --keys 1 --workload register",
	} {
		for seed := range testsize.Pick[uint64](1, 10) {
			s := specOf(t, common+load)
			s.Seed += seed
			out, err := experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			for _, r := range out.Results {
				require.Equal(t, checkers.Held, r.Verdict, "%s --seed %d: %s", load, s.Seed, r.Reason)
			}
			all := checkers.AvailabilityOf(out.Run.History, func(*history.Op) bool { return true })
			require.Zero(t, all.Info, "%s --seed %d: unknown outcomes", load, s.Seed)
		}
	}
}
