// Package gosdk decides whether a build enables the Antithesis SDK for Go.
package gosdk

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"

	"github.com/assay-chaos/assay/harness/internal/antithesis"
)

// The versions named "default-no-op" need the first tag. The second disables the others.
const (
	enable  = "enable_antithesis_sdk"
	disable = "no_antithesis_sdk"
)

// Enable returns the build tags with the one that enables the SDK, unless they decide that already.
func Enable(tags []string) []string {
	if slices.Contains(tags, enable) || slices.Contains(tags, disable) {
		return tags
	}
	return append(slices.Clip(tags), enable)
}

// NeedsCgo reports whether a version of the SDK builds only with cgo when it is enabled.
func NeedsCgo(version string) bool {
	// The suffix names a variant of a release, although semantic versioning sorts it before that release.
	release, _, _ := strings.Cut(version, "-default-no-op")
	return semver.Compare(release, "v0.4.4") < 0
}

// Required returns the highest version of the SDK that a go.mod or the modules of a go.work require,
// or "". Files that are missing or invalid are left for the go command to report.
func Required(goMod, goWork string) (version string) {
	for _, name := range append(workspace(goWork), goMod) {
		text, _ := os.ReadFile(name)
		file, err := modfile.ParseLax(name, text, nil)
		if err != nil {
			continue
		}
		for _, r := range file.Require {
			if r.Mod.Path == antithesis.GoModule && semver.Compare(r.Mod.Version, version) > 0 {
				version = r.Mod.Version
			}
		}
	}
	return version
}

// workspace returns the go.mod files of a workspace.
func workspace(goWork string) (files []string) {
	text, _ := os.ReadFile(goWork)
	work, err := modfile.ParseWork(goWork, text, nil)
	if err != nil {
		return nil
	}
	for _, use := range work.Use {
		dir := use.Path
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(filepath.Dir(goWork), dir)
		}
		files = append(files, filepath.Join(dir, "go.mod"))
	}
	return files
}
