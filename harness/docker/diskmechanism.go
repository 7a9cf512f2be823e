//go:build !wasip1

package docker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker/agent"
)

// diskMechanisms are tried in this order.
var diskMechanisms = []DiskMechanism{FUSE, Ext4}

// grant gives the agent of the disks what a mechanism needs. Tests withhold it.
var grant = func(m DiskMechanism, s spec) spec {
	if m == FUSE {
		s.fuse, s.pid = true, "host" // to see that the caller of a sync was killed
	} else {
		s.loop, s.caps = true, append(slices.Clone(s.caps), "MKNOD")
	}
	return s
}

// chooseDisks starts the agent with the first mechanism that works: it mounts a disk for a trial.
func (w *World) chooseDisks(ctx context.Context, s spec) (disks, error) {
	candidates := diskMechanisms
	if w.cfg.DiskMechanism != "" {
		candidates = []DiskMechanism{w.cfg.DiskMechanism}
	}
	var failures []string
	for _, m := range candidates {
		s := grant(m, s)
		s.name, s.env = s.name+"-"+strings.ToLower(string(m)), map[string]string{agent.EnvDisks: string(m)}
		c, _, err := w.engine.startAgent(ctx, s, agent.RoleDisks, nil)
		if err != nil {
			failures = append(failures, fmt.Sprintf("%s: %v", m, err))
			continue
		}
		d := disks{agent: c}
		if m == Ext4 {
			d.limited = errors.New(strings.Join(append([]string{"the disks are ext4, which can only lose its power, as the kernel sees fit: all else needs FUSE"}, failures...), "; "))
			w.cfg.Logf("%v", d.limited)
		}
		return d, nil
	}
	return disks{}, fmt.Errorf("docker: the faults power and disk need /dev/fuse, or for power a loop device, and permission to mount and to share mounts (leave them out, or use a simulated world): %s", strings.Join(failures, "; "))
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
