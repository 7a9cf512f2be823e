package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/internal/agent/internal/faultfs"
)

// ext4Disks plays [RoleDisks] without FUSE.
type ext4Disks struct{ byNode []*faultfs.Ext4 }

func (s *ext4Disks) hello() (_ any, err error) {
	if s.byNode, err = diskPerVolume(DiskMounts, faultfs.NewExt4); err != nil {
		return nil, err
	}
	return nil, errors.Join(s.byNode[0].Mount(), s.byNode[0].Wipe()) // a trial
}

func (s *ext4Disks) handle(_ context.Context, op string, raw json.RawMessage) (any, error) {
	a, err := args[DiskArgs](op, raw)
	if err != nil || op == OpHold { // syncs go on until the processes are killed
		return nil, err
	}
	if len(a.Nodes) != 1 || a.Nodes[0] < 0 || a.Nodes[0] >= len(s.byNode) {
		return nil, fmt.Errorf("got nodes %v, want exactly one node with a disk", a.Nodes)
	}
	switch d := s.byNode[a.Nodes[0]]; op {
	case OpMount:
		defer d.Files.Start(a.Dir)
		return nil, d.Mount()
	case OpWatchFiles, OpDiskUse, OpLostFiles, OpDiskHits:
		return handleFiles(&d.Files, op, a), nil
	case OpLosePower:
		return nil, d.LosePower()
	case OpWipe:
		return nil, d.Wipe()
	case OpSyncDisk:
		return nil, d.Sync()
	case OpProbeDisk:
		return d.Probe(), nil
	case OpDiskFelt:
		return d.Felt(), nil
	case OpRefused:
		return "", nil
	}
	return nil, fmt.Errorf("the operation %q requires FUSE, but the disks use ext4", op)
}

func (s *ext4Disks) done() <-chan struct{} { return nil }

func (s *ext4Disks) close() (err error) {
	for _, d := range s.byNode {
		err = errors.Join(err, d.Wipe())
	}
	return err
}
