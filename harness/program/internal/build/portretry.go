package build

import (
	"cmp"
	"iter"
	"regexp"
	"slices"
	"strings"
)

// This file chooses the next files to try after a package has failed to compile.

// advance records that the current variant of a package has failed, and selects the next one if
// there is any.
func (p *port) advance(pkg *goPackage, output string) bool {
	s := p.selection(pkg)
	s.failed = append(s.failed, attempt{s.current.system.String(), output})
	for _, v := range s.variants {
		if len(v.files) > 0 && s.attempt(v.system) == nil {
			s.current = v
			return true
		}
	}
	return false
}

// attempt returns the first failure with the files for a system, or nil.
func (s *selection) attempt(of system) *attempt {
	if i := slices.IndexFunc(s.failed, func(a attempt) bool { return a.system == of.String() }); i >= 0 {
		return &s.failed[i]
	}
	return nil
}

// avoid gives up a variant through which a package that cannot be built has entered the program.
func (p *port) avoid(pkg *goPackage, reason string) bool {
	for reached := (packages{pkg}); len(reached) > 0; reached = reached[1:] {
		for _, importer := range p.list.importers(reached[0]) {
			s := p.selections[p.realDir(importer)]
			if s.current.system != native && !slices.Contains(s.own.imports, reached[0].path()) && p.advance(importer, reason) {
				return true
			}
			if !slices.Contains(reached, importer) {
				reached = append(reached, importer)
			}
		}
	}
	return false
}

// retry changes the choices after a failed compilation. If nothing is left to try, it explains the failure.
func (p *port) retry(output string, failure error) (changed bool, _ error) {
	advanced := map[string]bool{} // by directory, as a package and its test may both fail
	for name, complaint := range complaints(output) {
		pkg := p.list.find(name)
		if pkg == nil || advanced[pkg.Dir] {
			continue
		}
		lacking := p.lacking(pkg, complaint)
		switch {
		case lacking != nil && (advanced[lacking.Dir] || p.advance(lacking, complaint)):
			advanced[lacking.Dir] = true
		case p.advance(pkg, complaint), p.avoid(pkg, complaint):
			advanced[pkg.Dir] = true
		default:
			own, unix := p.selection(pkg).firstAttempts()
			return false, p.env.explain(p.cache, cmp.Or(own.output, output), failure, unix)
		}
	}
	if len(advanced) > 0 {
		return true, nil
	}
	return false, p.env.explain(p.cache, output, failure, attempt{})
}

// firstAttempts returns the failure with the package's own files, and the first with other ones.
func (s *selection) firstAttempts() (own, unix attempt) {
	for _, a := range slices.Backward(s.failed) {
		if a.system == native.String() {
			own = a
		} else {
			unix = a
		}
	}
	return own, unix
}

// complaints yields each package with compile errors, and the part of the output that is about it. The
// order does not depend on which compiler has finished first.
func complaints(output string) iter.Seq2[string, string] {
	return func(yield func(name, text string) bool) {
		parts := strings.Split("\n"+output, "\n# ")[1:]
		for _, part := range slices.Sorted(slices.Values(parts)) {
			name, _, _ := strings.Cut(part, "\n")
			if !yield(name, "# "+part) {
				return
			}
		}
	}
}

var undefinedImport = regexp.MustCompile(`undefined: \w+\.(\w+)`)

// lacking returns an import of a package that has compiled without a name that the package needs, and
// declares that name for another system. It returns nil if there is none.
func (p *port) lacking(pkg *goPackage, complaint string) *goPackage {
	for _, match := range undefinedImport.FindAllStringSubmatch(complaint, -1) {
		for _, name := range pkg.Imports {
			imported := p.list.find(name)
			if imported == nil || len(imported.IgnoredGoFiles) == 0 {
				continue
			}
			s := p.selection(imported)
			declares := func(v variant) bool { return slices.Contains(declared(s.dir, v.files), match[1]) }
			if len(s.variants) > 1 && !declares(s.current) && slices.ContainsFunc(s.variants, declares) {
				return imported
			}
		}
	}
	return nil
}
