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
			s.current, s.settled = v, false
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

// avoid gives up a variant through which a package that cannot be built has entered the program. It
// returns the package of that variant, or nil.
func (p *port) avoid(pkg *goPackage, reason string) *goPackage {
	for reached := (packages{pkg}); len(reached) > 0; reached = reached[1:] {
		for _, importer := range p.list.importers(reached[0]) {
			s := p.selections[p.realDir(importer)]
			if s.current.system != native && !slices.Contains(s.own.imports, reached[0].path()) &&
				(p.advance(importer, reason) || reason != "" && p.relent(importer)) {
				return importer
			}
			if !slices.Contains(reached, importer) {
				reached = append(reached, importer)
			}
		}
	}
	return nil
}

// putOff returns the first variant whose only flaw is that it needs the surface for Linux.
func (s *selection) putOff() (variant, bool) {
	for _, v := range s.variants {
		broken := func(a attempt) bool { return a.system == v.system.String() && a.output != "" }
		if s.attempt(v.system) != nil && !slices.ContainsFunc(s.failed, broken) {
			return v, true
		}
	}
	return variant{}, false
}

// relent selects a variant that was put off, if there is one.
func (p *port) relent(pkg *goPackage) bool {
	s := p.selection(pkg)
	v, ok := s.putOff()
	if ok {
		s.current, s.lenient, s.settled = v, true, false
	}
	return ok
}

// reconsider changes one choice after a complaint about a package, which is empty if the package only
// needs the surface for Linux. It returns pkg if the choice was its own, and nil if nothing is left to try.
func (p *port) reconsider(pkg *goPackage, complaint string) (changed *goPackage) {
	if lacking := p.lacking(pkg, complaint); lacking != nil && (p.advance(lacking, complaint) || p.relent(lacking)) {
		return lacking
	}
	if p.advance(pkg, complaint) {
		return pkg
	}
	if _, ok := p.selection(pkg).putOff(); ok {
		complaint = ""
	}
	if importer := p.avoid(pkg, complaint); importer != nil {
		return importer
	}
	if p.relent(pkg) {
		return pkg
	}
	return nil
}

// retry changes the choices after a failed compilation. If nothing is left to try, it explains the failure.
func (p *port) retry(output string, failure error) (changed bool, _ error) {
	advanced := map[string]bool{} // by directory, as a package and its test may both fail
	for name, complaint := range complaints(output) {
		pkg := p.list.find(name)
		if pkg == nil || advanced[pkg.Dir] {
			continue
		}
		if lacking := p.lacking(pkg, complaint); lacking != nil && advanced[lacking.Dir] {
			continue
		}
		other := p.reconsider(pkg, complaint)
		if other == nil {
			own, unix := p.selection(pkg).firstAttempts()
			return false, p.env.explain(p.cache, cmp.Or(own.output, output), failure, unix)
		}
		advanced[other.Dir] = true
	}
	if len(advanced) > 0 {
		return true, nil
	}
	return false, p.env.explain(p.cache, output, failure, attempt{})
}

// firstAttempts returns the failure with the package's own files, and the first with other ones.
func (s *selection) firstAttempts() (own, unix attempt) {
	for _, a := range slices.Backward(s.failed) {
		switch {
		case a.output == "":
		case a.system == native.String():
			own = a
		default:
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
