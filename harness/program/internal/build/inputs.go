package build

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/base/filehash"
)

// To find out that there is nothing to do takes the go command a second for a large
// program. So what a program was built from is noted beside it: files that can change.
// Go's own library and the cache of modules do not.

// inputs are files and, for each, what it was: see stamp. Where there are none, which is
// not nil, nothing can change.
type inputs map[string]string

// In place of a file's name, these stand for all files of a directory that are compiled,
// and for all files.
const (
	sources = "*.go"
	allOf   = "*"
)

var compiled = []string{".go", ".s", ".h", ".pgo"}

// stamp tells one state of a file, or of several, from another.
func stamp(name string) (state string, changed time.Time, err error) {
	dir, what := filepath.Split(name)
	names := []string{name}
	if what == sources || what == allOf {
		names = nil
		list, err := os.ReadDir(dir)
		if err != nil {
			return "", changed, err
		}
		for _, e := range list {
			if !e.IsDir() && (what == allOf || slices.Contains(compiled, filepath.Ext(e.Name()))) {
				names = append(names, filepath.Join(dir, e.Name()))
			}
		}
	}
	var b strings.Builder
	for _, name := range names {
		info, err := os.Stat(name)
		if gone(err) != nil {
			return "", changed, err
		}
		if err == nil {
			fmt.Fprintln(&b, name, info.Size(), info.ModTime().UnixNano())
			if info.ModTime().After(changed) {
				changed = info.ModTime()
			}
		}
	}
	return nameOf(b.String()), changed, nil
}

// same says whether everything is as it was.
func (in inputs) same() bool {
	for name, was := range in {
		if is, _, err := stamp(name); err != nil || is != was {
			return false
		}
	}
	return in != nil
}

// inputs returns what a program was built from, or nothing if that is not certain, as
// some of it may have changed since the build began.
func (e *goEnv) inputs(list packages, p Program, began time.Time) (inputs, error) {
	if p.Overlay != "" { // its files are not looked at
		return nil, nil
	}
	names := map[string]bool{}
	if !e.alone { // that module is ours, and never changes
		names = map[string]bool{e.GOWORK: true, sumOf(e.GOWORK): true, e.GOMOD: true, sumOf(e.GOMOD): true}
	}
	for _, pkg := range list {
		dir := pkg.Dir
		if e.inModuleCache(dir) || strings.Contains(dir, nowhere) {
			continue
		}
		names[pkg.Module.GoMod] = true
		names[filepath.Join(dir, sources)] = true
		for _, file := range pkg.EmbedFiles {
			for sub := filepath.Dir(filepath.FromSlash(file)); sub != "."; sub = filepath.Dir(sub) {
				names[filepath.Join(dir, sub, allOf)] = true
			}
			names[filepath.Join(dir, filepath.FromSlash(file))] = true
		}
	}
	in := inputs{}
	for name := range names {
		if name == "" || name == e.pinned.GoMod { // that copy follows from GOMOD
			continue
		}
		state, changed, err := stamp(name)
		if err != nil {
			return nil, err
		}
		if changed.After(began.Add(-2 * time.Second)) { // some file systems count in seconds
			return nil, nil
		}
		in[name] = state
	}
	return in, nil
}

// sumOf returns the name of go.sum for that of go.mod, and go.work.sum for go.work.
func sumOf(root string) string {
	if root == "" {
		return ""
	}
	return strings.TrimSuffix(root, ".mod") + ".sum"
}

// edition changes with what this package does to programs.
var edition = sync.OnceValue(func() string {
	var b strings.Builder
	fmt.Fprintln(&b, edits, knownFixes, systems, gofailComment, surfaceEdition)
	err := fs.WalkDir(guest, "_guest", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			var text []byte
			text, err = guest.ReadFile(name)
			fmt.Fprintln(&b, name, string(text))
		}
		return err
	})
	if err != nil {
		panic(err) // it is part of this program
	}
	return nameOf(b.String())
})

// note is what is kept of a build: the program's hash, and what it was built from.
type note struct {
	Program string
	Sum     uint32 // see checksum
	Inputs  inputs
	Choices choices `json:",omitempty"`
}

// read returns the note, or an empty one if it or its program is gone or damaged.
func (l latest) read() (n note) {
	if b, err := os.ReadFile(l.name()); err == nil {
		_ = json.Unmarshal(b, &n) // then nothing is known
	}
	if sum, err := filehash.CRC32(l.program(n.Program)); err != nil || sum != n.Sum {
		return note{}
	}
	return n
}
