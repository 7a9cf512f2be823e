package realworld

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
)

// Config describes the cluster to start. local.Config documents its fields.
type Config struct {
	System        node.System
	Nodes         int
	Spares        int
	Name          string
	StartTimeout  time.Duration
	FaultyDisks   bool
	DiskMechanism node.DiskMechanism
	Seed          uint64
	Logf          func(format string, args ...any)
	Override      node.Override
}

// declared returns the user's system, which has the optional interfaces. Config.System differs from it if it is
// an adapter that supplies the images.
func (c *Config) declared() harness.System {
	if adapter, ok := c.System.(interface{ AdaptedSystem() harness.System }); ok {
		return adapter.AdaptedSystem()
	}
	return c.System
}

// diskMechanisms are tried in this order.
var diskMechanisms = []node.DiskMechanism{node.FUSE, node.Ext4, node.UndoLog}

const maxNodes = 200 // of the 254 addresses of the run's network

// validate checks the configuration of the named world, and fills in its defaults.
func (c *Config) validate(world string) error {
	switch {
	case c.System == nil:
		return fmt.Errorf("%s.Config.System is nil: set it to the system under test", world)
	case c.Nodes < 1 || c.Nodes > maxNodes:
		return fmt.Errorf("%s.Config.Nodes is %d: use 1 to %d", world, c.Nodes, maxNodes)
	case c.DiskMechanism != "" && !slices.Contains(diskMechanisms, c.DiskMechanism):
		return fmt.Errorf("%s.Config.DiskMechanism is %q: use one of %q, or leave it empty",
			world, c.DiskMechanism, diskMechanisms)
	case c.Spares < 0 || c.Nodes+c.Spares > maxNodes:
		return fmt.Errorf("%s.Config.Spares is %d: with %d nodes, use 0 to %d",
			world, c.Spares, c.Nodes, maxNodes-c.Nodes)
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
