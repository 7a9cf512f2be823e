package workloads

import (
	"cmp"
	"maps"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// script makes the reads and writes of [Register] into other operations, by what became of
// earlier ones. Like a generator it is a pure value.
type script interface {
	next(c gen.Context, op gen.Op, r *gen.Rand) (gen.Op, script)
	update(d gen.Completion) script
}

// scripted is [reshaped] with a memory.
func scripted(name, prefix string, o *RegisterOptions, s script) harness.Workload {
	w := reshaped(name, prefix, o, nil)
	w.Generator = gen.Rate(o.Rate, &following{&register{o: o}, s})
	return w
}

type following struct {
	register gen.Generator
	script   script
}

// Next implements [gen.Generator].
func (g *following) Next(c gen.Context) (gen.Op, gen.State, gen.Generator) {
	op, st, next := g.register.Next(c)
	if st != gen.Ready {
		return op, st, g
	}
	r := c.Rand(1)
	op, s := g.script.next(c, op, &r)
	return op, gen.Ready, &following{next, s}
}

// Update implements [gen.Generator].
func (g *following) Update(_ gen.Context, d gen.Completion) gen.Generator {
	return &following{g.register, g.script.update(d)}
}

// keyOf is the key that each worker is busy with. It is never changed.
type keyOf map[int]int32

func (k keyOf) with(worker int, key int32) keyOf {
	next := make(keyOf, len(k)+1)
	maps.Copy(next, k)
	next[worker] = key
	return next
}

func (k keyOf) without(worker int) keyOf {
	next := maps.Clone(k)
	delete(next, worker)
	return next
}

// broker is the script of containers and logs. Once the faults are healed, consumers drain the
// keys that were used until then, round after round, and producers go on with others.
type broker struct {
	o     *Options
	shape func(op gen.Op, draining bool, r *gen.Rand) gen.Op
	used  int32 // keys before the drain
	turn  int32 // how many drains have begun
	busy  keyOf
}

func brokerLoad(name, prefix string, o Options, shape func(gen.Op, bool, *gen.Rand) gen.Op) harness.Workload {
	w := scripted(name, prefix, &o.RegisterOptions, broker{o: &o, shape: shape, used: 1})
	w.Keys = o.WriteOnce.names(prefix, o.Keys+o.Window)
	return w
}

func (b broker) next(c gen.Context, op gen.Op, r *gen.Rand) (gen.Op, script) {
	draining := b.o.Healed > 0 && op.Time >= int64(b.o.Healed) && !c.FaultsPending
	switch key, busy := b.busy[op.Worker]; {
	case b.o.writtenOnce(op.Key):
		op.Key += int32(b.o.Window) // past the keys that producers use during the drain
	case !draining:
		b.used = max(b.used, op.Key+1)
	case op.F == history.Write:
		op.Key = b.used + op.Key%(int32(b.o.Keys+b.o.Window)-b.used)
	case busy:
		op.Key = key
	default:
		op.Key = b.turn % b.used
		b.turn, b.busy = b.turn+1, b.busy.with(op.Worker, op.Key)
	}
	return b.shape(op, draining, r), b
}

func (b broker) update(d gen.Completion) script {
	if d.Outcome == history.OK && (d.F == history.Poll || d.F.Removes() && d.Out == history.Nil) {
		b.busy = b.busy.without(d.Worker)
	}
	return b
}

// containerLoad inserts elements that are unique in the run. There are a few more removals,
// so that containers are now empty, now some elements deep, and quickly drained.
func containerLoad(name string, remove, insert history.F, o Options) harness.Workload {
	o.ReadFraction = cmp.Or(o.ReadFraction, 0.55)
	return brokerLoad(name, "q", o, func(op gen.Op, _ bool, _ *gen.Rand) gen.Op {
		if op.F == history.Read {
			op.F = remove
			return op
		}
		op.F = insert
		if name == checkers.ModelPriorityQueue {
			op.Arg = op.Arg&^255 | op.Arg*157&255 // permutes each 256 values: ascending ones would test a queue
		}
		return op
	})
}

// logLoad sends values that are unique in the run, and polls a few records from anywhere in
// a log of the usual length, the low offsets more often. A drain polls all.
func logLoad(o Options) harness.Workload {
	const few, all = 6, 1 << 20
	o.setDefaults()
	return brokerLoad(checkers.ModelLog, "g", o, func(op gen.Op, draining bool, r *gen.Rand) gen.Op {
		switch {
		case op.F == history.Write:
			op.F = history.Send
		case draining:
			op.F, op.Arg2 = history.Poll, all
		default:
			op.F, op.Arg, op.Arg2 = history.Poll, history.Value(r.IntN(1+r.IntN(1+o.OpsPerKey/2))), few
			if r.IntN(2) == 0 { // only a poll that reaches the end can be stale
				op.Arg2 = all
			}
		}
		return op
	})
}

func uniqueLoad(o Options) harness.Workload {
	return reshaped(checkers.ModelUniqueIDs, "u", &o.RegisterOptions, func(op gen.Op, _ *gen.Rand) gen.Op {
		op.F, op.Arg = history.Generate, 0
		return op
	})
}

// maxRegisterLoad raises to values that mostly, but not always, exceed the last ones.
func maxRegisterLoad(o Options) harness.Workload {
	return reshaped(checkers.ModelMaxRegister, "x", &o.RegisterOptions, func(op gen.Op, r *gen.Rand) gen.Op {
		if op.F == history.Write {
			op.F, op.Arg = history.Raise, op.Arg+history.Value(r.IntN(4*o.Window))
		}
		return op
	})
}

func semaphoreLoad(o Options) harness.Workload {
	w := scripted(checkers.ModelSemaphore, "p", &o.RegisterOptions, holders{o: &o.RegisterOptions})
	w.Permits = Permits
	return w
}

// holders is the script of semaphores: a worker that has acquired a permit tries once to
// release it. Permits that faults leave taken stay behind when the load moves on. The
// permit of a write-once key is never released.
type holders struct {
	keyOf
	o *RegisterOptions
}

func (h holders) next(_ gen.Context, op gen.Op, _ *gen.Rand) (gen.Op, script) {
	op.F, op.Arg = history.Acquire, 0
	if key, holds := h.keyOf[op.Worker]; holds {
		op.F, op.Key = history.Release, key
		h.keyOf = h.without(op.Worker)
	}
	return op, h
}

func (h holders) update(d gen.Completion) script {
	if d.F == history.Acquire && d.Outcome == history.OK && !h.o.writtenOnce(d.Key) {
		h.keyOf = h.with(d.Worker, d.Key)
	}
	return h
}
