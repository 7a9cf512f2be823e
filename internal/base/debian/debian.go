// Package debian finds the files of Debian packages and their dependencies. For a chosen version, it uses
// installed packages where they match. Otherwise it downloads them from the sources that apt knows, and
// unpacks them into assay's cache without installing them, which needs no privileges.
package debian

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/usercache"
)

// Files returns the files and directories of some packages. A key is the path at which one is
// installed, and its value is where it is now.
//
// The version is complete, or the start of one, such as 7.0 for 5:7.0.15-1. It selects a version of the
// first package: an installed one, or else the newest. The other packages must have exactly that
// version. In a name, * stands for the number that side-by-side packages have, as in postgresql-*.
func Files(ctx context.Context, names []string, version string) (map[string]string, error) {
	if err := CheckNames(names); err != nil {
		return nil, err
	}
	cache, err := usercache.Dir()
	if err != nil {
		return nil, err
	}
	s := store{filepath.Join(cache, "debian", runtime.GOARCH)}
	known, err := s.local(ctx)
	if err != nil {
		return nil, err
	}
	// Asking apt takes a second, and cannot change the choice of installed packages.
	chosen, err := choose(known, names, version)
	if err != nil || chosen[0].state != installed {
		offers, aptErr := offered(ctx, names)
		if aptErr != nil {
			return nil, aptErr
		}
		if chosen, err = choose(append(known, offers...), names, version); err != nil {
			return nil, err
		}
	}
	files := map[string]string{}
	for _, p := range chosen {
		own, err := s.files(ctx, p)
		if err != nil {
			return nil, fmt.Errorf("the package %s: %w", p, err)
		}
		maps.Copy(files, own)
	}
	return files, nil
}

// run executes one of Debian's tools in a directory, and returns its output.
func run(ctx context.Context, dir, tool string, args ...string) (string, error) {
	var stderr bytes.Buffer
	c := exec.CommandContext(ctx, tool, args...)
	c.Dir, c.Stderr, c.Env = dir, &stderr, append(os.Environ(), "LC_ALL=C")
	out, err := c.Output()
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return "", fmt.Errorf("an image from packages needs Debian's tools, but %s is missing: "+
			"use programs without a version, or a registry image", tool)
	case ctx.Err() != nil:
		return "", ctx.Err()
	case err != nil:
		return "", fmt.Errorf("%s: %w: %s", tool, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return string(out), nil
}

// store is the directory of the unpacked packages. Each is in a directory NAME_VERSION.
type store struct{ dir string }

func (s store) root(p pkg) string { return filepath.Join(s.dir, p.name+"_"+p.version) }

// local returns the packages that are installed or unpacked.
func (s store) local(ctx context.Context) ([]pkg, error) {
	list, err := run(ctx, "", "dpkg-query", "--show", "--showformat", "${Package} | ${Version} | ${db:Status-Status}\n")
	if err != nil {
		return nil, err
	}
	all := parseTable(list, installed, func(status string) bool { return status == "installed" })
	entries, _ := os.ReadDir(s.dir) // it is missing until the first download
	for _, e := range entries {
		if name, version, ok := strings.Cut(e.Name(), "_"); ok {
			all = append(all, pkg{name, version, unpacked})
		}
	}
	return all, nil
}

// offered returns the versions of the named packages in apt's local lists.
func offered(ctx context.Context, patterns []string) ([]pkg, error) {
	args := append([]string{"madison"}, patterns...)
	if slices.ContainsFunc(patterns, func(p string) bool { return strings.Contains(p, "*") }) {
		all, err := run(ctx, "", "apt-cache", "pkgnames")
		if err != nil {
			return nil, err
		}
		args = args[:1]
		for _, pattern := range patterns {
			args = append(args, matcher(pattern).FindAllString(all, -1)...)
		}
	}
	if len(args) == 1 {
		return nil, nil
	}
	table, err := run(ctx, "", "apt-cache", args...)
	return parseTable(table, remote, func(source string) bool { return strings.HasSuffix(source, " Packages") }), err
}

// files returns the files of a package, and first downloads it if necessary.
func (s store) files(ctx context.Context, p pkg) (map[string]string, error) {
	files := map[string]string{}
	if p.state == installed {
		list, err := run(ctx, "", "dpkg-query", "--listfiles", p.name)
		for name := range strings.SplitSeq(list, "\n") {
			if _, err := os.Lstat(name); err == nil && filepath.IsAbs(name) && name != "/." {
				files[name] = name
			}
		}
		return files, err
	}
	if p.state == remote {
		if err := s.download(ctx, p); err != nil {
			return nil, err
		}
	}
	root := s.root(p)
	return files, filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if path != root {
			files[strings.TrimPrefix(path, root)] = path
		}
		return err
	})
}

// download unpacks a package into the store. Other processes see all of it or nothing.
func (s store) download(ctx context.Context, p pkg) error {
	if err := os.MkdirAll(s.dir, 0o755); err != nil {
		return err
	}
	work, err := os.MkdirTemp(s.dir, "download")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	if _, err := run(ctx, work, "apt-get", "download", p.String()); err != nil {
		return fmt.Errorf("%w (if the archive has replaced this version, run apt-get update)", err)
	}
	archives, err := os.ReadDir(work)
	if err != nil || len(archives) != 1 {
		return errors.Join(err, fmt.Errorf("apt-get download wrote %d files instead of one", len(archives)))
	}
	if _, err := run(ctx, work, "dpkg-deb", "--extract", archives[0].Name(), "root"); err != nil {
		return err
	}
	if err := os.Rename(filepath.Join(work, "root"), s.root(p)); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}
