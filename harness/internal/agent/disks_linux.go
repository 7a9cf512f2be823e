package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/agent/internal/faultfs"
)

// disks plays [RoleDisks].
type disks struct {
	byNode      []*faultfs.Disk
	unsupported chan string
	reported    sync.Map // of the calls from unsupported
}

func newDisks() (player, error) {
	if os.Getenv(EnvProbeMount) != "" {
		if err := mountForProbe(); err != nil {
			return nil, fmt.Errorf("mount %s: %w", probeDir, err)
		}
	}
	switch os.Getenv(EnvDisks) {
	case "ext4":
		return &ext4Disks{}, nil
	case "undo-log":
		return &loggedDisks{}, nil
	}
	return &disks{unsupported: make(chan string, 64)}, nil
}

// mountForProbe makes the mount that [RoleMountProbe] looks for.
func mountForProbe() error {
	if err := os.MkdirAll(probeDir, 0o755); err != nil {
		return err
	}
	if err := syscall.Mount("tmpfs", probeDir, "tmpfs", 0, "size=4k"); err != nil {
		return err
	}
	return os.WriteFile(probeMarker, nil, 0o644)
}

func (s *disks) hello() (_ any, err error) {
	syscall.Umask(0) // the kernel has applied that of the node
	if s.byNode, err = diskPerVolume(DiskMounts, faultfs.New); err != nil {
		return nil, err
	}
	for _, d := range s.byNode {
		d.Unsupported = s.unsupported
	}
	return nil, errors.Join(s.byNode[0].Mount(""), s.byNode[0].Unmount()) // a trial
}

// diskPerVolume makes the disks of all nodes, and for each a directory in parent.
func diskPerVolume[D any](parent string, newDisk func(backing, dir string) D) (byNode []D, err error) {
	volumes, err := os.ReadDir(DiskVolumes)
	if err != nil {
		return nil, err
	}
	for node := range volumes {
		name := strconv.Itoa(node)
		dir := filepath.Join(parent, name)
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return nil, err
		}
		byNode = append(byNode, newDisk(filepath.Join(DiskVolumes, name), dir))
	}
	return byNode, nil
}

func (s *disks) handle(ctx context.Context, op string, raw json.RawMessage) (result any, err error) {
	if op == OpUnsupported {
		return s.awaitUnsupported(ctx)
	}
	a, err := args[DiskArgs](op, raw)
	if err != nil {
		return nil, err
	}
	var held []*faultfs.Disk
	for _, node := range a.Nodes {
		if node < 0 || node >= len(s.byNode) {
			return nil, fmt.Errorf("node %d has no disk", node)
		}
		switch d := s.byNode[node]; op {
		case OpMount:
			d.ExcludeSites(a.NotSites)
			err = d.Mount(a.Dir)
			d.Files.Start(a.Dir)
		case OpWatchFiles, OpDiskUse, OpLostFiles, OpDiskHits:
			result = handleFiles(&d.Files, op, a)
		case OpHold:
			held = append(held, d)
		case OpLosePower:
			err = d.LosePower(a.Loss, rand.New(rand.NewPCG(a.Seed, 0)))
		case OpWipe:
			err = d.Wipe()
		case OpSyncDisk:
			err = d.Sync()
		case OpSetDisk:
			d.Set(a.Fault)
		case OpAlterDisk:
			result, err = d.Alter(a.Alteration)
		case OpPausing:
			d.SetPausing(a.Pausing)
		case OpProbeDisk:
			result = d.Probe()
		case OpDiskFelt:
			result = d.Felt()
		case OpSites:
			result = d.Sites(node, a.Now)
		case OpArm:
			faultfs.Arm(s.byNode, a.Trap, a.Now)
		case OpAwaitTrap:
			d.AwaitTrap(ctx)
		case OpDisarm:
			result = d.Disarm()
		case OpRefused:
			result = d.Refused(a.Ended)
		default:
			err = unknownOp(op)
		}
		if err != nil {
			return nil, fmt.Errorf("disk of node %d: %w", node, err)
		}
	}
	if op == OpHold {
		faultfs.Hold(held, a.Loss)
	}
	return result, nil
}

func (s *disks) awaitUnsupported(ctx context.Context) (string, error) {
	for {
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case call := <-s.unsupported:
			_, repeated := s.reported.LoadOrStore(call, true)
			if !repeated {
				return call, nil
			}
		}
	}
}

// handleFiles does an operation on the record of a node's files, which every mechanism has.
func handleFiles(f *faultfs.Files, op string, a DiskArgs) any {
	switch op {
	case OpDiskUse:
		return f.Use(a.DataDirs)
	case OpLostFiles:
		return f.Lost()
	case OpDiskHits:
		return f.TakeHits()
	}
	f.Watch(a.Dir)
	return nil
}

func (s *disks) done() <-chan struct{} { return nil }

func (s *disks) close() (err error) {
	for _, d := range s.byNode {
		d.Set(harness.Disk{}) // a slow sync would keep the mount
		err = errors.Join(err, d.Unmount())
	}
	return err
}
