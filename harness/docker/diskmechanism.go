//go:build !wasip1

package docker

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/docker/docker/api/types/volume"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent"
)

// grant gives the agent of the disks the devices that a mechanism mounts. Tests withhold it.
var grant = func(m DiskMechanism, s spec) spec {
	if m == FUSE {
		s.fuse, s.pid = true, "host" // to see that the caller of a sync was killed
	} else {
		s.loop, s.caps = true, append(slices.Clone(s.caps), "MKNOD")
	}
	return s
}

// chooseDisks starts the agent with the first mechanism that works.
func (w *World) chooseDisks(ctx context.Context, s spec) (disks, error) {
	candidates := diskMechanisms
	if w.cfg.DiskMechanism != "" {
		candidates = []DiskMechanism{w.cfg.DiskMechanism}
	}
	var failures []string
	for _, m := range candidates {
		d, err := w.tryDisks(ctx, m, s)
		if err != nil {
			failures = append(failures, fmt.Sprintf("%s: %v", m, err))
			continue
		}
		if m != FUSE {
			d.limited = errors.New(strings.Join(append([]string{"with " + string(m) + " the only disk fault is a power loss with random data loss; all others require FUSE"}, failures...), "; "))
			w.cfg.Logf("%v", d.limited)
		}
		return d, nil
	}
	return disks{}, fmt.Errorf("power and disk faults require /dev/fuse and permission to create and share mounts; power also works with a loop device, or with Go programs that assay can rebuild (omit these faults, or use a simulated world): %s", strings.Join(failures, "; "))
}

// tryDisks starts the agent with one mechanism. If that mounts disks, it mounts one for a trial.
func (w *World) tryDisks(ctx context.Context, m DiskMechanism, s spec) (d disks, err error) {
	s.name, s.env = s.name+"-"+strings.ToLower(string(m)), map[string]string{agent.EnvDisks: string(m)}
	var binds []string
	if m == UndoLog {
		binds, err = w.prepareUndoLog(ctx)
	} else {
		s.caps = append(slices.Clone(s.caps), "SYS_ADMIN")
		s = grant(m, s)
		d.mounts, binds, err = w.shareMounts(ctx, m)
	}
	if err != nil {
		return d, err
	}
	s.binds = append(binds, s.binds...)
	_, isDaemon := w.engine.daemon()
	probe := isDaemon && m != UndoLog
	if probe {
		s.env[agent.EnvProbeMount] = "1"
	}
	ctx, cancel := w.withStartTimeout(ctx)
	defer cancel()
	if d.agent, _, err = w.engine.startAgent(ctx, disksSpec(s), agent.RoleDisks, nil); err != nil || !probe {
		return d, err
	}
	if err = w.probePropagation(ctx, s.name+"-probe", d.mounts); err != nil {
		d.agent.close()
	}
	return d, err
}

// disksSpec returns the container of the agent of the disks. Tests keep its mounts from propagating.
var disksSpec = func(s spec) spec { return s }

// probePropagation checks that another container sees what the agent mounts in dir. An engine may
// accept a shared bind and not propagate, and the nodes would then write past their disks.
func (w *World) probePropagation(ctx context.Context, name, dir string) error {
	probe, _, err := w.engine.startAgent(ctx, spec{
		name: name, image: w.agentImage, labels: labels(w.run, agent.RoleMountProbe), network: "none", autoRemove: true,
		binds: []string{path.Join(dir, agent.ProbeMount) + ":" + path.Join(agent.DiskMounts, agent.ProbeMount)},
	}, agent.RoleMountProbe, nil)
	if err == nil {
		probe.close()
	}
	return err
}

// shareMounts makes the volume in which the agent mounts the disks. It returns where that is on
// the engine's machine, and the agent's binds.
func (w *World) shareMounts(ctx context.Context, m DiskMechanism) (dir string, binds []string, err error) {
	shared, err := w.engine.VolumeCreate(ctx, volume.CreateOptions{
		Name: w.prefix + "-mounts-" + string(m), Labels: labels(w.run, agent.RoleDisks),
		DriverOpts: map[string]string{"type": "tmpfs", "device": "tmpfs"},
	})
	if err != nil {
		return "", nil, fmt.Errorf("creating the volume for the disk mounts: %w", err)
	}
	// By name, so that the engine mounts it, and by path, since only a path can be shared.
	return shared.Mountpoint, []string{shared.Name + ":/tmpfs", shared.Mountpoint + ":" + agent.DiskMounts + ":rshared"}, nil
}

// supports returns why the disks lack a capability, if they do.
func (d *disks) supports(c harness.Capability) error {
	if err := d.usable(); err != nil || c == harness.CanLosePower {
		return err
	}
	return d.limited
}

// canLose is supports for one loss of power.
func (d *disks) canLose(loss harness.PowerLoss) error {
	if loss == harness.LoseAny {
		return d.supports(harness.CanLosePower)
	}
	return errors.Join(loss.Validate(), d.supports(harness.CanChooseLoss))
}
