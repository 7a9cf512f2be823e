package gotest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The tests here are only simulated: their ordinary runs alone take 95 % of the timeout.
func TestPackageThatFittedItsTimeoutStillFits(t *testing.T) {
	const timeout, aimedRuns = 10 * time.Minute, 20
	for _, c := range []struct{ tests, runs int }{{10, 3}, {200, 3}, {30, 20}, {500, 20}} {
		each := timeout * 95 / 100 / time.Duration(c.tests*c.runs)
		var elapsed, aimed time.Duration
		for range c.tests {
			p := pace{runs: c.runs, ordinary: each}
			for run := 0; run < aimedRuns+c.runs && (run == 0 || !p.outOfTime(timeout, elapsed, aimed)); run++ {
				p.spent += each
				elapsed += each
				if run >= 1 && run <= aimedRuns {
					aimed += each
				}
			}
		}
		require.Less(t, elapsed, timeout, c)
		require.GreaterOrEqual(t, aimed, timeout/4, c)
	}
}
