package build

import (
	"fmt"
	"go/ast"
	"path"
	"slices"
	"strconv"
)

// unsupported returns an error if the simulator cannot run a package. It reads only sources, so that the
// error comes before minutes of compiling.
func (p *port) unsupported(pkg *goPackage) error {
	if fix := p.modules[pkg.Module.Path].fix; fix != nil && slices.ContainsFunc(p.program.Fixes, func(own Fix) bool { return own.Module == fix.Module }) {
		return nil // the user knows better
	}
	switch {
	case pkg.path() == "modernc.org/libc":
		return fmt.Errorf("%s: the simulator cannot run this translation of the C library, on which modernc.org/sqlite is built. "+
			"It makes raw system calls and has no port to WebAssembly", p.list.describe(pkg))
	case len(pkg.IgnoredGoFiles) > 0 && p.needsCgo(pkg):
		return fmt.Errorf("%s: the package uses cgo, which the simulator cannot run. Some modules have a build tag that disables cgo (the key tags; in Go, Program.Tags)", p.list.describe(pkg))
	case path.Base(pkg.path()) == "go-sqlite3" && p.importedByProgram(pkg) && len(p.cgoFiles(pkg)) > 0:
		return fmt.Errorf("%s: the package uses cgo, which the simulator cannot run. Without cgo it is a stub that opens no database. "+
			"If the server does not call it, allow the stub with an empty fix: fixes: [{module: %s@}]", p.list.describe(pkg), pkg.Module.Path)
	}
	return nil
}

// importedByProgram reports whether the module of the main package imports a package directly.
func (p *port) importedByProgram(pkg *goPackage) bool {
	main := p.list[len(p.list)-1]
	return slices.ContainsFunc(p.list.importers(pkg), func(by *goPackage) bool { return by.Module.Path == main.Module.Path })
}

// cgoFiles returns the files of a package that import "C" on Linux.
func (p *port) cgoFiles(pkg *goPackage) []string {
	return readPackage(p.realDir(pkg), linux, true, p.program.Tags).CgoFiles
}

// needsCgo reports whether the program uses a name that only the cgo files of a package declare.
func (p *port) needsCgo(pkg *goPackage) bool {
	cgo := p.cgoFiles(pkg)
	if len(cgo) == 0 || p.program.Overlay != "" { // an overlay may declare anything
		return false
	}
	s := p.selection(pkg)
	if s.replaced() {
		return false
	}
	var pure []string
	for _, v := range s.variants {
		pure = append(pure, without(v.files, pure)...)
	}
	missing := without(declared(s.dir, cgo), declared(s.dir, pure))
	if len(pure) == 0 || !pkg.DepOnly && slices.Contains(missing, "main") {
		return true
	}
	if !slices.ContainsFunc(s.variants, func(v variant) bool { return len(v.files) > 0 && !usesAny(s.dir, v.files, missing) }) {
		return true
	}
	name := readPackage(s.dir, s.current.system, false, p.program.Tags).Name
	return slices.ContainsFunc(p.list.importers(pkg), func(by *goPackage) bool {
		return selectsAny(p.realDir(by), by.GoFiles, pkg.path(), name, missing)
	})
}

// usesAny reports whether some files of one package refer to any of the names without declaring it.
func usesAny(dir string, files, names []string) bool {
	return slices.ContainsFunc(parseFiles(dir, files), func(f *ast.File) bool {
		// The parser's resolution is enough here, and go/types would be compiled into every client program.
		return slices.ContainsFunc(f.Unresolved, func(id *ast.Ident) bool { return slices.Contains(names, id.Name) })
	})
}

// selectsAny reports whether some files refer to any of the names in an imported package.
func selectsAny(dir string, files []string, importPath, packageName string, names []string) (selects bool) {
	for _, f := range parseFiles(dir, files) {
		i := slices.IndexFunc(f.Imports, func(s *ast.ImportSpec) bool { return s.Path.Value == strconv.Quote(importPath) })
		if i < 0 {
			continue
		}
		local := packageName
		if alias := f.Imports[i].Name; alias != nil {
			local = alias.Name
		}
		for n := range ast.Preorder(f) {
			if s, ok := n.(*ast.SelectorExpr); ok && slices.Contains(names, s.Sel.Name) {
				x, ok := s.X.(*ast.Ident)
				selects = selects || ok && x.Name == local
			}
		}
	}
	return selects
}
