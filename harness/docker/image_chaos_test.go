//go:build chaos && linux

package docker_test

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/images"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// imageSystem runs an image as it is configured.
type imageSystem struct {
	testSystem
	image docker.Image
}

func (s imageSystem) Image(context.Context, string) (docker.Image, error) { return s.image, nil }
func (imageSystem) Ready(context.Context, string) error                   { return nil }
func (imageSystem) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Ports: []int{1}, DataDir: "/data", Env: map[string]string{"B": "node"}, Files: []docker.File{
		{Path: "/tmp/added", Mode: 0o640, UID: 7, GID: 8},
		{Path: "/absolute/link", Link: "/tmp/added"},
	}}
}

// TestImageSources passes one file system through every source, and runs the result in both worlds.
func TestImageSources(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.Root(t) // for the owners of files in the local world
	const value = `a "b" $c \d`
	image, err := images.Source{Programs: []string{"stat", "id", "sleep"}}.Image(t.Context(), runtime.GOARCH)
	require.NoError(t, err)
	image.Entrypoint = []string{"sh", "-c"}
	image.Cmd = []string{`trap 'exit 7' USR1; printf '%s\n' "$A" "$B" "$PWD"; id -un
		stat -c '%n %a %u:%g %h' /tmp /tmp/added /closed /data/seed /hard; stat -c %F /run/link; echo done; sleep 1000 & wait`}
	image.Env["A"], image.Env["B"] = value, "image"
	image.User, image.WorkDir, image.StopSignal = "nobody", "/var/tmp", "SIGUSR1"
	image.Files = append(image.Files,
		docker.File{Path: "/closed", ExactMode: true}, docker.File{Path: "/absolute", Link: "/run"},
		docker.File{Path: "/hard", Source: "doc.go", HardLink: true}, docker.File{Path: "/hard2", Source: "doc.go", HardLink: true},
		docker.File{Path: "/data", Mode: fs.ModeDir}, docker.File{Path: "/data/seed", Mode: 0o600, UID: 5, GID: 6})
	want := value + "\nnode\n/var/tmp\nnobody\n/tmp 1777 0:0 \n/tmp/added 640 7:8 1\n/closed 0 0:0 1\n/data/seed 600 5:6 1\n/hard 755 0:0 2\nsymbolic link\ndone\n"
	run := func(name string, image docker.Image) {
		for _, local := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s,local=%t", name, local), func(t *testing.T) {
				w := start(t, docker.Config{System: imageSystem{image: image}, Nodes: 1, Local: local})
				var log []byte
				eventually(t, "the node has printed everything", func() bool {
					log, _ = w.Log(t.Context(), 0)
					return strings.Contains(string(log), "done\n")
				})
				for line := range strings.Lines(want) {
					require.Contains(t, string(log), strings.TrimSuffix(line, "\n"))
				}
				ending, err := w.Terminate(t.Context(), 0, lease, lease)
				require.NoError(t, err)
				require.Equal(t, "exited with status 7", ending.How)
			})
		}
	}
	run("files", image)

	dir := t.TempDir()
	dockerfile := filepath.Join(dir, "Dockerfile")
	require.NoError(t, os.WriteFile(dockerfile, []byte("ARG BASE\nFROM $BASE\nSTOPSIGNAL SIGUSR1\n"), 0o644))
	built, err := images.Source{Dockerfile: dockerfile, Args: map[string]string{"BASE": docker.EnsureImage(t, image)}}.Image(t.Context(), runtime.GOARCH)
	require.NoError(t, err)
	run("dockerfile", built)

	need.Program(t, "docker")
	out, err := exec.CommandContext(t.Context(), "docker", "save", "-o", filepath.Join(dir, "saved.tar"), built.Ref).CombinedOutput()
	require.NoError(t, err, "%s", out)
	saved, err := images.Source{Archive: filepath.Join(dir, "saved.tar")}.Image(t.Context(), runtime.GOARCH)
	require.NoError(t, err)
	run("archive", saved)
}
