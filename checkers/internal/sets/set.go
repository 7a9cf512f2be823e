package sets

import (
	"sort"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// A state says whether a set has an element. It is also the kind of update that leads to it.
type state int

const (
	absent state = iota
	present
)

func (s state) opposite() state { return 1 - s }

// none stands for no operation. Operations are indices into History.Ops.
const none = -1

// A set has the operations on one key.
type set struct {
	h        *history.History
	reads    []int      // the successful ones, by call
	elements []*element // in the order of their first updates
}

// An element has the operations on one value of a set.
type element struct {
	*set
	value history.Value
	// updates has the removes and the adds that did not fail, each by call.
	updates [2][]update
	// listed has the reads that list the element, ascending.
	listed []int
}

// An update is an add or a remove.
type update struct {
	op int
	// witnesses has one entry for each session that has seen the update.
	witnesses []witness
}

// A witness is the operation by which a session has seen an update: the update itself, or a read.
type witness struct {
	op int
	// after is an update of that session which excluded the read's other sources, or none.
	after int
}

// setOf indexes the operations on a key.
func setOf(h *history.History, k view.KeyView) *set {
	s := &set{h: h}
	byValue := make(map[history.Value]*element)
	for i := range k.Len() {
		o := k.At(i)
		if o.F == history.ReadAll && o.Outcome == history.OK {
			s.reads = append(s.reads, k.Index(i))
		}
		if o.F == history.ReadAll || o.Outcome == history.Fail {
			continue
		}

		e := byValue[o.Arg]
		if e == nil {
			e = &element{set: s, value: o.Arg}
			byValue[o.Arg] = e
			s.elements = append(s.elements, e)
		}
		e.updates[kindOf(o)] = append(e.updates[kindOf(o)], update{op: k.Index(i)})
	}

	for _, read := range s.reads {
		for _, v := range listOf(h, read) {
			e := byValue[v]
			if e != nil && (e.listed == nil || e.listed[len(e.listed)-1] != read) {
				e.listed = append(e.listed, read)
			}
		}
	}
	return s
}

// listOf returns the elements that a successful read returned.
func listOf(h *history.History, read int) history.List {
	if out := h.Ops[read].Out; out != history.Nil {
		return h.Lists[out]
	}
	return nil
}

func kindOf(update *history.Op) state {
	if update.F == history.Add {
		return present
	}
	return absent
}

func (s *set) op(i int) *history.Op { return &s.h.Ops[i] }

func (s *set) acknowledged(op int) bool { return s.h.Ops[op].Acknowledged() }

func (s *set) describe(op int) string { return view.Describe(s.h, op) }

func (e *element) name() string { return e.h.ValueText(e.value) }

// An observation is the state of an element in one read.
type observation struct {
	read  int
	place int // in set.reads
	state state
}

// observations yields the state of the element in each read, by call.
func (e *element) observations(yield func(observation) bool) {
	listed := e.listed
	for place, read := range e.reads {
		seen := observation{read: read, place: place}
		if len(listed) > 0 && listed[0] == read {
			seen.state = present
			listed = listed[1:]
		}
		if !yield(seen) {
			return
		}
	}
}

// sources returns the updates of a kind that a read may have observed.
func (e *element) sources(read int, kind state) []update {
	all, end := e.updates[kind], e.op(read).Return
	return all[:sort.Search(len(all), func(i int) bool { return e.op(all[i].op).Call > end })]
}

// nodeOf returns the node that served an operation, or a negative number if that is unknown.
func nodeOf(o *history.Op) int {
	if node, known := o.Server(); known {
		return node
	}
	return int(o.Node)
}
