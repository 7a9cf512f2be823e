package weak

import (
	"fmt"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/parallel"
)

// register indexes the operations of one key. A place is an index into its view.
type register struct {
	view.KeyView
	writeTable
	h        *history.History
	accesses []access // by place
	sessions int
	partial  map[int32]sources // by place: the sources that are not the first writes of their value
	expected []sources         // by place: the sources of what a successful compare-and-set found; nil if there is none
}

// access describes how an operation used a register.
type access struct {
	value        int32 // the number of the value that it wrote or read, or none
	sources      int32 // of a read: how many it has
	session      int32 // numbered within the key
	wrote        bool  // it may have stored the value
	acknowledged bool  // it certainly did
	read         bool  // it returned a value without writing: a read, or a failed compare-and-set
}

// registerIndex is a history of registers.
type registerIndex struct {
	h    *history.History
	keys []register
}

// unfitForRegisters returns why a history is not one of registers, or "" if it is.
func unfitForRegisters(h *history.History) string {
	if why := view.Malformed(h); why != "" {
		return why
	}
	for i := range h.Ops {
		switch f := h.Ops[i].F; f {
		case history.Read, history.Write, history.CAS, history.Delete:
		default:
			return fmt.Sprintf("operation %d is a %s, but this claim applies only to reads, writes, deletes "+
				"and compare-and-sets of whole values", i, f)
		}
	}
	return ""
}

// registersOf indexes a history, once for all checkers that interpret it in the same way.
func registersOf(in verdict.Input, opts verdict.Options) *registerIndex {
	type reading struct {
		h       *history.History
		initial history.Value
		nilRead verdict.NilRead
	}
	key := reading{in.History, opts.Begins(), opts.NilRead}
	return in.Common(key, func() any { return newRegisters(in.History, opts) }).(*registerIndex)
}

func newRegisters(h *history.History, opts verdict.Options) *registerIndex {
	views := view.ByKey(h.Ops)
	index := &registerIndex{h: h, keys: make([]register, len(views))}
	eachRegister(h, views, opts, func(i int, r *register) { index.keys[i] = *r })
	return index
}

// eachRegister indexes some keys in parallel, and passes each to use.
func eachRegister(h *history.History, views []view.KeyView, opts verdict.Options, use func(i int, r *register)) {
	processes := view.SessionNumbers(h)
	ties := sync.OnceValue(func() *view.Ties {
		recorded := *h
		if h.Recorded != nil {
			recorded.Ops = slices.Clone(h.Ops)
			for i, o := range h.Ops {
				recorded.Ops[i].Call, recorded.Ops[i].Return = h.RecordedTime(o.Call), h.RecordedTime(o.Return)
			}
		}
		return view.TiesOf(&recorded)
	})
	pool := sync.Pool{New: func() any {
		return &indexer{h: h, opts: opts, ties: ties, processes: processes, sessions: make([]keySession, processes.N)}
	}}
	parallel.For(len(views), view.Shares, func(i int) {
		x := pool.Get().(*indexer)
		use(i, x.index(views[i]))
		pool.Put(x)
	})
}

// tally applies a rule to each key.
func (x *registerIndex) tally(rule func(*register) tally) []tally {
	return parallel.Map(len(x.keys), view.Shares, func(i int) tally { return rule(&x.keys[i]) })
}

// indexer indexes one key after another.
type indexer struct {
	h         *history.History
	opts      verdict.Options
	ties      func() *view.Ties
	processes *view.Numbering
	sessions  []keySession // by process
}

// keySession is the number that a process has in the register that it last used.
type keySession struct {
	in     *register
	number int32
}

func (x *indexer) index(k view.KeyView) *register {
	r := &register{h: x.h, KeyView: k, writeTable: newWriteTable(k.View, x.opts.Begins())}
	r.accesses = make([]access, k.Len())
	for i := range r.accesses {
		o, a := k.At(i), &r.accesses[i]
		session := &x.sessions[x.processes.Of(o.Process)]
		if session.in != r {
			*session = keySession{in: r, number: int32(r.sessions)}
			r.sessions++
		}
		a.session, a.value = session.number, none
		if value, saw := x.opts.Observes(o); saw {
			a.read, a.value = true, r.number(value)
			from, isCopy := x.observable(r, int32(i), a.value)
			a.sources = int32(len(from))
			if isCopy {
				if r.partial == nil {
					r.partial = make(map[int32]sources)
				}
				r.partial[int32(i)] = from
			}
		}
		if swapped(o) {
			if r.expected == nil {
				r.expected = make([]sources, k.Len())
			}
			r.expected[i], _ = x.observable(r, int32(i), r.number(o.Arg))
		}
	}
	for number := range int32(len(r.values)) {
		for _, w := range r.of(number) {
			if !w.initial() {
				r.accesses[w.place].wrote = true
				r.accesses[w.place].acknowledged = w.end != history.Never && !r.op(w.place).FoundAbsent()
				r.accesses[w.place].value = number
			}
		}
	}
	return r
}

// swapped reports whether an operation is a successful compare-and-set.
func swapped(o *history.Op) bool { return o.F == history.CAS && o.Outcome == history.OK }

// observable returns the other writes of a value that a read does not precede. The result is a copy unless these are
// the first writes of the value.
func (x *indexer) observable(r *register, read, value int32) (from sources, isCopy bool) {
	const mostCopied = 64 // more would take quadratic space if all operations share one tick
	o, all := r.op(read), r.of(value)
	follows := func(w write) bool {
		if w.place == read { // A compare-and-set may store the value that it expects.
			return true
		}
		return w.place > read && r.op(w.place).Process == o.Process &&
			x.ties().Precedes(r.Index(int(read)), r.Index(int(w.place)))
	}

	from = all.calledBy(o.Return)
	unwritten := len(from) == 0 || (len(from) == 1 && from[0].place == read)
	if unwritten && x.h.Recorded != nil {
		// Dividing a tick must not turn a read into a phantom, because most claims would then ignore it.
		i := slices.IndexFunc(all, func(w write) bool { return r.op(w.place).Process != o.Process })
		if i >= 0 && r.h.RecordedTime(all[i].call) <= r.h.RecordedTime(o.Return) {
			from = all[:i+1]
		}
	}
	for len(from) > 0 && follows(from[len(from)-1]) {
		from = from[:len(from)-1]
	}
	if n := len(from); n > 1 && n <= mostCopied && from[n-2].place >= read && slices.ContainsFunc(from, follows) {
		from = slices.DeleteFunc(slices.Clone(from), follows)
		from.findNewest()
		return from, true
	}
	return from, false
}

// places returns the number of operations.
func (r *register) places() int32 { return int32(len(r.accesses)) }

func (r *register) op(place int32) *history.Op { return r.At(int(place)) }

// acknowledged reports whether an operation is a write that succeeded.
func (r *register) acknowledged(place int32) bool { return r.accesses[place].acknowledged }

// sources returns the writes that an operation can have read. It is empty for a phantom read, and for an
// operation that is not a read.
func (r *register) sources(place int32) sources {
	a := &r.accesses[place]
	if a.sources == 0 {
		return nil
	}
	if r.partial != nil && r.partial[place] != nil {
		return r.partial[place]
	}
	return r.writes[r.start[a.value]:][:a.sources]
}

// observes reports whether an operation shows a value of the register: it is a read, or a successful compare-and-set.
func (r *register) observes(place int32) bool { return r.accesses[place].read || swapped(r.op(place)) }

// observed is [register.sources] for all operations that show a value.
func (r *register) observed(place int32) sources {
	if r.expected != nil && r.expected[place] != nil {
		return r.expected[place]
	}
	return r.sources(place)
}

// session returns the session of an operation, or none for the initial value.
func (r *register) session(place int32) int32 {
	if place == none {
		return none
	}
	return r.accesses[place].session
}

// describe names an operation, or the initial value.
func (r *register) describe(place int32) string {
	if place == none {
		return "the initial value"
	}
	return view.Describe(r.h, r.Index(int(place)))
}

// proof converts places to sorted indices into the history, and omits the initial value.
func (r *register) proof(places ...int32) []int {
	var all []int
	for _, p := range places {
		if p != none {
			all = append(all, r.Index(int(p)))
		}
	}
	return view.Sorted(all...)
}
