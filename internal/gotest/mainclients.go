package gotest

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/internal/base/sources"
)

// commandServes reports whether the calling test belongs to a main package whose command can be the client
// program. The test binary always can, but tests often import a whole server, which takes minutes to build for
// the simulator, if it builds at all.
func commandServes() bool {
	callers := testCallers()
	if len(callers) == 0 {
		return false
	}
	p, err := parseMainPackage(callers[0].dir, sources.Running().Tags)
	return err == nil && p.serves(callers[0].file, callers[0].line)
}

// testFunctions have a subject as their second argument.
var testFunctions = []string{"assay.Test", "assay.Hunt", "assay.Script"}

// mainPackage is the syntax of a command and of the tests in its package.
type mainPackage struct {
	positions      *token.FileSet
	command, tests map[string]*ast.File // by file name
}

func parseMainPackage(dir string, tags []string) (*mainPackage, error) {
	tagged := build.Default
	tagged.BuildTags = tags
	listed, err := tagged.ImportDir(dir, 0)
	if err != nil {
		return nil, err
	}
	if !listed.IsCommand() {
		return nil, fmt.Errorf("%s is not a main package", dir)
	}
	p := &mainPackage{positions: token.NewFileSet()}
	p.command, err = p.parse(dir, listed.GoFiles)
	if err != nil {
		return nil, err
	}
	p.tests, err = p.parse(dir, listed.TestGoFiles)
	return p, err
}

func (p *mainPackage) parse(dir string, names []string) (map[string]*ast.File, error) {
	files := map[string]*ast.File{}
	for _, name := range names {
		file, err := parser.ParseFile(p.positions, filepath.Join(dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files[name] = file
	}
	return files, nil
}

// serves reports whether the call of package assay at a line of a test file has a subject that the command passes
// to assay.Main, and that the tests leave as it is.
func (p *mainPackage) serves(file string, line int) bool {
	test := p.tests[file]
	if test == nil {
		return false
	}
	for _, call := range callsOf(test, testFunctions...) {
		if len(call.Args) > 1 && p.positions.Position(call.Lparen).Line == line {
			subject := call.Args[1]
			return p.passedToMain(subject) && onlyPassed(test, call, rootOf(subject)) && !p.testsChangeGlobals()
		}
	}
	return false
}

func (p *mainPackage) passedToMain(subject ast.Expr) bool {
	same := func(arg ast.Expr) bool { return nameOf(arg) != "" && nameOf(arg) == nameOf(subject) }
	for _, file := range p.command {
		for _, call := range callsOf(file, "assay.Main") {
			if slices.ContainsFunc(call.Args, same) {
				return true
			}
		}
	}
	return false
}

// onlyPassed reports whether the declaration around a call uses a name only for the subjects of such calls, and
// so neither shadows nor modifies it.
func onlyPassed(file *ast.File, call *ast.CallExpr, name string) bool {
	around := file.Decls[slices.IndexFunc(file.Decls, func(d ast.Decl) bool { return call.End() <= d.End() })]
	otherUses := 0
	for n := range ast.Preorder(around) {
		if id, ok := n.(*ast.Ident); ok && id.Name == name {
			otherUses++
		}
	}
	for _, c := range callsOf(around, testFunctions...) {
		if len(c.Args) > 1 && rootOf(c.Args[1]) == name {
			otherUses--
		}
	}
	return otherUses == 0
}

// testsChangeGlobals reports whether a test file registers a workload or a fault, or assigns to a variable of
// the command.
func (p *mainPackage) testsChangeGlobals() bool {
	for _, file := range p.tests {
		if len(callsOf(file, "workloads.Define", "nemesis.Register")) > 0 {
			return true
		}
		for n := range ast.Preorder(file) {
			assignment, ok := n.(*ast.AssignStmt)
			if ok && assignment.Tok != token.DEFINE && slices.ContainsFunc(assignment.Lhs, p.isGlobal) {
				return true
			}
		}
	}
	return false
}

// isGlobal reports whether an expression begins with the name of a package-level variable of the command.
func (p *mainPackage) isGlobal(e ast.Expr) (found bool) {
	named := func(id *ast.Ident) bool { return id.Name != "_" && id.Name == rootOf(e) }
	for _, file := range p.command {
		ast.Inspect(file, func(n ast.Node) bool {
			if declared, ok := n.(*ast.ValueSpec); ok && slices.ContainsFunc(declared.Names, named) {
				found = true
			}
			_, local := n.(*ast.BlockStmt)
			return !local
		})
	}
	return found
}

// callsOf returns the calls of the named functions.
func callsOf(root ast.Node, functions ...string) (calls []*ast.CallExpr) {
	for n := range ast.Preorder(root) {
		if call, ok := n.(*ast.CallExpr); ok && slices.Contains(functions, nameOf(call.Fun)) {
			calls = append(calls, call)
		}
	}
	return calls
}

// nameOf returns the text of an expression such as a, a.b or a.b(), and "" for any other.
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		if prefix := nameOf(e.X); prefix != "" {
			return prefix + "." + e.Sel.Name
		}
	case *ast.CallExpr:
		if function := nameOf(e.Fun); function != "" && len(e.Args) == 0 {
			return function + "()"
		}
	}
	return ""
}

// rootOf returns the first identifier of an expression: a for a.b[i].
func rootOf(e ast.Expr) string {
	for n := range ast.Preorder(e) {
		if id, ok := n.(*ast.Ident); ok {
			return id.Name
		}
	}
	return ""
}
