//go:build !wasip1

package docker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/docker/docker/api/types/container"

	"github.com/assay-chaos/assay/harness/docker/agent"
)

// validateCluster checks the containers of all nodes, alone and together. The spares follow the initial nodes.
func validateCluster(nodes []Container, initial int) error {
	owners := map[string]int{}
	for i := range nodes {
		owners["n"+strconv.Itoa(i)] = i
	}
	for i, c := range nodes {
		if len(c.Ports) == 0 {
			return fmt.Errorf("Container(%d) has no port for clients: set Ports", i)
		}
		errs := []error{c.Validate()}
		if len(c.Init) > 0 && c.DataDir == "" {
			errs = append(errs, errors.New("Init is set without DataDir, so all that it writes would be discarded: set DataDir"))
		}
		name := strings.ToLower(c.Hostname)
		if owner, used := owners[name]; used && owner != i {
			errs = append(errs, fmt.Errorf("Hostname %q is already a name of node %d", c.Hostname, owner))
		} else if name != "" {
			owners[name] = i
		}
		for _, other := range c.After {
			if other < 0 || other >= initial {
				errs = append(errs, fmt.Errorf("After lists node %d: use the initial nodes, 0 to %d", other, initial-1))
			}
		}
		if err := errors.Join(errs...); err != nil {
			return fmt.Errorf("Container(%d): %w", i, err)
		}
	}
	return checkOrder(nodes)
}

// checkOrder returns an error if [Container.After] has a cycle.
func checkOrder(nodes []Container) error {
	acyclic := make([]bool, len(nodes))
	var visit func(trail []int, i int) error
	visit = func(trail []int, i int) error {
		if at := slices.Index(trail, i); at >= 0 {
			var cycle strings.Builder
			for _, n := range trail[at:] {
				fmt.Fprintf(&cycle, "node %d after ", n)
			}
			return fmt.Errorf("the start order (Container.After) has a cycle: %snode %d", &cycle, i)
		}
		if acyclic[i] {
			return nil
		}
		for _, other := range nodes[i].After {
			if err := visit(append(trail, i), other); err != nil {
				return err
			}
		}
		acyclic[i] = true
		return nil
	}
	for i := range nodes {
		if err := visit(nil, i); err != nil {
			return err
		}
	}
	return nil
}

// errOtherNode cancels the start of the remaining nodes after one has failed.
var errOtherNode = errors.New("another node has failed to start")

// startNodes starts the initial nodes in their order, and waits until all are ready. The first
// failure ends all waiting. After a timeout, each node that was started and is not ready is reported.
func (w *World) startNodes(ctx context.Context) error {
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	nodes := w.nodes[:w.cfg.Nodes]
	ended := make([]chan struct{}, len(nodes))
	ready := make([]bool, len(nodes)) // valid once ended is closed
	tasks := make([]func() error, len(nodes))
	for i, n := range nodes {
		ended[i] = make(chan struct{})
		tasks[i] = func() error {
			defer close(ended[i])
			for _, other := range n.run.After {
				if <-ended[other]; !ready[other] {
					return nil // the task of that node reports the cause
				}
			}
			n.mu.Lock()
			err := w.start(ctx, n)
			n.mu.Unlock()
			if err == nil {
				err = w.awaitReady(ctx, n)
			}
			if ready[i] = err == nil; ready[i] || context.Cause(ctx) == errOtherNode {
				return nil
			}
			abort(errOtherNode)
			return err
		}
	}
	return all(tasks...)
}

// roleInit is the role of a container that runs [Container.Init].
const roleInit = "init"

// initialize runs a node's Init, and adds its output to the node's log. The caller holds the lock.
//
// Init writes to the volume itself, while the faulty disk is not mounted. Its writes are therefore
// durable under every mechanism, and do not count as the node's in the evidence of a fault.
func (w *World) initialize(ctx context.Context, n *node, c Container) error {
	s := w.nodeSpec(n, c)
	s.name, s.labels[agent.LabelRole] = n.name+"-init", roleInit
	s.entrypoint, s.cmd = c.Init, nil
	var output []byte
	err := n.mu.waiting(func() (err error) {
		output, err = w.runToEnd(ctx, s)
		return err
	})
	n.past = append(n.past, output...)
	if err == nil {
		return nil
	}
	if len(output) > 0 {
		err = fmt.Errorf("%w; the end of its output: %s", err, lastBytes(output, 2000))
	}
	return fmt.Errorf("node %d: Init (%s): %w", n.number, c.Init[0], err)
}

// runToEnd runs a container until its process ends, removes it, and returns its log.
func (w *World) runToEnd(ctx context.Context, s spec) (output []byte, err error) {
	// A creation that is abandoned halfway could complete after the run's cleanup.
	creating, cancel := detached(ctx, healTimeout)
	defer cancel()
	c, err := w.engine.create(creating, s)
	if err != nil {
		return nil, err
	}
	id := c.GetContainerID()
	defer func() {
		ctx, cancel := detached(ctx, healTimeout)
		defer cancel()
		var readErr error
		output, readErr = w.engine.readLog(ctx, id, logPart{})
		err = errors.Join(err, readErr, w.engine.ContainerRemove(ctx, id, container.RemoveOptions{Force: true, RemoveVolumes: true}))
	}()
	if err := c.Start(creating); err != nil {
		return nil, err
	}
	exited, failed := w.engine.ContainerWait(ctx, id, container.WaitConditionNotRunning)
	select {
	case end := <-exited:
		if end.StatusCode != 0 {
			err = errors.New(ending(&container.State{ExitCode: int(end.StatusCode)}))
		}
	case err = <-failed:
		if ctx.Err() != nil {
			err = fmt.Errorf("did not finish: %w", context.Cause(ctx))
		}
	}
	return nil, err
}

// detached returns a context with a timeout of its own, which the end of ctx does not cancel.
func detached(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), timeout)
}
