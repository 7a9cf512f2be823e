package planner

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/catalogue"
)

func TestAllowanceFollowsTheSpeedOfTheStore(t *testing.T) {
	required := &Run{Priority: Planned, Entry: new(catalogue.Entry)}
	optional := &Run{Priority: Planned, Entry: &catalogue.Entry{Optional: true}}

	for run, end := range map[time.Duration]time.Duration{5 * time.Second: usualLength, time.Minute: usualRuns * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			var a Allowance
			a.Observe(time.Now(), run)
			time.Sleep(end - 2*run)
			require.True(t, a.Admits(optional))

			time.Sleep(2 * run)
			require.False(t, a.Admits(optional))
			require.True(t, a.Admits(required))
		})
	}
}
