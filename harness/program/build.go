package program

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/internal/build"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
	"github.com/assay-chaos/assay/harness/program/internal/unwind"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
	"github.com/assay-chaos/assay/internal/base/pin"
	"github.com/assay-chaos/assay/internal/base/sources"
)

// A ProgramSet is a [System] whose nodes run several programs, for roles or for an upgrade.
type ProgramSet interface {
	System
	// NamedProgram returns the program for a name in node.Container.Image or node.Variant.Image.
	NamedProgram(name string) (Program, error)
}

// Programs identifies the built programs of a system.
type Programs struct {
	// Nodes is the hash of all programs of the nodes, and Clients that of the client program. Clients
	// is empty for a [Direct] system.
	Nodes, Clients string

	nodes   *map[string]*machine.Executable // by name; a pointer keeps Programs comparable
	clients *machine.Executable
}

// Build builds a system's Program and its clients, and compiles them to machine code. It reuses
// cached results if the sources are unchanged. See [Config.Building] for building, which may be nil.
// For a [ProgramSet], use [BuildFor].
func Build(ctx context.Context, s System, building func(doing string)) (Programs, error) {
	return buildNamed(ctx, Config{System: s, Building: building}, []string{""}, machine.Load)
}

// BuildFor is like [Build], for the programs that the nodes, spares and variants of a cluster use.
func BuildFor(ctx context.Context, cfg Config) (Programs, error) {
	if err := cfg.validate(); err != nil {
		return Programs{}, err
	}
	used := map[string]bool{}
	for _, c := range cfg.containers() {
		used[c.Image] = true
		for name := range c.Variants {
			used[c.With(name).Image] = true
		}
	}
	compile := machine.Load
	if cfg.counts() {
		compile = machine.LoadCounted
	}
	if cfg.Cached.Nodes != "" {
		return loadCached(ctx, cfg.System, cfg.Cached, compile, cfg.Building)
	}
	return buildNamed(ctx, cfg, slices.Sorted(maps.Keys(used)), compile)
}

// compiler is machine.Load or machine.LoadCounted.
type compiler func(ctx context.Context, file, cacheDir string) (*machine.Executable, error)

// untilDone returns as soon as ctx is done. Rewriting a large program takes many seconds and cannot be interrupted,
// so it ends in the background.
func (compile compiler) untilDone(ctx context.Context, file, cacheDir string) (*machine.Executable, error) {
	return ctxwait.Run(ctx, func() (*machine.Executable, error) { return compile(ctx, file, cacheDir) })
}

// buildNamed builds the clients, and the nodes' programs of the given names, which are sorted.
func buildNamed(ctx context.Context, cfg Config, names []string, compile compiler) (p Programs, err error) {
	s, building := cfg.System, cfg.Building
	if building == nil {
		building = func(string) {}
	}
	programs := make([]Program, len(names))
	for i, name := range names { // before the first slow build
		if programs[i], err = programNamed(s, name); err != nil {
			return p, err
		}
	}
	nodes, set := map[string]*machine.Executable{}, programSet{}
	for i, name := range names {
		if nodes[name], set[name], err = load(ctx, programs[i], compile, building); err != nil {
			return p, err
		}
	}
	p.nodes, p.Nodes = &nodes, set.hash()
	if err := set.remember(); err != nil {
		return p, err
	}
	if _, ok := s.(Direct); ok {
		return p, nil
	}
	candidates, err := clientsOf(ctx, s, programs, cfg.Args)
	if err != nil {
		return p, err
	}
	for _, own := range candidates {
		if err != nil {
			building(fmt.Sprintf("using the command as the client program, because the test does not build: %v", err))
		}
		p.clients, p.Clients, err = load(ctx, own, machine.Load, building)
		if err == nil {
			return p, nil
		}
	}
	return p, fmt.Errorf("the clients of %s: %w", s.Name(), err)
}

func programNamed(s System, name string) (Program, error) {
	if name == "" {
		return s.Program(), nil
	}
	set, ok := s.(ProgramSet)
	if !ok {
		return Program{}, fmt.Errorf("program: a node of %s uses the program %q: implement program.ProgramSet, "+
			"or leave Image empty", s.Name(), name)
	}
	p, err := set.NamedProgram(name)
	if err != nil {
		return p, fmt.Errorf("program: the program %q of %s: %w", name, s.Name(), err)
	}
	return p, nil
}

// loading admits one load at a time.
var loading = make(chan struct{}, 1)

// elsewhere maps a program without a directory, which did not build in the current one, to the
// directory in which it did. Failed builds are not cached, so every run would repeat the attempt.
var elsewhere sync.Map

// buildAnywhere builds a program. If it has no directory and does not build in the current one, it is
// built from the sources of the running program, and p.Dir is set to their directory.
func buildAnywhere(ctx context.Context, p *Program, building func(string)) (file, hash string, err error) {
	wd, _ := os.Getwd() // the build reports the error
	key := fmt.Sprintf("%q %v", wd, *p)
	if dir, ok := elsewhere.Load(key); ok {
		p.Dir = dir.(string)
	}
	file, hash, err = build.Build(ctx, *p, building)
	if err == nil || ctx.Err() != nil || p.Dir != "" || errors.Is(err, build.ErrNoGo) {
		return file, hash, err
	}
	var findErr error
	if p.Dir, findErr = sources.Find(ctx, p.Package); findErr != nil || p.Dir == "" {
		return "", "", errors.Join(err, findErr)
	}
	first := err
	switch file, hash, err = build.Build(ctx, *p, building); {
	case err == nil:
		elsewhere.Store(key, p.Dir)
	case errors.Is(err, pin.ErrNotRequired): // those sources are not the program's module
		err = first
	}
	return file, hash, err
}

// load builds a program and compiles it for this computer.
func load(ctx context.Context, p Program, compile compiler, building func(string)) (x *machine.Executable, hash string, err error) {
	file, hash, err := buildAnywhere(ctx, &p, building)
	if err != nil {
		return nil, "", err
	}
	x, err = loadFile(ctx, file, build.Name(p), &p, compile, building)
	return x, hash, err
}

// loadFile compiles a built program for this computer. Progress reports call it by name. Its stacks
// refer to the files of source, unless that is nil.
func loadFile(ctx context.Context, file, name string, source *Program, compile compiler,
	building func(string)) (*machine.Executable, error) {
	dir, err := build.CacheDir()
	if err != nil {
		return nil, err
	}
	select { // report no progress while waiting for another load
	case loading <- struct{}{}:
		defer func() { <-loading }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	// A cached compilation finishes at once.
	slow := time.AfterFunc(2*time.Second, func() {
		if building != nil {
			building("compiling to machine code: " + name)
		}
	})
	defer slow.Stop()
	x, err := compile.untilDone(ctx, file, dir)
	if err != nil {
		return nil, err
	}
	attachSources(x, file, source)
	return x, nil
}

// attachSources lets an executable find its source files when they are first needed. It has none if source is nil.
func attachSources(x *machine.Executable, file string, source *Program) {
	found := sync.OnceValue(func() *build.Sources {
		if source == nil {
			return new(build.Sources)
		}
		return build.FindSources(context.Background(), *source) // The executable outlives the context of its build.
	})
	x.SetSymbols(func() (*unwind.Program, error) { return unwind.Open(file, found().Locate) })
	if source == nil {
		return
	}

	x.SetCatalog(sync.OnceValue(func() []harness.Assertion { return found().Assertions() }))
	x.SetLocator(func(name string) string {
		if path, _ := found().Locate(name); filepath.IsAbs(path) {
			return path
		}
		return ""
	})
}
