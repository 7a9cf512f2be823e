//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/antithesis"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/domain/logline"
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
func (w *World) startNodes(ctx context.Context) error {
	// Only waiting is cancelled: a creation that is abandoned halfway could complete after the cleanup.
	waiting, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	abort := sync.OnceFunc(func() {
		cancel(errOtherNode)
		close(w.failed)
	})
	var starts []*progress
	var tasks []func() error
	add := func(c node.Container, start, await func() error) {
		p := &progress{started: make(chan struct{}), ended: make(chan struct{})}
		starts = append(starts, p)
		tasks = append(tasks, func() error {
			defer close(p.ended)
			for _, other := range c.After {
				if !w.reaches(waiting, other, starts[other], c.Until[other]) {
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
	for _, n := range w.nodes[:w.cfg.Nodes] {
		add(n.run, func() error {
			n.mu.Lock()
			defer n.mu.Unlock()
			return w.start(ctx, n)
		}, func() error { return w.suggestJob(ctx, n, w.awaitReady(waiting, n)) })
	}
	for i, job := range w.jobs {
		add(job.Container, waiting.Err, func() error { return w.runJob(ctx, i) })
	}
	return all(tasks...)
}

// healthTimeout bounds one health check, as it does by default in Compose.
const healthTimeout = 30 * time.Second

// reaches waits until a node or a job is at a stage. It returns false if its start fails before that.
func (w *World) reaches(ctx context.Context, number int, p *progress, stage node.Stage) bool {
	select {
	case <-p.ended:
		return p.ready
	case <-p.started:
	}
	system, checks := w.cfg.System.(node.HealthChecker)
	healthy := func() bool {
		ctx, cancel := context.WithTimeout(ctx, healthTimeout)
		defer cancel()
		return checks && number < w.cfg.Nodes && system.NodeHealthy(ctx, w, number) == nil
	}
	for stage != node.Started && !(stage == node.Healthy && healthy()) {
		select {
		case <-p.ended:
			return p.ready
		case <-time.After(slowestPoll):
		}
	}
	return true
}

// roleInit is the role of a container that runs [node.Container.Init] or a [node.Job].
const roleInit = "init"

// initialize runs a node's Init, and adds its output to the node's log. The caller holds the lock.
//
// Init writes to the volume itself, while the faulty disk is not mounted. Its writes are therefore
// durable under every mechanism, and do not count as the node's in the evidence of a fault.
func (w *World) initialize(ctx context.Context, n *member, c node.Container) error {
	w.keepAssertions(ctx, n)
	s := w.withAssertions(w.nodeSpec(n, c), n, antithesis.EnvOutput)
	s.Name, s.Labels[agent.LabelRole] = n.name+"-init", roleInit
	s.Entrypoint, s.Cmd = c.Init, nil
	var output []byte
	err := n.mu.waiting(func() (err error) {
		output, err = w.runToEnd(ctx, s)
		return err
	})
	n.past = joinLogs(n.past, output)
	if err == nil {
		return nil
	}
	if len(output) > 0 {
		err = fmt.Errorf("%w; the end of its output: %s", err, lastBytes(logline.Strip(output), 2000))
	}
	return fmt.Errorf("node %d: init (%s): %w", n.number, c.Init[0], err)
}

// runToEnd runs a container until its process ends, removes it, and returns its log.
func (w *World) runToEnd(ctx context.Context, s backend.Spec) (output []byte, err error) {
	c, err := w.runtime.Create(ctx, s)
	if err != nil {
		return nil, err
	}
	id := c.ID
	defer func() {
		ctx, cancel := detached(ctx, healTimeout)
		defer cancel()
		var readErr error
		output, readErr = w.runtime.ReadLog(ctx, id, backend.LogPart{})
		err = errors.Join(err, readErr, w.runtime.Remove(ctx, id))
	}()
	if err := c.Start(ctx); err != nil {
		return nil, err
	}
	exited := make(chan error, 1)
	go func() { exited <- w.awaitSuccess(ctx, id) }()
	select {
	case err = <-exited:
		return nil, err
	case <-w.failed:
		return nil, errOtherNode
	}
}

// awaitSuccess waits until a container exits, and returns an error unless its status is 0.
func (w *World) awaitSuccess(ctx context.Context, id string) error {
	status, err := w.runtime.Wait(ctx, id)
	switch {
	case err != nil && ctx.Err() != nil:
		return fmt.Errorf("did not finish: %w", context.Cause(ctx))
	case err == nil && status != 0:
		return errors.New(ending(backend.State{ExitCode: status}))
	}
	return err
}

// detached returns a context with a timeout of its own, which the end of ctx does not cancel.
func detached(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), timeout)
}
