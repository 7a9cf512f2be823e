package gotest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// admitted imitates a test that wants so many runs, and returns how many it got.
func admitted(d *deadline, runs int, each time.Duration) (done int) {
	for ; done < runs && d.admits(each/2); done++ {
		time.Sleep(each)
		d.observe(each/2, each)
	}
	return done
}

func deadlineAfter(start time.Time, timeout time.Duration) *deadline {
	return &deadline{end: start.Add(timeout), timeout: timeout, reserve: timeout / 10}
}

// The ordinary runs of these packages alone take 95 % of the timeout.
func TestPackageThatFittedItsTimeoutStillFits(t *testing.T) {
	const timeout, aimedRuns = 10 * time.Minute, 20
	for _, c := range []struct{ tests, runs int }{{10, 1}, {10, 3}, {200, 3}, {30, 20}, {500, 20}} {
		synctest.Test(t, func(t *testing.T) {
			start, each := time.Now(), timeout*95/100/time.Duration(c.tests*c.runs)
			for range c.tests {
				admitted(deadlineAfter(start, timeout), c.runs+aimedRuns, each)
			}
			require.Less(t, time.Since(start), timeout, c)
		})
	}
}

func TestOnlyTheDeadlineCutsATest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		afterSlowNeighbour := func(timeout time.Duration) *deadline {
			return deadlineAfter(time.Now().Add(-301*time.Second), timeout)
		}
		d := afterSlowNeighbour(10 * time.Minute)
		require.Equal(t, 30, admitted(d, 30, 5*time.Second))
		require.Zero(t, d.needed(30, 0))

		d = afterSlowNeighbour(10 * time.Minute)
		require.Equal(t, 11, admitted(d, 30, 20*time.Second))
		require.Less(t, d.limit(time.Hour), time.Until(d.end))
		d = afterSlowNeighbour(d.needed(30, 10*time.Second))
		require.Equal(t, 30, admitted(d, 30, 20*time.Second), "with the timeout that it asked for")
	})
}

func TestCutTestIsSkipped(t *testing.T) {
	var cut *testing.T
	t.Run("cut", func(t *testing.T) {
		cut = t
		k, _ := begin(t, sut.Subject(), "register", []Option{In("abd")})
		defer k.progress.stop()
		k.deadline = deadlineAfter(time.Now().Add(-time.Minute), time.Minute)
		require.NoError(t, k.prepare(experiment.Sim, "register"))
		k.runAll()
	})
	require.True(t, cut.Skipped())
}
