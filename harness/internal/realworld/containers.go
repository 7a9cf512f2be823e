//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/antithesis"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/logquote"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

// containers creates the nodes' containers and their data, and runs those of Init and of jobs.
type containers struct {
	*cluster
	assertions *assertions
	disks      *disks
	images     *images
	logs       *logs

	hasDisk []bool        // by node, under its lock: its volume is there, and Init has run
	failed  chan struct{} // closed when the first start of a node has failed
}

// nodeSpec returns the container of a node on its plain volume.
func (ct *containers) nodeSpec(n *member, c node.Container) backend.Spec {
	l := ct.nodeLabels(backend.RoleNode, n)
	image := ct.images.byName[c.Image]
	s := backend.Spec{
		Name: n.name, Image: image.ref, Labels: l,
		Entrypoint: c.Entrypoint, Cmd: c.Cmd, Env: c.Env, User: c.User, Files: c.Files,
		Mounts: c.Mounts, Devices: c.Devices, Caps: c.Capabilities, CPUs: c.CPUs, Memory: c.Memory,
		ShmSize: c.ShmSize, Ulimits: c.Ulimits, WorkDir: c.WorkDir, StopSignal: c.StopSignal,
		Network: backend.Namespace(ct.holderName(n)),
	}
	if image.Ref != "" {
		s.Platform = image.Platform
	}
	for _, v := range ct.disks.dataVolumes(n) {
		s.Binds = append(s.Binds, backend.Bind{Source: v.name, Target: v.dir})
	}
	return ct.named(s, n)
}

// createNode creates a node's container with these variants, and before that its disk, if it has
// none. The caller holds the lock.
func (ct *containers) createNode(ctx context.Context, n *member, variants []string) error {
	if !ct.hasDisk[n.number] && n.run.DataDir != "" {
		if err := ct.createDisk(ctx, n, variants); err != nil {
			return err
		}
	}
	s := ct.disks.interpose(n, ct.nodeSpec(n, n.run.With(variants...)))
	container, err := ct.runtime.Create(ctx, ct.assertions.withAssertions(s, n, antithesis.EnvOutput))
	if err != nil {
		return err
	}
	n.variants = variants
	n.container.Store(container)
	return nil
}

// createDisk creates a node's volume, with what the image has there and what Init writes.
func (ct *containers) createDisk(ctx context.Context, n *member, variants []string) error {
	c := n.run // Init belongs to a version, but not to one start
	if slices.Contains(variants, harness.Upgraded) {
		c = c.With(harness.Upgraded)
	}
	s := ct.nodeSpec(n, c)
	if err := ct.disks.createVolumes(ctx, ct.disks.dataVolumes(n), s.Labels); err != nil {
		return err
	}
	switch {
	case len(c.Init) > 0:
		if err := ct.initialize(ctx, n, c); err != nil {
			ctx, cancel := detached(ctx, healTimeout)
			defer cancel()
			return errors.Join(err, ct.removeDisk(ctx, n)) // the next attempt needs an empty one
		}
	case ct.disks.mounts != "" && mayFill(ct.images.byName[c.Image].Image, c):
		if err := ct.fillVolume(ctx, s); err != nil {
			return fmt.Errorf("fill the volume of node %d: %w", n.number, err)
		}
	}
	ct.hasDisk[n.number] = true
	return nil
}

// fillVolume copies the image's files and owner to a node's empty volume. The runtime does that when it
// creates a container, so a temporary one is created.
func (ct *containers) fillVolume(ctx context.Context, s backend.Spec) error {
	s.Name += "-filler"
	s.Labels = maps.Clone(s.Labels)
	delete(s.Labels, agent.LabelNode) // Its events are not the node's.
	c, err := ct.runtime.Create(ctx, s)
	if err != nil {
		return err
	}
	return ct.runtime.Remove(ctx, c.ID)
}

// wipeDisk removes a node's disk, if it has one.
func (ct *containers) wipeDisk(ctx context.Context, n *member) error {
	if !ct.hasDisk[n.number] {
		return nil
	}
	return ct.removeDisk(ctx, n)
}

// removeDisk discards the data of a node that has no container.
func (ct *containers) removeDisk(ctx context.Context, n *member) error {
	if err := ct.disks.erase(ctx, n); err != nil {
		return fmt.Errorf("remove the disk of node %d: %w", n.number, err)
	}
	ct.hasDisk[n.number] = false
	return nil
}

// roleInit is the role of a container that runs [node.Container.Init] or a [node.Job].
const roleInit = "init"

// initialize runs a node's Init, and adds its output to the node's log. The caller holds the lock.
//
// Init writes to the volume itself, while the faulty disk is not mounted. Its writes are therefore
// durable under every mechanism, and do not count as the node's in the evidence of a fault.
func (ct *containers) initialize(ctx context.Context, n *member, c node.Container) error {
	ct.assertions.keepAssertions(ctx, n)
	s := ct.assertions.withAssertions(ct.nodeSpec(n, c), n, antithesis.EnvOutput)
	s.Name, s.Labels[agent.LabelRole] = n.name+"-init", roleInit
	s.Entrypoint, s.Cmd = c.Init, nil
	var output []byte
	err := n.mu.waiting(func() (err error) {
		output, err = ct.runToEnd(ctx, s)
		return err
	})
	ct.logs.appendPast(n, output)
	if err == nil {
		return nil
	}
	if len(output) > 0 {
		err = withOutput(err, output)
	}
	return fmt.Errorf("node %d: init (%s): %w", n.number, c.Init[0], err)
}

// withOutput adds the stamped output of a command to its error.
func withOutput(err error, output []byte) error {
	output = logline.Strip(output)
	return fmt.Errorf("%w%s; the end of its output: %s", err, logquote.Clause(string(output)), lastBytes(output, 2000))
}

// runToEnd runs a container until its process ends, removes it, and returns its log.
func (ct *containers) runToEnd(ctx context.Context, s backend.Spec) (output []byte, err error) {
	c, err := ct.runtime.Create(ctx, s)
	if err != nil {
		return nil, err
	}
	id := c.ID
	defer func() {
		ctx, cancel := detached(ctx, healTimeout)
		defer cancel()
		var readErr error
		output, readErr = ct.runtime.ReadLog(ctx, id, backend.LogPart{})
		err = errors.Join(err, readErr, ct.runtime.Remove(ctx, id))
	}()
	if err := c.Start(ctx); err != nil {
		return nil, err
	}
	exited := make(chan error, 1)
	go func() { exited <- ct.awaitSuccess(ctx, id) }()
	select {
	case err = <-exited:
		return nil, err
	case <-ct.failed:
		return nil, errOtherNode
	}
}

// awaitSuccess waits until a container exits, and returns an error unless its status is 0.
func (ct *containers) awaitSuccess(ctx context.Context, id string) error {
	status, err := ct.runtime.Wait(ctx, id)
	switch {
	case err != nil && ctx.Err() != nil:
		return fmt.Errorf("did not finish: %w", context.Cause(ctx))
	case err == nil && status != 0:
		return errors.New(ending(backend.State{ExitCode: status}))
	}
	return err
}
