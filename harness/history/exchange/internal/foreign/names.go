package foreign

import (
	"strconv"
	"strings"
)

// Processes numbers processes that have names.
type Processes struct {
	numbers map[string]int32
	taken   map[int32]bool
	next    int32
}

// Number returns the number of a process: the one at the end of its name, as 3 for
// client-3, if no other has it.
func (p *Processes) Number(name string) int32 {
	if n, known := p.numbers[name]; known {
		return n
	}
	if p.numbers == nil {
		p.numbers, p.taken = make(map[string]int32), make(map[int32]bool)
	}
	digits := name[len(strings.TrimRight(name, "0123456789")):]
	own, err := strconv.ParseInt(digits, 10, 32)
	n := int32(own)
	for err != nil || p.taken[n] {
		n, err = p.next, nil
		p.next++
	}
	p.numbers[name], p.taken[n] = n, true
	return n
}

// Names interns values, and gives each an index and a unique name. Values of different kinds, such as the number 1 and
// the text "1", are distinct.
type Names struct {
	// Colons makes keywords keep their colon even if the bare name is free.
	Colons bool
	List   []string
	plain  map[string]named
	odd    map[ident]int32 // those whose name was taken
}

type named struct {
	kind  Kind
	index int32
}

type ident struct {
	kind Kind
	text string
}

// Lookup returns the index of a value, and whether it is interned.
func (n *Names) Lookup(kind Kind, text string) (i int32, known bool) {
	if p, taken := n.plain[n.spelling(kind, text)]; !taken || p.kind == kind {
		return p.index, taken
	}
	i, known = n.odd[ident{kind, text}]
	return i, known
}

// Index interns a value, and returns its index and whether it is new.
func (n *Names) Index(kind Kind, text string) (i int32, fresh bool) {
	if i, known := n.Lookup(kind, text); known {
		return i, false
	}
	if n.plain == nil {
		n.plain, n.odd = make(map[string]named), make(map[ident]int32)
	}
	name := n.spelling(kind, text)
	if _, taken := n.plain[name]; !taken {
		return n.add(kind, name), true
	}
	id := ident{kind, text}
	i = n.add(KindOther, n.other(id))
	n.odd[id] = i
	return i, true
}

func (n *Names) spelling(kind Kind, text string) string {
	if kind == KindKeyword && n.Colons {
		return ":" + text
	}
	return text
}

// Alike calls f for each pair of values with the same spelling and different kinds, such as 1 and "1", or :a and "a".
func (n *Names) Alike(f func(one, other int32)) {
	for id, i := range n.odd {
		if p, ok := n.plain[id.text]; ok {
			f(p.index, i)
		}
	}
	for name, p := range n.plain {
		if p.kind == KindKeyword && n.Colons {
			if q, ok := n.plain[name[1:]]; ok {
				f(p.index, q.index)
			}
		}
	}
}

func (n *Names) add(kind Kind, name string) int32 {
	i := int32(len(n.List))
	n.List = append(n.List, name)
	n.plain[name] = named{kind, i}
	return i
}

// other returns a free name for a value whose spelling is taken by one of another kind.
func (n *Names) other(id ident) string {
	name := id.text
	switch id.kind {
	case KindText:
		name = strconv.Quote(name)
	case KindKeyword:
		name = ":" + name
	case KindInt, KindNumber:
		name = "number " + name
	}
	for {
		if _, taken := n.plain[name]; !taken {
			return name
		}
		name += "'"
	}
}
