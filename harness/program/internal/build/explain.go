package build

import (
	"errors"
	"fmt"
	gobuild "go/build"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/assay-chaos/assay/harness/program/internal/whole"
)

// explain makes an error of what the go command printed: the package that failed, what
// is wrong with it, and what to do. All of it is kept in a file.
func (e *goEnv) explain(c cache, output string, err error) error {
	output = strings.TrimSpace(output)
	if output == "" {
		return fmt.Errorf("the go command failed, and did not say why: %w", err)
	}
	log := filepath.Join(c.dir, nameOf(output)+".log")
	if err := whole.Write(log, []byte(output+"\n")); err != nil {
		return err
	}
	f := firstFailure(output)
	if len(f.lines) == 0 {
		f.lines = []string{err.Error()}
	}
	if strings.Contains(f.lines[0], "assay_wasip1.go:") && !strings.Contains(f.pkg, ".") {
		return e.unknownGo("what assay adds to its standard library does not compile: " + f.lines[0])
	}
	text := f.pkg + "\n\t" + strings.Join(f.lines, "\n\t")
	if f.pkg == "" {
		text = strings.Join(f.lines, "\n")
	}
	if strings.Count(output, "\n") > len(f.lines) {
		text += "\nAll that the go command said is in " + log + "."
	}
	switch {
	case f.usesC(e.dir):
		text += "\nIt calls C code, which cannot run there. Many modules do without if a build tag says so."
	case hostsLimit.MatchString(strings.Join(f.lines, "\n")):
		text += "\n" + whatToDo
	}
	return errors.New(text)
}

const whatToDo = "If it builds for Linux, leave out what the simulated host does not have (most of package syscall, C, starting programs): " +
	"by a build tag of the module's own, or with //go:build !wasip1 in your files. " +
	"For a module that is not yours give a Fix, or a replace line in go.mod that leads to a mended copy."

// hostsLimit is what the go command says of programs that are right on other systems.
var hostsLimit = regexp.MustCompile(`undefined: |unknown field |build constraints exclude all Go files`)

// excluded is a package of which nothing is built, and who imports it.
var excluded = regexp.MustCompile(`(?m)(\S+)\n\s*(?:imports )(\S+): (build constraints exclude all Go files in (.+))$|^package (\S+): (build constraints exclude all Go files in (.+))$`)

// failure is what the go command complains of first.
type failure struct {
	pkg   string
	lines []string // at most three
	dir   string   // of the package, or ""
}

func firstFailure(output string) (f failure) {
	if m := excluded.FindStringSubmatch(output); m != nil {
		if m[5] != "" {
			return failure{pkg: m[5], lines: []string{m[6]}, dir: m[7]}
		}
		return failure{pkg: m[2] + ", imported by " + m[1], lines: []string{m[3]}, dir: m[4]}
	}
	for line := range strings.Lines(output) {
		line = strings.TrimSpace(line)
		if name, ok := strings.CutPrefix(line, "# "); ok { // a compiler's errors follow
			if len(f.lines) > 0 {
				break
			}
			f.pkg = name
			continue
		}
		if len(f.lines) < 3 {
			f.lines = append(f.lines, line)
		}
		if file, _, ok := strings.Cut(line, ".go:"); ok && f.pkg != "" {
			f.dir = filepath.Dir(file)
		}
	}
	return f
}

// usesC says whether the package has files for cgo on this computer's system.
func (f failure) usesC(from string) bool {
	if f.dir == "" {
		return false
	}
	if !filepath.IsAbs(f.dir) {
		f.dir = filepath.Join(from, f.dir)
	}
	native := gobuild.Default
	native.CgoEnabled = true
	pkg, err := native.ImportDir(f.dir, 0)
	return err == nil && len(pkg.CgoFiles) > 0
}
