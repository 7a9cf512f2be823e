package sim

import (
	"reflect"
	"slices"
)

// Classifier is a [System] that classifies its messages for [World.Reached]. Without it, messages
// are classified by Go type and treated as concerning a single key.
type Classifier interface {
	System
	// Classify returns the key that a message or request concerns, and its kind: one of a few constant
	// words, such as "prepare". A message with an empty kind is ignored.
	Classify(msg any) (key, kind string)
}

// Reached returns what the run has covered so far, sorted and distinct; nil without
// Config.Reach.
//
//	mark:NAME            a node has called Host.Mark, or was stopped at a critical moment
//	order:A>B>C          three kinds of messages or requests about one key reached one node in
//	                     a row; "boot" stands for a start of its process
//	order:A>B>C+syncing  the same, while its disk had a sync under way
//	copies:…             the name of one of [World.Exposures]
//
// Orders name neither nodes nor keys, so their number is bounded however long runs are. Mallory
// abstracts timelines in a similar way (Meng et al., "Greybox Fuzzing of Distributed Systems", 2023).
func (w *World) Reached() []string {
	r := w.reach
	if r == nil {
		return nil
	}
	all := make([]string, 0, len(r.marks)+len(r.orders))
	for name := range r.marks {
		all = append(all, "mark:"+name)
	}
	for _, o := range r.orders {
		all = append(all, "order:"+r.kinds[o[0]]+">"+r.kinds[o[1]]+">"+r.kinds[o[2]]+diskStates[o[3]])
	}
	for _, x := range w.Exposures() {
		all = append(all, x.Name)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// An order is three indices of reach.kinds, and one of diskStates.
type order [4]uint16

var diskStates = [...]string{"", "+syncing"}

// bootKind is the index of the kind that stands for a start.
const bootKind = 0

type reach struct {
	classify func(msg any) (key, kind string)
	kinds    []string
	latest   []map[string]*arrivals // by node and key
	marks    map[string]struct{}
	orders   []order
	// seen has the same orders, by their four indices. Every message looks there, and hashing
	// them took a twentieth of a hunt's time.
	seen [][][][len(diskStates)]bool
}

// arrivals are the kinds of the last two messages about a key at a node.
type arrivals struct {
	before, last uint16
	inc          uint32 // of the process that got the last
}

func newReach(s System) *reach {
	r := &reach{classify: byType, kinds: []string{bootKind: "boot"}, marks: map[string]struct{}{}}
	if c, ok := s.(Classifier); ok {
		r.classify = c.Classify
	}
	return r
}

func byType(msg any) (key, kind string) {
	if msg == nil {
		return "", ""
	}
	return "", reflect.TypeOf(msg).String()
}

// arrived notes a message or request that a node is about to get. r may be nil.
func (r *reach) arrived(m *machine, msg any) {
	if r == nil {
		return
	}
	key, kind := r.classify(msg)
	if kind == "" {
		return
	}
	for len(r.latest) <= m.id {
		r.latest = append(r.latest, map[string]*arrivals{})
	}
	a := r.latest[m.id][key]
	if a == nil {
		a = new(arrivals)
		r.latest[m.id][key] = a
	}
	if a.inc != m.inc {
		*a = arrivals{a.last, bootKind, m.inc}
	}
	o := order{a.before, a.last, r.index(kind)}
	if m.Syncing() {
		o[3] = 1
	}
	if seen := &element(element(element(&r.seen, o[0]), o[1]), o[2])[o[3]]; !*seen {
		*seen, r.orders = true, append(r.orders, o)
	}
	a.before, a.last = o[1], o[2]
}

// element returns an element of a slice, which is made long enough to have it.
func element[T any](s *[]T, i uint16) *T {
	if lack := int(i) + 1 - len(*s); lack > 0 {
		*s = append(*s, make([]T, lack)...)
	}
	return &(*s)[i]
}

func (r *reach) index(kind string) uint16 {
	i := slices.Index(r.kinds, kind)
	if i < 0 {
		i, r.kinds = len(r.kinds), append(r.kinds, kind)
	}
	return uint16(i)
}

func (m *machine) Mark(name string) {
	if r := m.w.reach; r != nil {
		r.marks[name] = struct{}{}
	}
}

// markEnd notes what a process is in the middle of when it ends.
func (m *machine) markEnd() {
	if m.up && m.Syncing() {
		m.Mark("ended-while-syncing")
	}
	if len(m.requests) > 0 {
		m.Mark("ended-with-requests")
	}
}
