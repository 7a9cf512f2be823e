//go:build !wasip1

package gobuild

import (
	"bytes"
	"context"
	"debug/elf"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/internal/base/atomicfile"
	"github.com/assay-chaos/assay/internal/base/pin"
	"github.com/assay-chaos/assay/internal/base/prebuilt"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/base/usercache"
)

// Self returns the running executable. It returns an error unless
// the executable is a static Linux program for arch.
func Self(arch string) ([]byte, error) {
	b, err := readSelf()
	if err != nil {
		return nil, err
	}
	if err := checkStatic(b, arch); err != nil {
		return nil, fmt.Errorf("%s: %w", os.Args[0], err)
	}
	return b, nil
}

// readSelf reads the running program once: it may be both the agents' and the nodes'.
var readSelf = sync.OnceValues(func() ([]byte, error) {
	path, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return mapProgram(path)
})

// checkStatic returns an error unless a program can run in an empty image on arch.
func checkStatic(program []byte, arch string) error {
	f, err := elf.NewFile(bytes.NewReader(program))
	if err != nil {
		return fmt.Errorf("not a Linux program: %w", err)
	}
	machines := map[string]elf.Machine{
		"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64, "s390x": elf.EM_S390,
		"ppc64le": elf.EM_PPC64, "riscv64": elf.EM_RISCV,
	}
	if want, known := machines[arch]; !known || f.Machine != want {
		return fmt.Errorf("built for %v, but the engine runs %s", f.Machine, arch)
	}
	for _, p := range f.Progs {
		if p.Type == elf.PT_INTERP {
			return errors.New("not statically linked (build with CGO_ENABLED=0)")
		}
	}
	return nil
}

// goBinaries caches successful builds, because sources do not change during a test. Failures are not
// cached: the next caller may have a longer timeout.
var goBinaries sync.Map // of goTarget to *goBinary

type goTarget struct {
	dir, pkg, arch  string
	flags, versions string // separated by NUL
	undoLog         bool
}

type goBinary struct {
	mu      sync.Mutex
	program []byte
}

// Program builds a main package for arch, a GOARCH value, by running the go command in dir. The
// versions replace those in go.mod. See docker.GoBinary for the fallbacks.
func Program(ctx context.Context, dir, pkg, arch string, versions []string, flags ...string) ([]byte, error) {
	target := goTarget{dir, pkg, arch, strings.Join(flags, "\x00"), strings.Join(versions, "\x00"), WantsUndoLog(ctx)}
	entry, _ := goBinaries.LoadOrStore(target, &goBinary{})
	b := entry.(*goBinary)
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.program == nil {
		program, err := obtainProgram(ctx, dir, pkg, arch, versions, flags)
		if err != nil {
			return nil, err
		}
		b.program = program
	}
	return b.program, nil
}

// obtainProgram is [Program] without the cache.
func obtainProgram(ctx context.Context, from, pkg, arch string, versions, flags []string) ([]byte, error) {
	if prebuilt.Has(pkg, arch) && !WantsUndoLog(ctx) && len(versions)+len(flags) == 0 {
		return prebuilt.Program(pkg, arch)
	}
	program, err := goBuild(ctx, from, pkg, arch, versions, flags...)
	if err == nil || ctx.Err() != nil || errors.Is(err, exec.ErrNotFound) {
		return program, err
	}
	dir, findErr := sources.Find(ctx, pkg)
	if dir == "" {
		return nil, errors.Join(err, findErr)
	}
	first := err
	if program, err = goBuild(ctx, dir, pkg, arch, versions, flags...); errors.Is(err, pin.ErrNotRequired) {
		return nil, first // those sources are not the program's module
	}
	return program, err
}

// requireIn makes dir a module that requires a package at a version.
func requireIn(ctx context.Context, goCommand, dir, pkg string, env []string) error {
	for _, args := range [][]string{{"mod", "init", "assay.invalid/build"}, {"get", "--", pkg}} {
		cmd := exec.CommandContext(ctx, goCommand, args...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
		if text, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, bytes.TrimSpace(text))
		}
	}
	return nil
}

// goBuild builds in a directory; "" is the current one.
func goBuild(ctx context.Context, from, pkg, arch string, versions []string, flags ...string) ([]byte, error) {
	goCommand, err := exec.LookPath("go")
	if err != nil {
		return nil, fmt.Errorf("build %s: %w; install Go (https://go.dev/dl), or add it to PATH", pkg, err)
	}
	dir, err := os.MkdirTemp("", "assay-build-")
	if err != nil {
		return nil, fmt.Errorf("build %s: %w", pkg, err)
	}
	defer os.RemoveAll(dir)
	out := filepath.Join(dir, "program")
	// The go command does not link again if it finds its output up to date.
	kept := keptProgram(pkg, arch)
	last, err := os.ReadFile(kept)
	if err == nil {
		if err := os.WriteFile(out, last, 0o700); err != nil {
			return nil, fmt.Errorf("build %s: %w", pkg, err)
		}
	}
	args := append([]string{"build", "-buildvcs=false", "-ldflags=-s -w", "-o", out}, flags...)
	env := []string{"CGO_ENABLED=0", "GOOS=linux", "GOARCH=" + arch}
	if path, _, versioned := strings.Cut(pkg, "@"); versioned {
		env = append(env, "GOWORK=off")
		if err := requireIn(ctx, goCommand, dir, pkg, env); err != nil {
			return nil, err
		}
		from, pkg = dir, path
	}
	if len(versions) > 0 {
		pinned, err := pin.Versions(ctx, pin.Build{Dir: from, Env: env, Args: append(slices.Clone(flags), pkg)},
			versions, dir)
		if err != nil {
			return nil, fmt.Errorf("build %s: %w", pkg, err)
		}
		args = append(args, pinned.Flags()...)
	}
	args = append(args, sdkFlags(ctx, goCommand, from, env, flags)...)
	if WantsUndoLog(ctx) {
		overlay, err := undoOverlay(ctx, from, dir)
		if err != nil {
			return nil, fmt.Errorf("build %s: %w", pkg, err)
		}
		args = append(args, "-overlay", overlay)
	}
	cmd := exec.CommandContext(ctx, goCommand, append(args, pkg)...)
	cmd.Dir, cmd.Env = from, append(os.Environ(), env...)
	if text, err := cmd.CombinedOutput(); err != nil {
		remedy := cgoRemedy(ctx, cmd, append(slices.Clone(flags), pkg))
		return nil, fmt.Errorf("go build %s: %w\n%s%s", pkg, err, bytes.TrimSpace(text), remedy)
	}
	program, err := os.ReadFile(out)
	if err == nil && kept != "" && !bytes.Equal(program, last) {
		_ = atomicfile.WriteSynced(kept, atomicfile.Bytes(program)) // or else the next build links again
	}
	return program, err
}

// cgoRemedy returns advice for a failed build if the program has packages that use cgo, and otherwise "".
func cgoRemedy(ctx context.Context, build *exec.Cmd, args []string) string {
	const format = "-f={{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}"
	cmd := exec.CommandContext(ctx, build.Path, append([]string{"list", "-e", "-deps", format}, args...)...)
	cmd.Dir, cmd.Env = build.Dir, append(slices.Clone(build.Env), "CGO_ENABLED=1")
	out, _ := cmd.Output() // the caller reports the build's error
	users := strings.Fields(string(out))
	if len(users) == 0 {
		return ""
	}
	return "\nassay builds without cgo, which is used by " + strings.Join(users, ", ") +
		". If that is the cause, build the server yourself (CGO_ENABLED=1 go build -o server), " +
		"and replace the key go with image: {programs: [./server]} and command: [server]."
}

// keptProgram is the file for the last build of a package, or "" if the user has no cache.
func keptProgram(pkg, arch string) string {
	cache, err := usercache.Dir()
	dir := filepath.Join(cache, "programs")
	if err != nil || os.MkdirAll(dir, 0o755) != nil {
		return ""
	}
	return filepath.Join(dir, arch+"-"+url.QueryEscape(pkg))
}
