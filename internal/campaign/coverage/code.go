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
	// Paths has the absolute paths of those files that were found on the computer that ran the code.
	Paths map[string]string `json:"paths,omitempty"`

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
	if fresh && run.Path != nil {
		c.locate(run)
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

// locate records where the files of a run are.
func (c *Code) locate(run *instrument.Cover) {
	for i := range run.Blocks {
		if i > 0 && run.Blocks[i].File == run.Blocks[i-1].File {
			continue
		}
		if file, ok := linked.Program.SourceOf(run.Blocks[i].File); ok {
			c.setPath(file, run.Path(i))
		}
	}
}

func (c *Code) setPath(file, absolute string) {
	if absolute == "" {
		return
	}
	if c.Paths == nil {
		c.Paths = map[string]string{}
	}
	c.Paths[file] = absolute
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
	for file, absolute := range other.Paths {
		c.setPath(file, absolute)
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

// WriteProfile writes the coverage for go tool cover, with one statement per line.
func (c *Code) WriteProfile(to io.Writer) error {
	names := c.profileNames()
	w := bufio.NewWriter(to)
	fmt.Fprintln(w, "mode: set")
	for _, file := range slices.Sorted(maps.Keys(names)) {
		name := names[file]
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

// profileNames returns the name under which go tool cover finds each file. It omits those that the tool would not find,
// because one of them makes it fail.
//
// The names are absolute paths if possible. The tool resolves an import path in the current module, which may not
// require the server's module, or may require other versions of its libraries.
func (c *Code) profileNames() map[string]string {
	names := map[string]string{}
	for file := range c.Files {
		if _, err := os.Stat(c.Paths[file]); err == nil {
			names[file] = c.Paths[file]
		}
	}

	// The sources of a shard may be on another computer, and earlier releases stored no paths.
	hasSources := false
	for file := range names {
		hasSources = hasSources || path.Dir(file) == c.Main
	}

	cache, _ := exec.Command("go", "env", "GOMODCACHE").Output() // without Go, only local code can be shown
	for file := range c.Files {
		if names[file] != "" {
			continue
		}

		mod, plain := SplitVersion(file)
		isLocal := mod == "" || strings.HasSuffix(mod, "@v0.0.0") // the conventional version of a replaced module
		if cached, ok := cachedFile(strings.TrimSpace(string(cache)), mod, file); ok {
			names[file] = cached
		} else if isLocal && !hasSources {
			names[file] = plain
		}
	}
	return names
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
