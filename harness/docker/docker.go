package docker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Build is the input of [BuildImage].
type Build struct {
	Context    []File
	Dockerfile string // its path in Context
	Args       map[string]string
	Platform   string // see [Image.Platform]
}

// Config describes the cluster to start.
type Config struct {
	System System
	Nodes  int
	// Spares is the number of nodes that may join later; see [harness.World].
	Spares int
	// Local selects the local world, which runs nodes and agents as processes in their own namespaces,
	// without an engine. It needs Linux 5.12, and root or user namespaces. Only an [Image.Ref] needs an
	// engine, from which it is exported.
	Local bool
	// Name is used in the names of the containers. The default is "assay".
	Name string
	// StartTimeout bounds the time until all nodes are ready, excluding the preparation of images and
	// disks. Zero means [harness.DefaultStartTimeout].
	StartTimeout time.Duration
	// Publish makes clients use published ports even if the nodes' addresses are directly reachable.
	Publish bool
	// FaultyDisks mounts a fault-injecting file system at each [Container.DataDir], as power and disk
	// faults require (see [NeedsFaultyDisks]). Start fails if the engine cannot do that.
	FaultyDisks bool
	// DiskMechanism selects that file system. Empty means the first that works.
	DiskMechanism DiskMechanism
	// Seed determines how many unsynced writes each file keeps in a power loss.
	Seed uint64
	// Unguarded permits a run without the reaper when the engine's socket cannot be mounted into a
	// container. If the harness is then killed, its containers remain.
	Unguarded bool
	// Logf receives notices for the user, such as a slow image build. It may be nil.
	Logf func(format string, args ...any)
	// Override is applied to the container of every node.
	Override Override
}

// DiskMechanism is an implementation of [Config.FaultyDisks].
type DiskMechanism string

// The mechanisms, in order of preference.
const (
	// FUSE intercepts every call and supports every disk fault.
	FUSE DiskMechanism = "FUSE"
	// Ext4 forcibly shuts down a real 4 GiB file system on a loop device. It supports only
	// [harness.CanLosePower].
	Ext4 DiskMechanism = "ext4"
	// UndoLog needs no mount: [GoBinary] builds the nodes' programs so that they log how to undo
	// unsynced writes. It supports only [harness.CanLosePower].
	UndoLog DiskMechanism = "undo-log"
)

// diskMechanisms are tried in this order.
var diskMechanisms = []DiskMechanism{FUSE, Ext4, UndoLog}

type undoLogKey struct{}

// WantsUndoLog reports whether [System.Image] is being called for [UndoLog]. If so, all programs in
// the image must be built by [GoBinary] with that context.
func WantsUndoLog(ctx context.Context) bool { return ctx.Value(undoLogKey{}) != nil }

const maxNodes = 200 // of the 254 addresses of the run's network

func (c *Config) validate() error {
	switch {
	case c.System == nil:
		return errors.New("docker.Config.System is nil: set it to the system under test")
	case c.Nodes < 1 || c.Nodes > maxNodes:
		return fmt.Errorf("docker.Config.Nodes is %d: use 1 to %d", c.Nodes, maxNodes)
	case c.DiskMechanism != "" && !slices.Contains(diskMechanisms, c.DiskMechanism):
		return fmt.Errorf("docker.Config.DiskMechanism is %q: use one of %q, or leave it empty", c.DiskMechanism, diskMechanisms)
	case c.Spares < 0 || c.Nodes+c.Spares > maxNodes:
		return fmt.Errorf("docker.Config.Spares is %d: with %d nodes, use 0 to %d", c.Spares, c.Nodes, maxNodes-c.Nodes)
	}
	if c.Name == "" {
		c.Name = "assay"
	}
	if c.StartTimeout == 0 {
		c.StartTimeout = harness.DefaultStartTimeout
	}
	if c.Logf == nil {
		c.Logf = func(string, ...any) {}
	}
	return nil
}
