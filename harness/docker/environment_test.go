//go:build chaos

package docker

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/image"
	"github.com/stretchr/testify/require"
)

// Tests that call the first three functions must not be parallel.

// DenyBridgeRules makes the host's agent fail to create its table, as without NF_TABLES_BRIDGE.
func DenyBridgeRules(t *testing.T) {
	override(t, &hostSpec, func(s spec) spec { s.caps = nil; return s })
}

// HideBridge puts the host's agent into a namespace without the bridge, as a rootless engine does.
func HideBridge(t *testing.T) {
	override(t, &hostSpec, func(s spec) spec { s.network = "none"; return s })
}

// BlockPropagation keeps the mounts of the disks inside their agent, without an error of the engine.
func BlockPropagation(t *testing.T) {
	override(t, &disksSpec, func(s spec) spec {
		s.binds = slices.Clone(s.binds)
		for i, bind := range s.binds {
			s.binds[i] = strings.Replace(bind, ":rshared", ":rslave", 1)
		}
		return s
	})
}

func override(t *testing.T, hook *func(spec) spec, f func(spec) spec) {
	before := *hook
	t.Cleanup(func() { *hook = before })
	*hook = f
}

// FiltersAtNodes reports whether links are cut in the nodes' namespaces.
func (w *World) FiltersAtNodes() bool { return w.filters != nil }

// ImportImage makes an image with a STOPSIGNAL, for the time of a test.
func ImportImage(t *testing.T, files []File, entrypoint, stopSignal string) string {
	e, err := connect(t.Context())
	require.NoError(t, err)
	archive, err := imageTar(files)
	require.NoError(t, err)
	ref := imageRegistry + "/test:" + strings.ToLower(t.Name())
	require.NoError(t, e.importImage(t.Context(), ref, bytes.NewReader(archive), nil))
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
	e, err := connect(t.Context())
	require.NoError(t, err)
	defer e.Close()
	ref, err := e.ensureImage(t.Context(), "node", img, t.Logf)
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
