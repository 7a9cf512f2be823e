//go:build linux

package release

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
	"text/template"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

const (
	root    = "../../.."
	version = "0.999.0"
)

// config is the part of .goreleaser.yaml that the tests follow.
type config struct {
	Before struct{ Hooks []string }
	Builds []struct {
		Main                      string
		Env, Flags, Tags, Ldflags []string
	}
	Archives []struct {
		Name string `yaml:"name_template"`
	}
	Checksum struct {
		Name string `yaml:"name_template"`
	}
}

func readYAML[T any](t *testing.T, file string) (v T) {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(text, &v), file)
	return v
}

// release is the files of one release for this platform, named as .goreleaser.yaml names them.
type release struct {
	files              fstest.MapFS
	archive, checksums *fstest.MapFile
}

func newRelease(t *testing.T, program []byte) release {
	var archive bytes.Buffer
	zipped, err := gzip.NewWriterLevel(&archive, gzip.BestSpeed)
	require.NoError(t, err)
	w := tar.NewWriter(zipped)
	require.NoError(t, w.AddFS(fstest.MapFS{"assay": {Data: program, Mode: 0o755}}))
	require.NoError(t, w.Close())
	require.NoError(t, zipped.Close())

	cfg := readYAML[config](t, filepath.Join(root, ".goreleaser.yaml"))
	var name strings.Builder
	fields := map[string]string{"Version": version, "Os": "linux", "Arch": runtime.GOARCH}
	require.NoError(t, template.Must(template.New("").Parse(cfg.Archives[0].Name+".tar.gz")).Execute(&name, fields))
	r := release{
		archive:   &fstest.MapFile{Data: archive.Bytes()},
		checksums: &fstest.MapFile{Data: fmt.Appendf(nil, "%064d  another.zip\n%x  %s\n", 0, sha256.Sum256(archive.Bytes()), &name)},
	}
	r.files = fstest.MapFS{"v" + version + "/" + name.String(): r.archive, "v" + version + "/" + cfg.Checksum.Name: r.checksums}
	return r
}

// step is a step of an action or a workflow.
type step struct{ Run string }

func actionSteps(t *testing.T) []step {
	return readYAML[struct{ Runs struct{ Steps []step } }](t, filepath.Join(root, "action.yml")).Runs.Steps
}

// run executes the step as a runner does, and returns its output.
func (s step) run(t *testing.T, env ...string) (string, error) {
	cmd := exec.CommandContext(t.Context(), need.Program(t, "bash"), "--noprofile", "--norc", "-eo", "pipefail", "-c", s.Run)
	cmd.Env = append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// install serves the release on loopback, installs it with the action, and returns the executable.
func (r release) install(t *testing.T, env ...string) (program string, err error) {
	need.Program(t, "curl")
	server := httptest.NewServer(http.FileServerFS(r.files))
	defer server.Close()
	dir := t.TempDir()
	path, output := filepath.Join(dir, "path"), filepath.Join(dir, "output")
	out, err := actionSteps(t)[0].run(t, append([]string{
		"ASSAY_VERSION=v" + version, "ASSAY_SHA256=", "ASSAY_RELEASES_URL=" + server.URL, "no_proxy=127.0.0.1",
		"RUNNER_OS=Linux", "RUNNER_ARCH=" + map[string]string{"amd64": "X64", "arm64": "ARM64"}[runtime.GOARCH], "RUNNER_TEMP=" + dir,
		"GITHUB_ACTION_PATH=" + root, "GITHUB_PATH=" + path, "GITHUB_OUTPUT=" + output,
	}, env...)...)
	if err != nil {
		require.NoFileExists(t, path, "a failed installation must not change PATH")
		return "", fmt.Errorf("%w: %s", err, out)
	}
	bin, err := os.ReadFile(path)
	require.NoError(t, err)
	program = filepath.Join(strings.TrimSpace(string(bin)), "assay")
	outputs, err := os.ReadFile(output)
	require.NoError(t, err)
	require.Equal(t, "path="+program+"\n", string(outputs))
	return program, nil
}

const printArguments = "#!/bin/sh\nprintf '<%s>' \"$@\"\n"

func TestActionInstallsAndRuns(t *testing.T) {
	program, err := newRelease(t, []byte(printArguments)).install(t)
	require.NoError(t, err)
	out, err := actionSteps(t)[1].run(t, "ASSAY_PATH="+program, "ASSAY_ARGS=run  --seed 1\n* $(true); $HOME")
	require.NoError(t, err)
	require.Equal(t, "<run><--seed><1><*><$(true);><$HOME>", out)
}

func TestActionVerifiesTheArchive(t *testing.T) {
	r := newRelease(t, []byte(printArguments))
	sum := fmt.Sprintf("%X", sha256.Sum256(r.archive.Data))
	for env, want := range map[string]string{
		"ASSAY_SHA256=" + strings.Repeat("1", 64): "checksum mismatch",
		"ASSAY_SHA256=abc":                        "no valid SHA-256",
		"ASSAY_VERSION=main":                      "not that of a release",
		"ASSAY_VERSION=v1.0.0/../x":               "not that of a release",
		"ASSAY_VERSION=v1.0.0":                    "cannot download checksums.txt",
		"RUNNER_OS=macOS":                         "no valid SHA-256 checksum for assay_" + version + "_darwin_",
		"RUNNER_ARCH=X86":                         "no release for X86",
	} {
		_, err := r.install(t, env)
		require.ErrorContains(t, err, want, env)
	}
	_, err := r.install(t, "ASSAY_SHA256="+sum)
	require.NoError(t, err)

	r.archive.Data = newRelease(t, []byte("another program")).archive.Data
	_, err = r.install(t)
	require.ErrorContains(t, err, "checksum mismatch")
}

// GitHub substitutes an expression before the shell parses the script, so its value would be code.
func TestScriptsContainNoExpression(t *testing.T) {
	steps := actionSteps(t)
	workflows, err := filepath.Glob(filepath.Join(root, "examples", "ci", "github-*.yml"))
	require.NoError(t, err)
	require.NotEmpty(t, workflows)
	type job struct{ Steps []step }
	for _, file := range workflows {
		jobs := readYAML[struct{ Jobs map[string]job }](t, file).Jobs
		require.NotEmpty(t, jobs, file)
		for _, job := range jobs {
			steps = append(steps, job.Steps...)
		}
	}
	for _, s := range steps {
		require.NotContains(t, s.Run, "${{")
	}
}
