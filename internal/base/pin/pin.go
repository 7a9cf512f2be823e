// Package pin makes the go command build with chosen versions of a module's dependencies. It edits
// copies of go.mod and go.sum, which the flag -modfile selects.
//
// A version is chosen by a replace directive, not by go get, which would downgrade or remove every
// module that requires a later one. Indirect requirements that came with the original version are
// lowered to those of the chosen one, because old code may not compile with later dependencies. The
// go command then raises whatever another module needs.
package pin

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"github.com/assay-chaos/assay/internal/base/gocmd"
)

// ErrNotRequired means that go.mod does not list a chosen module.
var ErrNotRequired = errors.New("does not require that module")

// Build is a run of go build.
type Build struct {
	Dir string
	Env []string // added to this process's environment
	// Args select the packages, as for go list: flags such as -tags, then the main package.
	Args []string
}

// Pinned is an edited copy of go.mod, with its go.sum beside it.
type Pinned struct{ GoMod string }

// Flags returns the flags with which the go command uses the copy, and no vendor directory.
func (p Pinned) Flags() []string { return []string{"-modfile=" + p.GoMod, "-mod=readonly"} }

// Versions writes the files for a build into a new directory in work. Each version has the form
// MODULE@VERSION, and must be exact, so that a cached program remains valid.
func Versions(ctx context.Context, b Build, versions []string, work string) (Pinned, error) {
	chosen, err := parse(versions)
	if err != nil {
		return Pinned{}, err
	}
	original, err := b.goMod(ctx)
	if err != nil {
		return Pinned{}, err
	}
	pinned, err := copyInto(work, original)
	if err != nil {
		return Pinned{}, err
	}
	file, err := read(original, modfile.Parse)
	if err != nil {
		return Pinned{}, err
	}
	for _, m := range chosen {
		if err := b.choose(ctx, pinned, file, m); err != nil {
			return Pinned{}, fmt.Errorf("use %s: %w", m, err)
		}
	}
	file.Cleanup()
	if err := os.WriteFile(pinned.GoMod, modfile.Format(file.Syntax), 0o644); err != nil {
		return Pinned{}, err
	}
	// This adds missing requirements and checksums. A build for the simulator may use files of both
	// systems, and every world must get the same versions.
	for _, target := range [][]string{{"GOOS=linux", "GOARCH=amd64"}, {"GOOS=wasip1", "GOARCH=wasm"}} {
		b.Env = slices.Concat(b.Env, target)
		if _, err := b.command().Output(ctx, append([]string{"list", "-modfile=" + pinned.GoMod, "-mod=mod", "-e", "-deps"}, b.Args...)...); err != nil {
			return Pinned{}, fmt.Errorf("use %s: %w", strings.Join(versions, ", "), err)
		}
	}
	return pinned, nil
}

func parse(versions []string) (all []module.Version, err error) {
	for _, text := range versions {
		path, version, _ := strings.Cut(text, "@")
		if version == "" || module.CanonicalVersion(version) != version {
			return nil, fmt.Errorf("%q is not an exact version of a module: use MODULE@VERSION, as in example.org/lib@v1.2.3", text)
		}
		if err := module.Check(path, version); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(all, func(m module.Version) bool { return m.Path == path }) {
			return nil, fmt.Errorf("two versions of %s are chosen: keep one", path)
		}
		all = append(all, module.Version{Path: path, Version: version})
	}
	return all, nil
}

// goMod returns the name of the build's go.mod.
func (b Build) goMod(ctx context.Context) (string, error) {
	var env struct{ GOMOD, GOWORK string }
	switch err := b.command().Decode(ctx, &env, "env", "-json", "GOMOD", "GOWORK"); {
	case err != nil:
		return "", err
	case env.GOWORK != "" && env.GOWORK != "off":
		return "", fmt.Errorf("versions of modules cannot be chosen in the workspace %s: set GOWORK=off", env.GOWORK)
	case env.GOMOD == "" || env.GOMOD == os.DevNull:
		return "", errors.New("versions of modules cannot be chosen outside a Go module: use a directory inside the program's module")
	}
	return env.GOMOD, nil
}

func copyInto(work, goMod string) (Pinned, error) {
	dir, err := os.MkdirTemp(work, "pinned-")
	if err != nil {
		return Pinned{}, err
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		content, err := os.ReadFile(filepath.Join(filepath.Dir(goMod), name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return Pinned{}, err
		}
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return Pinned{}, err
		}
	}
	return Pinned{filepath.Join(dir, "go.mod")}, nil
}

// choose edits file so that it selects m. The pinned copy must not be edited yet.
func (b Build) choose(ctx context.Context, pinned Pinned, file *modfile.File, m module.Version) error {
	if !slices.ContainsFunc(file.Require, func(r *modfile.Require) bool { return r.Mod.Path == m.Path }) {
		return fmt.Errorf("%s %w", file.Syntax.Name, ErrNotRequired)
	}
	before, err := b.requirements(ctx, pinned, m.Path)
	if err != nil {
		return err
	}
	after, err := b.requirements(ctx, pinned, m.String())
	if err != nil {
		return err
	}
	for _, r := range slices.Clone(file.Require) {
		path, version := r.Mod.Path, after[r.Mod.Path]
		switch {
		case path == m.Path:
			version = m.Version
		case !r.Indirect || r.Mod.Version != before[path] || version == "" || semver.Compare(version, r.Mod.Version) > 0:
			continue
		}
		if err := file.AddRequire(path, version); err != nil {
			return err
		}
	}
	return file.AddReplace(m.Path, "", m.Path, m.Version) // It supersedes the module's other directives.
}

// requirements returns what a module requires, by path. The query is as for go list -m.
func (b Build) requirements(ctx context.Context, pinned Pinned, query string) (map[string]string, error) {
	args := []string{"list", "-m", "-mod=mod"}
	if strings.Contains(query, "@") {
		args = []string{"mod", "download"} // Unlike go list, it always fetches go.mod.
	}
	var m struct{ GoMod string }
	if err := b.command().Decode(ctx, &m, append(args, "-modfile="+pinned.GoMod, "-json", query)...); err != nil || m.GoMod == "" {
		return nil, err
	}
	file, err := read(m.GoMod, modfile.ParseLax)
	if err != nil {
		return nil, err
	}
	versions := map[string]string{}
	for _, r := range file.Require {
		versions[r.Mod.Path] = r.Mod.Version
	}
	return versions, nil
}

func read(name string, parse func(string, []byte, modfile.VersionFixer) (*modfile.File, error)) (*modfile.File, error) {
	content, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return parse(name, content, nil)
}

func (b Build) command() gocmd.Go { return gocmd.Go{Dir: b.Dir, Env: b.Env} }
