//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/node"
)

// errOtherNode cancels the start of the remaining nodes after one has failed.
var errOtherNode = errors.New("another node has failed to start")

// progress is the first start of a node, or the run of a job.
type progress struct {
	started, ended chan struct{}
	ready          bool // valid once ended is closed
}

// startNodes starts the initial nodes and the jobs in their order, and waits until all are ready. The
// first failure ends all waiting. After a timeout, each node that was started and is not ready is reported.
func (su *startup) startNodes(ctx context.Context) error {
	// Only waiting is cancelled: a creation that is abandoned halfway could complete after the cleanup.
	waiting, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	abort := sync.OnceFunc(func() {
		cancel(errOtherNode)
		close(su.containers.failed)
	})
	var starts []*progress
	var tasks []func() error
	add := func(c node.Container, start, await func() error) {
		p := &progress{started: make(chan struct{}), ended: make(chan struct{})}
		starts = append(starts, p)
		tasks = append(tasks, func() error {
			defer close(p.ended)
			for _, other := range c.After {
				if !su.reaches(waiting, other, starts[other], c.Until[other]) {
					return nil // the task of that node reports the cause
				}
			}
			err := start()
			if err == nil {
				close(p.started)
				err = await()
			}
			if p.ready = err == nil; p.ready || context.Cause(waiting) == errOtherNode {
				return nil
			}
			if ctx.Err() != nil {
				return err // the other nodes report the same cause themselves
			}
			abort()
			return err
		})
	}
	for _, n := range su.nodes[:su.cfg.Nodes] {
		add(n.run, func() error {
			n.mu.Lock()
			defer n.mu.Unlock()
			return su.processes.start(ctx, n)
		}, func() error { return su.suggestJob(ctx, n, su.readiness.awaitReady(waiting, n)) })
	}
	for i, job := range su.jobs {
		add(job.Container, waiting.Err, func() error { return su.runJob(ctx, i) })
	}
	return all(tasks...)
}

// reaches waits until a node or a job is at a stage. It returns false if its start fails before that.
func (su *startup) reaches(ctx context.Context, number int, p *progress, stage node.Stage) bool {
	select {
	case <-p.ended:
		return p.ready
	case <-p.started:
	}
	for stage != node.Started && !(stage == node.Healthy && su.readiness.healthy(ctx, number)) {
		select {
		case <-p.ended:
			return p.ready
		case <-time.After(slowestPoll):
		}
	}
	return true
}
