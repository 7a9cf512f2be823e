package gotest

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// admitted imitates a test, and returns how many runs it got.
func admitted(d *deadline, required, optional int, each time.Duration) (done int) {
	charge := d.meter()
	for ; done < required+optional; done++ {
		if (done >= required && !d.admitsOptional(each/2, false)) || !d.admits(each/2) {
			break
		}
		time.Sleep(each)
		d.observe(each/2, each)
		charge()
	}
	return done
}

func deadlineAfter(elapsed, timeout time.Duration) *deadline {
	return &deadline{end: time.Now().Add(timeout - elapsed), timeout: timeout, spent: new(atomic.Int64)}
}

func TestOptionalRunsTakeAQuarterOfTheTimeout(t *testing.T) {
	const timeout = 10 * time.Minute
	const required = timeout * 7 / 10
	for _, c := range []struct{ tests, runs int }{{10, 1}, {10, 3}, {200, 3}, {30, 20}, {500, 20}} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			var spent atomic.Int64
			for range c.tests {
				d := deadlineAfter(time.Since(start), timeout)
				d.spent = &spent
				require.GreaterOrEqual(t, admitted(d, c.runs, 50, required/time.Duration(c.tests*c.runs)), c.runs)
			}
			require.Greater(t, time.Since(start), required, c)
			require.LessOrEqual(t, time.Since(start), required+timeout/4, c)
		})
	}
}

func TestRequiredRunsMayUseTheWholeTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const elapsed = 6 * time.Minute
		d := deadlineAfter(elapsed, 10*time.Minute)
		require.True(t, d.admitsOptional(0, true), "with -assay.for")
		require.Equal(t, 3, admitted(d, 3, 30, time.Second))
		require.False(t, d.missed)

		d = deadlineAfter(elapsed, 10*time.Minute)
		require.Equal(t, 11, admitted(d, 30, 0, 20*time.Second))
		require.True(t, d.missed)
		require.Less(t, d.limit(time.Hour), time.Until(d.end))

		d = deadlineAfter(elapsed, d.needed(30, 10*time.Second))
		require.Equal(t, 30, admitted(d, 30, 0, 20*time.Second), "with the timeout that it asked for")
	})
}
