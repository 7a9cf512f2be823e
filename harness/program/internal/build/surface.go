package build

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// This file generates what packages syscall and golang.org/x/sys/unix declare for Linux and lack on
// the simulated host. It reads their sources for linux/amd64 at build time, so the result fits any
// version. Constants and types are copied. A function returns ENOSYS, unless it is one of package unix
// that package syscall implements. Nothing is initialized at run time, so the linker drops what a
// program does not use.

const (
	generatedFile = "linux_assay_wasip1.go"
	// callsFile implements a part of that surface. See [isSurface].
	callsFile = "calls_assay_wasip1.go"

	// surfaceEdition must change with the generator's output, because it is a part of the key of cached programs.
	surfaceEdition = 1
)

// isSurface reports whether a file of package syscall or unix exists so that Linux programs compile.
// A package's files that need none of it are preferred, since they cannot meet ENOSYS there.
func isSurface(file string) bool {
	name := filepath.Base(file)
	return name == generatedFile || name == callsFile
}

// declaration is a constant, variable, type or function in the scope of a package.
type declaration struct {
	kind  token.Token
	node  ast.Node // the value of a constant, a *ast.TypeSpec or a *ast.FuncType
	typ   ast.Expr // of a constant; may be nil
	index int      // the value of iota
	text  []byte   // of the file
}

func (d declaration) source(n ast.Node) string { return string(d.text[n.Pos()-1 : n.End()-1]) }

// scope has declarations by name.
type scope map[string]declaration

// read adds the declarations of a file. The go command reports a file that cannot be parsed.
func (s scope) read(text []byte) {
	f, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		return
	}
	for _, decl := range f.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			if decl.Recv == nil {
				s[decl.Name.Name] = declaration{kind: token.FUNC, node: decl.Type, text: text}
			}
		case *ast.GenDecl:
			s.readGroup(decl, text)
		}
	}
}

func (s scope) readGroup(group *ast.GenDecl, text []byte) {
	last := new(ast.ValueSpec) // a constant without a value repeats it
	for index, spec := range group.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			s[spec.Name.Name] = declaration{kind: token.TYPE, node: spec, text: text}
		case *ast.ValueSpec:
			if len(spec.Values) > 0 {
				last = spec
			}
			for i, name := range spec.Names {
				d := declaration{kind: token.VAR}
				if group.Tok == token.CONST && i < len(last.Values) {
					d = declaration{token.CONST, last.Values[i], last.Type, index, text}
				}
				s[name.Name] = d
			}
		}
	}
}

// scopeOf reads a package's files for a system. Standard packages are read with their edits.
func scopeOf(dir string, of system, edited map[string]string) (scope, error) {
	s := scope{}
	for _, name := range variantOf(dir, of, nil).files {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		if changed, ok := edited["syscall/"+name]; ok {
			text = []byte(changed)
		}
		s.read(text)
	}
	return s, nil
}

// surface is the generator for one package.
type surface struct {
	linux   scope
	present scope    // what the package has on the simulated host
	syscall *surface // nil for that package itself

	emitted map[string]bool // false: it refers to something that is not available
	code    strings.Builder
}

// surfaces has the results by directory. An overlay is written several times in a build.
var surfaces sync.Map

// surfaceOf generates the additions to the package in dir, whose handwritten ones are in a directory
// of _guest.
func surfaceOf(dir, handwritten string, edited map[string]string, syscall *surface) (_ *surface, err error) {
	type key struct {
		dir     string
		syscall *surface
	}
	if s, ok := surfaces.Load(key{dir, syscall}); ok {
		return s.(*surface), nil
	}
	s := &surface{syscall: syscall, emitted: map[string]bool{}}
	if s.linux, err = scopeOf(dir, linux, nil); err != nil {
		return nil, err
	}
	if s.present, err = scopeOf(dir, native, edited); err != nil {
		return nil, err
	}
	files, err := guest.ReadDir("_guest/" + handwritten)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		s.present.read([]byte(source(handwritten + "/" + f.Name())))
	}
	s.generate()
	known, _ := surfaces.LoadOrStore(key{dir, syscall}, s)
	return known.(*surface), nil
}

func (s *surface) generate() {
	if s.syscall == nil {
		s.code.WriteString("package syscall\n\nimport \"unsafe\"\n\nvar _ unsafe.Pointer\n")
	} else {
		s.code.WriteString("package unix\n\nimport (\n\"syscall\"\n\"unsafe\"\n)\n\n" +
			"var _ unsafe.Pointer\nvar _ syscall.Errno\n")
	}
	for _, name := range slices.Sorted(maps.Keys(s.linux)) {
		if token.IsExported(name) {
			s.provide(name)
		}
	}
	s.linux = nil // it is large
}

// provide emits a name and what it refers to, and reports whether the name is available.
func (s *surface) provide(name string) bool {
	d, declared := s.linux[name]
	if _, ok := s.present[name]; ok || !declared { // the latter is predeclared
		return true
	}
	if ok, seen := s.emitted[name]; seen {
		return ok
	}
	s.emitted[name] = true // a type may refer to itself
	code := s.forwarded(name, d)
	if code == "" && d.kind != token.VAR && s.provideAll(d.node) && (d.typ == nil || s.provideAll(d.typ)) {
		code = s.copied(name, d)
	}
	if s.emitted[name] = code != ""; code != "" {
		s.code.WriteString(code + "\n")
	}
	return code != ""
}

// provideAll provides the names that a declaration refers to.
func (s *surface) provideAll(node ast.Node) bool {
	ok := true
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field:
			ok = ok && s.provideAll(n.Type)
			return false
		case *ast.SelectorExpr:
			x, _ := n.X.(*ast.Ident)
			ok = ok && x != nil && (x.Name == "unsafe" || x.Name == "syscall" && s.syscall.has(n.Sel.Name))
			return false
		case *ast.Ident:
			ok = ok && s.provide(n.Name)
		}
		return ok
	})
	return ok
}

func (s *surface) has(name string) bool {
	if s == nil {
		return false
	}
	_, ok := s.present[name]
	return ok || s.emitted[name]
}

// forwarded returns the declaration of package unix that stands for one of package syscall, or "".
func (s *surface) forwarded(name string, d declaration) string {
	if !token.IsExported(name) || !s.syscall.has(name) {
		return ""
	}
	own := s.syscall.present[name]
	switch {
	case d.kind == token.CONST && own.kind == token.CONST: // others may differ between the packages, as EPOLLET does
		return fmt.Sprintf("const %s = syscall.%[1]s", name)
	case d.kind == token.TYPE && s.shares(name):
		return fmt.Sprintf("type %s = syscall.%[1]s", name)
	case d.kind != token.FUNC || own.kind != token.FUNC:
		return ""
	}
	params, results := d.signature()
	ownParams, ownResults := own.signature()
	if !slices.Equal(params, ownParams) || !slices.Equal(results, ownResults) {
		return ""
	}
	for _, t := range slices.Concat(params, results) {
		if t = strings.TrimLeft(t, "*[]."); token.IsExported(t) && !(s.shares(t) && s.provide(t)) {
			return ""
		}
	}
	var args []string
	for i, t := range params {
		arg := fmt.Sprint("p", i)
		if params[i] = arg + " " + t; strings.HasPrefix(t, "...") {
			arg += "..."
		}
		args = append(args, arg)
	}
	call := fmt.Sprintf("syscall.%s(%s)", name, strings.Join(args, ", "))
	if len(results) > 0 {
		call = "return " + call
	}
	return fmt.Sprintf("func %s(%s) (%s) { %s }", name, strings.Join(params, ", "), strings.Join(results, ", "), call)
}

// shares reports whether a type of package unix is that of package syscall. The Dirent of wasip1 has other fields.
func (s *surface) shares(name string) bool {
	return s.syscall.present[name].kind == token.TYPE && name != "Dirent"
}

// signature returns the types of a function's parameters and results.
func (d declaration) signature() (params, results []string) {
	typesOf := func(list *ast.FieldList) (all []string) {
		if list == nil {
			return nil
		}
		for _, f := range list.List {
			all = append(all, slices.Repeat([]string{d.source(f.Type)}, max(1, len(f.Names)))...)
		}
		return all
	}
	f := d.node.(*ast.FuncType)
	return typesOf(f.Params), typesOf(f.Results)
}

// copied returns a constant or a type as Linux has it, or a function that refuses the call.
func (s *surface) copied(name string, d declaration) string {
	switch {
	case d.kind == token.TYPE:
		return "type " + d.source(d.node)
	case d.kind == token.FUNC && d.node.(*ast.FuncType).TypeParams == nil:
		return s.refusing(name, d)
	case d.kind == token.FUNC:
		return ""
	}
	value, typ := strings.ReplaceAll(d.source(d.node), "iota", fmt.Sprint(d.index)), ""
	if d.typ != nil {
		typ = d.source(d.typ)
	}
	// wasip1 numbers errors differently, so the additional ones follow its own.
	if strings.HasPrefix(strings.TrimPrefix(value, "syscall."), "Errno(") {
		value += " + 1000"
	}
	return fmt.Sprintf("const %s %s = %s", name, typ, value)
}

// refusing returns a function that fails with ENOSYS. One that cannot fail ends the simulation.
func (s *surface) refusing(name string, d declaration) string {
	qualified, qualifier := "syscall."+name, ""
	if s.syscall != nil {
		qualified, qualifier = "unix."+name, "syscall."
	}
	params, results := d.signature()
	body := fmt.Sprintf("%sAssayAbort(%q)", qualifier, qualified)
	for i, t := range results {
		results[i] = "_ " + t
		if i == len(results)-1 && (t == "error" || strings.HasSuffix(t, "Errno")) {
			results[i], body = "err "+t, fmt.Sprintf("err = %sAssayRefuse(%q)", qualifier, qualified)
		}
	}
	return fmt.Sprintf("func %s(%s) (%s) { %s; return }",
		name, strings.Join(params, ", "), strings.Join(results, ", "), body)
}
