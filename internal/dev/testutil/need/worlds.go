package need

import (
	"context"
	"errors"
	"os"
	"sync"
	"testing"

	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// engineError uses a dry run of the cleanup to find the engine that the docker world would use.
var engineError = sync.OnceValue(func() error {
	_, err := linked.Docker.Cleanup(context.Background(), true)
	return err
})

// Engine requires a container engine. An engine that responds with errors is not missing.
func Engine(t testing.TB) {
	t.Helper()
	if linked.Docker == nil {
		t.Fatal("a test that needs an engine must import harness/docker")
	}
	if err := engineError(); errors.Is(err, node.ErrNoEngine) {
		Facility(t, "a container engine", err)
	}
}

// EngineFUSE requires an engine that can give containers /dev/fuse. It assumes that the engine is on this machine.
func EngineFUSE(t testing.TB) {
	t.Helper()
	Engine(t)
	_, err := os.Stat("/dev/fuse")
	Facility(t, "FUSE", err)
}

// Local requires the namespaces of the local world.
func Local(t testing.TB) {
	t.Helper()
	if probeNamespaces() != nil {
		UserNamespaces(t)
	}
}

// LocalFUSE requires the local world, and that this user can open /dev/fuse.
func LocalFUSE(t testing.TB) {
	t.Helper()
	Local(t)
	device, err := os.OpenFile("/dev/fuse", os.O_RDWR, 0)
	Facility(t, "FUSE", err)
	device.Close()
}

// UserNamespaces requires that this user can create a user namespace, and has capabilities in it.
func UserNamespaces(t testing.TB) {
	t.Helper()
	Facility(t, "user namespaces", probeUserNamespaces())
}

// Cluster describes what a cluster of real processes requires of the machine.
type Cluster struct {
	Local, FaultyDisks bool
	DiskMechanism      node.DiskMechanism
}

// World requires the cluster's world. Faulty disks require FUSE, unless another mechanism is selected.
func World(t testing.TB, c Cluster) {
	t.Helper()
	fuse := c.FaultyDisks && (c.DiskMechanism == "" || c.DiskMechanism == node.FUSE)
	switch {
	case c.Local && fuse:
		LocalFUSE(t)
	case c.Local:
		Local(t)
	case fuse:
		EngineFUSE(t)
	default:
		Engine(t)
	}
}
