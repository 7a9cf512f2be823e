//go:build !wasip1

package realworld

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/harness/node"
)

// grant gives the agent of the disks the devices that a mechanism mounts.
func grant(m node.DiskMechanism, s backend.Spec) backend.Spec {
	if m == node.FUSE {
		s.FUSE, s.PID = true, backend.Host // to see that the caller of a sync was killed
	} else {
		s.Loop, s.Caps = true, append(slices.Clone(s.Caps), "MKNOD")
	}
	return s
}

// chooseDisks starts the agent with the first mechanism that works.
func (ds *disks) chooseDisks(ctx context.Context, s backend.Spec) (diskAgent, error) {
	candidates := diskMechanisms
	if ds.cfg.DiskMechanism != "" {
		candidates = []node.DiskMechanism{ds.cfg.DiskMechanism}
	}
	var failures []string
	for _, m := range candidates {
		d, err := ds.tryDisks(ctx, m, s)
		if err != nil {
			failures = append(failures, fmt.Sprintf("%s: %v", m, err))
			continue
		}
		if m != node.FUSE {
			limit := "with " + string(m) +
				" the only disk fault is a power loss with random data loss; all others, and sites, require FUSE"

			// With this error, a campaign omits the runs that need more.
			d.limited = fmt.Errorf("%s (%w)", strings.Join(append([]string{limit}, failures...), "; "), errors.ErrUnsupported)
			ds.cfg.Logf("%v", d.limited)
		}
		return d, nil
	}
	return diskAgent{}, fmt.Errorf("%w. They require read and write access "+
		"to /dev/fuse, which root has, and mounts that propagate between containers; power also works with a loop "+
		"device, or with Go programs that assay can rebuild. The fault kill needs none of these, but cannot find "+
		"a missing fsync. Tried %s", node.ErrNoFaultyDisks, strings.Join(failures, "; "))
}

// tryDisks starts the agent with one mechanism. If that mounts disks, it mounts one for a trial.
func (ds *disks) tryDisks(ctx context.Context, m node.DiskMechanism, s backend.Spec) (d diskAgent, err error) {
	s.Name, s.Env = s.Name+"-"+strings.ToLower(string(m)), map[string]string{agent.EnvDisks: string(m)}
	var binds []backend.Bind
	if m == node.UndoLog {
		binds, err = ds.prepareUndoLog(ctx)
	} else {
		s.Caps = append(slices.Clone(s.Caps), "SYS_ADMIN")
		s = grant(m, s)
		d.mounts, binds, err = ds.shareMounts(ctx, m)
	}
	if err != nil {
		return d, err
	}
	s.Binds = append(binds, s.Binds...)
	probe := ds.daemon != nil && m != node.UndoLog && ds.warm.find(s.Name) == nil
	if probe {
		s.Env[agent.EnvProbeMount] = "1"
	}
	ctx, cancel := ds.withStartTimeout(ctx)
	defer cancel()
	if d.agent, _, err = ds.agents.startAgent(ctx, s, agent.RoleDisks, nil); err != nil || !probe {
		return d, err
	}
	if err = ds.probePropagation(ctx, s.Name+"-probe", d.mounts); err != nil {
		d.agent.close()
	}
	return d, err
}

// probePropagation checks that another container sees what the agent mounts in dir. An engine may
// accept a shared bind and not propagate, and the nodes would then write past their disks.
func (ds *disks) probePropagation(ctx context.Context, name, dir string) error {
	probe, _, err := ds.agents.startAgent(ctx, backend.Spec{
		Name: name, Image: ds.agents.image, Labels: labels(ds.run, agent.RoleMountProbe), AutoRemove: true,
		Binds: []backend.Bind{{
			Source: path.Join(dir, agent.ProbeMount), Target: path.Join(agent.DiskMounts, agent.ProbeMount),
		}},
	}, agent.RoleMountProbe, nil)
	if err == nil {
		probe.close()
	}
	return err
}

// shareMounts makes the volume in which the agent mounts the disks. It returns where that is on
// the engine's machine, and the agent's binds.
func (ds *disks) shareMounts(ctx context.Context, m node.DiskMechanism) (dir string, binds []backend.Bind, err error) {
	name := ds.shared + "-mounts-" + string(m)
	dir, err = ds.runtime.CreateSharedVolume(ctx, name, labels(ds.run, agent.RoleDisks))
	if err != nil {
		return "", nil, fmt.Errorf("creating the volume for the disk mounts: %w", err)
	}
	// By name, so that the engine mounts it, and by path, since only a path can be shared.
	return dir, []backend.Bind{
		{Source: name, Target: "/tmpfs"},
		{Source: dir, Target: agent.DiskMounts, Shared: true},
	}, nil
}

// supports returns why the disks lack a capability, if they do.
func (d *diskAgent) supports(c harness.Capability) error {
	if err := d.usable(); err != nil || c == harness.CanLosePower {
		return err
	}
	return d.limited
}

// canLose returns an error if the disks do not support this kind of power loss.
func (d *diskAgent) canLose(loss harness.PowerLoss) error {
	if loss == harness.LoseAny {
		return d.supports(harness.CanLosePower)
	}
	return errors.Join(loss.Validate(), d.supports(harness.CanChooseLoss))
}
