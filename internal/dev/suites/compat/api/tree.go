package api

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

var fset = token.NewFileSet()

// tree is one version of the module. It is type-checked from source, which is
// much faster than compiling it.
type tree struct {
	dir      string
	sources  map[string]*build.Package // by import path
	external types.Importer
	// base, if not nil, provides every package except the examples and their
	// internal helpers.
	base *tree
	// edit, if not nil, changes a file before it is parsed.
	edit    func(name, text string) string
	checked map[string]*unit
}

// unit is a type-checked package.
type unit struct {
	*types.Package
	files  []*ast.File
	info   *types.Info
	errors []error
}

// scan finds the packages under dir, including those of nested modules.
func scan(dir string) (*tree, error) {
	t := &tree{dir: dir, sources: map[string]*build.Package{}, checked: map[string]*unit{}}
	ctx := build.Default
	ctx.CgoEnabled, ctx.BuildTags = false, []string{"chaos"}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return err
		}
		if d.Name() == "testdata" || name == "bench" || strings.HasSuffix(name, "/suites/compat") || name != "." && strings.ContainsAny(d.Name()[:1], "._") {
			return fs.SkipDir
		}
		p, err := ctx.ImportDir(filepath.Join(dir, name), 0)
		if _, empty := errors.AsType[*build.NoGoError](err); empty {
			return nil
		}
		t.sources[path.Join(module, name)] = p
		return err
	})
	return t, err
}

// variant returns a copy of t in which nothing is checked yet.
func (t *tree) variant() *tree {
	return &tree{dir: t.dir, sources: t.sources, external: t.external, checked: map[string]*unit{}}
}

// shareImports gives the trees the compiled third-party packages of the first.
func shareImports(trees ...*tree) error {
	paths := map[string]bool{}
	for _, t := range trees {
		for name, p := range t.sources {
			imports := p.Imports
			if isExample(name) {
				imports = slices.Concat(imports, p.TestImports, p.XTestImports)
			}
			for _, i := range imports {
				if !inModule(i) {
					paths[i] = true
				}
			}
		}
	}
	out, err := run(trees[0].dir, "go", slices.AppendSeq([]string{"list", "-e", "-export", "-f", "{{.ImportPath}} {{.Export}}"}, maps.Keys(paths))...)
	exports := map[string]string{}
	for line := range strings.Lines(out) {
		name, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[name] = file
	}
	external := importer.ForCompiler(fset, "gc", func(name string) (io.ReadCloser, error) { return os.Open(exports[name]) })
	for _, t := range trees {
		t.external = external
	}
	return err
}

func inModule(name string) bool   { return strings.HasPrefix(name+"/", module+"/") }
func isExample(name string) bool  { return strings.HasPrefix(name+"/", module+"/examples/") }
func isInternal(name string) bool { return strings.Contains(name+"/", "/internal/") }

// Import implements [types.Importer].
func (t *tree) Import(name string) (*types.Package, error) {
	switch {
	case !inModule(name):
		return t.external.Import(name)
	case t.base != nil && !isExample(name) && !isInternal(name):
		return t.base.Import(name)
	case t.sources[name] == nil:
		return nil, fmt.Errorf("no package %s", name)
	}
	return t.unit(name).Package, nil
}

// unit returns a package of the tree. An example includes its tests if the tree has a base.
func (t *tree) unit(name string) *unit {
	if t.checked[name] == nil {
		files := t.sources[name].GoFiles
		if t.base != nil && isExample(name) {
			files = slices.Concat(files, t.sources[name].TestGoFiles)
		}
		t.checked[name] = t.check(name, t.sources[name].Dir, files)
	}
	return t.checked[name]
}

func (t *tree) check(name, dir string, files []string) *unit {
	u := &unit{info: &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}}}
	for _, file := range files {
		file = filepath.Join(dir, file)
		data, err := os.ReadFile(file)
		text := string(data)
		if t.edit != nil {
			text = t.edit(filepath.ToSlash(strings.TrimPrefix(file, t.dir))[1:], text)
		}
		f, parseErr := parser.ParseFile(fset, file, text, parser.SkipObjectResolution)
		if err = errors.Join(err, parseErr); err != nil {
			u.errors = append(u.errors, err)
			continue
		}
		u.files = append(u.files, f)
	}
	config := types.Config{Importer: t, Error: func(err error) { u.errors = append(u.errors, err) }}
	u.Package, _ = config.Check(name, fset, u.files, u.info) // Error has collected them.
	return u
}

// product returns the packages that are not examples.
func (t *tree) product() (all []*unit) {
	for _, name := range slices.Sorted(maps.Keys(t.sources)) {
		if !isExample(name) && len(t.sources[name].GoFiles) > 0 {
			all = append(all, t.unit(name))
		}
	}
	return all
}

// public returns the packages of the product that another module can import.
func (t *tree) public() (all []*types.Package) {
	for _, u := range t.product() {
		if !isInternal(u.Path()) && u.Name() != "main" {
			all = append(all, u.Package)
		}
	}
	return all
}

// counterpart returns the object of t with the package and name of o, or nil.
func (t *tree) counterpart(o types.Object) types.Object {
	if t.sources[o.Pkg().Path()] == nil {
		return nil
	}
	return t.unit(o.Pkg().Path()).Scope().Lookup(o.Name())
}
