package online

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// teller collects from a stream the few operations that show what is wrong with
// a key, and tells of them in the words of the zone and chain decisions.
type teller struct {
	f     *offence
	opts  verdict.Options
	ids   map[int]bool // the operations that are wanted and have not completed
	texts []string
	ops   []numbered // the collected, by number

	// What became of a value that was not in force: its writer, the read of it
	// that ended first, the one that was called last, the compare-and-set that
	// replaced it, and a writer that failed.
	writer, first, last, replaced, failed numbered
}

type numbered struct {
	id    int
	known bool
	op    history.Op
}

// absent says that the offence is a value that was not in force.
func (f *offence) absent() bool {
	return (f.rule == linear.ReadFromNowhere || f.rule == linear.SetFromNowhere) && f.end != 0
}

func (t *teller) see(e *history.Event) {
	op := &e.Op
	if op.Key != t.f.key {
		return
	}
	if t.ids[e.ID] {
		if t.keep(numbered{e.ID, true, *op}); e.Done {
			delete(t.ids, e.ID)
		}
	}
	if !t.f.absent() {
		return
	}
	n := numbered{e.ID, true, *op}
	if value, wrote := view.Writes(op); wrote && value == t.f.value && op.Call <= t.f.end {
		if t.writer.known && t.writer.id == e.ID {
			t.writer.op = *op
		} else if !e.Done {
			t.writer, t.first, t.last, t.replaced = n, numbered{}, numbered{}, numbered{}
		}
	}
	if !e.Done {
		return
	}
	if op.Outcome == history.Fail && (op.F == history.Write && op.Arg == t.f.value || op.F == history.CAS && op.Arg2 == t.f.value) {
		t.failed = n
		if t.writer.known && t.writer.id == e.ID {
			t.writer = numbered{}
		}
	}
	if op.F == history.CAS && op.Outcome == history.OK && op.Arg == t.f.value && (!t.replaced.known || op.Return < t.replaced.op.Return) {
		t.replaced = n
	}
	if value, saw := t.opts.Observes(op); saw && value == t.f.value && op.Return >= t.writer.op.Call {
		if !t.first.known || op.Return < t.first.op.Return {
			t.first = n
		}
		if e.ID != t.f.op && (!t.last.known || op.Call > t.last.op.Call) {
			t.last = n
		}
	}
}

// hasAll reports whether nothing after an event bears on the offence.
func (t *teller) hasAll(e *history.Event, lateness int64) bool {
	if len(t.ids) > 0 || !t.f.absent() {
		return len(t.ids) == 0
	}
	return !e.Done && e.Op.Call-lateness > t.f.end && (!t.writer.known || t.writer.op.Return != history.Never)
}

func (t *teller) keep(n numbered) {
	for i := range t.ops {
		if t.ops[i].id == n.id {
			t.ops[i] = n
			return
		}
	}
	t.ops = append(t.ops, n)
}

// tell returns the code, the reason, and the numbers of the operations that show it.
func (t *teller) tell() (code.Code, string, []int) {
	if t.f.absent() {
		for _, n := range []numbered{t.writer, t.first, t.replaced, t.failed} {
			if n.known {
				t.keep(n)
			}
		}
	}
	slices.SortFunc(t.ops, func(a, b numbered) int { return a.id - b.id })
	h := &history.History{Texts: t.texts}
	place := map[int]int32{nobody: linear.NoOp}
	for i, n := range t.ops {
		place[n.id] = int32(i)
		h.Ops = append(h.Ops, n.op)
	}
	z := linear.Zones{History: h, View: view.View{Ops: h.Ops}}
	t.judge(&z, place)
	ids := make([]int, len(z.Found.Proof))
	for i, p := range z.Found.Proof {
		ids[i] = t.ops[p].id
	}
	return z.Found.Code, z.Found.Why, ids
}

func (t *teller) judge(z *linear.Zones, place map[int]int32) {
	f := t.f
	op, other := place[f.op], place[f.other]
	say := func(c code.Code, places []int32, format string, args ...any) {
		z.First(f.rule, places, func() (code.Code, string) { return c, fmt.Sprintf(format, args...) })
	}
	switch f.rule {
	case linear.ReadBeforeWrite:
		z.BeforeWrite(int(op), &linear.Cluster{Write: other})
	case linear.ForwardOverlap, linear.BackwardInside:
		contradict(z, f.a.cluster(place), f.b.cluster(place))
	case linear.RefusedWrongly:
		say(code.SpuriousCASFailure, []int32{op}, "%s", linear.WhyRefusedWrongly(z.Tell(op)))
	case linear.SetTwice:
		say(code.LostUpdate, []int32{op, other}, "both %s and %s succeeded, but their expected value was written only once", z.Tell(other), z.Tell(op))
	case linear.SetInCircle:
		say(code.NotLinearizable, []int32{op}, "%s succeeded, but is part of a cycle of compare-and-sets", z.Tell(op))
	case linear.ChainOrder:
		say(z.Inverted(other), []int32{op, other}, "%s ended before %s was called, but depends on it", z.Tell(op), z.Tell(other))
	case linear.SetFromNowhere:
		if !f.absent() {
			say(code.FailedWriteRead, []int32{op, other}, "%s succeeded, but %s was reported as failed", z.Tell(op), z.Tell(other))
		} else if !t.writer.known {
			say(view.Unwritten(z.View, f.value), []int32{op}, "%s succeeded, but its expected value was never written", z.Tell(op))
		} else {
			w := place[t.writer.id]
			say(code.LostUpdate, []int32{op, w}, "%s succeeded, but the value of %s had already been replaced", z.Tell(op), z.Tell(w))
		}
	case linear.ReadFromNowhere:
		switch {
		case other != linear.NoOp:
			say(code.FailedWriteRead, []int32{op, other}, "%s saw a value that was never written: %s was reported as failed", z.Tell(op), z.Tell(other))
		case !t.writer.known && f.value != t.opts.Begins():
			z.FromNowhere(int(op), f.value)
		default:
			t.stale(z, place, op)
		}
	}
}

// stale tells of a read of a value that was there, but no longer.
func (t *teller) stale(z *linear.Zones, place map[int]int32, read int32) {
	o := z.View.At(int(read))
	seen := linear.Cluster{Value: t.f.value, Finish: view.Beginning, Start: o.Call, Write: linear.NoOp, First: linear.NoOp, Last: read}
	if t.writer.known {
		seen.Write = place[t.writer.id]
		seen.Finish, seen.First = t.writer.op.End(), seen.Write
		if t.first.known && t.first.op.Return < seen.Finish {
			seen.Finish, seen.First = t.first.op.Return, place[t.first.id]
		}
	}
	set := place[t.replaced.id]
	switch other := t.f.b.cluster(place); {
	case t.replaced.known && t.replaced.op.Return < o.Call:
		z.First(linear.ChainOrder, []int32{seen.Write, set, read}, func() (code.Code, string) {
			return code.StaleRead, fmt.Sprintf("%s saw a value that %s had replaced", z.Tell(read), z.Tell(set))
		})
	case other.Finish < seen.Start && seen.Finish < other.Start:
		contradict(z, &seen, other)
	default:
		z.First(linear.ReadFromNowhere, []int32{seen.Write, read}, func() (code.Code, string) {
			return code.StaleRead, z.Tell(read) + " saw a value that had already been replaced"
		})
	}
}

// contradict tells of two chains each of which must come before the other.
func contradict(z *linear.Zones, a, b *linear.Cluster) {
	switch {
	case a.Forward() && b.Forward():
		z.Overlap(a, b)
	case a.Forward():
		z.Inside(b, a)
	default:
		z.Inside(a, b)
	}
}

// cluster is the extent with the places that the operations have in a view.
func (e extent) cluster(place map[int]int32) *linear.Cluster {
	return &linear.Cluster{Value: e.value, Finish: e.f, Start: e.s, Write: place[e.write], First: place[e.first], Last: place[e.last]}
}
