// Package sources locates the source code of the running program, and of assay's own packages
// outside a checkout.
package sources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/assay-chaos/assay/internal/base/gocmd"
)

// Module is the path of assay's module.
const Module = "github.com/assay-chaos/assay"

// Find returns the directory in which to build pkg after the build has failed in the current
// directory. That is a checkout or a directory in the module cache, with the sources of the running
// program. They are downloaded if necessary. Find returns "" and no error if pkg is neither a part of
// assay nor a part of a program that was installed with go install PACKAGE@VERSION.
func Find(ctx context.Context, pkg string) (string, error) {
	if dir := compiledIn(); dir != "" && contains(Module, pkg) {
		return dir, nil
	}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "", nil
	}
	m := provider(info, pkg)
	switch {
	case m == nil:
		return "", nil
	case !contains(Module, pkg) && exec.CommandContext(ctx, "go", "list", "-find", pkg).Run() == nil:
		return "", nil // The user's own copy does not build. Another version must not hide that.
	case filepath.IsAbs(m.Path):
		return m.Path, nil
	case !semver.IsValid(m.Version) || strings.HasSuffix(m.Version, "+dirty"):
		return "", fmt.Errorf("this program does not record where the sources of %s are: "+
			"run it inside its Go module, build it without -trimpath, or install a released version", pkg)
	}
	return download(ctx, m.Path+"@"+m.Version)
}

// Requirement returns the lines of a go.mod file that require the running version of assay.
func Requirement() (string, error) {
	if info, ok := debug.ReadBuildInfo(); ok {
		// A build in a checkout has a version too, but perhaps not a published one.
		m, checkout := provider(info, Module), compiledIn() != ""
		if m != nil && semver.IsValid(m.Version) && !strings.HasSuffix(m.Version, "+dirty") && (m.Sum != "" || !checkout) {
			return fmt.Sprintf("require %s %s\n", Module, m.Version), nil
		}
	}
	if dir := compiledIn(); dir != "" {
		return fmt.Sprintf("require %s v0.0.0\n\nreplace %[1]s => %q\n", Module, dir), nil
	}
	return "", errors.New("this program records neither its version nor where its sources are: " +
		"install a released version, or build it without -trimpath")
}

// compiledIn returns the directory that assay was compiled in. It returns "" if the directory is
// gone, is a vendor directory, or was not recorded because of -trimpath.
func compiledIn() string {
	_, file, _, _ := runtime.Caller(0)
	root := filepath.Join(filepath.Dir(file), "..", "..", "..")
	if _, err := os.Stat(filepath.Join(root, "go.mod")); err != nil || !filepath.IsAbs(file) {
		return ""
	}
	return root
}

// contains reports whether pkg is at or below the path of a module.
func contains(module, pkg string) bool { return strings.HasPrefix(pkg+"/", module+"/") }

// provider returns the module that the program's copy of pkg came from, or nil if [Find] does not
// look for pkg.
func provider(info *debug.BuildInfo, pkg string) *debug.Module {
	// Only a main module that came from the module cache has a checksum.
	if info.Main.Sum != "" && contains(info.Main.Path, pkg) {
		return &info.Main
	}
	if !contains(Module, pkg) {
		return nil
	}
	for _, m := range info.Deps {
		if m.Path == Module {
			return cmp.Or(m.Replace, m)
		}
	}
	if info.Main.Path == Module {
		return &info.Main
	}
	return nil
}

// download returns the directory of module, given as path@version, in the module cache.
func download(ctx context.Context, module string) (string, error) {
	// Run outside any module, so that the go command modifies no go.sum.
	empty, err := os.MkdirTemp("", "assay-sources-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(empty)

	var result struct{ Dir string }
	outside := gocmd.Go{Dir: empty, Env: []string{"GOWORK=off"}}
	if err := outside.Decode(ctx, &result, "mod", "download", "-json", module); err != nil {
		return "", fmt.Errorf("downloading the sources of %s: %w", module, err)
	}
	return result.Dir, nil
}
