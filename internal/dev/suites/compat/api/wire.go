package api

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/types"
	"reflect"
	"slices"
	"strings"
)

// entryPoints returns the HTTP routes and the -assay.* flags that a tree defines.
// A route is a pattern given to a ServeMux, or a path in a case of a handler.
func entryPoints(t *tree) map[string]bool {
	found := map[string]bool{}
	for _, u := range t.product() {
		inspect(u, func(n ast.Node) {
			switch n := n.(type) {
			case *ast.CallExpr:
				f, ok := n.Fun.(*ast.SelectorExpr)
				if !ok {
					return
				}
				for _, arg := range n.Args {
					switch s := u.text(arg); {
					case strings.HasPrefix(f.Sel.Name, "Handle") && strings.Contains(s, "/"):
						found["route "+s+" of "+u.Name()] = true
					case strings.HasPrefix(s, "assay.") && flagDefiners[strings.TrimSuffix(f.Sel.Name, "Var")]:
						found["-"+s] = true
					}
				}
			case *ast.FuncDecl:
				if strings.Contains(u.info.Defs[n.Name].Type().String(), "net/http.ResponseWriter") {
					for _, s := range u.casePaths(n) {
						found["route "+s+" of "+u.Name()] = true
					}
				}
			}
		})
	}
	return found
}

// flagDefiners are the functions of package flag that define a flag, without the suffix Var.
var flagDefiners = map[string]bool{
	"": true, "Bool": true, "BoolFunc": true, "Duration": true, "Float64": true, "Func": true,
	"Int": true, "Int64": true, "String": true, "Text": true, "Uint": true, "Uint64": true,
}

func inspect(u *unit, visit func(ast.Node)) {
	for _, f := range u.files {
		for n := range ast.Preorder(f) {
			visit(n)
		}
	}
}

// text returns the value of a constant string expression, or "".
func (u *unit) text(n ast.Node) string {
	if e, ok := n.(ast.Expr); ok {
		if v := u.info.Types[e].Value; v != nil && v.Kind() == constant.String {
			return constant.StringVal(v)
		}
	}
	return ""
}

// casePaths returns the constant paths in the case expressions of f.
func (u *unit) casePaths(f *ast.FuncDecl) (paths []string) {
	for n := range ast.Preorder(f) {
		if clause, ok := n.(*ast.CaseClause); ok {
			for _, e := range clause.List {
				for n := range ast.Preorder(e) {
					if s := u.text(n); strings.HasPrefix(s, "/") {
						paths = append(paths, s)
					}
				}
			}
		}
	}
	return paths
}

// entryBreaks returns the routes and -assay.* flags that have disappeared.
func entryBreaks(old, now *tree) breaks {
	b, have := breaks{}, entryPoints(now)
	for name := range entryPoints(old) {
		if !have[name] {
			b[name] = "removed"
		}
	}
	return b
}

// object is a struct type with JSON tags.
type object struct {
	pkg    string
	name   types.Object // nil for an anonymous struct
	fields []string
}

func jsonObjects(t *tree) (all []object) {
	for _, u := range t.product() {
		names := map[ast.Expr]types.Object{}
		inspect(u, func(n ast.Node) {
			switch n := n.(type) {
			case *ast.TypeSpec:
				names[n.Type] = u.info.Defs[n.Name]
			case *ast.StructType:
				if fields, tagged := jsonFields(u.info.Types[n].Type); tagged {
					all = append(all, object{u.Name(), names[n], fields})
				}
			}
		})
	}
	return all
}

// jsonFields returns the keys with which a struct is encoded, and whether it has a JSON tag.
func jsonFields(t types.Type) (keys []string, tagged bool) {
	if t == nil {
		return nil, false
	}
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem()
	}
	s, ok := t.Underlying().(*types.Struct)
	if !ok {
		return nil, false
	}
	for i := range s.NumFields() {
		f := s.Field(i)
		tag, has := reflect.StructTag(s.Tag(i)).Lookup("json")
		key, _, _ := strings.Cut(tag, ",")
		if f.Embedded() && key == "" {
			inner, innerTagged := jsonFields(f.Type())
			keys, has = append(keys, inner...), innerTagged
		} else if f.Exported() && tag != "-" {
			keys = append(keys, cmp.Or(key, f.Name()))
		}
		tagged = tagged || has
	}
	return keys, tagged
}

// handCoded are the objects that are now encoded without struct tags. The tests
// of package exchange cover the lines of a history.
var handCoded = map[string]bool{"history.jsonEvent": true}

// templateData are private types that embed a JSON object, but were only ever rendered as HTML or text.
var templateData = map[string]bool{"table.costBars": true, "nightly.pageModel": true, "nightly.pageFailure": true, "story.SuspectRow": true}

// jsonBreaks returns the JSON keys that have disappeared from an object. An
// object whose type is anonymous, moved or renamed is compared with the most
// similar object of the working tree.
func jsonBreaks(old, now *tree) breaks {
	b, candidates := breaks{}, jsonObjects(now)
	for _, o := range jsonObjects(old) {
		without := func(have []string) []string {
			return slices.DeleteFunc(slices.Clone(o.fields), func(f string) bool { return slices.Contains(have, f) })
		}
		name, missing := o.pkg, o.fields
		var same types.Object
		if o.name != nil {
			name, same = name+"."+o.name.Name(), now.counterpart(o.name)
		}
		if handCoded[name] || templateData[name] {
			continue
		}
		if same != nil {
			have, _ := jsonFields(same.Type())
			missing = without(have)
		} else {
			for _, c := range candidates {
				if m := without(c.fields); len(m) < len(missing) {
					missing = m
				}
			}
		}
		for _, key := range missing {
			b[name+":"+key] = "JSON field removed"
		}
	}
	return b
}
