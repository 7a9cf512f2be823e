package images

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/debian"
)

// unneeded matches the documentation, translations and development files of packages.
var unneeded = regexp.MustCompile(
	`/usr/(include|share/(doc|doc-base|man|info|locale|i18n|icons|lintian|bash-completion))/` +
		`|/man/man[1-9]/|\.(a|jmod)$|/src\.zip$`)

// collectPackages gathers whole Debian packages with their dependencies.
func collectPackages(ctx context.Context, s Source) (*collector, error) {
	in, err := debian.Installed(ctx, s.Packages)
	if err != nil {
		return nil, err
	}
	from, err := overlayOf(ctx, slices.Concat(s.Packages, in.Siblings), s.Version)
	if err != nil {
		return nil, err
	}
	installed := slices.Concat(in.Named, in.SiblingFiles)
	own := installed
	if from != nil {
		own = slices.Sorted(maps.Keys(from))
	}
	c := newCollector(from)
	c.homes = true
	for _, name := range slices.Concat(own, in.Needed) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		c.addPackaged(name)
	}
	c.addGenerated(pathSet(installed, own, in.Needed), pathSet(in.Unrelated))
	// Debian's wrappers in /usr/bin often expect a service manager, so the programs behind them come first.
	for _, dir := range slices.Concat(c.privateBinDirs(own), standardPath, c.privateBinDirs(in.Needed)) {
		c.addToPath(dir + "/")
	}
	return c, c.addProgram("/bin/sh")
}

// addPackaged adds a file or an empty directory, unless it is missing or unreadable: an administrator
// may have removed or protected it.
func (c *collector) addPackaged(name string) {
	if unneeded.MatchString(name) {
		return
	}
	real, _ := c.add(name)
	switch f := c.files[real]; {
	case f.Mode.IsDir():
		// Installation scripts set the owner, so this machine's directory counts for every version.
		if info, err := os.Stat(real); err == nil && info.IsDir() && isWorkspace(info) {
			dir, _, _ := describe(real, info) // cannot fail for a directory
			c.files[real] = portable(dir)
		}
	case f.Source == "":
	case strings.HasSuffix(real, ".py"):
		c.addBytecode(real)
	case f.Mode&0o111 != 0 || strings.Contains(real, ".so"):
		_ = c.addLibraries(real, false) // fails only for required libraries
	}
}

// isWorkspace reports whether a directory belongs to a system account, or is writable by all.
func isWorkspace(info fs.FileInfo) bool {
	dir, _, _ := describe("", info) // cannot fail for a directory
	return 0 < dir.UID && dir.UID < firstUser || 0 < dir.GID && dir.GID < firstUser || dir.Mode&fs.ModeSticky != 0
}

// privateBinDirs returns the directories named bin outside the standard PATH, the newest version first.
func (c *collector) privateBinDirs(names []string) (dirs []string) {
	for _, name := range names {
		if filepath.Base(name) == "bin" && c.files[name].Mode.IsDir() && !slices.Contains(standardPath, name) {
			dirs = append(dirs, name)
		}
	}
	slices.SortFunc(dirs, func(a, b string) int { return compareVersions(b, a) })
	return dirs
}

// pathSet returns the paths as a set. It has those below /bin, /sbin and /lib also below /usr, where
// most machines store them.
func pathSet(lists ...[]string) map[string]bool {
	set := map[string]bool{}
	for _, name := range slices.Concat(lists...) {
		set[name] = true
		if strings.HasPrefix(name, "/bin") || strings.HasPrefix(name, "/sbin") || strings.HasPrefix(name, "/lib") {
			set["/usr"+name] = true
		}
	}
	return set
}
