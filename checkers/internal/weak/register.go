package weak

import (
	"sync"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// register is one key as the checkers of weaker promises see it: which version
// each operation wrote or saw, and in which session. It is made once for all of
// them, and takes about 50 bytes an operation.
//
// A value that is written several times is one version: it counts as called when
// its first write was, and as ended when its last one did. So it is never called
// old while it may be new.
type register struct {
	view.KeyView
	versions []version // 0 is the initial value
	// ver and session are parallel to the view. ver is the version that the
	// operation wrote or saw, or one of the constants below.
	ver      []int32
	did      []access // what it did with it
	session  []int32  // sessions of this key, numbered from 0 as they come
	sessions int
}

// access is what an operation did with its version.
type access uint8

const (
	neither access = iota // or it read what nobody wrote
	wrote                 // it may have
	read
	readEarly // before anybody had called a write of it
)

const (
	sawNothing int32 = -1 // it neither wrote nor saw a value
	sawUnknown int32 = -2 // it saw a value that nobody wrote
)

// version is a value that a register had or may have had.
type version struct {
	value history.Value
	// first is the least call of its writes, last their greatest end; both
	// are the beginning for the initial value.
	first, last int64
	write       int32 // the latest write, as a place in the view; -1 for the initial value
	writes      int32 // how many there are
	session     int32 // of the latest write; -1 for the initial value
	acked       int64 // least end of its ok writes; Never if none was acknowledged
}

// initially is the version that every register has before the first operation.
const initially int32 = 0

// registerIndex is a history of registers.
type registerIndex struct {
	h    *history.History
	keys []register
}

// registersOf indexes the history, once for all checkers of one Judge that read it in
// the same way.
func registersOf(in verdict.Input, opts verdict.Options) *registerIndex {
	type indexed struct {
		opts  verdict.Options
		index *registerIndex
	}
	s := in.Common("registers", func() any { return &indexed{opts, newRegisters(in.History, opts)} }).(*indexed)
	if opts.Begins() != s.opts.Begins() || opts.NilRead != s.opts.NilRead || in.History != s.index.h && opts.Model != s.opts.Model {
		return newRegisters(in.History, opts)
	}
	return s.index
}

func newRegisters(h *history.History, opts verdict.Options) *registerIndex {
	views := view.ByKey(h.Ops)
	r := &registerIndex{h: h, keys: make([]register, len(views))}
	number := view.SessionNumbers(h)
	var pool sync.Pool
	view.InParallel(len(views), view.Shares, func(i int) {
		b, _ := pool.Get().(*indexer)
		if b == nil {
			b = &indexer{number: number, local: make([]int32, number.N), era: make([]int32, number.N)}
		}
		r.keys[i] = b.index(views[i], opts)
		pool.Put(b)
	})
	return r
}

// indexer has what indexing one key after the other needs.
type indexer struct {
	number *view.Numbering
	local  []int32 // number in the key, valid in its era
	era    []int32
	now    int32
	slots  []int32 // versions by value: open addressing, place + 1, 0: free
}

func (b *indexer) index(k view.KeyView, opts verdict.Options) register {
	n := k.Len()
	r := register{KeyView: k, ver: make([]int32, n), did: make([]access, n), session: make([]int32, n)}
	b.now++
	writing := 0
	for i := range n {
		o := k.At(i)
		p := b.number.Of(o.Process)
		if b.era[p] != b.now {
			b.era[p], b.local[p] = b.now, int32(r.sessions)
			r.sessions++
		}
		r.session[i] = b.local[p]
		if _, may := view.Writes(o); may {
			r.did[i] = wrote
			writing++
		}
	}
	size := 16
	for size < 2*(writing+1) {
		size *= 2
	}
	if cap(b.slots) < size {
		b.slots = make([]int32, size)
	}
	b.slots = b.slots[:size]
	clear(b.slots)
	r.versions = make([]version, 0, writing+1)
	r.versions = append(r.versions, version{value: opts.Begins(), first: view.Beginning, last: view.Beginning, write: -1, session: -1, acked: view.Beginning})
	*b.slot(&r, opts.Begins()) = 1
	for i := range n {
		if r.did[i] != wrote {
			continue
		}
		o := k.At(i)
		value, _ := view.Writes(o)
		s := b.slot(&r, value)
		if *s == 0 {
			r.versions = append(r.versions, version{value: value, first: o.Call, last: view.Beginning, write: int32(i), session: r.session[i], acked: history.Never})
			*s = int32(len(r.versions))
		}
		r.ver[i] = *s - 1
		v := &r.versions[*s-1]
		v.writes++
		v.first = min(v.first, o.Call)
		if o.Outcome == history.OK {
			v.acked = min(v.acked, o.Return)
		}
		if end := o.End(); end > v.last {
			v.last, v.write, v.session = end, int32(i), r.session[i]
		}
	}
	for i := range n {
		if r.did[i] == wrote {
			continue
		}
		o := k.At(i)
		value, saw := opts.Observes(o)
		if !saw {
			r.ver[i] = sawNothing
			continue
		}
		switch r.ver[i] = *b.slot(&r, value) - 1; {
		case r.ver[i] < 0:
			r.ver[i] = sawUnknown
		case r.versions[r.ver[i]].first > o.Return:
			r.did[i] = readEarly
		default:
			r.did[i] = read
		}
	}
	return r
}

func (b *indexer) slot(r *register, v history.Value) *int32 {
	mask := uint64(len(b.slots) - 1)
	x := uint64(v) * 0x9e3779b97f4a7c15
	for k := (x ^ x>>32) & mask; ; k = (k + 1) & mask {
		if s := b.slots[k]; s == 0 || r.versions[s-1].value == v {
			return &b.slots[k]
		}
	}
}

// wrote reports whether the view's i-th operation may have written its version.
func (r *register) wrote(i int) bool { return r.did[i] == wrote }

// read returns the version that the view's i-th operation saw without writing;
// false if there is none, or if nobody had written it yet.
func (r *register) read(i int) (int32, bool) { return r.ver[i], r.did[i] == read }

// name returns a version's write in words.
func (r *register) name(h *history.History, v int32) string {
	if w := r.versions[v].write; w >= 0 {
		return view.Describe(h, r.Index(int(w)))
	}
	return "the initial value"
}

// proof returns places of the view as sorted places in the history; negative ones
// are left out.
func (r *register) proof(places ...int32) []int {
	var all []int
	for _, p := range places {
		if p >= 0 {
			all = append(all, r.Index(int(p)))
		}
	}
	return view.Sorted(all...)
}

// tally is what a checker found on one key, or in one session.
type tally struct {
	checked, violations int
	key                 int32
	code                code.Code
	proof               []int
	why                 string
}

// add counts a violation; the first one is kept in full.
func (t *tally) add(key int32, tell func() (code.Code, []int, string)) {
	t.violations++
	if t.violations == 1 {
		t.key = key
		t.code, t.proof, t.why = tell()
	}
}

// together sums tallies into a result. what is what was counted ("read"), held
// the reason if all is well, and none the reason if nothing could be judged.
func together(h *history.History, claim verdict.Claim, all []tally, what, held, none string) verdict.Result {
	res := verdict.Result{Claim: claim, Key: -1}
	first := -1
	for i := range all {
		res.Checked += all[i].checked
		res.Violations += all[i].violations
		if first < 0 && all[i].violations > 0 {
			first = i
		}
	}
	if res.Checked > 0 {
		res.Rate = verdict.RateOf(res.Violations, res.Checked, what)
	}
	switch {
	case res.Violations > 0:
		t := &all[first]
		res.Verdict, res.Key, res.Ops = verdict.Broken, t.key, t.proof
		res.Code, res.Reason = t.code, res.Rate.String()
		if t.key >= 0 {
			res.Reason += ", first on " + view.KeyText(h, t.key)
		}
		res.Reason += ": " + t.why
	case res.Checked == 0:
		res.Code, res.Reason = code.NoEvidence, none
	default:
		res.Verdict = verdict.Held
		res.Reason = textfmt.Plural(res.Checked, what) + ", " + held
	}
	return res
}

// sessionsOverlap says which process did two things at a time: what is before
// what in it is then unknown. "" if none did.
func sessionsOverlap(h *history.History) string {
	number := view.SessionNumbers(h)
	type last struct {
		end int64
		op  int
	}
	ends := make([]last, number.N)
	for i := range ends {
		ends[i].end = view.Beginning
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		p := &ends[number.Of(o.Process)]
		if o.Call < p.end {
			return "operations " + textfmt.Count(p.op) + " and " + textfmt.Count(i) + " belong to one process and overlap, so its session order is undefined"
		}
		end := o.Return
		if end == history.Never {
			end = o.Call // nothing of its session should follow
		}
		*p = last{end: max(p.end, end), op: i}
	}
	return ""
}
