package build

import (
	"cmp"
	"errors"
	"fmt"
	gobuild "go/build"
	"maps"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// This file decides which packages are type-checked, and reports those that cannot be built.

// needsCheck reports whether a package may compile for Linux and not for the simulated host, and has
// not passed an earlier check.
func (p *port) needsCheck(pkg *goPackage) bool {
	s := p.selections[p.realDir(pkg)]
	switch {
	case s.settled || pkg.path() == unixPackage:
		return false
	case p.systemSpecific(pkg) || pkg.lacksAssembly():
		return true
	case p.env.alone && pkg.Module.Path == p.list[len(p.list)-1].Module.Path: // see requiring
		return true
	}
	return slices.ContainsFunc(pkg.Imports, func(path string) bool {
		imported := p.byPath[path]
		return path == "syscall" || imported != nil && p.systemSpecific(imported)
	})
}

const unixPackage = "golang.org/x/sys/unix"

// systemSpecific reports whether a package has other files on Linux.
func (p *port) systemSpecific(pkg *goPackage) bool {
	s := p.selections[p.realDir(pkg)]
	if s.specific == nil {
		c := gobuild.Default
		c.GOOS, c.GOARCH, c.BuildTags = linux.OS, linux.Arch, p.program.Tags
		s.specific = new(s.module.fix != nil || slices.ContainsFunc(pkg.IgnoredGoFiles, func(name string) bool {
			match, _ := c.MatchFile(s.dir, name) // the go command reports an unreadable file
			return match && !strings.HasSuffix(name, "_test.go")
		}))
	}
	return *s.specific || s.current.system != native
}

// obstacle describes a package of which no variant compiles.
func (p *port) obstacle(pkg *goPackage) string {
	own, unix := p.selection(pkg).firstAttempts()
	lines, other := errorLines(cmp.Or(own.output, unix.output)), errorLines(unix.output)
	text := p.list.describe(pkg) + "\n\t" + strings.Join(lines, "\n\t")
	if !hostsLimit.MatchString(own.output + unix.output) {
		return text
	}
	if len(other) > 0 && !slices.Equal(lines, other) {
		text += "\nIts files for " + unix.system + " do not build either:\n\t" + strings.Join(other, "\n\t")
	}
	return text + "\n" + p.remedy(pkg, own.output)
}

// errorLines returns the first errors of a complaint.
func errorLines(complaint string) (lines []string) {
	const most = 5
	for line := range strings.Lines(complaint) {
		if !strings.HasPrefix(line, "# ") {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	if len(lines) > most {
		lines = append(lines[:most], fmt.Sprintf("and %d more", len(lines)-most))
	}
	return lines
}

func (p *port) remedy(pkg *goPackage, complaint string) string {
	for _, path := range pkg.Imports {
		imported := p.byPath[path]
		if imported != nil && imported.Module.Path != pkg.Module.Path && imported.Module.Version != "" &&
			!p.systemSpecific(imported) && strings.Contains(complaint, " "+imported.Name+".") {
			return fmt.Sprintf("It may need a different version of %s than %s: choose one with the key versions "+
				"(in Go, Program.Versions).", imported.Module.Path, imported.Module.Version)
		}
	}
	m := p.modules[pkg.Module.Path]
	if m.Version == "" {
		return "Put this code behind //go:build !wasip1, and its replacement behind //go:build wasip1."
	}
	return fmt.Sprintf("Use a build tag if the module has one (the key tags), "+
		"or replace the file (in Go, with a program.Fix):\n"+
		"\tfixes: [{module: %s@, skip: [FILE], add: {FILE: SOURCE}}]", m.Path)
}

// blocked returns an error with all obstacles, or nil if there is none.
func (p *port) blocked(over *overlay) error {
	var all []string
	for _, path := range slices.Sorted(maps.Keys(p.obstacles)) {
		all = append(all, p.obstacles[path])
	}
	if len(all) == 0 {
		return nil
	}
	text := over.realNames(strings.Join(all, "\n\n"), p.env.dir)
	if len(all) > 1 {
		text = textfmt.Plural(len(all), "package") + " cannot be built:\n\n" + text + "\n"
	}
	if strings.Contains(text, "the package uses cgo") {
		text += "\n" + useOwnBinary
	} else if hostsLimit.MatchString(text) || strings.Contains(text, "the simulator cannot run") {
		text += "\n" + useLocal
	}
	return errors.Join(p.unusedFixes(), errors.New(text))
}
