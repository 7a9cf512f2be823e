package images

import (
	"bytes"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A linker finds shared libraries as the dynamic linker does (see ld.so(8)), but runs nothing.
type linker struct {
	files   overlay
	env     []string // LD_LIBRARY_PATH
	usedEnv bool
	system  []string
	objects map[string]*object // by path; nil if it is not an ELF file
}

// An object is what an ELF file says about its dependencies.
type object struct {
	class          elf.Class
	machine        elf.Machine
	interpreter    string
	needed         []string
	rpath, runpath []string
}

// loadedByLibc lists what the GNU C library opens at run time, for threads and name lookups.
var loadedByLibc = []string{"libgcc_s.so.1", "libnss_files.so.2", "libnss_dns.so.2"}

func newLinker(files overlay) *linker {
	l := &linker{files: files, objects: map[string]*object{}}
	l.env = slices.DeleteFunc(filepath.SplitList(os.Getenv("LD_LIBRARY_PATH")), func(dir string) bool { return !filepath.IsAbs(dir) })
	l.system = append(configuredDirs("/etc/ld.so.conf", map[string]bool{}), "/lib64", "/usr/lib64", "/lib", "/usr/lib",
		"/usr/local/lib")
	return l
}

// configuredDirs returns the directories in an ld.so.conf file and in those that it includes.
func configuredDirs(file string, seen map[string]bool) (dirs []string) {
	text, err := os.ReadFile(file)
	if err != nil || seen[file] {
		return nil
	}
	seen[file] = true
	for _, entry := range parseLinkerConfig(string(text)) {
		if !entry.include {
			dirs = append(dirs, entry.path)
			continue
		}
		if !filepath.IsAbs(entry.path) {
			entry.path = filepath.Join(filepath.Dir(file), entry.path)
		}
		matches, _ := filepath.Glob(entry.path) // a bad pattern matches nothing
		for _, match := range matches {
			dirs = append(dirs, configuredDirs(match, seen)...)
		}
	}
	return dirs
}

type configEntry struct {
	path    string
	include bool
}

func parseLinkerConfig(text string) (entries []configEntry) {
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		if words := strings.Fields(line); len(words) > 0 && words[0] == "include" {
			for _, pattern := range words[1:] {
				entries = append(entries, configEntry{pattern, true})
			}
		} else if line = strings.TrimSpace(line); filepath.IsAbs(line) {
			entries = append(entries, configEntry{path: line})
		}
	}
	return entries
}

// closure returns the loader and the libraries of a file, and an error for those that are missing.
func (l *linker) closure(file string) (paths []string, missing error) {
	root := l.object(file)
	if root == nil {
		return nil, nil
	}
	loaded := map[string]bool{}
	if root.interpreter != "" {
		paths, loaded[filepath.Base(root.interpreter)] = append(paths, root.interpreter), true
	}
	type load struct {
		path  string
		rpath []string // of the files that led to it
	}
	for queue := []load{{path: file}}; len(queue) > 0; queue = queue[1:] {
		from := queue[0].path
		o := l.object(from)
		rpath := slices.Concat(expandOrigin(o.rpath, from), queue[0].rpath)
		first, needed := rpath, o.needed
		if len(o.runpath) > 0 {
			first, rpath = nil, queue[0].rpath
		}
		if filepath.Base(from) == "libc.so.6" {
			needed = slices.Concat(needed, loadedByLibc)
		}
		for i, name := range needed {
			if loaded[name] {
				continue
			}
			loaded[name] = true
			if path := l.find(expandOrigin([]string{name}, from)[0], root, first, expandOrigin(o.runpath, from)); path != "" {
				paths, queue = append(paths, path), append(queue, load{path, rpath})
			} else if i < len(o.needed) {
				missing = errors.Join(missing, fmt.Errorf("the library %q, which %s needs, is not installed",
					name, from))
			}
		}
	}
	return paths, missing
}

// expandOrigin does not clean its results, because ".." after a link is not the link's parent.
func expandOrigin(paths []string, file string) (expanded []string) {
	dir := file[:strings.LastIndex(file, "/")]
	for _, p := range paths {
		expanded = append(expanded, strings.NewReplacer("$ORIGIN", dir, "${ORIGIN}", dir).Replace(p))
	}
	return expanded
}

// find returns the path of a library for the architecture of a program, or "".
func (l *linker) find(name string, program *object, rpath, runpath []string) string {
	fits := func(path string) bool {
		if !filepath.IsAbs(path) {
			return false
		}
		o := l.object(path)
		return o != nil && o.class == program.class && o.machine == program.machine
	}
	if fits(name) {
		return name
	}
	for _, dir := range slices.Concat(rpath, l.env, runpath, l.system) {
		if path := dir + "/" + name; fits(path) {
			l.usedEnv = l.usedEnv || slices.Contains(l.env, dir)
			return path
		}
	}
	return ""
}

func (l *linker) object(path string) *object {
	o, known := l.objects[path]
	if !known {
		if f, err := os.Open(l.files.follow(path)); err == nil {
			o = readObject(f)
			f.Close()
		}
		l.objects[path] = o
	}
	return o
}

// readObject returns nil for anything but a well-formed ELF file.
func readObject(r io.ReaderAt) (o *object) {
	defer func() {
		if recover() != nil { // debug/elf documents that it may panic on malformed files
			o = nil
		}
	}()
	f, err := elf.NewFile(r)
	if err != nil {
		return nil
	}
	o = &object{class: f.Class, machine: f.Machine}
	for _, p := range f.Progs {
		if p.Type == elf.PT_INTERP {
			name, _ := io.ReadAll(io.LimitReader(p.Open(), 4096))
			name, _, _ = bytes.Cut(name, []byte{0})
			o.interpreter = string(name)
		}
	}
	dirs := func(tag elf.DynTag) []string {
		lists, _ := f.DynString(tag) // a static program has none
		return filepath.SplitList(strings.Join(lists, ":"))
	}
	o.needed, _ = f.DynString(elf.DT_NEEDED)
	o.rpath, o.runpath = dirs(elf.DT_RPATH), dirs(elf.DT_RUNPATH)
	return o
}

// readHead returns as much of a file as the kernel examines for "#!".
func readHead(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, 256))
}
