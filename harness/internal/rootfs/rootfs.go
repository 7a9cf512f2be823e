// Package rootfs resolves paths in a root file system that is not this process's own.
package rootfs

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// maxLinks is the number of symbolic links that Linux follows in one path.
const maxLinks = 40

// Resolve returns the absolute path that name refers to after following all symbolic links, as a
// process inside the root would: neither ".." nor a link leads out. Link is called for each
// component, and returns its target, or "" if it is not a link. Components need not exist.
func Resolve(name string, link func(string) string) (string, error) {
	at, rest := "/", name
	for links := 0; rest != ""; {
		var part string
		part, rest, _ = strings.Cut(rest, "/")
		next := path.Join(at, part)
		if part == "" || part == "." || part == ".." {
			at = next
			continue
		}
		target := link(next)
		if target == "" {
			at = next
			continue
		}
		if links++; links > maxLinks {
			return "", fmt.Errorf("%q: too many levels of symbolic links", name)
		}
		if path.IsAbs(target) {
			at = "/"
		}
		rest = target + "/" + rest
	}
	return at, nil
}

// ResolveParent is like [Resolve], but does not follow the last component.
func ResolveParent(name string, link func(string) string) (string, error) {
	name = path.Join("/", name)
	dir, err := Resolve(path.Dir(name), link)
	return path.Join(dir, path.Base(name)), err
}

// Links returns the link function for a root file system in a directory.
func Links(root string) func(string) string {
	return func(name string) string {
		target, _ := os.Readlink(filepath.Join(root, name)) // fails unless it is a link
		return target
	}
}

// Join returns the local path of name in the root file system in a directory.
func Join(root, name string) (string, error) {
	name, err := Resolve(name, Links(root))
	return filepath.Join(root, name), err
}

// Within reports whether a path is one of dirs or is below one. It follows no links.
func Within(name string, dirs ...string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool {
		return strings.HasPrefix(path.Clean(name)+"/", strings.TrimSuffix(path.Clean(dir), "/")+"/")
	})
}

// Stamp returns a string that changes when the file does, without reading the file.
func Stamp(info fs.FileInfo) string {
	return fmt.Sprint(info.Size(), info.ModTime().UnixNano(), changed(info))
}

// Below returns the paths that are inside a directory. Relative paths start at the root.
func Below(dir string, paths []string) (inside []string) {
	prefix := strings.TrimSuffix(path.Join("/", dir), "/") + "/"
	for _, p := range paths {
		if p = path.Join("/", p); strings.HasPrefix(p, prefix) {
			inside = append(inside, p)
		}
	}
	return inside
}
