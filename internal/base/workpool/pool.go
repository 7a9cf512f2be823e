// Package workpool executes jobs in parallel, and delivers their results in order.
package workpool

import (
	"cmp"
	"context"
	"runtime"
	"sync"
)

// A Job does its work on a worker, and returns a function that delivers the result. It returns nil
// if it has no result because the series is over.
type Job func(ctx context.Context) Delivery

// A Delivery runs on the goroutine that called [Pool.Run], so it needs no lock. It returns false to
// end the series.
type Delivery func() (proceed bool)

// Pool executes jobs in parallel. Jobs start and are delivered in the order in which they were
// created, so the results of a series do not depend on the number of workers.
type Pool struct {
	// Jobs is the number of workers; 0 means one per processor.
	Jobs int
	// Window is how many jobs may be created and not yet delivered. Job i is created after job
	// i-Window was delivered, and before any later one is. A source whose jobs depend on earlier
	// results must set it. The default keeps all workers busy, and is 1 for one worker.
	Window int
	// Drain also delivers the jobs that had started when the series ended, so that a violation in one of
	// them is not lost. Which jobs these are depends on timing.
	Drain bool
	// Gate, if not nil, decides how many jobs run at a time, up to Jobs. A job is then created only when it
	// can start, and Window is not used. See [Steady]. Such jobs also share the resources of package warm.
	Gate *Gate
	// Unordered lets a pool with a gate deliver each job as soon as it ends.
	Unordered bool
}

// Workers returns how many jobs run at a time.
func (p Pool) Workers() int { return cmp.Or(p.Jobs, runtime.GOMAXPROCS(0)) }

// Run executes the jobs that next returns. It calls next on the caller's goroutine, between
// deliveries. If next returns nil, it is asked again after each further delivery, which may have
// produced more work.
//
// Run returns when no work is left, or when a job or its delivery ends the series. No job starts
// after ctx is done. Jobs that are still running at the end are cancelled and waited for.
func (p Pool) Run(ctx context.Context, next func() Job) {
	if p.Gate != nil {
		p.runGated(ctx, next)
		return
	}
	type task struct {
		job  Job
		done chan Delivery
	}
	window := cmp.Or(p.Window, 4*p.Workers()-3)
	queue := make(chan task, window)
	ctx, cancel := context.WithCancel(ctx)
	var workers sync.WaitGroup
	defer workers.Wait() // deferred, because a delivery may end the goroutine, as t.Fatal does
	defer close(queue)
	defer cancel()
	for range p.Workers() {
		workers.Go(func() {
			for t := range queue {
				if ctx.Err() == nil {
					t.done <- t.job(ctx)
				}
				close(t.done)
			}
		})
	}
	var pending []task
	for {
		for len(pending) < window {
			job := next()
			if job == nil {
				break
			}
			pending = append(pending, task{job, make(chan Delivery, 1)})
			queue <- pending[len(pending)-1]
		}
		if len(pending) == 0 {
			return
		}
		if deliver := <-pending[0].done; deliver == nil || !deliver() {
			break
		}
		pending = pending[1:]
	}
	cancel()
	for _, t := range pending[1:] {
		deliver := <-t.done
		if p.Drain && deliver != nil {
			deliver()
		}
	}
}

// Each returns a source of the given jobs.
func Each(jobs []Job) func() Job {
	return func() (job Job) {
		if len(jobs) > 0 {
			job, jobs = jobs[0], jobs[1:]
		}
		return job
	}
}
