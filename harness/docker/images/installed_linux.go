package images

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

var standardPath = []string{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"}

// excluded matches what is never copied: the kernel's files, password hashes, and what a world provides.
var excluded = regexp.MustCompile(`^/(proc|sys|dev)(/|$)|^/etc/(g?shadow-?|passwd-|group-|security/opasswd|hosts|hostname|resolv\.conf)$`)

// A collector gathers files of this machine for an image.
type collector struct {
	files   map[string]docker.File // by a path without links
	visited map[string]bool        // programs and trees
	path    []string               // directories for PATH
	from    overlay
	linker  *linker
	homes   bool // accounts keep their home directories, if the image has them
}

func newCollector(from overlay) *collector {
	return &collector{files: map[string]docker.File{}, visited: map[string]bool{}, from: from, linker: newLinker(from)}
}

func installed(ctx context.Context, s Source, arch string) (docker.Image, error) {
	if arch != runtime.GOARCH {
		return docker.Image{}, fmt.Errorf("the programs installed here are for %s, but the engine runs %s: "+
			"use an image reference, an archive or a Dockerfile", runtime.GOARCH, arch)
	}
	collect := collectPrograms
	if len(s.Programs) == 0 {
		collect = collectPackages
	}
	c, err := collect(ctx, s)
	if err != nil {
		return docker.Image{}, err
	}
	for _, pattern := range s.Paths {
		if err := c.addPaths(ctx, pattern); err != nil {
			return docker.Image{}, fmt.Errorf("path %s: %w", pattern, err)
		}
	}
	if err := c.addBase(ctx); err != nil {
		return docker.Image{}, err
	}
	image := docker.Image{Env: map[string]string{}}
	for _, dir := range standardPath {
		c.addToPath(dir + "/")
	}
	image.Env["PATH"] = strings.Join(c.path, ":")
	if c.linker.usedEnv {
		image.Env["LD_LIBRARY_PATH"] = strings.Join(c.linker.env, ":")
	}
	for _, name := range slices.Sorted(maps.Keys(c.files)) {
		image.Files = append(image.Files, c.files[name])
	}
	return image, nil
}

// collectPrograms gathers programs with their libraries and interpreters.
func collectPrograms(ctx context.Context, s Source) (*collector, error) {
	from, err := overlayOf(ctx, s.Packages, s.Version)
	if err != nil {
		return nil, err
	}
	var found []string
	var missing []error
	for i, name := range s.Programs {
		matches, err := from.findPrograms(name)
		if i == 0 && err == nil {
			err = from.checkServer(matches)
		}
		found, missing = append(found, matches...), append(missing, err)
	}
	if err := errors.Join(missing...); err != nil {
		return nil, err
	}
	c := newCollector(from)
	for _, program := range found {
		c.addToPath(program)
	}
	for _, program := range append(found, "/bin/sh") {
		if err := cmp.Or(ctx.Err(), c.addProgram(program)); err != nil {
			return nil, fmt.Errorf("program %s: %w", program, err)
		}
	}
	return c, nil
}

// findPrograms returns the absolute paths of the programs that a name stands for, the newest first.
func (o overlay) findPrograms(name string) ([]string, error) {
	patterns := []string{name}
	if !strings.Contains(name, "/") {
		patterns = nil
		for _, dir := range append(filepath.SplitList(os.Getenv("PATH")), standardPath...) {
			if filepath.IsAbs(dir) {
				patterns = append(patterns, filepath.Join(dir, name))
			}
		}
	}
	if i := slices.IndexFunc(patterns, func(p string) bool { return o.own(p) != nil }); i >= 0 {
		patterns = patterns[i:] // the packages' program precedes any other in PATH
	}
	for _, pattern := range patterns {
		matches, err := o.glob(pattern)
		if err != nil {
			return nil, fmt.Errorf("program %q: %w", name, err)
		}
		programs := slices.DeleteFunc(slices.Clone(matches), func(match string) bool {
			info, err := os.Stat(o.follow(match))
			return err != nil || !info.Mode().IsRegular() || info.Mode()&0o111 == 0
		})
		if len(programs) > 0 {
			slices.SortStableFunc(programs, func(a, b string) int { return compareVersions(b, a) })
			return programs, nil
		} else if len(matches) > 0 && pattern == name {
			return nil, fmt.Errorf("program %q is not an executable file: "+
				"list directories and other files under paths", name)
		}
	}
	if strings.Contains(name, "/") {
		return nil, fmt.Errorf("program %q is not installed: no file matches; "+
			"install its package on this machine, or name a registry image, as in image: postgres:15", name)
	}
	return nil, fmt.Errorf("program %q is not installed: it is in neither PATH nor an sbin directory; "+
		"install it, or give its path", name)
}

// glob returns absolute paths. A file whose name looks like a pattern matches itself.
func glob(pattern string) ([]string, error) {
	matches := []string{pattern}
	_, err := os.Lstat(pattern)
	if err != nil {
		matches, err = filepath.Glob(pattern)
	}
	for i := 0; err == nil && i < len(matches); i++ {
		matches[i], err = filepath.Abs(matches[i])
	}
	return matches, err
}

var number = regexp.MustCompile(`[0-9]+`)

// compareVersions orders strings with their numbers by value, so that 9.6 precedes 15.
func compareVersions(a, b string) int {
	pad := func(digits string) string { return fmt.Sprintf("%020s", digits) }
	return strings.Compare(number.ReplaceAllStringFunc(a, pad), number.ReplaceAllStringFunc(b, pad))
}

func (c *collector) addToPath(program string) {
	if dir := filepath.Dir(program); !slices.Contains(c.path, dir) {
		c.path = append(c.path, dir)
	}
}

// add adds one file with the directories and links that lead to it, and returns its path without
// links. It returns "" for what an image cannot hold. Links that lead nowhere are added too.
func (c *collector) add(name string) (string, error) {
	real, err := rootfs.Resolve(name, func(step string) string {
		if f, there := c.files[step]; there || excluded.MatchString(step) {
			return f.Link
		}
		stored := c.from.stored(step)
		info, err := os.Lstat(stored)
		if err != nil {
			return ""
		}
		f, ok, _ := describe(stored, info)
		if f.Path = step; !ok || f.Source != "" && unix.Access(stored, unix.R_OK) != nil {
			return ""
		}
		if f.Mode.IsDir() { // only the way there: a node's user must be able to pass
			f = docker.File{Path: step, Mode: fs.ModeDir | 0o755}
		}
		c.files[step] = portable(f)
		return f.Link
	})
	if _, there := c.files[real]; there || err != nil {
		return real, err
	}
	if excluded.MatchString(real) {
		return "", nil
	}
	if err := unix.Access(c.from.stored(real), unix.R_OK); err != nil {
		return "", &fs.PathError{Op: "read", Path: real, Err: err}
	}
	return "", nil
}

// portable gives root the files of accounts that the image lacks, and lets every user read them.
func portable(f docker.File) docker.File {
	f.Mode &^= fs.ModeSetuid
	if f.UID >= firstUser {
		f.UID, f.GID, f.Mode = 0, 0, f.Mode|0o444|f.Mode&0o100>>3|f.Mode&0o100>>6
	}
	return f
}

// addProgram adds an executable with all that the kernel and the dynamic linker need to start it.
func (c *collector) addProgram(name string) error {
	real, err := c.add(name)
	if err != nil || real == "" || c.visited[real] {
		return err
	}
	c.visited[real] = true
	f := c.files[real]
	f.Mode |= 0o555
	c.files[real] = f
	head, err := readHead(c.from.stored(real))
	if err != nil {
		return err
	}
	interpreter, viaEnv := shebang(head)
	if interpreter == "" {
		return c.addLibraries(real, true)
	}
	if err := c.addProgram(interpreter); err != nil {
		return fmt.Errorf("its interpreter %q: %w", interpreter, err)
	}
	if viaEnv == "" {
		return nil
	}
	found, err := c.from.findPrograms(viaEnv)
	if err != nil {
		return fmt.Errorf("its interpreter: %w", err)
	}
	c.addToPath(found[0])
	return c.addProgram(found[0])
}

// shebang returns the interpreter of a script and, if that is env, the program that env starts.
func shebang(head []byte) (interpreter, viaEnv string) {
	line, _, _ := strings.Cut(string(head), "\n")
	line, isScript := strings.CutPrefix(line, "#!")
	words := strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || r == '\t' }) // a CR is part of the name
	if !isScript || len(words) == 0 {
		return "", ""
	}
	for _, word := range words[1:] {
		if filepath.Base(words[0]) == "env" && !strings.HasPrefix(word, "-") && !strings.Contains(word, "=") {
			return words[0], word
		}
	}
	return words[0], ""
}

// addLibraries adds what an ELF file needs. A plugin's missing library is no error: the program
// that loads the plugin may provide it, or never load the plugin.
func (c *collector) addLibraries(real string, required bool) error {
	needs, missing := c.linker.closure(real)
	if required && missing != nil {
		return missing
	}
	for _, name := range needs {
		if _, err := c.add(name); err != nil && required {
			return err
		}
	}
	return nil
}

func (c *collector) addPaths(ctx context.Context, pattern string) error {
	matches, err := c.from.glob(pattern)
	if err == nil && len(matches) == 0 {
		err = errors.New("no file matches")
	}
	for _, match := range matches {
		if match == "/" || excluded.MatchString(match) && len(matches) == 1 {
			return errors.New("it is never copied into an image")
		}
		err = cmp.Or(err, c.addTree(ctx, match))
	}
	return err
}

// addTree adds a file or a directory with its content, which may include unreadable files and
// dangling links: packages install both.
func (c *collector) addTree(ctx context.Context, name string) error {
	real, err := c.add(name)
	if err := cmp.Or(ctx.Err(), err); err != nil || real == "" || c.visited[real] {
		return err
	}
	c.visited[real] = true
	if !c.files[real].Mode.IsDir() {
		return c.addLibraries(real, false)
	}
	info, err := os.Stat(c.from.stored(real))
	if err != nil {
		return err
	}
	dir, _, _ := describe(real, info) // cannot fail for a directory
	c.files[real] = portable(dir)
	entries, err := c.from.readDir(real)
	for _, entry := range entries {
		child := filepath.Join(real, entry.Name())
		if entry.Type() == fs.ModeSymlink {
			if target, _ := c.add(child); target == "" || strings.HasPrefix(child, target+"/") {
				continue // a link to a parent would bring in everything around the tree
			}
		}
		if err := c.addTree(ctx, child); err != nil && !errors.Is(err, fs.ErrPermission) && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return err
}
