package build

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

// requiring returns the directory of a module that requires one package, given with its version, and the
// package without it. That module has the replace directives of the package's own.
func (c cache) requiring(ctx context.Context, pkg string) (dir, path string, err error) {
	path, version, _ := strings.Cut(pkg, "@")
	dir = filepath.Join(c.dir, "modules", nameOf("with replacements: "+pkg))
	mod, sum := filepath.Join(dir, "go.mod"), filepath.Join(dir, "go.sum")
	now := time.Now()
	exact := version != "" && semver.Canonical(version)+semver.Build(version) == version
	if exact && errors.Join(os.Chtimes(mod, now, now), os.Chtimes(sum, now, now)) == nil {
		return dir, path, nil
	}
	work, err := os.MkdirTemp(c.dir, "work-")
	if err != nil {
		return "", "", err
	}
	defer os.RemoveAll(work)
	env := &goEnv{dir: work, tmp: work, alone: true}
	if _, err := env.output(ctx, "mod", "init", "program.invalid"); err != nil {
		return "", "", err
	}
	if err := env.adoptReplacements(ctx, path, version); err != nil {
		return "", "", err
	}
	if _, err := env.output(ctx, "get", pkg); err != nil {
		return "", "", err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", "", err
	}
	for _, name := range []string{sum, mod} {
		if err := os.Rename(filepath.Join(work, filepath.Base(name)), name); err != nil {
			return "", "", err
		}
	}
	return dir, path, nil
}

// release is a version of a module, as go list -m prints it.
type release struct {
	Path, Version, GoMod string
	Time                 time.Time
	Versions             []string
	Origin               struct{ Hash string }
}

// release looks a module up. It is not ok if that fails.
func (e *goEnv) release(ctx context.Context, args ...string) (r release, ok bool) {
	out, err := e.output(ctx, append([]string{"list", "-m", "-json"}, args...)...)
	return r, err == nil && json.Unmarshal(out, &r) == nil
}

// adoptReplacements copies the replace directives of the module that has a package, because the go
// command applies only those of the main module.
func (e *goEnv) adoptReplacements(ctx context.Context, pkg, version string) error {
	var owner release
	for ok := false; !ok; pkg = path.Dir(pkg) {
		if !strings.Contains(pkg, ".") || pkg == path.Dir(pkg) || ctx.Err() != nil {
			return nil // go get explains it
		}
		owner, ok = e.release(ctx, pkg+"@"+version)
	}
	text, err := os.ReadFile(owner.GoMod)
	if err != nil {
		return err
	}
	file, err := modfile.Parse(owner.Path+"@"+owner.Version+"/go.mod", text, nil)
	if err != nil {
		return nil // the go command is lenient with a dependency's go.mod, and reports what matters
	}
	args := []string{"mod", "edit"}
	for _, r := range file.Replace {
		with := r.New
		if with.Version == "" {
			i := slices.IndexFunc(file.Require, func(q *modfile.Require) bool { return q.Mod.Path == r.Old.Path })
			if i < 0 || r.Old.Path == owner.Path {
				continue
			}
			required := file.Require[i].Mod
			with.Path, with.Version = required.Path, e.siblingVersion(ctx, owner, required.Path, required.Version)
			if with == required {
				continue
			}
		}
		if r.Old.Path != owner.Path {
			args = append(args, "-replace="+r.Old.String()+"="+with.String())
		}
	}
	if len(args) > 2 {
		_, err = e.output(ctx, args...)
	}
	return err
}

// siblingVersion returns the version that stands for a module which the owner replaces with a directory
// of its repository. The owner's download lacks that directory, and the required version may be older or
// a placeholder. The same commit is exact. Where the proxy does not serve it, the best guess is the first
// release that is not earlier than the owner's, since it has all that the directory had.
func (e *goEnv) siblingVersion(ctx context.Context, owner release, path, required string) string {
	if required == owner.Version {
		return required
	}
	current := func(r release) bool {
		return r.Version == owner.Version || !r.Time.Before(owner.Time.Add(-sameRelease))
	}
	if r, ok := e.release(ctx, path+"@"+required); ok && current(r) {
		return required
	}
	if owner.Origin.Hash != "" {
		if r, ok := e.release(ctx, path+"@"+owner.Origin.Hash); ok {
			return r.Version
		}
	}
	all, _ := e.release(ctx, "-versions", path+"@latest")
	best := required
	for _, v := range all.Versions { // in ascending order
		if semver.Compare(v, required) <= 0 || semver.Prerelease(v) != "" {
			continue
		}
		r, ok := e.release(ctx, path+"@"+v)
		if !ok {
			continue
		}
		if best = v; current(r) {
			break
		}
	}
	return best
}

// sameRelease is how long before its owner a module may be tagged as a part of one release.
const sameRelease = 24 * time.Hour
