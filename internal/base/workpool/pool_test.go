package workpool

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
)

// Every even job waits for the following one, so jobs finish out of order.
func TestPoolDeliversInOrderAndCreatesWithinTheWindow(t *testing.T) {
	const jobs, window = 40, 6
	finished := make([]chan struct{}, jobs)
	for i := range finished {
		finished[i] = make(chan struct{})
	}
	created, delivered := 0, 0
	Pool{Jobs: 2, Window: window}.Run(t.Context(), func() Job {
		i := created
		if i == jobs {
			return nil
		}
		require.Equal(t, max(0, i-window+1), delivered, "results known to job %d", i)
		created++
		return func(context.Context) Delivery {
			if i%2 == 0 {
				<-finished[i+1]
			}
			close(finished[i])
			return func() bool {
				require.Equal(t, delivered, i)
				delivered++
				return true
			}
		}
	})
	require.Equal(t, jobs, delivered)
}

func TestPoolRunsWorkThatADeliveryAdds(t *testing.T) {
	left, ran := 1, 0
	Pool{Jobs: 3}.Run(t.Context(), func() Job {
		if left == 0 {
			return nil
		}
		left--
		return func(context.Context) Delivery {
			return func() bool {
				if ran++; ran < 5 {
					left++
				}
				return true
			}
		}
	})
	require.Equal(t, 5, ran)
}

func TestPoolCancelsAndAwaitsJobsAtTheEnd(t *testing.T) {
	var ended atomic.Bool
	started := make(chan struct{})
	jobs := []Job{
		func(context.Context) Delivery { <-started; return func() bool { return false } },
		func(ctx context.Context) Delivery {
			close(started)
			<-ctx.Done()
			ended.Store(true)
			return func() bool { t.Error("delivered after the end"); return true }
		},
	}
	Pool{Jobs: 2}.Run(t.Context(), Each(jobs))
	require.True(t, ended.Load())
}

func TestPoolStartsNothingAfterCancellation(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ran := 0
	Pool{Jobs: 1}.Run(ctx, func() Job {
		return func(context.Context) Delivery {
			ran++
			return func() bool { cancel(); return true }
		}
	})
	require.Equal(t, 1, ran)
}

func TestPoolDrainsJobsThatEndAfterTheSeries(t *testing.T) {
	for _, ending := range []Delivery{nil, func() bool { return false }} {
		delivered := false
		started := make(chan struct{})
		jobs := []Job{
			func(context.Context) Delivery { <-started; return ending },
			func(ctx context.Context) Delivery {
				close(started)
				<-ctx.Done()
				return func() bool { delivered = true; return true }
			},
		}
		Pool{Jobs: 2, Drain: true}.Run(t.Context(), Each(jobs))
		require.True(t, delivered)
	}
}
