// Package localimage builds container images for tests that have no registry.
package localimage

import (
	"net/netip"
	"os"
	"runtime"
	"testing"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/network"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/images"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// Ryuk, the reaper of testcontainers, would have to be pulled.
func init() { _ = os.Setenv("TESTCONTAINERS_RYUK_DISABLED", "true") }

// Of returns the name of an image that has a program of this machine. It skips the test if that is not installed.
func Of(t testing.TB, program string) string {
	t.Helper()
	return From(t, images.Source{Programs: []string{program}})
}

// From returns the name of an image that has some files of this machine. It skips the test if a program is missing.
func From(t testing.TB, source images.Source) string {
	t.Helper()
	for _, program := range source.Programs {
		need.Program(t, program)
	}
	need.Linux(t)
	need.Engine(t)
	root, err := source.Image(t.Context(), runtime.GOARCH)
	require.NoError(t, err)
	dockerfile := docker.File{Path: "/Dockerfile", Data: []byte("FROM scratch\nCOPY . /\n")}
	build := docker.Build{Context: append(root.Files, dockerfile), Dockerfile: "Dockerfile"}
	image, err := docker.BuildImage(t.Context(), build)
	require.NoError(t, err)
	return image.Ref
}

// KeepLocal publishes a container's port only on the loopback interface, and keeps its name lookups on its network.
func KeepLocal(port string) func(*container.HostConfig) {
	loopback := netip.MustParseAddr("127.0.0.1")
	return func(h *container.HostConfig) {
		h.PortBindings = network.PortMap{network.MustParsePort(port): {{HostIP: loopback}}}
		h.DNS, h.DNSSearch, h.DNSOptions = []netip.Addr{loopback}, []string{"."}, []string{"timeout:1", "attempts:1"}
	}
}
