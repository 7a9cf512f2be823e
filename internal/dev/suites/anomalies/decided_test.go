package anomalies

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/simstore"
)

// Each claim about the history is decided in 99 % of the runs of each workload, with faults and deletes.
func TestOrdinaryRunsAreDecided(t *testing.T) {
	testsize.Long(t)
	store := simstore.Subject()
	cases := [][2]string{{"register", "one-one"}, {"register", "majority-lww"}, {"register", "sloppy-majority"}}
	for _, workload := range store.Workloads {
		cases = append(cases, [2]string{workload, ""})
	}
	for _, c := range cases {
		t.Run(c[0]+"/"+c[1], func(t *testing.T) {
			t.Parallel()
			s := experiment.Default(store, experiment.Sim)
			s.Workload = c[0]
			s.Setting = cmp.Or(c[1], s.DefaultSetting())
			s.Nemesis, s.Budget = "partition,kill,pause", campaign.RepeatableBudget
			s.SetDuration(3 * time.Second)
			s.Adjust(experiment.AddNodes)
			deleting := s
			deleting.Deletes = 0.2
			if deleting.Validate() == nil {
				s = deleting
			}
			s.Claims = slices.DeleteFunc(checkers.Claims(), func(claim checkers.Claim) bool {
				d, _ := checkers.Define(claim)
				needsSwaps := claim == checkers.NoDuplicates && s.Workload == "register"
				return d.Models == nil || needsSwaps || !s.AimsAt(claim)
			})
			runs, unknown := testsize.Pick(2, 100), map[checkers.Claim][]string{}
			for seed := range runs {
				s.Seed = uint64(seed + 1)
				out, err := experiment.Execute(t.Context(), s, experiment.Options{})
				require.NoError(t, err)
				require.Greater(t, len(out.Results), 1)
				for _, r := range out.Results {
					if r.Verdict == checkers.Unknown {
						unknown[r.Claim] = append(unknown[r.Claim], r.Reason)
					}
				}
			}
			for claim, reasons := range unknown {
				assert.LessOrEqual(t, len(reasons), runs/100, "%s is unknown: %s", claim, reasons[0])
			}
		})
	}
}
