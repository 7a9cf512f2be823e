package workloads

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	values "github.com/assay-chaos/assay/harness/kv"
)

// CollectionOptions are the dials of [Set], [Append] and [Counter]. The zero
// value is a fair start.
type CollectionOptions struct {
	// RegisterOptions are as for [Register]: what are writes there are
	// additions here. There are no deletes, except with Removes.
	RegisterOptions
	// Blind: an addition reads the key, and writes it back with a plain put.
	// Two at a time can lose one. Otherwise it is made by compare-and-set.
	Blind bool
	// Removes makes the deletes of [Set] removals of elements. The store's own client has to perform them.
	Removes bool
	// Amounts says what is added to a [Counter].
	Amounts Amounts
}

// Amounts is a range from which additions are drawn. They are never 0, and the zero value always adds 1.
type Amounts struct{ Least, Most int }

func (a Amounts) draw(r *gen.Rand) history.Value {
	if a == (Amounts{}) {
		return 1
	}
	return history.Value(cmp.Or(a.Least+r.IntN(a.Most-a.Least+1), 1))
}

// Set adds elements to sets, and reads all elements of a set. Every element is
// unique in the run. A set is kept as the value of one key.
func Set(o CollectionOptions) Layered {
	if o.Removes && o.DeleteFraction > 0 {
		return setWithRemovals(o.RegisterOptions)
	}
	return collection("set", "s", o).of(harness.TypeSet)
}

// Append adds elements to the ends of lists, and reads whole lists. Every element
// is unique in the run, so that a read tells which additions it saw and in which
// order. A list is kept as the value of one key.
//
// It does what [Set] does; what is judged of it differs.
func Append(o CollectionOptions) Layered { return collection("append", "l", o).of(harness.TypeList) }

func collection(name, prefix string, o CollectionOptions) Layered {
	return Layered{
		Workload: reshaped(name, prefix, &o.RegisterOptions, func(op gen.Op, _ *gen.Rand) gen.Op {
			if op.F == history.Write {
				op.F = history.Add
			} else {
				op.F = history.ReadAll
			}
			return op
		}),
		Client: lists{blind: o.Blind, name: name}.open,
	}
}

// lists makes the clients of Set and Append.
type lists struct {
	blind bool
	name  string
}

func (l lists) open(kv KV) harness.Lister {
	return plain{
		invoke: func(ctx context.Context, key string, op *history.Op) error {
			if op.F != history.Add {
				return cannot(l.name, op.F)
			}
			return change(ctx, kv, key, l.blind, func(old string) (string, error) {
				list, err := values.DecodeList(old)
				return values.EncodeList(append(list, op.Arg)), err
			})
		},
		all: func(ctx context.Context, key string) (history.List, error) {
			text, err := get(ctx, kv, key)
			if err != nil || text == "" {
				return nil, err
			}
			return values.DecodeList(text)
		},
	}
}

// Counter adds to counters, and reads them. A counter is kept as the value of
// one key, which is absent before the first addition.
func Counter(o CollectionOptions) Layered {
	return Layered{
		Workload: reshaped("counter", "n", &o.RegisterOptions, func(op gen.Op, r *gen.Rand) gen.Op {
			if op.F == history.Write {
				op.F, op.Arg = history.Add, o.Amounts.draw(r)
			}
			return op
		}),
		Client: counters{blind: o.Blind}.open,
	}.of(harness.TypeCounter)
}

// counters makes the clients of Counter.
type counters struct{ blind bool }

func (l counters) open(kv KV) harness.Lister {
	number := func(text string) (history.Value, error) {
		if text == "" {
			return 0, nil
		}
		n, _, err := values.Decode(text)
		return n, err
	}
	return plain{
		invoke: func(ctx context.Context, key string, op *history.Op) (err error) {
			switch op.F {
			case history.Read:
				var text string
				if text, err = get(ctx, kv, key); err == nil {
					op.Out, err = number(text)
				}
				return err
			case history.Add:
				return change(ctx, kv, key, l.blind, func(old string) (string, error) {
					n, err := number(old)
					return (n + op.Arg).String(), err
				})
			}
			return cannot("counter", op.F)
		},
		all: func(context.Context, string) (history.List, error) { return nil, cannot("counter", history.ReadAll) },
	}
}

// reshaped is a workload that does what [Register] does, with each read and write
// made into another operation by f, which must be pure.
func reshaped(name, prefix string, o *RegisterOptions, f func(op gen.Op, r *gen.Rand) gen.Op) harness.Workload {
	o.DeleteFraction = 0
	o.setDefaults()
	return harness.Workload{
		Name:      name,
		Keys:      o.WriteOnce.names(prefix, o.Keys),
		Generator: gen.Rate(o.Rate, &reshape{register{o: o}, f}),
	}
}

func keyNames(prefix string, n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = prefix + strconv.Itoa(i)
	}
	return slices.Clip(names)
}

type reshape struct {
	register
	f func(op gen.Op, r *gen.Rand) gen.Op
}

// Next implements [gen.Generator].
func (g *reshape) Next(c gen.Context) (gen.Op, gen.State, gen.Generator) {
	op, st, next := g.register.Next(c)
	if st != gen.Ready {
		return op, st, g
	}
	r := c.Rand(1)
	return g.f(op, &r), gen.Ready, &reshape{*next.(*register), g.f}
}

// Update implements [gen.Generator].
func (g *reshape) Update(gen.Context, gen.Completion) gen.Generator { return g }
