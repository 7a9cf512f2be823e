package build

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
)

// module is one as go list -json prints it.
type module struct {
	Path, Version, Dir, GoMod string
	Replace                   *module
	Main                      bool
}

// goPackage is one as go list -json prints it.
type goPackage struct {
	ImportPath, Name, Dir                        string
	Standard, DepOnly                            bool
	Module                                       *module
	GoFiles, IgnoredGoFiles, EmbedFiles, Imports []string
	SFiles, IgnoredOtherFiles                    []string
	ImportMap                                    map[string]string
	Error                                        *struct{ Err string }
}

// path returns the import path without the name of the test binary that may follow it.
func (p *goPackage) path() string {
	path, _, _ := strings.Cut(p.ImportPath, " ")
	return path
}

// inModule returns the package's directory relative to that of its module, with slashes.
func (p *goPackage) inModule() string {
	return strings.TrimPrefix(strings.TrimPrefix(p.path(), p.Module.Path), "/")
}

// moduleDir returns the directory of the package's module, which go list omits for a vendored one.
func (p *goPackage) moduleDir() string {
	if p.Module.Dir != "" {
		return p.Module.Dir
	}
	return filepath.Clean(strings.TrimSuffix(p.Dir, filepath.FromSlash(p.inModule())))
}

// excluded reports whether the package exists, but none of its files is built.
func (p *goPackage) excluded() bool {
	return p.Error != nil && strings.Contains(p.Error.Err, "build constraints exclude all Go files")
}

// lacksAssembly reports whether the package has assembly files, but none for WebAssembly.
func (p *goPackage) lacksAssembly() bool {
	isAssembly := func(name string) bool { return filepath.Ext(name) == ".s" }
	return len(p.SFiles) == 0 && slices.ContainsFunc(p.IgnoredOtherFiles, isAssembly)
}

// packages are those of a program that belong to a module. Each precedes its importers.
type packages []*goPackage

// packages lists a program's packages, including those that cannot be built, and those of the standard library.
func (e *goEnv) packages(ctx context.Context, overlay string, p Program) (list, standard packages, _ error) {
	args := append([]string{"list", "-e", "-deps", "-overlay=" + overlay, "-tags=" + strings.Join(p.Tags, ",")}, p.Flags...)
	if p.Test {
		args = append(args, "-test")
	}
	out, err := e.output(ctx, append(args, "-json=ImportPath,Name,Dir,Standard,DepOnly,Module,GoFiles,IgnoredGoFiles,SFiles,IgnoredOtherFiles,EmbedFiles,Imports,ImportMap,Error", p.Package)...)
	if err != nil {
		return nil, nil, err
	}
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		pkg := new(goPackage)
		if err := d.Decode(pkg); errors.Is(err, io.EOF) {
			return list, standard, nil
		} else if err != nil {
			return nil, nil, fmt.Errorf("go list: %w", err)
		}
		if pkg.Module == nil && !pkg.Standard { // files named on the command line
			pkg.Module = &module{Path: pkg.path(), Dir: pkg.Dir, Main: true}
		}
		if pkg.Standard {
			standard = append(standard, pkg)
		} else if pkg.Dir != "" {
			list = append(list, pkg)
		}
	}
}

// find returns the package that the go command calls by a name, or nil.
func (list packages) find(name string) *goPackage {
	if i := slices.IndexFunc(list, func(p *goPackage) bool { return p.ImportPath == name || p.path() == name }); i >= 0 {
		return list[i]
	}
	return nil
}

// importers returns the packages that import one directly.
func (list packages) importers(of *goPackage) packages {
	return slices.DeleteFunc(slices.Clone(list), func(p *goPackage) bool { return !slices.Contains(p.Imports, of.ImportPath) })
}

// describe names a package and, if there is one, the nearest importer in another module.
func (list packages) describe(pkg *goPackage) string {
	at := pkg
	for _, p := range list { // in one pass, because importers come later
		if slices.Contains(p.Imports, at.ImportPath) {
			if at = p; p.Module.Path != pkg.Module.Path || !p.DepOnly {
				return pkg.path() + ", imported by " + p.path()
			}
		}
	}
	return pkg.path()
}
