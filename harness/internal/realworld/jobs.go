//go:build !wasip1

package realworld

import (
	"context"
	"fmt"
	"io/fs"
	"time"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/node"
)

const (
	// jobPause is the time between two attempts of a job.
	jobPause   = 500 * time.Millisecond
	declareJob = `if it is meant to run only once, give its role "job: true"`
)

// runJob returns when a job has succeeded, or has failed for good.
func (su *startup) runJob(ctx context.Context, number int) error {
	job := su.jobs[number]
	s := su.containers.nodeSpec(su.nodes[0], job.Container)
	s.Name, s.Labels[agent.LabelRole], s.Binds = fmt.Sprintf("%s-job%d", su.prefix, number), roleInit, nil
	for _, dir := range job.Container.DataDirs() {
		s.Files = append([]node.File{{Path: dir, Mode: fs.ModeDir | 0o777}}, s.Files...)
	}
	notice := time.AfterFunc(firstNotice, func() {
		su.cfg.Logf(`waiting for the job %s to succeed; if it is a server, give its role "job: false"`, job.Name)
	})
	defer notice.Stop()
	var last []byte // the timeout may end an attempt before it has any output
	for {
		output, err := su.containers.runToEnd(ctx, s)
		if err == nil {
			return nil
		}
		if len(output) > 0 {
			last = output
		}
		if job.Retry {
			select {
			case <-time.After(jobPause):
				continue
			case <-su.containers.failed:
			case <-ctx.Done():
			}
		}
		if last != nil {
			err = withOutput(err, last)
		}
		return fmt.Errorf("job %s: %w", job.Name, err)
	}
}

// suggestJob adds a remedy to the error of a node that exited with status 0 before it was ready.
func (su *startup) suggestJob(ctx context.Context, n *member, err error) error {
	if _, supported := su.cfg.declared().(node.JobSystem); err == nil || !supported || su.cfg.Nodes == 1 {
		return err
	}
	c, statusErr := su.runtime.Inspect(ctx, n.id())
	if statusErr != nil || c.Running || c.ExitCode != 0 {
		return err
	}
	return fmt.Errorf("%w\n%s exited with status 0: %s", err, n.run.Hostname, declareJob)
}

// excuseJob turns a crash into a loss if the node may be a job that was not declared: it has no port,
// and its first process exited with status 0.
func (ev *events) excuseJob(c *crash, status int) bool {
	run := ev.nodes[c.Node].run
	if status != 0 || c.since != 0 || len(run.Ports) != 1 || run.Ports[0] != node.NoPort {
		return false
	}
	ev.losses.add(true, fmt.Sprintf("%s exited with status 0: %s; if it is a server, list its ports",
		run.Hostname, declareJob))
	return true
}
