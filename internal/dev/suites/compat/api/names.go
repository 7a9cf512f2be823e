package api

import (
	"go/constant"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

// apidiffBreaks returns the incompatible changes that apidiff reports.
func apidiffBreaks(old, now *tree) breaks {
	b := breaks{}
	for _, p := range old.public() {
		q, err := now.Import(p.Path())
		if err != nil {
			b[p.Name()] = "package removed"
			continue
		}
		for _, c := range apidiff.Changes(p, q).Changes {
			if !c.Compatible {
				name, what, _ := strings.Cut(c.Message, ": ")
				name = strings.NewReplacer("(*", "", ")", "").Replace(name)
				if !strings.Contains(name, "/") {
					name = p.Name() + "." + name
				}
				b[path.Base(name)] = what
			}
		}
	}
	return b
}

// sourceBreaks compares exported names as a compiler sees them. If a type has
// become an alias of a type in another package, apidiff reports every use of it
// and ignores its members; sourceBreaks does the opposite. It also reports
// fields that became promoted, which a composite literal cannot name.
//
// A program also uses types that it cannot name, such as the internal type of a public field. Their
// members are compared too, under the name that the type has in its own package.
func sourceBreaks(old, now *tree) breaks {
	c := &comparison{now: now, breaks: breaks{}, nameable: nameableTypes(old), successors: map[string]*types.Named{}}
	for _, p := range old.public() {
		for _, name := range p.Scope().Names() {
			if o := p.Scope().Lookup(name); o.Exported() {
				c.object(p.Name()+"."+name, o, now.counterpart(o))
			}
		}
	}
	return c.breaks
}

// nameableTypes returns the types that a public package exports, directly or by an alias.
func nameableTypes(t *tree) map[string]bool {
	nameable := map[string]bool{}
	for _, p := range t.public() {
		for _, name := range p.Scope().Names() {
			o, isType := p.Scope().Lookup(name).(*types.TypeName)
			if !isType || !o.Exported() {
				continue
			}
			if named, ok := types.Unalias(o.Type()).(*types.Named); ok {
				nameable[typeKey(named)] = true
			}
		}
	}
	return nameable
}

// typeKey identifies a type within a tree. An instance of a generic type includes its arguments.
func typeKey(t *types.Named) string {
	if t.TypeArgs().Len() > 0 {
		return t.String()
	}
	return t.Obj().Pkg().Path() + "." + t.Obj().Name()
}

type comparison struct {
	now    *tree
	breaks breaks
	// nameable has the release's types that a program can name.
	nameable map[string]bool
	// successors has the other types that were reached, each with the type that has taken its place.
	successors map[string]*types.Named
}

// isHidden reports whether a type of the release belongs to assay, but has no public name.
func (c *comparison) isHidden(t *types.Named) bool {
	p := t.Obj().Pkg()
	return p != nil && inModule(p.Path()) && !c.nameable[typeKey(t)] && !c.nameable[typeKey(t.Origin())]
}

// follow compares the members of a hidden type with those of the type that has taken its place. It reports whether that
// is the same type everywhere, because a program may pass the result of one function to another.
func (c *comparison) follow(old, now *types.Named) bool {
	if successor, ok := c.successors[typeKey(old)]; ok {
		return types.Identical(successor, now)
	}

	c.successors[typeKey(old)] = now
	c.members(old.Obj().Pkg().Name()+"."+old.Obj().Name(), old, now)
	return true
}

// isPrivateState reports whether a type is an unexported struct without exported fields, such as the one that
// functional options change. Programs hold no values of it.
func isPrivateState(t types.Type) bool {
	named, isNamed := t.(*types.Named)
	s, isStruct := t.Underlying().(*types.Struct)
	return isNamed && isStruct && !named.Obj().Exported() && selectableFields(t, s) == nil
}

func (c *comparison) object(name string, old, now types.Object) {
	if now == nil {
		c.breaks[name] = "removed"
		return
	}
	if _, ok := old.(*types.TypeName); ok {
		c.members(name, types.Unalias(old.Type()), types.Unalias(now.Type()))
		return
	}
	if !c.same(old.Type(), now.Type()) {
		c.breaks[name] = "type changed to " + types.TypeString(now.Type(), (*types.Package).Name)
	} else if o, ok := old.(*types.Const); ok {
		if n, ok := now.(*types.Const); !ok || !constant.Compare(o.Val(), token.EQL, n.Val()) {
			c.breaks[name] = "value changed"
		}
	}
}

func (c *comparison) members(name string, old, now types.Type) {
	if types.Comparable(old) && !types.Comparable(now) && !isPrivateState(old) {
		c.breaks[name] = "no longer comparable"
	}
	receiver := types.Type(types.NewPointer(old))
	switch u := old.Underlying().(type) {
	case *types.Struct:
		named, ok := old.(*types.Named)
		inLiterals := ok && !c.isHidden(named)
		for _, f := range selectableFields(old, u) {
			n, index, _ := types.LookupFieldOrMethod(now, true, nil, f.Name())
			if inLiterals && len(index) > 1 && slices.Contains(slices.Collect(u.Fields()), f) {
				c.breaks[name+"."+f.Name()] = "now a promoted field"
			}
			c.object(name+"."+f.Name(), f, n)
		}
	case *types.Interface:
		receiver = old
		if !types.IsInterface(now) {
			c.breaks[name] = "no longer an interface"
		}
		for m := range types.NewMethodSet(now).Methods() {
			if o, _, _ := types.LookupFieldOrMethod(old, true, nil, m.Obj().Name()); o == nil && m.Obj().Exported() {
				c.breaks[name+"."+m.Obj().Name()] = "added to an interface"
			}
		}
	default:
		if !c.same(u, now.Underlying()) {
			c.breaks[name] = "underlying type changed"
		}
	}
	for m := range types.NewMethodSet(receiver).Methods() {
		if o := m.Obj(); o.Exported() {
			n, _, _ := types.LookupFieldOrMethod(now, true, nil, o.Name())
			c.object(name+"."+o.Name(), o, n)
		}
	}
}

// selectableFields returns the exported fields of a struct, and those that its unexported embedded structs
// promote to the type outer. The fields of an exported one are compared with its own type.
func selectableFields(outer types.Type, s *types.Struct) (fields []*types.Var) {
	visited := map[*types.Struct]bool{}
	var visit func(*types.Struct)
	visit = func(s *types.Struct) {
		visited[s] = true
		for f := range s.Fields() {
			if selected, _, _ := types.LookupFieldOrMethod(outer, true, nil, f.Name()); f.Exported() && selected == f {
				fields = append(fields, f)
			}

			t := f.Type()
			if pointer, ok := t.(*types.Pointer); ok {
				t = pointer.Elem()
			}
			if inner, ok := t.Underlying().(*types.Struct); ok && f.Embedded() && !f.Exported() && !visited[inner] {
				visit(inner)
			}
		}
	}

	visit(s)
	return fields
}

// same reports whether source code that denoted the type old now denotes now. No source code denotes a hidden
// type, so it may be renamed, and only its members must stay.
func (c *comparison) same(old, now types.Type) bool {
	old, now = types.Unalias(old), types.Unalias(now)
	switch o := old.(type) {
	case *types.Named:
		n, ok := now.(*types.Named)
		if ok && c.isHidden(o) {
			return c.follow(o, n)
		}
		return ok && c.sameName(o.Obj(), n.Obj()) && slices.EqualFunc(slices.Collect(o.TypeArgs().Types()), slices.Collect(n.TypeArgs().Types()), c.same)
	case *types.Signature:
		n, ok := now.(*types.Signature)
		return ok && o.Variadic() == n.Variadic() && c.sameTuple(o.Params(), n.Params()) && c.sameTuple(o.Results(), n.Results())
	case *types.Pointer:
		n, ok := now.(*types.Pointer)
		return ok && c.same(o.Elem(), n.Elem())
	case *types.Slice:
		n, ok := now.(*types.Slice)
		return ok && c.same(o.Elem(), n.Elem())
	case *types.Array:
		n, ok := now.(*types.Array)
		return ok && o.Len() == n.Len() && c.same(o.Elem(), n.Elem())
	case *types.Map:
		n, ok := now.(*types.Map)
		return ok && c.same(o.Key(), n.Key()) && c.same(o.Elem(), n.Elem())
	case *types.Chan:
		n, ok := now.(*types.Chan)
		return ok && o.Dir() == n.Dir() && c.same(o.Elem(), n.Elem())
	case *types.Struct:
		n, ok := now.(*types.Struct)
		return ok && slices.EqualFunc(slices.Collect(o.Fields()), slices.Collect(n.Fields()), sameMember[*types.Var](c))
	case *types.Interface:
		if n, ok := now.(*types.Interface); ok && o.IsMethodSet() {
			return slices.EqualFunc(slices.Collect(o.Methods()), slices.Collect(n.Methods()), sameMember[*types.Func](c))
		}
	}
	return old.String() == now.String()
}

// sameMember compares the fields or methods of types without names.
func sameMember[O types.Object](c *comparison) func(old, now O) bool {
	return func(old, now O) bool { return old.Name() == now.Name() && c.same(old.Type(), now.Type()) }
}

func (c *comparison) sameName(old, now *types.TypeName) bool {
	if old.Pkg() == nil || !inModule(old.Pkg().Path()) {
		return old == now
	}
	if o := c.now.counterpart(old); o != nil {
		n, ok := types.Unalias(o.Type()).(*types.Named)
		return ok && n.Obj() == now
	}
	return old.Name() == now.Name() // The internal type behind an alias may move.
}

func (c *comparison) sameTuple(old, now *types.Tuple) bool {
	return slices.EqualFunc(slices.Collect(old.Variables()), slices.Collect(now.Variables()), func(o, n *types.Var) bool { return c.same(o.Type(), n.Type()) })
}
