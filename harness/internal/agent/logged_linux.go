package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/assay-chaos/assay/harness/internal/agent/internal/faultfs"
)

// loggedDisks plays [RoleDisks] without mounting anything.
type loggedDisks struct{ byNode []*faultfs.Logged }

func (s *loggedDisks) hello() (_ any, err error) {
	s.byNode, err = diskPerVolume(DiskLogs, faultfs.NewLogged)
	for _, d := range s.byNode {
		err = errors.Join(err, d.Reset())
	}
	return nil, err
}

func (s *loggedDisks) handle(_ context.Context, op string, raw json.RawMessage) (result any, err error) {
	a, err := args[DiskArgs](op, raw)
	if err != nil {
		return nil, err
	}
	for _, node := range a.Nodes {
		if node < 0 || node >= len(s.byNode) {
			return nil, fmt.Errorf("node %d has no disk", node)
		}
		switch d := s.byNode[node]; op {
		case OpMount:
			d.Files.Start(a.Dir)
		case OpWatchFiles, OpDiskUse, OpLostFiles, OpDiskHits:
			result = handleFiles(&d.Files, op, a)
		case OpHold:
			err = d.Hold()
		case OpLosePower:
			err = d.LosePower(rand.New(rand.NewPCG(a.Seed, 0)))
		case OpWipe:
			err = d.Wipe()
		case OpSyncDisk:
			err = d.Sync()
		case OpProbeDisk:
			result = d.Probe()
		case OpDiskFelt:
			result = d.Felt()
		case OpRefused:
			result = ""
		default:
			err = fmt.Errorf("the operation %q requires FUSE, but the disks use an undo log", op)
		}
		if err != nil {
			return nil, fmt.Errorf("disk of node %d: %w", node, err)
		}
	}
	return result, nil
}

func (s *loggedDisks) done() <-chan struct{} { return nil }

func (s *loggedDisks) close() error { return nil }
