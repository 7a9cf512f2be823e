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
func sourceBreaks(old, now *tree) breaks {
	c := comparison{now, breaks{}}
	for _, p := range old.public() {
		for _, name := range p.Scope().Names() {
			if o := p.Scope().Lookup(name); o.Exported() {
				c.object(p.Name()+"."+name, o, now.counterpart(o))
			}
		}
	}
	return c.breaks
}

type comparison struct {
	now    *tree
	breaks breaks
}

func (c comparison) object(name string, old, now types.Object) {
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

func (c comparison) members(name string, old, now types.Type) {
	if types.Comparable(old) && !types.Comparable(now) {
		c.breaks[name] = "no longer comparable"
	}
	receiver := types.Type(types.NewPointer(old))
	switch u := old.Underlying().(type) {
	case *types.Struct:
		for f := range u.Fields() {
			if f.Exported() {
				n, index, _ := types.LookupFieldOrMethod(now, true, nil, f.Name())
				if len(index) > 1 {
					c.breaks[name+"."+f.Name()] = "now a promoted field"
				}
				c.object(name+"."+f.Name(), f, n)
			}
		}
	case *types.Interface:
		receiver = old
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

// same reports whether source code that denoted the type old now denotes now.
func (c comparison) same(old, now types.Type) bool {
	old, now = types.Unalias(old), types.Unalias(now)
	switch o := old.(type) {
	case *types.Named:
		n, ok := now.(*types.Named)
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
	}
	return old.String() == now.String()
}

func (c comparison) sameName(old, now *types.TypeName) bool {
	if old.Pkg() == nil || !inModule(old.Pkg().Path()) {
		return old == now
	}
	if o := c.now.counterpart(old); o != nil {
		n, ok := types.Unalias(o.Type()).(*types.Named)
		return ok && n.Obj() == now
	}
	return old.Name() == now.Name() // An internal type may move.
}

func (c comparison) sameTuple(old, now *types.Tuple) bool {
	return slices.EqualFunc(slices.Collect(old.Variables()), slices.Collect(now.Variables()), func(o, n *types.Var) bool { return c.same(o.Type(), n.Type()) })
}
