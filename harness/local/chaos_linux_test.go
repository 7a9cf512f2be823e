//go:build chaos

// These tests cover a program that links only this world. Those of harness/docker test every fault in both worlds.

package local_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/local"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// server runs the test node, or the image ref if that is set.
type server struct {
	harness.System
	ref string
}

func (server) Name() string { return "server" }

func (s server) Image(ctx context.Context, arch string) (node.Image, error) {
	if s.ref != "" {
		return node.Image{Ref: s.ref}, nil
	}
	program, err := local.GoBinary(ctx, "github.com/assay-chaos/assay/harness/docker/internal/testnode", arch)
	return node.Image{Files: []node.File{{Path: "/server", Data: program}}, Entrypoint: []string{"/server"}}, err
}

func (server) Container(int, []node.Peer) node.Container {
	return node.Container{Cmd: []string{":8080", "/data"}, Ports: []int{8080}, DataDir: "/data"}
}

func (server) Ready(ctx context.Context, addr string) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return err
	}
	return conn.Close()
}

func TestImportRegistersOnlyThisWorld(t *testing.T) {
	need.Local(t)
	require.Nil(t, linked.Docker)
	w, err := linked.Local.Start(t.Context(), linked.RealConfig{Cluster: linked.Cluster{System: server{}, Nodes: 2}})
	require.NoError(t, err)
	defer func() { require.NoError(t, w.Close(context.Background())) }()
	require.IsType(t, &local.World{}, w)
	require.Equal(t, "local", w.Name())

	links := []harness.Link{{From: 0, To: 1}, {From: 1, To: 0}}
	require.NoError(t, w.Cut(t.Context(), "one-way", links[:1], time.Hour))
	arrived, err := w.Probe(t.Context(), links)
	require.NoError(t, err)
	require.Equal(t, []bool{false, true}, arrived)
}

func TestStartNamesTheRemedy(t *testing.T) {
	need.Local(t)
	_, err := local.Start(t.Context(), local.Config{System: server{}})
	require.ErrorContains(t, err, "local.Config.Nodes is 0")
	_, err = local.Start(t.Context(), local.Config{System: server{ref: "assay.invalid/none"}, Nodes: 1})
	require.ErrorContains(t, err, `import _ "github.com/assay-chaos/assay/harness/docker"`)
}
