package workpool

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// upTo admits a fixed number of jobs.
type upTo int

func (upTo) Reset()                    {}
func (n upTo) Admits(running int) bool { return running < int(n) }

// gauge counts the jobs that are in some state.
type gauge struct {
	mu        sync.Mutex
	now, peak int
}

func (g *gauge) add(n int) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.now += n
	g.peak = max(g.peak, g.now)
	return g.now
}

// hold stays in the state for some virtual time, and returns the most jobs that it saw there.
func (g *gauge) hold(d time.Duration) int {
	first := g.add(1)
	<-time.After(d)
	return max(first, g.add(-1)+1)
}

func TestGateAndJobsLimitThePool(t *testing.T) {
	for _, c := range []struct{ jobs, admitted, want int }{{8, 3, 3}, {2, 3, 2}, {8, 0, 1}} {
		synctest.Test(t, func(t *testing.T) {
			var starting, steady gauge
			var jobs []Job
			var delivered []int
			for i := range 6 {
				jobs = append(jobs, func(ctx context.Context) Delivery {
					starting.hold(5 * time.Second)
					Steady(ctx)
					steady.hold(time.Duration(6-i) * time.Minute)
					return func() bool {
						delivered = append(delivered, i)
						return true
					}
				})
			}
			Pool{Jobs: c.jobs, Gate: NewGate(upTo(c.admitted), 8)}.Run(t.Context(), Each(jobs))
			require.Equal(t, []int{0, 1, 2, 3, 4, 5}, delivered)
			require.Equal(t, c.want, steady.peak)
			require.LessOrEqual(t, starting.peak, memoryReserve)
		})
	}
}

func TestAloneExcludesEarlierAndLaterJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var steady gauge
		var company []int
		shared := func(ctx context.Context) Delivery {
			Steady(ctx)
			n := steady.hold(time.Minute)
			return func() bool {
				company = append(company, n)
				return true
			}
		}
		alone := func(ctx context.Context) Delivery {
			Alone(ctx)
			require.False(t, Overlapped(ctx))
			return shared(ctx)
		}
		Pool{Jobs: 8, Gate: NewGate(upTo(8), 8)}.Run(t.Context(), Each([]Job{shared, shared, alone, shared, shared}))
		require.Equal(t, []int{2, 2, 1, 2, 2}, company)
	})
}

func TestPoolsShareTheirGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var steady gauge
		job := func(ctx context.Context) Delivery {
			Steady(ctx)
			steady.hold(time.Minute)
			return func() bool { return true }
		}

		gate := NewGate(upTo(5), 8)
		var pools sync.WaitGroup
		for range 2 {
			pools.Go(func() { Pool{Jobs: 8, Gate: gate}.Run(t.Context(), Each([]Job{job, job, job, job})) })
		}
		pools.Wait()
		require.Equal(t, 5, steady.peak)
	})
}

func TestGatedPoolDrainsCancelledJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ends []error
		Pool{Jobs: 3, Gate: NewGate(upTo(3), 8), Drain: true}.Run(t.Context(), func() Job {
			return func(ctx context.Context) Delivery {
				Steady(ctx)
				limited, cancel := context.WithTimeout(ctx, time.Minute)
				defer cancel()
				<-limited.Done()
				return func() bool {
					ends = append(ends, limited.Err())
					return false
				}
			}
		})
		require.Equal(t, []error{context.DeadlineExceeded, context.Canceled, context.Canceled}, ends)
	})
}

func TestLoadGate(t *testing.T) {
	for name, c := range map[string]struct {
		busy      []float64 // percent of four processors, in each second
		capacity  float64
		available float64 // of 1000 before the two jobs started
		want      bool
	}{
		"idle":             {[]float64{30}, 4, 900, true},
		"busy":             {[]float64{90}, 4, 900, false},
		"one quiet second": {[]float64{100, 100, 100, 100, 60}, 4, 900, false},
		"a peak":           {[]float64{5, 5, 90}, 4, 900, false},
		"a CPU quota":      {[]float64{45}, 2, 900, false},
		"little memory":    {[]float64{30}, 4, 500, false},
	} {
		now := usage{processors: 4, available: c.available}
		gate := loadMeter{read: func() usage { return now }, capacity: c.capacity, first: usage{available: 1000}}
		require.False(t, gate.Admits(2), "without a measurement")
		var admitted bool
		for _, busy := range c.busy {
			now.busy += busy
			now.total += 100
			admitted = gate.Admits(2)
		}
		require.Equal(t, c.want, admitted, name)
	}
}

func FuzzParseUsage(f *testing.F) {
	stat, memory := "cpu  1 2 3 100 4 5 6 7 0 0\ncpu0 1\ncpu1 1\nintr 9\n", "MemFree: 1 kB\nMemAvailable:   42 kB\n"
	require.Equal(f, usage{busy: 28, total: 128, processors: 2, available: 42}, parseUsage(stat, memory))
	f.Add(stat, memory)
	f.Fuzz(func(t *testing.T, stat, memory string) {
		u := parseUsage(stat, memory)
		require.LessOrEqual(t, u.busy, u.total)
	})
}
