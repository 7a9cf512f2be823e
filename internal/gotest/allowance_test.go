package gotest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/planner"
)

func TestAllowanceFollowsTheSpeedOfTheStore(t *testing.T) {
	required := &planner.Run{Entry: new(catalogue.Entry)}
	optional := &planner.Run{Entry: &catalogue.Entry{Scenario: catalogue.Scenario{Optional: true}}}

	for run, end := range map[time.Duration]time.Duration{5 * time.Second: usualLength, time.Minute: usualRuns * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			var a allowance
			a.observe(time.Now(), run)
			time.Sleep(end - 2*run)
			require.True(t, a.admits(optional))

			time.Sleep(2 * run)
			require.False(t, a.admits(optional))
			require.True(t, a.admits(required))
		})
	}
}
