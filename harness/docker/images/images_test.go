package images

import (
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestValidate(t *testing.T) {
	for want, s := range map[string]Source{
		"no source":                  {},
		"several sources (ref, dir)": {Ref: "a", Dir: "b"},
		"paths without programs":     {Ref: "a", Paths: []string{"b"}},
		"without a dockerfile":       {Dir: "a", Context: "b"},
		"not to archive":             {Archive: "a", Platform: "linux/amd64"},
		"empty entry":                {Programs: []string{""}},
	} {
		_, err := s.Image(t.Context(), "amd64")
		require.ErrorContains(t, err, want)
	}
}

func TestDir(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("hard links are detected only on Linux")
	}
	dir := write(t, "bin/a=1", "proc/1=")
	require.NoError(t, os.Link(filepath.Join(dir, "bin/a"), filepath.Join(dir, "bin/b")))
	require.NoError(t, os.Symlink("/etc", filepath.Join(dir, "link")))
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			image, err := Source{Dir: dir}.Image(t.Context(), "amd64")
			if assert.NoError(t, err) {
				image.Files[0].Path = "/changed"
			}
		})
	}
	wg.Wait()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "later"), nil, 0o644))
	image, err := Source{Dir: dir}.Image(t.Context(), "amd64")
	require.NoError(t, err)
	require.Equal(t, []string{"bin/", "bin/a=1", "bin/b=1", "link->/etc"}, entries(t, image.Files))
	require.True(t, image.Files[2].HardLink)
	require.Equal(t, image.Files[1].Source, image.Files[2].Source)
	require.Zero(t, image.Files[1].UID)
}

func TestBuildContext(t *testing.T) {
	dir := write(t, "Dockerfile=FROM scratch", ".dockerignore=\ufeffDockerfile\r\n# comment\r\nlogs\r\n!logs/kept\r\n**/*.key\r\n",
		"logs/kept=", "logs/other=", "src/a=", "src/a.key=")
	files, err := Source{Dockerfile: filepath.Join(dir, "Dockerfile")}.buildContext(t.Context())
	require.NoError(t, err)
	require.Equal(t, []string{"logs/kept=", "src/", "src/a=", sentDockerfile + "=FROM scratch"}, entries(t, files[:len(files)-1]))
}
