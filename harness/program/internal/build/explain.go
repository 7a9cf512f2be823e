package build

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/atomicfile"
)

// explain makes an error of what the go command printed: the package that failed, what
// is wrong with it, and what to do. All of it is kept in a file. If the package has other
// files for a Unix system, unix is the attempt to build those.
func (e *goEnv) explain(c cache, output string, err error, unix attempt) error {
	output = strings.TrimSpace(output)
	if output == "" {
		return fmt.Errorf("the go command failed without output: %w", err)
	}
	log := filepath.Join(c.dir, nameOf(output)+".log")
	if err := atomicfile.Write(log, atomicfile.Bytes([]byte(output+"\n"))); err != nil {
		return err
	}
	f := firstFailure(output)
	if len(f.lines) == 0 {
		f.lines = []string{err.Error()}
	}
	if strings.Contains(f.lines[0], "assay_wasip1.go:") && !strings.Contains(f.pkg, ".") {
		return e.unknownGo("assay's additions to its standard library do not compile: " + f.lines[0])
	}
	text := f.pkg + "\n\t" + strings.Join(f.lines, "\n\t")
	if f.pkg == "" {
		text = strings.Join(f.lines, "\n")
	}
	if strings.Count(output, "\n") > len(f.lines) {
		text += "\nThe full output of the go command is in " + log + "."
	}
	switch {
	case hostsLimit.MatchString(strings.Join(f.lines, "\n")):
		if lines := firstFailure(unix.output).lines; len(lines) > 0 && !slices.Equal(lines, f.lines) {
			text += "\nIts files for " + unix.system + " do not build either:\n\t" + strings.Join(lines, "\n\t")
		}
		text += "\n" + whatToDo
	case strings.Contains(output, "no required module provides"):
		text += "\nThe program is built from source, and its package was not found from " + e.dir + ": run this inside its module, or set the key dir under go (in Go, Program.Dir) to the module's directory."
	}
	return errors.New(text)
}

const whatToDo = "The program is built with GOOS=wasip1, which lacks cgo and subprocesses. " +
	"In your own code, put such calls behind //go:build !wasip1, and their replacements behind //go:build wasip1. " +
	"A dependency may have a build tag for it (the key tags; in Go, Program.Tags), or it needs a fix (the key fixes): " +
	"go doc github.com/assay-chaos/assay/harness/program.Fix\n" + useLocal

const useLocal = "To test the server as a native process instead, use --world local."

// useOwnBinary replaces useLocal for cgo, which assay disables in every world.
const useOwnBinary = "To test the server with cgo, build it yourself (CGO_ENABLED=1 go build -o server), " +
	"replace the key go with image: {programs: [./server]} and command: [server], and use --world local."

// hostsLimit is what the go command says of programs that are right on other systems.
var hostsLimit = regexp.MustCompile(`undefined: |unknown field |missing function body|build constraints exclude all Go files`)

// excluded is a package of which nothing is built, and who imports it.
var excluded = regexp.MustCompile(`(?m)(\S+)\n\s*(?:imports )(\S+): (build constraints exclude all Go files in .+)$|^package (\S+): (build constraints exclude all Go files in .+)$`)

// failure is what the go command complains of first.
type failure struct {
	pkg   string
	lines []string // at most three
}

func firstFailure(output string) (f failure) {
	if m := excluded.FindStringSubmatch(output); m != nil {
		if m[4] != "" {
			return failure{pkg: m[4], lines: []string{m[5]}}
		}
		return failure{pkg: m[2] + ", imported by " + m[1], lines: []string{m[3]}}
	}
	for line := range strings.Lines(output) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "go: downloading ") {
			continue
		}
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
	}
	return f
}
