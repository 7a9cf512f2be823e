package assemble

import (
	"iter"
	"slices"
	"text/template/parse"
)

// Package template has no hook for the truth of a value, and no limit on its work. A parsed template
// is therefore rewritten to pass values through these functions, whose names no variable can have.
const (
	testedFunc   = "ªtested"   // see [tested]
	meteredFunc  = "ªmetered"  // see [expansion.metered]
	repeatedFunc = "ªrepeated" // see [expansion.repeated]
)

// walk yields a node after all nodes below it, so the caller may modify it.
func walk(root parse.Node) iter.Seq[parse.Node] {
	return func(yield func(parse.Node) bool) {
		var visit func(parse.Node) bool
		visit = func(n parse.Node) bool {
			return !slices.ContainsFunc(children(n), func(c parse.Node) bool { return !visit(c) }) && yield(n)
		}
		visit(root)
	}
}

func children(n parse.Node) (all []parse.Node) {
	switch n := n.(type) {
	case *parse.ListNode:
		return n.Nodes
	case *parse.CommandNode:
		return n.Args
	case *parse.ActionNode:
		all = append(all, n.Pipe)
	case *parse.ChainNode:
		all = append(all, n.Node)
	case *parse.TemplateNode:
		if n.Pipe != nil {
			all = append(all, n.Pipe)
		}
	case *parse.PipeNode:
		for _, c := range n.Cmds {
			all = append(all, c)
		}
	case *parse.IfNode:
		return children(&n.BranchNode)
	case *parse.WithNode:
		return children(&n.BranchNode)
	case *parse.RangeNode:
		return children(&n.BranchNode)
	case *parse.BranchNode:
		if all = append(all, n.Pipe, n.List); n.ElseList != nil {
			all = append(all, n.ElseList)
		}
	}
	return all
}

func call(function string, args ...parse.Node) *parse.CommandNode {
	return &parse.CommandNode{Args: append([]parse.Node{parse.NewIdentifier(function)}, args...)}
}

func pipe(c *parse.CommandNode) *parse.PipeNode {
	return &parse.PipeNode{Cmds: []*parse.CommandNode{c}}
}

// nameOf returns the name of a function, a variable or the dot, and "" for other nodes.
func nameOf(n parse.Node) string {
	switch n.(type) {
	case *parse.IdentifierNode, *parse.VariableNode, *parse.DotNode:
		return n.String()
	}
	return ""
}

// typeConditions makes false and zero variables fail conditions. The forms that pass on an optional
// value only test whether it is empty, because dropping "sync = 0" would select the server's default:
//
//	{{or x "1"}}   {{with x}}sync = {{.}}{{end}}   {{if x}}sync = {{x}}{{end}}
func typeConditions(root parse.Node, vars map[string]any) {
	for n := range walk(root) {
		switch n := n.(type) {
		case *parse.IfNode:
			if n.ElseList != nil || !prints(n.List, n.Pipe.String()) {
				testPipe(n.Pipe)
			}
		case *parse.WithNode:
			named := len(n.Pipe.Decl) > 0 && prints(n.List, nameOf(n.Pipe.Decl[0]))
			if !named && !prints(n.List, ".") {
				testPipe(n.Pipe)
			}
		case *parse.CommandNode:
			_, endsInBool := typed(vars[nameOf(n.Args[len(n.Args)-1])]).(bool)
			if name := nameOf(n.Args[0]); name == "and" || name == "not" || name == "or" && endsInBool {
				testArguments(n)
			}
		}
	}
}

// prints reports whether a block has an action of its own that uses a name.
func prints(block *parse.ListNode, name string) bool {
	for _, action := range block.Nodes {
		if action.Type() != parse.NodeAction {
			continue
		}
		for n := range walk(action) {
			if nameOf(n) == name {
				return true
			}
		}
	}
	return false
}

func testPipe(p *parse.PipeNode) {
	last := p.Cmds[len(p.Cmds)-1]
	if inner, ok := last.Args[0].(*parse.PipeNode); ok {
		testPipe(inner)
	} else if nameOf(last.Args[0]) == "or" {
		testArguments(last)
	}
	p.Cmds = append(p.Cmds, call(testedFunc))
}

func testArguments(c *parse.CommandNode) {
	for i, arg := range c.Args[1:] {
		if inner, ok := arg.(*parse.PipeNode); ok {
			testPipe(inner)
		} else {
			c.Args[i+1] = pipe(call(testedFunc, arg))
		}
	}
}

// meter makes a template account for every command, loop and call of another template.
func meter(root parse.Node) error {
	for n := range walk(root) {
		switch n := n.(type) {
		case *parse.CommandNode:
			if len(n.Args) > maxArguments+1 {
				return errArguments
			}
		case *parse.PipeNode:
			var metered []*parse.CommandNode
			for _, c := range n.Cmds {
				metered = append(metered, c, call(meteredFunc))
			}
			n.Cmds = metered
		case *parse.RangeNode:
			n.Pipe.Cmds = append(n.Pipe.Cmds, call(repeatedFunc))
		case *parse.TemplateNode:
			if n.Pipe == nil {
				n.Pipe = pipe(call(meteredFunc, &parse.BoolNode{}))
			}
		}
	}
	return nil
}
