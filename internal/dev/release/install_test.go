//go:build linux && nightly

package release

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// commands are the arguments of a short run in each world. Each must exit with status 0.
var commands = map[string]string{
	"matrix":  "matrix --settings abd --nemesis none --nodes 3 --runs 1 --claims linearizable --prices=false",
	"local":   "run --world local --setting abd --nemesis partition --seed 1 --duration 8s --rate 100 --claims linearizable",
	"docker":  "run --world docker --setting abd --nemesis partition --seed 1 --duration 8s --rate 100 --claims linearizable",
	"program": "run --world program --setting abd --nemesis partition --seed 1 --duration 8s --rate 100 --claims linearizable",
}

// run returns the output of a command that must succeed. env overrides this process's environment.
func run(t *testing.T, dir string, env []string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), env...)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s\n%s", strings.Join(args, " "), out)
	return strings.TrimSpace(string(out))
}

// runInEmptyDirectory runs the named commands of an installed program, each as a subtest.
func runInEmptyDirectory(t *testing.T, program string, env []string, names ...string) {
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			require.Contains(t, run(t, t.TempDir(), env, append([]string{program}, strings.Fields(commands[name])...)...), "HELD")
		})
	}
}

// publish commits the working tree to a new repository, and tags it. It returns the repository and
// an environment in which the go command has an empty module cache, fetches assay from that
// repository, and fetches all other modules from the user's module cache if they are there.
func publish(t *testing.T) (repo string, env []string) {
	repo = t.TempDir()
	need.Checkout(t)
	for name := range strings.SplitSeq(run(t, root, nil, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"), "\x00") {
		info, err := os.Lstat(filepath.Join(root, name))
		if err != nil || !info.Mode().IsRegular() {
			continue
		}
		data, err := os.ReadFile(filepath.Join(root, name))
		require.NoError(t, err)
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(repo, name)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(repo, name), data, info.Mode()))
	}
	run(t, root, nil, "go", "mod", "download")
	env = []string{
		"CGO_ENABLED=0", "GOFLAGS=", "GOWORK=off", "GOSUMDB=off", "GOPRIVATE=" + sources.Module, "GOMODCACHE=" + t.TempDir(),
		"GOPROXY=file://" + filepath.Join(run(t, root, nil, "go", "env", "GOMODCACHE"), "cache", "download") + "," + run(t, root, nil, "go", "env", "GOPROXY"),
		"GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_ALLOW_PROTOCOL=file", "GIT_CONFIG_COUNT=1",
		"GIT_CONFIG_KEY_0=url.file://" + repo + ".insteadOf", "GIT_CONFIG_VALUE_0=https://" + sources.Module,
	}
	t.Cleanup(func() { // The module cache is read-only.
		clean := exec.Command("go", "clean", "-modcache")
		clean.Env = append(os.Environ(), env...)
		out, err := clean.CombinedOutput()
		require.NoError(t, err, "%s", out)
	})
	run(t, repo, env, "git", "init", "--quiet")
	run(t, repo, env, "git", "add", "--all")
	run(t, repo, env, "git", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--quiet", "--message=Release")
	run(t, repo, env, "git", "tag", "v"+version)
	return repo, env
}

// buildRelease builds the binary for this platform, with the hook and the flags of .goreleaser.yaml.
func buildRelease(t *testing.T, repo string, env []string) []byte {
	cfg := readYAML[config](t, filepath.Join(repo, ".goreleaser.yaml"))
	require.Len(t, cfg.Before.Hooks, 1)
	run(t, repo, slices.Concat(env, []string{"GOFLAGS=-trimpath"}), append(strings.Fields(cfg.Before.Hooks[0]), "-arch", runtime.GOARCH)...)
	b, out := cfg.Builds[0], filepath.Join(t.TempDir(), "assay")
	run(t, repo, slices.Concat(env, b.Env), slices.Concat([]string{"go", "build"}, b.Flags,
		[]string{"-tags", strings.Join(b.Tags, ","), "-ldflags", strings.Join(b.Ldflags, " "), "-o", out, b.Main})...)
	program, err := os.ReadFile(out)
	require.NoError(t, err)
	return program
}

// TestInstall needs git, curl, the docker command and an engine. All its builds use -trimpath, so
// that they share the build cache with each other and with earlier runs.
func TestInstall(t *testing.T) {
	repo, env := publish(t)

	t.Run("archive", func(t *testing.T) {
		binary := buildRelease(t, repo, env)
		program, err := newRelease(t, binary).install(t)
		require.NoError(t, err)
		withoutGo := []string{"PATH=" + filepath.Dir(program)}
		require.Contains(t, run(t, t.TempDir(), withoutGo, program, "--version"), "v"+version+" ")
		require.Contains(t, run(t, t.TempDir(), withoutGo, program, "version"), "assay v"+version+" ")
		runInEmptyDirectory(t, program, withoutGo, "matrix", "local", "docker")

		t.Run("image", func(t *testing.T) { testImage(t, binary) })
		t.Run("program without Go", func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), program, strings.Fields(commands["program"])...)
			cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), withoutGo...)
			out, err := cmd.CombinedOutput()
			require.Error(t, err)
			require.Contains(t, string(out), "install Go")
		})
		runInEmptyDirectory(t, program, env, "program") // It downloads the sources of its version.
	})

	t.Run("go install", func(t *testing.T) {
		// Only package sources looks at file names. Overriding its -trimpath with a prefix that matches
		// nothing gives the behaviour of a plain go install, without compiling every dependency again.
		bin := t.TempDir()
		run(t, bin, slices.Concat(env, []string{"GOBIN=" + bin}), "go", "install", "-trimpath", "-ldflags=-s -w",
			"-gcflags="+sources.Module+"/internal/base/sources=-trimpath="+bin, sources.Module+"/cmd/assay@v"+version)
		runInEmptyDirectory(t, filepath.Join(bin, "assay"), env, "matrix", "local", "docker", "program")
	})

	t.Run("vendor", func(t *testing.T) {
		dir := t.TempDir()
		text := "package main\n\nimport _ \"" + sources.Module + "/store/sut\"\n\nfunc main() {}\n"
		require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(text), 0o644))
		run(t, dir, env, "go", "mod", "init", "example.org/vendored")
		run(t, dir, env, "go", "mod", "edit", "-require", sources.Module+"@v"+version)
		run(t, dir, env, "go", "mod", "tidy")
		run(t, dir, env, "go", "mod", "vendor")
		for _, pkg := range []string{"harness/docker/agent/assay-agent", "store/node/assay-node", "store/sut/assay-clients"} {
			run(t, dir, env, "go", "list", "-mod=vendor", "-deps", sources.Module+"/"+pkg)
		}
	})
}

// testImage builds the image of a release, and runs the simulator in it.
func testImage(t *testing.T, binary []byte) {
	dir, platform := t.TempDir(), "linux/"+runtime.GOARCH
	require.NoError(t, os.MkdirAll(filepath.Join(dir, platform), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(dir, platform, "assay"), binary, 0o755))
	idFile := filepath.Join(t.TempDir(), "id")
	run(t, root, nil, "docker", "build", "--file", "internal/dev/release/Dockerfile", "--iidfile", idFile, "--build-arg", "TARGETPLATFORM="+platform, dir)
	id, err := os.ReadFile(idFile)
	require.NoError(t, err)
	t.Cleanup(func() {
		require.NoError(t, exec.Command("docker", "image", "rm", string(id)).Run())
	})
	out := run(t, dir, nil, append([]string{"docker", "run", "--rm", "--network=none", string(id)}, strings.Fields(commands["matrix"])...)...)
	require.Contains(t, out, "HELD")
}
