package build

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
)

// gofailComment matches a failpoint of go.etcd.io/gofail, and captures its name.
var gofailComment = regexp.MustCompile(`^// gofail:\s*var\s+(\w+)\s+\S`)

// enableFailpoints replaces each gofail comment that stands where a statement can with a call on the same
// line. It returns nil if there is none. The comment lines that follow a failpoint stay comments.
func enableFailpoints(source []byte) []byte {
	if !bytes.Contains(source, []byte("// gofail:")) {
		return nil
	}
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil // the compiler reports it
	}
	var out []byte
	copied := 0
	for _, group := range file.Comments {
		for _, c := range group.List {
			name := gofailComment.FindStringSubmatch(c.Text)
			at := files.File(file.Pos()).Offset(c.Pos())
			indent := source[bytes.LastIndexByte(source[:at], '\n')+1 : at]
			if name != nil && len(bytes.TrimSpace(indent)) == 0 && acceptsStatement(file, c.Pos()) {
				out = fmt.Appendf(append(out, source[copied:at]...), "assayFailpoint(%q) ", name[1])
				copied = at
			}
		}
	}
	if out == nil {
		return nil
	}
	return append(out, source[copied:]...)
}

// acceptsStatement reports whether the file still compiles with a call at a position.
func acceptsStatement(file *ast.File, at token.Pos) bool {
	var inner, outer ast.Node
	ast.Inspect(file, func(n ast.Node) bool {
		_, comment := n.(*ast.CommentGroup)
		if n == nil || comment || at < n.Pos() || at >= n.End() {
			return false
		}
		inner, outer = n, inner
		return true
	})
	switch outer.(type) {
	case *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		if body, ok := inner.(*ast.BlockStmt); ok { // a clause ends with its last statement
			inner = nil
			for _, clause := range body.List {
				if clause.Pos() < at {
					inner = clause
				}
			}
		}
	}
	list, from := statementsOf(inner)
	if !from.IsValid() || at < from {
		return false
	}
	last := len(list) - 1
	return last < 0 || at < list[last].Pos() || !mayTerminate(list[last])
}

// statementsOf returns the statements of a block or a clause, and where they begin.
func statementsOf(n ast.Node) ([]ast.Stmt, token.Pos) {
	switch n := n.(type) {
	case *ast.BlockStmt:
		return n.List, n.Lbrace
	case *ast.CaseClause:
		return n.Body, n.Colon
	case *ast.CommClause:
		return n.Body, n.Colon
	}
	return nil, token.NoPos
}

// mayTerminate reports whether a statement may have to be the last of its list. It follows the
// specification's "terminating statements", but ignores break statements.
func mayTerminate(s ast.Stmt) bool {
	all := func(body *ast.BlockStmt) bool {
		return !slices.ContainsFunc(body.List, func(clause ast.Stmt) bool { return !mayTerminate(clause) })
	}
	switch s := s.(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		return true
	case *ast.ExprStmt:
		call, ok := ast.Unparen(s.X).(*ast.CallExpr)
		if !ok {
			return false
		}
		name, ok := ast.Unparen(call.Fun).(*ast.Ident)
		return ok && name.Name == "panic"
	case *ast.LabeledStmt:
		return mayTerminate(s.Stmt)
	case *ast.IfStmt:
		return mayTerminate(s.Body) && mayTerminate(s.Else)
	case *ast.ForStmt:
		return s.Cond == nil
	case *ast.SwitchStmt:
		return all(s.Body)
	case *ast.TypeSwitchStmt:
		return all(s.Body)
	case *ast.SelectStmt:
		return all(s.Body)
	}
	list, _ := statementsOf(s)
	return len(list) > 0 && mayTerminate(list[len(list)-1])
}
