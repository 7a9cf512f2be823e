package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
)

// RoleMountProbe checks that the mounts of [RoleDisks] reach other containers. Its container binds
// the directory [ProbeMount] of [DiskMounts] at the same path, and its greeting fails if they do not.
const RoleMountProbe = "mount-probe"

const (
	// ProbeMount is the directory in [DiskMounts] on which the agent of the disks mounts a
	// file system for [RoleMountProbe], if [EnvProbeMount] is set.
	ProbeMount = "probe"
	// EnvProbeMount asks for that mount.
	EnvProbeMount = "ASSAY_PROBE_MOUNT"

	probeDir    = DiskMounts + "/" + ProbeMount
	probeMarker = probeDir + "/mounted"
)

type mountProbe struct{}

func (mountProbe) hello() (any, error) {
	if _, err := os.Stat(probeMarker); err != nil {
		return nil, fmt.Errorf("the engine does not propagate mounts between containers: %w", err)
	}
	return nil, nil
}

func (mountProbe) handle(_ context.Context, op string, _ json.RawMessage) (any, error) {
	return nil, unknownOp(op)
}

func (mountProbe) done() <-chan struct{} { return nil }
func (mountProbe) close() error          { return nil }
