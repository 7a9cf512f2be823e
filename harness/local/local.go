package local

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/harness/internal/realworld"
	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
	"github.com/assay-chaos/assay/harness/node"
)

// Config describes the cluster to start.
type Config struct {
	System node.System
	Nodes  int
	// Spares is the number of nodes that may join later; see [harness.World].
	Spares int
	// Name is used in the names of the run's directories. The default is "assay".
	Name string
	// StartTimeout bounds the time until all nodes are ready, excluding the preparation of images and
	// disks. Zero means [harness.DefaultStartTimeout].
	StartTimeout time.Duration
	// FaultyDisks mounts a fault-injecting file system at each [node.Container.DataDir], as power and disk
	// faults require (see [node.NeedsFaultyDisks]). Start fails if the machine cannot do that.
	FaultyDisks bool
	// DiskMechanism selects that file system. Empty means the first that works.
	DiskMechanism node.DiskMechanism
	// Seed determines how many unsynced writes each file keeps in a power loss.
	Seed uint64
	// Logf receives notices for the user, such as a slow image build. It may be nil.
	Logf func(format string, args ...any)
	// Override is applied to the container of every node.
	Override node.Override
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

// GoBinary builds a Go main package as a static Linux program for arch, a GOARCH value, for use in
// a [node.Image]. It runs the go command in the current directory's module, with these build flags. A
// package with a version, as in go.etcd.io/etcd/server/v3@v3.5.21, is built outside any module.
func GoBinary(ctx context.Context, pkg, arch string, flags ...string) ([]byte, error) {
	return gobuild.Program(ctx, "", pkg, arch, nil, flags...)
}
