//go:build chaos

package docker

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/api/types/volume"
	"github.com/docker/docker/client"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// WatchLeaks records the runs for which this process creates containers. The result returns an error if the engine
// still has anything of them. Other processes' runs are ignored.
func WatchLeaks() (check func() error) {
	var mu sync.Mutex
	runs := map[string]bool{}
	adjustSpec = func(s *backend.Spec) {
		mu.Lock()
		defer mu.Unlock()
		if run := s.Labels[agent.LabelRun]; run != "" {
			runs[run] = true
		}
	}
	return func() error {
		mu.Lock()
		defer mu.Unlock()
		if len(runs) == 0 {
			return nil
		}
		left, err := ObjectsOf(slices.Collect(maps.Keys(runs))...)
		if len(left) > 0 {
			return fmt.Errorf("the tests left these on the engine: %s", strings.Join(left, ", "))
		}
		return err
	}
}

// ObjectsOf lists the containers, networks and volumes that have one of the runs in their label or their name.
func ObjectsOf(runs ...string) (found []string, err error) {
	ctx := context.Background()
	cli, err := client.NewClientWithOpts(client.FromEnv, client.WithAPIVersionNegotiation())
	if err != nil {
		return nil, err
	}
	defer cli.Close()
	add := func(kind, name string, labels map[string]string) {
		owns := func(run string) bool { return labels[agent.LabelRun] == run || strings.Contains(name, "-"+run) }
		if slices.ContainsFunc(runs, owns) {
			found = append(found, kind+" "+name)
		}
	}
	containers, containersErr := cli.ContainerList(ctx, container.ListOptions{All: true})
	for _, c := range containers {
		add("container", strings.Join(c.Names, ","), c.Labels)
	}
	networks, networksErr := cli.NetworkList(ctx, network.ListOptions{})
	for _, n := range networks {
		add("network", n.Name, n.Labels)
	}
	volumes, volumesErr := cli.VolumeList(ctx, volume.ListOptions{})
	for _, v := range volumes.Volumes {
		add("volume", v.Name, v.Labels)
	}
	return found, errors.Join(containersErr, networksErr, volumesErr)
}

// A node may be created while its run is being removed, after its volume is gone.
func TestRecreatedVolumeIsSwept(t *testing.T) {
	t.Parallel()
	need.Engine(t)
	e, err := connect(t.Context())
	require.NoError(t, err)
	defer e.Close()
	if e.podman {
		t.Skip("Podman ignores the labels of a mount")
	}
	run := rand.Text()
	_, err = e.Create(t.Context(), backend.Spec{
		Image:  EnsureImage(t, Image{Files: []File{{Path: "/a"}}, Entrypoint: []string{"/a"}}),
		Labels: map[string]string{agent.LabelRun: run},
		Binds:  []backend.Bind{{Source: "assay-" + run + "-data0", Target: "/data"}},
	})
	require.NoError(t, err)
	require.NoError(t, e.Sweep(t.Context(), run, ""))
	left, err := ObjectsOf(run)
	require.NoError(t, err)
	require.Empty(t, left)
}
