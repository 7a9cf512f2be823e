//go:build chaos

package docker

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/image"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// Tests that call the first four functions must not be parallel.

// DenyBridgeRules makes the host's agent fail to create its table, as without NF_TABLES_BRIDGE.
func DenyBridgeRules(t *testing.T) {
	override(t, agent.RoleHost, func(s *backend.Spec) { s.Caps = nil })
}

// HideBridge puts the host's agent into a namespace without the bridge, as a rootless engine does.
func HideBridge(t *testing.T) {
	override(t, agent.RoleHost, func(s *backend.Spec) { s.Network = "" })
}

// BlockPropagation keeps the mounts of the disks inside their agent, without an error of the engine.
func BlockPropagation(t *testing.T) {
	override(t, agent.RoleDisks, func(s *backend.Spec) {
		s.Binds = slices.Clone(s.Binds)
		for i := range s.Binds {
			s.Binds[i].Shared = false
		}
	})
}

// Withhold denies the agent the devices of some mechanisms, as an engine without them would.
func Withhold(t *testing.T, lacking ...DiskMechanism) {
	override(t, agent.RoleDisks, func(s *backend.Spec) {
		s.FUSE = s.FUSE && !slices.Contains(lacking, FUSE)
		if slices.Contains(lacking, Ext4) {
			s.Loop = false
			s.Caps = slices.DeleteFunc(slices.Clone(s.Caps), func(c string) bool { return c == "MKNOD" })
		}
	})
}

func override(t *testing.T, role string, adjust func(*backend.Spec)) {
	before := adjustSpec
	t.Cleanup(func() { adjustSpec = before })
	adjustSpec = func(s *backend.Spec) {
		before(s)
		if s.Labels[agent.LabelRole] == role {
			adjust(s)
		}
	}
}

// ImportImage makes an image with a STOPSIGNAL, for the time of a test.
func ImportImage(t *testing.T, files []File, entrypoint, stopSignal string) string {
	need.Engine(t)
	e, err := connect(t.Context())
	require.NoError(t, err)
	ref := imageRegistry + "/test:" + strings.ToLower(t.Name())
	require.NoError(t, backend.StreamImage(files, func(r io.Reader) error { return e.importImage(t.Context(), ref, r, nil) }))
	// Docker 20.10 cannot import a STOPSIGNAL, but it commits that of a container.
	c, err := e.ContainerCreate(t.Context(), &container.Config{Image: ref, Entrypoint: []string{entrypoint}, StopSignal: stopSignal}, nil, nil, nil, "")
	require.NoError(t, err)
	_, err = e.ContainerCommit(t.Context(), c.ID, container.CommitOptions{Reference: ref})
	require.NoError(t, errors.Join(err, e.ContainerRemove(t.Context(), c.ID, container.RemoveOptions{})))
	t.Cleanup(func() {
		defer e.Close()
		_, err := e.ImageRemove(context.Background(), ref, image.RemoveOptions{PruneChildren: true})
		require.NoError(t, err)
	})
	return ref
}

// EnsureImage gives the engine an image of files, and returns its reference.
func EnsureImage(t *testing.T, img Image) string {
	need.Engine(t)
	e, err := connect(t.Context())
	require.NoError(t, err)
	defer e.Close()
	ref, err := e.EnsureImage(t.Context(), "node", img, t.Logf)
	require.NoError(t, err)
	return ref
}

// SocketPath returns where the engine's machine has its socket.
func SocketPath(t *testing.T) string {
	e, err := connect(t.Context())
	require.NoError(t, err)
	defer e.Close()
	return e.socketPath()
}
