package build

import (
	"go/ast"
	gobuild "go/build"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
)

// system is a pair of GOOS and GOARCH by which files are selected. They are always compiled for wasip1.
type system struct{ OS, Arch string }

func (s system) String() string {
	if s.Arch == native.Arch {
		return s.OS
	}
	return s.OS + "/" + s.Arch
}

var native, linux = system{"wasip1", "wasm"}, system{"linux", "amd64"}

// systems are tried in this order. Linux is what servers run on, and the files for the others use fewer
// calls. Like wasm, the architectures are little-endian with 64-bit pointers; the rarer ones have less assembly.
var systems = func() (all []system) {
	for _, os := range []string{"linux", "freebsd", "darwin", native.OS} {
		for _, arch := range []string{native.Arch, "amd64", "riscv64", "mips64le"} {
			all = append(all, system{os, arch})
		}
	}
	return all
}()

// variant is the files that a package has on a system.
type variant struct {
	system         system
	files, imports []string
}

// readPackage returns what a directory has for a system, as far as it can be read.
func readPackage(dir string, s system, cgo bool, tags []string) *gobuild.Package {
	c := gobuild.Default
	c.GOOS, c.GOARCH, c.CgoEnabled, c.BuildTags = s.OS, s.Arch, cgo, tags
	pkg, _ := c.ImportDir(dir, 0) // the go command reports the errors
	return pkg
}

func variantOf(dir string, s system, tags []string) variant {
	pkg := readPackage(dir, s, false, tags)
	return variant{s, pkg.GoFiles, pkg.Imports}
}

// unixVariants returns the distinct variants of a package other than own, in the order of systems.
func unixVariants(dir string, own variant, tags []string) (found []variant) {
	for _, s := range systems {
		v := variantOf(dir, s, tags)
		same := func(other variant) bool { return slices.Equal(v.files, other.files) }
		if len(v.files) > 0 && !same(own) && !slices.ContainsFunc(found, same) {
			found = append(found, v)
		}
	}
	return found
}

// without returns the elements of a that are not in b.
func without(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(s string) bool { return slices.Contains(b, s) })
}

// parseFiles leaves out the files with errors, which the go command reports.
func parseFiles(dir string, names []string) (files []*ast.File) {
	for _, name := range names {
		if f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, 0); err == nil {
			files = append(files, f)
		}
	}
	return files
}

// declared returns the names that some files declare in the scope of their package.
func declared(dir string, files []string) (names []string) {
	for _, f := range parseFiles(dir, files) {
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.File, *ast.GenDecl:
				return true
			case *ast.FuncDecl:
				if n.Recv == nil {
					names = append(names, n.Name.Name)
				}
			case *ast.TypeSpec:
				names = append(names, n.Name.Name)
			case *ast.ValueSpec:
				for _, name := range n.Names {
					names = append(names, name.Name)
				}
			}
			return false
		})
	}
	return names
}
