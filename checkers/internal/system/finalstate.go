package system

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// finalState holds the final reads of one key, and a summary of its writes.
type finalState struct {
	reads        []finalRead
	quiet        int64 // when the last write ended or timed out
	acknowledged bool  // some write succeeded
	pending      []pendingWrite
	elements     map[history.Value]bool  // that may have been added
	writes       map[history.Value]int   // how often each value may have been stored
	firstRead    map[history.Value]int64 // when each value of a pending write was first returned
	servers      []int                   // the nodes that served the key
	siblings     bool
	lastRead     map[int32]history.List // by process
}

// pendingWrite is a write of unknown outcome.
type pendingWrite struct {
	f        history.F // Write if it replaces the value, Add if it inserts an element
	value    history.Value
	op       *history.Op
	replaces history.List // the siblings that its process had read
}

// finalRead is the result of a final read for one key. Equal states have equal values.
type finalRead struct {
	op         int
	call       int64
	reader     reader
	answered   bool // it returned a readable value
	collection bool
	values     history.List
}

// reader is a process and the node that served it, which is -1 if unknown.
type reader struct {
	process int32
	node    int
}

func readerOf(o *history.Op) reader {
	if node, known := o.Server(); known {
		return reader{o.Process, node}
	}
	return reader{o.Process, int(o.Node)}
}

// replica identifies the reader's node. If that is unknown, each process is assumed to have its own.
func (r reader) replica() reader {
	if r.node >= 0 {
		return reader{node: r.node}
	}
	return r
}

// finalStates returns the state of each key of a history.
func finalStates(h *history.History, opts verdict.Options) map[int32]*finalState {
	if slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.F == history.Transfer }) {
		opts.Model = verdict.ModelBank
	}
	absent := history.Nil
	if empty := slices.Index(h.Texts, ""); empty >= 0 && opts.Model == verdict.ModelKV {
		absent = history.Value(empty)
	}
	siblings := view.SeveralValues(h)
	keys := make(map[int32]*finalState)
	for i := range h.Ops {
		o := &h.Ops[i]
		for _, m := range view.Accesses(h, o) {
			if m.Value == absent {
				m.Value = history.Nil
			}
			k := keys[m.Key]
			if k == nil {
				k = &finalState{quiet: view.Beginning, elements: make(map[history.Value]bool)}
				k.writes = map[history.Value]int{opts.Begins(): 1}
				k.firstRead = make(map[history.Value]int64)
				k.lastRead = make(map[int32]history.List)
				k.siblings = siblings
				keys[m.Key] = k
			}
			if o.Outcome == history.OK {
				k.addResponse(o, m)
			}
			if !m.F.ReadOnly() {
				k.addWrite(o, m)
			} else if o.Final() {
				k.reads = append(k.reads, newFinalRead(i, o, m, opts))
			}
		}
	}
	return keys
}

func (k *finalState) addResponse(o *history.Op, m history.Mop) {
	if node := readerOf(o).node; node >= 0 && !slices.Contains(k.servers, node) {
		k.servers = append(k.servers, node)
	}
	if m.F == history.ReadAll {
		k.lastRead[o.Process] = m.List
	}
	if m.F == history.Read {
		m.List = listOf(m.Value)
	}
	for _, v := range m.List {
		if first, pending := k.firstRead[v]; pending {
			k.firstRead[v] = min(first, o.Return)
		}
	}
}

// tookEffect reports whether a read had returned the value of a pending write before a time.
func (k *finalState) tookEffect(w pendingWrite, before int64) bool {
	return k.writes[w.value] == 1 && k.firstRead[w.value] < before
}

func (k *finalState) addWrite(o *history.Op, m history.Mop) {
	if o.Outcome == history.Fail {
		return
	}
	k.quiet = max(k.quiet, o.Call)
	if o.Return != history.Never {
		k.quiet = max(k.quiet, o.Return)
	}
	if o.F == history.Transact && m.F == history.Append {
		m.F = history.Add
	}
	if m.F == history.Add || k.siblings {
		k.elements[m.Value] = true
	}
	k.writes[m.Value]++
	if o.Outcome == history.OK {
		k.acknowledged = true
	} else {
		w := pendingWrite{f: m.F, value: m.Value, op: o}
		if m.F == history.Write {
			w.replaces = k.lastRead[o.Process]
		}
		k.pending = append(k.pending, w)
		k.firstRead[m.Value] = history.Never
	}
}

func newFinalRead(index int, o *history.Op, m history.Mop, opts verdict.Options) finalRead {
	r := finalRead{op: index, call: o.Call, reader: readerOf(o), values: m.List}
	counter := opts.Model == verdict.ModelCounter || slices.Contains(verdict.EventualCounters(), opts.Model)
	switch {
	case counter && m.F == history.Read && m.Value == history.Nil:
		r.values = history.List{0}
	case m.F == history.Read:
		r.values = listOf(m.Value)
	case opts.Model == verdict.ModelBank: // an omitted account has the balance 0
		for len(r.values) > 0 && r.values[len(r.values)-1] == 0 {
			r.values = r.values[:len(r.values)-1]
		}
	case opts.Model == verdict.ModelList || o.F == history.Transact:
		r.collection = true
	default: // a set, or siblings
		r.collection = true
		r.values = slices.Compact(slices.Sorted(slices.Values(m.List)))
	}
	unrecorded := opts.NilRead == verdict.NilAny && o.Out == history.Nil
	r.answered = o.Outcome == history.OK && !unrecorded && !slices.Contains(r.values, history.Garbage)
	return r
}

// listOf returns a register's value as a list, which is empty if the key is absent.
func listOf(v history.Value) history.List {
	if v == history.Nil {
		return nil
	}
	return history.List{v}
}
