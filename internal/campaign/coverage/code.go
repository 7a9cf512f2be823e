// Package coverage records what the runs of a hunt, a Go test or a nightly run have reached: the code of the nodes,
// expected log patterns, and assertions. None of it affects a verdict.
package coverage

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// ProfileFile is the name of the profile for go tool cover.
const ProfileFile = "coverage.out"

// Code says which lines of the nodes' code were executed.
type Code struct {
	// Main is the directory of the main package, as in Files.
	Main string `json:"main"`
	// Files is keyed by the names of a build with -trimpath, and then by line.
	Files map[string]map[int]bool `json:"files"`

	functions map[function]extent // not stored, because a hunt reports packages

	blocks   *instrument.Block // the first block of the programs to which executed refers
	executed []bool
}

// Add includes a run.
func (c *Code) Add(run *instrument.Cover) {
	if run == nil || len(run.Blocks) == 0 {
		return
	}
	fresh := c.blocks == nil || *c.blocks != run.Blocks[0] || len(c.executed) != len(run.Blocks)
	if fresh {
		c.blocks, c.executed = &run.Blocks[0], make([]bool, len(run.Blocks))
	}
	for i, n := range run.Counts {
		if b := &run.Blocks[i]; fresh || n > 0 && !c.executed[i] {
			c.executed[i] = n > 0
			c.mark(b.File, b.Line, n > 0)
			c.mark(b.File, b.EndLine, n > 0)
			c.markFunction(function{b.File, b.Package, b.Function}, extent{b.Line, b.EndLine, n > 0})
			if b.Function == "main.main" {
				c.Main = path.Dir(b.File)
			}
		}
	}
}

func (c *Code) mark(file string, line int, executed bool) {
	file, ok := linked.Program.SourceOf(file)
	if !ok {
		return
	}
	if c.Files == nil {
		c.Files = map[string]map[int]bool{}
	}
	if c.Files[file] == nil {
		c.Files[file] = map[int]bool{}
	}
	c.Files[file][line] = c.Files[file][line] || executed
}

// Merge includes the runs of another shard or stage.
func (c *Code) Merge(other *Code) {
	c.Main = cmp.Or(c.Main, other.Main)
	for file, lines := range other.Files {
		for line, executed := range lines {
			c.mark(file, line, executed)
		}
	}
	for f, e := range other.functions {
		c.markFunction(f, e)
	}
}

// SplitVersion splits a name such as example.org/kv@v1.0.0/log into the module with its version, and
// the name without a version.
func SplitVersion(name string) (mod, plain string) {
	modulePath, rest, versioned := strings.Cut(name, "@")
	if !versioned {
		return "", name
	}
	version, inModule, _ := strings.Cut(rest, "/")
	return modulePath + "@" + version, path.Join(modulePath, inModule)
}

// WriteProfile writes the coverage for go tool cover, with one statement per line. A file of a versioned
// module is named by its path in the module cache, because the current module may require another
// version. Files that only a build overlay has are omitted.
func (c *Code) WriteProfile(to io.Writer) error {
	cache, _ := exec.Command("go", "env", "GOMODCACHE").Output() // without Go, only local code can be shown
	w := bufio.NewWriter(to)
	fmt.Fprintln(w, "mode: set")
	for _, file := range slices.Sorted(maps.Keys(c.Files)) {
		name := file
		if mod, plain := SplitVersion(file); mod != "" {
			var ok bool
			if name, ok = cachedFile(strings.TrimSpace(string(cache)), mod, file); !ok {
				if !strings.HasSuffix(mod, "@v0.0.0") { // the conventional version of a module that is replaced by a directory
					continue
				}
				name = plain
			}
		}
		for _, line := range slices.Sorted(maps.Keys(c.Files[file])) {
			count := 0
			if c.Files[file][line] {
				count = 1
			}
			fmt.Fprintf(w, "%s:%d.1,%d.999 1 %d\n", name, line, line, count)
		}
	}
	return w.Flush()
}

// cachedFile returns the path of a module's file in the module cache.
func cachedFile(cache, mod, file string) (string, bool) {
	modulePath, version, _ := strings.Cut(mod, "@")
	escaped, err := module.EscapePath(modulePath)
	if err != nil || cache == "" {
		return "", false
	}
	name := filepath.Join(cache, filepath.FromSlash(escaped+"@"+version+strings.TrimPrefix(file, mod)))
	_, err = os.Stat(name)
	return name, err == nil
}
