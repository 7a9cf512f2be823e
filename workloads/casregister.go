package workloads

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// CASRegisterOptions are the dials of [CASRegister]. The zero value is a fair
// start.
type CASRegisterOptions struct {
	// RegisterOptions are as for [Register]; without deletes histories can be
	// judged without search. What is kept of each key in use is copied
	// whenever it changes, so a small Window is faster.
	RegisterOptions
	// CASFraction is the share of compare-and-sets, up to what reads and
	// deletes leave; the rest are writes. 0 means three fifths of that (nine tenths with Speculate), and a
	// negative one means none.
	CASFraction float64
	// Speculate counts a value as seen as soon as its change begins. So changes build on others that
	// are under way, have timed out or were refused.
	Speculate bool
}

// CASRegister reads, writes, and compares and sets independent registers. Every
// new value is unique in the run, as those of [Register] are. A compare-and-set
// expects what clients have last seen of the key: read, written, or found when
// another one failed. So it often succeeds, and fails where clients get into
// each other's way. While nothing was seen of a key it is a write. Where there are
// deletes, it also expects a key to be absent that was last seen so.
func CASRegister(o CASRegisterOptions) harness.Workload { return newCASRegister(o, nil) }

func newCASRegister(o CASRegisterOptions, cold *coldKeys) harness.Workload {
	o.RegisterOptions.setDefaults()
	if o.CASFraction == 0 {
		share := 0.6
		if o.Speculate { // a write would settle what they have left open
			share = 0.9
		}
		o.CASFraction = share * (1 - o.ReadFraction - o.DeleteFraction)
	}
	o.CASFraction = min(max(o.CASFraction, 0), 1-o.ReadFraction-o.DeleteFraction)
	plain := register{o: &o.RegisterOptions, cold: cold}
	return harness.Workload{
		Name:      "cas-register",
		Keys:      o.WriteOnce.names("c", o.Keys),
		Generator: gen.Rate(o.Rate, &casRegister{register: plain, cas: o.CASFraction, speculate: o.Speculate}),
	}
}

type casRegister struct {
	register
	cas       float64
	speculate bool
	seen      []sighting // of the keys in use, at the key modulo Window; never changed
}

// sighting is the value that was last seen of a key.
type sighting struct {
	key   int32
	known bool
	value history.Value
}

// Next implements [gen.Generator].
func (g *casRegister) Next(c gen.Context) (gen.Op, gen.State, gen.Generator) {
	op, st, plain := g.register.Next(c)
	if st != gen.Ready {
		return op, st, g
	}
	next := *g
	next.register = *plain.(*register)
	if op.F == history.Write && !g.o.writtenOnce(op.Key) {
		// Of the operations that would be writes a part is made into others.
		writes := 1 - g.o.ReadFraction - g.o.DeleteFraction
		if g.speculate {
			next.see(sighting{op.Key, true, op.Arg})
		}
		r := c.Rand(1)
		if s := g.sighted(op.Key); s.known && r.Float64()*writes < g.cas {
			op.F, op.Arg, op.Arg2 = history.CAS, s.value, op.Arg
		}
	}
	return op, gen.Ready, &next
}

// Update implements [gen.Generator].
func (g *casRegister) Update(_ gen.Context, d gen.Completion) gen.Generator {
	if plain := g.after(d); plain != &g.register {
		updated := *g
		updated.register = *plain
		g = &updated
	}
	s := sighting{key: d.Key, known: true}
	switch {
	case g.o.writtenOnce(d.Key):
		return g
	case d.Outcome == history.OK && d.F == history.Write:
		s.value = d.Arg
	case d.Outcome == history.OK && d.F == history.CAS:
		s.value = d.Arg2
	case d.Outcome == history.OK && d.F == history.Delete:
		s.value = history.Nil
	case d.Outcome == history.OK, d.F == history.CAS && d.Outcome == history.Fail:
		s.value, s.known = d.Saw()
		s.known = s.known && (s.value != history.Nil || g.o.DeleteFraction > 0)
	default:
		return g
	}
	if g.sighted(d.Key) == s {
		return g
	}
	next := *g
	next.see(s)
	return &next
}

// see notes a sighting, in a copy of what was seen before.
func (g *casRegister) see(s sighting) {
	if g.seen = slices.Clone(g.seen); g.seen == nil {
		g.seen = make([]sighting, g.o.Window)
	}
	g.seen[g.place(s.key)] = s
}

// sighted gives what was seen of a key.
func (g *casRegister) sighted(key int32) sighting {
	if g.seen == nil || g.seen[g.place(key)].key != key {
		return sighting{key: key}
	}
	return g.seen[g.place(key)]
}

func (g *casRegister) place(key int32) int { return int(key) % g.o.Window }
