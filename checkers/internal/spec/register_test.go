package spec

import (
	"iter"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// stalenessBound lets a read miss the operation directly before it.
const stalenessBound = step

var registerRules = map[checkers.Claim]func(registers) bool{
	checkers.Linearizable:      registers.notLinearizable,
	checkers.Sequential:        registers.notSequential,
	checkers.FreshReads:        registers.stale,
	checkers.BoundedStaleness:  registers.tooStale,
	checkers.NoPhantoms:        registers.phantom,
	checkers.NoComebacks:       registers.comeback,
	checkers.NoResurrections:   registers.resurrection,
	checkers.NoDuplicates:      registers.replacedTooOften,
	checkers.ReadYourWrites:    registers.missesOwnWrite,
	checkers.MonotonicReads:    registers.readGoesBack,
	checkers.MonotonicWrites:   registers.writesOutOfOrder,
	checkers.WritesFollowReads: registers.writeOvertakesRead,
}

func registerOp(f history.F, outcome history.Outcome, arg, arg2, out history.Value) history.Op {
	return history.Op{F: f, Outcome: outcome, Arg: arg, Arg2: arg2, Out: out}
}

// The alphabets use the values 1 and 2, and the absent value.
var (
	registerBasics = []history.Op{
		registerOp(history.Write, history.OK, 1, history.Nil, history.Nil),
		registerOp(history.Delete, history.OK, history.Nil, history.Nil, history.Nil),
		registerOp(history.Read, history.OK, history.Nil, history.Nil, 1),
		registerOp(history.Read, history.OK, history.Nil, history.Nil, history.Nil),
		registerOp(history.Write, history.OK, 2, history.Nil, history.Nil),
		registerOp(history.Read, history.OK, history.Nil, history.Nil, 2),
	}
	registerOutcomes = slices.Concat(registerBasics, []history.Op{
		registerOp(history.Write, history.Info, 1, history.Nil, history.Nil),
		registerOp(history.Delete, history.Info, history.Nil, history.Nil, history.Nil),
		registerOp(history.Write, history.Fail, 1, history.Nil, history.Nil),
	})
	registerSwaps = slices.Concat(registerBasics, []history.Op{
		registerOp(history.CAS, history.OK, 1, 2, history.Nil),
		registerOp(history.CAS, history.Info, 1, 2, history.Nil),
		registerOp(history.CAS, history.OK, history.Nil, 1, history.Nil),
		registerOp(history.CAS, history.Fail, 2, 1, 1),
	})
)

// registerKind describes a family of register histories.
type registerKind struct {
	name    string
	options checkers.Options
	spaces  []space // each is one operation larger at the full size
}

func init() {
	two := history.Value(2)
	plain := checkers.Options{Model: checkers.ModelRegister}
	swapping := checkers.Options{Model: checkers.ModelCASRegister}
	for _, k := range []registerKind{
		{"register", plain, []space{{registerOutcomes, 3, 2, tied}, {registerBasics[:4], 5, 2, serial}}},
		{"timeouts", plain, []space{{registerOutcomes[2:8], 4, 2, serial}}},
		{"cas-register", swapping, []space{{registerSwaps, 3, 0, overlapping}, {registerSwaps, 4, 1, serial}}},
		{"kv", checkers.Options{Model: checkers.ModelKV}, []space{{registerBasics, 4, 1, serial}}},
		{"initial-value", checkers.Options{Model: checkers.ModelCASRegister, Initial: &two},
			[]space{{registerSwaps, 3, 2, serial}}},
	} {
		families = append(families, k.family(), k.durabilityFamily())
	}
	sessions := registerKind{"session-order", plain, []space{{registerBasics, 4, 2, serial}}}
	families = append(families, sessions.sessionOrderFamily(), dependencyFamily())
}

const ambiguousSources = "the choices of sources are not searched"

func (k registerKind) family() family {
	f := family{
		name: k.name, options: k.options, oracles: map[checkers.Claim]oracle{},
		configure: func(o *checkers.JudgeOptions) { o.Staleness.Age = stalenessBound },
		small:     k.small(k.spaces), random: k.random, randomSize: decidedSize, untimed: true,
		vacuous: k.vacuous,
		approximate: map[checkers.Claim]string{
			checkers.MonotonicWrites: ambiguousSources, checkers.WritesFollowReads: ambiguousSources,
		},
	}
	for claim, violated := range registerRules {
		f.oracles[claim] = func(in checkers.Input) bool { return violated(k.registersFor(claim, in)) }
	}
	if k.options.Model != checkers.ModelCASRegister {
		delete(f.oracles, checkers.NoDuplicates)
	}
	return f
}

// overtaken returns the shortest violation of writes-follow-reads, which needs five operations on two keys.
func overtaken(initial history.Value) []history.Op {
	write, read := registerBasics[0], registerBasics[2]
	ops := []history.Op{write, read, write, read, read}
	ops[4].Out = initial
	ops[2].Key, ops[3].Key = 1, 1
	ops[3].Process, ops[4].Process = 1, 1
	for i := range ops {
		ops[i].Call = int64(i+1) * step
		ops[i].Return = ops[i].Call + 1
	}
	return ops
}

// dependencyFamily has every history of the operations that violate the claims across keys.
func dependencyFamily() family {
	spaces := []space{{overtaken(history.Nil), 5, 2, serial}}
	f := registerKind{"two-keys", checkers.Options{Model: checkers.ModelRegister}, spaces}.family()
	f.phantom = f.oracles[checkers.NoPhantoms]
	maps.DeleteFunc(f.oracles, func(c checkers.Claim, _ oracle) bool {
		return c != checkers.MonotonicWrites && c != checkers.WritesFollowReads
	})
	return f
}

func (k registerKind) sessionOrderFamily() family {
	f := k.family()
	f.configure = func(o *checkers.JudgeOptions) { o.Sessions.Order = weak.SessionOrder }
	f.approximate[checkers.MonotonicReads] = ambiguousSources
	clear(f.oracles)
	for _, claim := range []checkers.Claim{
		checkers.ReadYourWrites, checkers.MonotonicReads, checkers.MonotonicWrites, checkers.WritesFollowReads,
	} {
		f.oracles[claim] = func(in checkers.Input) bool {
			g := k.registers(in)
			g.sessions = true
			return registerRules[claim](g)
		}
	}
	return f
}

// durabilityFamily ends the histories of writes with every pair of replica states.
func (k registerKind) durabilityFamily() family {
	values := []history.Value{history.Nil, 1, 2}
	end := func(in checkers.Input, a, b history.Value) checkers.Input {
		for _, v := range []history.Value{a, b} {
			state := harness.Replica{Present: v != history.Nil, Value: v}
			in.Replicas = append(in.Replicas, []harness.Replica{state, state})
		}
		return in
	}
	writes := k.spaces[0]
	writes.alphabet = slices.DeleteFunc(slices.Clone(writes.alphabet), func(o history.Op) bool { return o.F.ReadOnly() })
	return family{
		name: k.name + "-durability", options: k.options, randomSize: decidedSize, untimed: true,
		oracles: map[checkers.Claim]oracle{
			checkers.NoLostWrites: func(in checkers.Input) bool { return k.registers(in).lost(in) },
		},
		small: func(yield func(checkers.Input) bool) {
			for in := range k.small([]space{writes}) {
				for i, a := range values {
					for _, b := range values[i:] {
						if !yield(end(in, a, b)) {
							return
						}
					}
				}
			}
		},
		random: func(r *rand.Rand, n int) checkers.Input {
			return end(k.random(r, n), values[r.IntN(3)], values[r.IntN(3)])
		},
	}
}

// emptyText is the value of "" in the histories of the model kv, where it equals the absent value.
const emptyText = 0

func (k registerKind) input(ops []history.Op) checkers.Input {
	h := &history.History{Ops: ops, Keys: []string{"x", "y"}}
	if k.options.Model == checkers.ModelKV {
		h.Texts = []string{emptyText: "", "a", "b", "c"}
		for i := range ops {
			if ops[i].F == history.Read && ops[i].Out == history.Nil {
				ops[i].Out = emptyText
			}
		}
	}
	return checkers.Input{History: h}
}

func (k registerKind) registers(in checkers.Input) registers {
	ops := slices.Clone(in.History.Ops)
	for i := range ops {
		if k.options.Model == checkers.ModelKV && ops[i].Out == emptyText {
			ops[i].Out = history.Nil
		}
	}
	return registers{ops: ops, initial: k.options.Begins()}
}

// registersFor returns the registers as a claim interprets them.
func (k registerKind) registersFor(c checkers.Claim, in checkers.Input) registers {
	g := k.registers(in)
	g.swaps = slices.Contains([]checkers.Claim{
		checkers.FreshReads, checkers.BoundedStaleness, checkers.NoPhantoms, checkers.NoComebacks,
		checkers.NoResurrections, checkers.ReadYourWrites, checkers.MonotonicReads,
	}, c)
	return g
}

func (k registerKind) small(spaces []space) iter.Seq[checkers.Input] {
	return func(yield func(checkers.Input) bool) {
		if !yield(k.input(overtaken(k.options.Begins()))) {
			return
		}
		for _, s := range spaces {
			s.size += testsize.Pick(0, 1)
			for ops := range s.all() {
				if !yield(k.input(ops)) {
					return
				}
			}
		}
	}
}

// random returns a history of lagging replicas. In some, reads return arbitrary earlier values or
// the clock is coarse. In most, values repeat.
func (k registerKind) random(r *rand.Rand, n int) checkers.Input {
	swaps := k.options.Model == checkers.ModelCASRegister
	ops := checktest.Weak{Rand: r, Ops: n + 3, Keys: 1 + r.IntN(2), Deletes: r.IntN(3) > 0, CAS: swaps}.History().Ops
	ops = ops[:min(n, len(ops))]
	tick := []int64{1, 1, 4}[r.IntN(3)]
	arbitrary := r.IntN(2) == 0
	repeated := r.IntN(3) > 0 || k.options.Model == checkers.ModelKV
	written := [2][]history.Value{{k.options.Begins()}, {k.options.Begins()}}
	for i := range ops {
		o := &ops[i]
		o.Call -= o.Call % tick
		o.Return -= o.Return % tick
		for _, v := range []*history.Value{&o.Arg, &o.Arg2, &o.Out} {
			if repeated && *v != history.Nil {
				*v = 1 + *v%3
			}
		}
		if o.F == history.Write {
			written[o.Key] = append(written[o.Key], o.Arg)
		}
		if o.F == history.Read && arbitrary {
			o.Out = written[o.Key][r.IntN(len(written[o.Key]))]
		}
	}
	return k.input(ops)
}
