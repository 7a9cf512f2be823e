//go:build !wasip1

package docker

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

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/internal/base/atomicfile"
	"github.com/assay-chaos/assay/internal/base/pin"
	"github.com/assay-chaos/assay/internal/base/prebuilt"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/base/usercache"
)

const agentPackage = prebuilt.Agent

// agentBinary returns the program of the agents. A release binary has it embedded. Any other
// program is its own agent if it calls agent.MaybeMain and runs in an empty image. Otherwise
// the agent is built.
func agentBinary(ctx context.Context, arch string) ([]byte, error) {
	selfErr := errors.New("it does not call agent.MaybeMain")
	if agent.SelfIsAgent() && !prebuilt.Has(agentPackage, arch) {
		var self []byte
		if self, selfErr = SelfBinary(arch); selfErr == nil {
			return self, nil
		}
	}
	built, buildErr := GoBinary(ctx, agentPackage, arch)
	if buildErr == nil {
		return built, nil
	}
	return nil, fmt.Errorf("no agent binary is available for the containers: %w",
		errors.Join(
			fmt.Errorf("the running program cannot serve as the agent: %w", selfErr),
			fmt.Errorf("building the agent failed: %w", buildErr),
			errors.New("put the go command in PATH and run inside a Go module that requires "+sources.Module+", or use a program that is built with CGO_ENABLED=0 for the engine's platform and calls agent.MaybeMain at the start of main"),
		))
}

// SelfBinary returns the running executable, for use in [System.Image]. It returns an error unless
// the executable is a static Linux program for arch.
func SelfBinary(arch string) ([]byte, error) {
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

// checkStatic says whether a program runs in an empty image on the platform.
func checkStatic(program []byte, arch string) error {
	f, err := elf.NewFile(bytes.NewReader(program))
	if err != nil {
		return fmt.Errorf("not a Linux program: %w", err)
	}
	machines := map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64, "s390x": elf.EM_S390, "ppc64le": elf.EM_PPC64, "riscv64": elf.EM_RISCV}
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

// goBinaries remembers what this process has built: sources do not change under
// a test. A failure is not remembered, as the next caller may have more time.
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

// GoBinary builds a Go main package as a static Linux program for arch, a GOARCH value, for use in
// [System.Image]. It runs the go command in the current directory's module. If that fails and the
// package belongs to assay, or to a program installed with go install, it builds from the running
// program's sources. A release binary returns its embedded programs and needs no go command.
// The build enables the Antithesis SDK if the module requires v0.4.4 or later of it.
func GoBinary(ctx context.Context, pkg, arch string) ([]byte, error) {
	return GoBinaryIn(ctx, "", pkg, arch)
}

// GoBinaryIn is like [GoBinary], but runs the go command in dir, with further build flags. A package
// with a version, as in go.etcd.io/etcd/server/v3@v3.5.21, is built outside any module.
func GoBinaryIn(ctx context.Context, dir, pkg, arch string, flags ...string) ([]byte, error) {
	return GoBinaryWith(ctx, dir, pkg, arch, nil, flags...)
}

// GoBinaryWith is like [GoBinaryIn], with exact versions of dependencies, such as
// github.com/hashicorp/raft@v1.7.3, in place of those in go.mod. That file is not modified.
func GoBinaryWith(ctx context.Context, dir, pkg, arch string, versions []string, flags ...string) ([]byte, error) {
	entry, _ := goBinaries.LoadOrStore(goTarget{dir, pkg, arch, strings.Join(flags, "\x00"), strings.Join(versions, "\x00"), WantsUndoLog(ctx)}, &goBinary{})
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

// obtainProgram is [GoBinary] without the cache.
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
		return nil, fmt.Errorf("build %s: %w", pkg, err)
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
		pinned, err := pin.Versions(ctx, pin.Build{Dir: from, Env: env, Args: append(slices.Clone(flags), pkg)}, versions, dir)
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
		return nil, fmt.Errorf("go build %s: %w\n%s", pkg, err, bytes.TrimSpace(text))
	}
	program, err := os.ReadFile(out)
	if err == nil && kept != "" && !bytes.Equal(program, last) {
		_ = atomicfile.WriteSynced(kept, atomicfile.Bytes(program)) // or else the next build links again
	}
	return program, err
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
