//go:build !wasip1

package build

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"go/version"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// checker finds the errors of all packages in seconds, where the compiler would stop at the first one
// after minutes. It checks only the packages that may depend on the system, and the declarations of what
// they import. Client programs link this package, and do not need go/types.
type checker struct {
	files *token.FileSet
	known map[string]*checked // by import path; it outlives a round

	// These describe one round, which ends when the packages have to be listed again.
	port    *port
	over    *overlay
	byPath  map[string]*goPackage
	listed  map[*selection]variant // what the list shows
	loaded  map[*goPackage]*checked
	changed bool // a choice has changed
	stale   bool // it was that of a different package than the one that was being checked
}

// checked is the result for one set of files.
type checked struct {
	sources []string
	imports map[string]*checked
	bodies  bool

	types   *types.Package // nil: the package cannot be built at all
	errors  []string
	surface bool // see isSurface
	stuck   bool // no choice repairs the errors
}

// check changes the choices of packages that would not compile, and records obstacles where none is left.
func (c *checker) check(ctx context.Context, p *port, over *overlay) (changed bool) {
	toolchain, _, _ := strings.Cut(p.env.GOVERSION, " ")
	own, _, _ := strings.Cut(runtime.Version(), " ")
	if version.Compare(version.Lang(toolchain), version.Lang(own)) > 0 { // the language may have changed
		return false
	}
	c.begin(p, over)
	for _, pkg := range p.list {
		if ctx.Err() == nil && !c.stale && p.needsCheck(pkg) {
			c.load(pkg)
		}
	}
	return c.changed
}

func (c *checker) begin(p *port, over *overlay) {
	if c.files == nil {
		c.files, c.known = token.NewFileSet(), map[string]*checked{}
	}
	c.port, c.over, c.changed, c.stale = p, over, false, false
	c.byPath, c.listed, c.loaded = map[string]*goPackage{}, map[*selection]variant{}, map[*goPackage]*checked{}
	for _, pkg := range slices.Concat(p.standard, p.list) {
		c.byPath[pkg.ImportPath] = pkg
	}
	for _, s := range p.selections {
		c.listed[s] = s.current
	}
}

// load returns the types of a package, or nil if they are known only in a later round.
func (c *checker) load(pkg *goPackage) *checked {
	r, ok := c.loaded[pkg]
	if !ok {
		c.loaded[pkg] = nil // in a cycle, which the go command reports
		r = c.settle(pkg)
		c.loaded[pkg] = r
	}
	return r
}

// settle tries the variants of a package until one has no errors.
func (c *checker) settle(pkg *goPackage) *checked {
	p := c.port
	if _, blocked := p.obstacles[pkg.path()]; blocked {
		return &checked{stuck: true}
	}
	if pkg.Standard || !p.needsCheck(pkg) {
		return c.typesOf(pkg, false)
	}
	s := p.selections[p.realDir(pkg)]
	for {
		r := c.typesOf(pkg, true)
		if r == nil || c.stale {
			return nil
		}
		if len(r.errors) == 0 && (!r.surface || s.lenient) {
			s.checked = true
			return r
		}
		complaint := ""
		if len(r.errors) > 0 {
			complaint = "# " + pkg.path() + "\n" + strings.Join(r.errors, "\n")
		}
		before := s.current.system
		switch other := p.reconsider(pkg, complaint); {
		case other == nil:
			r.stuck = true
			p.obstacles[pkg.path()] = p.obstacle(pkg)
			return r
		case other != pkg:
			c.changed, c.stale = true, true
			return nil
		}
		c.changed = c.changed || s.current.system != before
		if fix := s.module.fix; fix != nil && len(fix.Build)+len(fix.Skip) > 0 && s.current.system != before {
			return nil // only the go command knows the files
		}
	}
}

// sources returns the files of a package's current variant.
func (c *checker) sources(pkg *goPackage) (files []string) {
	dir, names := pkg.Dir, pkg.GoFiles
	var added []string
	if !pkg.Standard {
		dir = c.port.realDir(pkg)
		if s := c.port.selections[dir]; s.current.system != c.listed[s].system {
			was := c.listed[s].files
			if c.listed[s].system == native {
				was = s.own.files
			}
			gone := without(was, s.current.files)
			isGone := func(name string) bool { return slices.Contains(gone, plainName(name)) }
			names = slices.DeleteFunc(slices.Clone(names), isGone)
			added = without(s.current.files, was)
		}
	}
	for _, name := range slices.Concat(names, added) {
		if !filepath.IsAbs(name) { // the main file of a test is in the go command's cache
			name = filepath.Join(dir, plainName(name))
		}
		files = append(files, name)
	}
	slices.Sort(files)
	return files
}

// parse reads a file as the go command would see it.
func (c *checker) parse(pkg *goPackage, file string) (*ast.File, error) {
	shown := filepath.Join(pkg.Dir, filepath.Base(file))
	relative, _ := filepath.Rel(c.port.env.dir, shown) // as a user's overlay may have it
	from := cmp.Or(c.over.Replace[relative], c.over.Replace[shown], file)
	text, err := readFile(c.port.env.dir, from)
	if err != nil {
		return nil, err
	}
	mode := parser.SkipObjectResolution
	if pkg.lacksAssembly() {
		mode |= parser.ParseComments // for missingBodies
	}
	return parser.ParseFile(c.files, cmp.Or(c.over.origins[from], file), text, mode)
}

// typesOf checks the current variant of a package, unless an earlier result is still valid.
func (c *checker) typesOf(pkg *goPackage, bodies bool) *checked {
	r := &checked{sources: c.sources(pkg), imports: map[string]*checked{}, bodies: bodies}
	if old := c.known[pkg.ImportPath]; old != nil && slices.Equal(old.sources, r.sources) && (old.bodies || !bodies) {
		if !c.resolve(pkg, r, slices.Sorted(maps.Keys(old.imports))) {
			return nil
		}
		if maps.EqualFunc(old.imports, r.imports, func(a, b *checked) bool { return a.types == b.types }) {
			return old
		}
	}
	// Most packages wait for an import, and need not be parsed to find that out.
	if s := c.port.selections[c.port.realDir(pkg)]; s == nil || s.current.system == c.listed[s].system {
		for _, path := range pkg.Imports {
			if imported := c.byPath[path]; imported == nil || c.load(imported) == nil {
				return nil
			}
		}
	}
	var files []*ast.File
	var imports []string
	for _, name := range r.sources {
		f, err := c.parse(pkg, name)
		if syntax, ok := errors.AsType[scanner.ErrorList](err); ok {
			err = syntax[0]
		}
		if err != nil {
			r.errors = append(r.errors, err.Error())
			return r
		}
		files = append(files, f)
		for _, spec := range f.Imports {
			path, _ := literal(spec.Path)
			imports = append(imports, path)
		}
	}
	if !c.resolve(pkg, r, imports) {
		return nil
	}
	r.run(c.files, pkg.path(), files)
	if bodies && pkg.lacksAssembly() {
		r.errors = append(r.errors, c.missingBodies(files)...)
	}
	c.known[pkg.ImportPath] = r
	return r
}

// missingBodies returns an error for each function that only assembly implements, which go/types accepts.
// Packages with directives that can supply a body are left to the compiler.
func (c *checker) missingBodies(files []*ast.File) (errs []string) {
	suppliesBody := func(group *ast.CommentGroup) bool {
		return slices.ContainsFunc(group.List, func(line *ast.Comment) bool {
			return strings.HasPrefix(line.Text, "//go:linkname") || strings.HasPrefix(line.Text, "//go:wasmimport")
		})
	}
	if slices.ContainsFunc(files, func(f *ast.File) bool { return slices.ContainsFunc(f.Comments, suppliesBody) }) {
		return nil
	}
	for _, f := range files {
		for _, decl := range f.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Body == nil {
				errs = append(errs, fmt.Sprintf("%s: missing function body: %s has assembly only for other systems",
					c.files.Position(fn.Name.Pos()), fn.Name.Name))
			}
		}
	}
	return errs
}

// resolve loads the imports, and reports whether all are known.
func (c *checker) resolve(pkg *goPackage, r *checked, paths []string) bool {
	for _, path := range paths {
		imported := c.byPath[cmp.Or(pkg.ImportMap[path], path)]
		if imported == nil {
			return false
		}
		if r.imports[path] = c.load(imported); r.imports[path] == nil {
			return false
		}
	}
	return true
}

// Import implements [types.Importer].
func (r *checked) Import(path string) (*types.Package, error) {
	if path == "unsafe" {
		return types.Unsafe, nil
	}
	if pkg := r.imports[path].types; pkg != nil {
		return pkg, nil
	}
	return nil, errors.New("it cannot be built")
}

func (r *checked) run(positions *token.FileSet, path string, files []*ast.File) {
	var found []types.Error
	config := types.Config{Importer: r, IgnoreFuncBodies: !r.bodies, Sizes: types.SizesFor("gc", native.Arch)}
	config.Error = func(err error) {
		if e, ok := errors.AsType[types.Error](err); ok && !r.follows(e.Msg) {
			found = append(found, e)
		}
	}
	info := new(types.Info)
	if r.bodies {
		info.Uses = map[*ast.Ident]types.Object{}
	}
	r.types, _ = config.Check(path, positions, files, info) // Error has received all errors
	slices.SortStableFunc(found, func(a, b types.Error) int { return cmp.Compare(a.Pos, b.Pos) })
	for _, e := range found {
		oneLine := strings.Join(strings.Fields(e.Msg), " ")
		r.errors = append(r.errors, fmt.Sprintf("%s: %s", positions.Position(e.Pos), oneLine))
	}
	for _, o := range info.Uses {
		if pkg := o.Pkg(); pkg != nil && pkg != r.types && (pkg.Name() == "syscall" || pkg.Name() == "unix") {
			_, name, _ := strings.Cut(positions.Position(o.Pos()).Filename, "] ") // see addedName
			r.surface = r.surface || isSurface(cmp.Or(name, positions.Position(o.Pos()).Filename))
		}
	}
}

// follows reports whether an error is the consequence of an obstacle in an imported package.
func (r *checked) follows(message string) bool {
	for _, imported := range r.imports {
		if imported.stuck && imported.types != nil &&
			strings.HasPrefix(message, "undefined: "+imported.types.Name()+".") {
			return true
		}
	}
	return strings.HasPrefix(message, "could not import ")
}
