package sources

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
)

// EmbedTag is the build tag of release binaries, which contain prebuilt programs.
const EmbedTag = "assay_embed"

// Program is what the go command was asked to build.
type Program struct {
	Package string // an import path; "" if files were named, or nothing is known
	Test    bool   // it is the package's test binary
	Tags    []string
}

// Running returns what this program was built from.
func Running() (p Program) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return p
	}
	if p.Package, p.Test = strings.CutSuffix(info.Path, ".test"); p.Package == "command-line-arguments" {
		p.Package = ""
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" {
			for tag := range strings.SplitSeq(s.Value, ",") {
				if tag != EmbedTag { // The embedded files are not among the sources.
					p.Tags = append(p.Tags, tag)
				}
			}
		}
	}
	return p
}

// Flags returns the go command's flags that select the same source files.
func (p Program) Flags() []string {
	if len(p.Tags) == 0 {
		return nil
	}
	return []string{"-tags", strings.Join(p.Tags, ",")}
}

// TestModule is the path of the module that assay init go creates.
const TestModule = "assaytest"

// Chdir returns the flag -C with the directory of the program's module, if that is a separate module:
// [TestModule], or one inside another module. The go command does not find its packages from the
// project's root. The flag must be the command's first. The current directory must be in the module,
// as that of a test is.
func (p Program) Chdir() []string {
	wd, err := os.Getwd()
	if err != nil {
		return nil
	}
	dir, module := enclosingModule(wd)
	if module == "" || !contains(module, p.Package) {
		return nil
	}
	if outer, _ := enclosingModule(filepath.Dir(dir)); module != TestModule && (outer == "" || outer == dir) {
		return nil
	}
	return []string{"-C", dir}
}

// enclosingModule returns the directory and the path of the module that contains dir, or empty strings.
func enclosingModule(dir string) (root, path string) {
	for ; ; dir = filepath.Dir(dir) {
		text, _ := os.ReadFile(filepath.Join(dir, "go.mod")) // most directories have none
		for line := range strings.Lines(string(text)) {
			if words := strings.Fields(line); slices.Index(words, "module") == 0 && len(words) > 1 {
				return dir, strings.Trim(words[1], `"`)
			}
		}
		if dir == filepath.Dir(dir) {
			return "", ""
		}
	}
}
