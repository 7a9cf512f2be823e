package images

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
	"github.com/assay-chaos/assay/internal/base/debian"
)

// An overlay is this machine's file system with the files of some packages in place of its own. It
// maps their paths to where they are stored. The nil overlay is the machine itself.
//
// A pattern or a directory in which the packages have files stands for only those files, so that an
// image never mixes them with the files of another version.
type overlay map[string]string

// overlayOf returns the overlay of a version of Debian packages, or nil if the version is "".
func overlayOf(ctx context.Context, packages []string, version string) (overlay, error) {
	if version == "" {
		return nil, nil
	}
	files, err := debian.Files(ctx, packages, version)
	o := overlay{}
	for name, stored := range files {
		// A package may have files in /bin where this machine has a link to /usr/bin.
		top, rest, _ := strings.Cut(name[1:], "/")
		if real, err := filepath.EvalSymlinks("/" + top); err == nil && rest != "" {
			name = filepath.Join(real, rest)
		} else if err == nil {
			continue
		}
		o[name] = stored
	}
	return o, err
}

// stored returns where the file with a path without links is.
func (o overlay) stored(name string) string {
	if stored, ok := o[name]; ok {
		return stored
	}
	return name
}

// resolve returns a path without links.
func (o overlay) resolve(name string) string {
	real, err := rootfs.Resolve(name, func(step string) string {
		target, _ := os.Readlink(o.stored(step)) // fails unless it is a link
		return target
	})
	if err != nil {
		return name // opening it reports the loop
	}
	return real
}

// follow returns a path by which this machine can open a file.
func (o overlay) follow(name string) string {
	if o == nil {
		return name
	}
	return o.stored(o.resolve(name))
}

// own returns the packages' files that match a pattern.
func (o overlay) own(pattern string) (matches []string) {
	for name := range o {
		if ok, _ := filepath.Match(pattern, name); ok { // glob reports a bad pattern
			matches = append(matches, name)
		}
	}
	slices.Sort(matches)
	return matches
}

func (o overlay) glob(pattern string) ([]string, error) {
	var own, installed []string
	for _, alternative := range alternatives(pattern) {
		matches, err := glob(alternative)
		if err != nil {
			return nil, err
		}
		installed = append(installed, matches...)
		own = append(own, o.own(alternative)...)
	}
	if own != nil {
		return own, nil
	}
	return installed, nil
}

var braces = regexp.MustCompile(`^(.*)\{(.*,.*)\}(.*)$`)

// alternatives returns a pattern itself, followed by its expansions if it has a list such as {a,b}.
func alternatives(pattern string) []string {
	all := []string{pattern}
	if m := braces.FindStringSubmatch(pattern); m != nil {
		for word := range strings.SplitSeq(m[2], ",") {
			all = append(all, m[1]+word+m[3])
		}
	}
	return all
}

func (o overlay) readDir(dir string) (entries []fs.DirEntry, err error) {
	if _, ok := o[dir]; !ok {
		return os.ReadDir(dir)
	}
	for _, name := range o.own(dir + "/*") {
		info, err := os.Lstat(o[name])
		if err != nil {
			return nil, err
		}
		entries = append(entries, fs.FileInfoToDirEntry(info))
	}
	return entries, nil
}

// checkServer returns an error unless the packages provide these programs. Otherwise a run would test
// the installed version in place of the one that it asked for.
func (o overlay) checkServer(programs []string) error {
	for _, program := range programs {
		if real := o.resolve(program); o != nil && o[real] == "" {
			return fmt.Errorf("the image's packages do not have its first program, %s: "+
				"list the server first, and add the package that has it", real)
		}
	}
	return nil
}
