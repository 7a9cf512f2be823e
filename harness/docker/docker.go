package docker

import (
	"time"

	"github.com/assay-chaos/assay/harness/internal/realworld"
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

// shared returns the fields that do not depend on the runtime.
func (c Config) shared() realworld.Config {
	return realworld.Config{
		System: c.System, Nodes: c.Nodes, Spares: c.Spares, Name: c.Name, StartTimeout: c.StartTimeout,
		FaultyDisks: c.FaultyDisks, DiskMechanism: c.DiskMechanism, Seed: c.Seed, Logf: c.Logf, Override: c.Override,
	}
}

// World is a running cluster. The docker and local worlds share this type. It implements
// [harness.World], [harness.CommandRunner], [harness.VariantStarter], [harness.DiskSyncer] and other
// optional interfaces, and has these further methods:
//
//	Addr(node int) string           // where clients reach the node's first port, also after a restart
//	PortAddr(node, port int) string // the same for any of its ports; "" for an undeclared port
//	NodeAddr(node int) netip.Addr   // where other nodes reach the node
//	Run() string                    // the label assay.run of the cluster's resources
type World = realworld.World
