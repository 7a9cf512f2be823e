package build

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/antithesis"
)

const assertPackage = antithesis.GoModule + "/assert"

// Assertions returns the calls of the Antithesis SDK's assertions in the program's packages. It omits
// those whose message is not made of string literals.
func (s *Sources) Assertions() (all []harness.Assertion) {
	for _, name := range s.asserting {
		file, _ := s.Locate(name)
		if text, err := os.ReadFile(file); err == nil && bytes.Contains(text, []byte(assertPackage)) {
			all = append(all, assertionsIn(name, text)...)
		}
	}
	return all
}

// assertionsIn returns the assertions in one source file.
func assertionsIn(name string, text []byte) (all []harness.Assertion) {
	files := token.NewFileSet()
	f, err := parser.ParseFile(files, name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	imported := map[string]bool{}
	for _, spec := range f.Imports {
		if path, _ := literal(spec.Path); path == assertPackage && spec.Name != nil {
			imported[spec.Name.Name] = true
		} else if path == assertPackage {
			imported["assert"] = true
		}
	}
	for node := range ast.Preorder(f) {
		call, ok := node.(*ast.CallExpr)
		if !ok || len(call.Args) < 2 {
			continue
		}
		pkg, function := callee(call.Fun)
		message, constant := literal(call.Args[len(call.Args)-2]) // the details come last
		if kind := kindOf(function); imported[pkg] && kind != "" && constant {
			all = append(all, harness.Assertion{Message: message, Kind: kind, File: name, Line: files.PositionFor(call.Pos(), false).Line})
		}
	}
	return all
}

// callee returns the qualifier and the name of a function. The qualifier is "." if there is none.
func callee(fun ast.Expr) (qualifier, name string) {
	switch fun := fun.(type) {
	case *ast.IndexExpr:
		return callee(fun.X)
	case *ast.Ident:
		return ".", fun.Name
	case *ast.SelectorExpr:
		if x, ok := fun.X.(*ast.Ident); ok {
			return x.Name, fun.Sel.Name
		}
	}
	return "", ""
}

// kindOf returns the kind of the SDK's function, or "" if that is not an assertion.
func kindOf(function string) harness.AssertionKind {
	switch {
	case function == "AlwaysOrUnreachable":
		return harness.AssertAlwaysOrUnreachable
	case function == "Unreachable":
		return harness.AssertUnreachable
	case function == "Reachable":
		return harness.AssertReachable
	case strings.HasPrefix(function, "Always"):
		return harness.AssertAlways
	case strings.HasPrefix(function, "Sometimes"):
		return harness.AssertSometimes
	}
	return ""
}

// literal returns the value of a string literal or of a sum of them.
func literal(x ast.Expr) (text string, ok bool) {
	switch x := ast.Unparen(x).(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(x.Value)
		return text, err == nil && x.Kind == token.STRING
	case *ast.BinaryExpr:
		left, okLeft := literal(x.X)
		right, okRight := literal(x.Y)
		return left + right, okLeft && okRight && x.Op == token.ADD
	}
	return "", false
}
