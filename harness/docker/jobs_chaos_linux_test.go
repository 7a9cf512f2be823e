//go:build chaos

package docker_test

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// quorum starts node 0, a job and node 1 in that order. No node is ready until node 1 runs.
type quorum struct {
	testSystem
	job []string
}

func (s quorum) Container(node int, peers []docker.Peer) docker.Container {
	c := s.testSystem.Container(node, peers)
	if c.Hostname = "n1"; node == 1 {
		c.Hostname, c.After, c.Until = "n2", []int{0, 2}, map[int]docker.Stage{0: docker.Started}
	}
	return c
}

func (s quorum) Jobs([]docker.Peer) ([]docker.Job, error) {
	c := docker.Container{Entrypoint: s.job, After: []int{0}, Until: map[int]docker.Stage{0: docker.Healthy}}
	return []docker.Job{{Name: "form", Container: c}}, nil
}

func (s quorum) NodeHealthy(ctx context.Context, w harness.World, node int) error {
	return s.Ready(ctx, w.(*docker.World).Addr(node))
}

func (s quorum) NodeReady(ctx context.Context, w harness.World, _ int) error {
	return errors.Join(s.NodeHealthy(ctx, w, 0), s.NodeHealthy(ctx, w, 1))
}

func TestJobsAndStages(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	lookup := []string{"/testnode", "lookup", "n1"}
	w := start(t, docker.Config{Local: true, Nodes: 2, System: quorum{job: lookup}})
	addrs, err := w.RunCommand(t.Context(), 1, lookup)
	require.NoError(t, err)
	require.Equal(t, "["+w.NodeAddr(0).String()+"]", addrs)
	crashes, err := w.Crashes(t.Context())
	require.NoError(t, err)
	require.Empty(t, crashes)
	failing := quorum{job: []string{"/testnode", "fail"}}
	_, err = docker.Start(t.Context(), docker.Config{Local: true, Nodes: 2, System: failing})
	require.ErrorContains(t, err, "job form: exited with status 3")
	require.ErrorContains(t, err, "to stderr")
}
