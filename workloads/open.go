package workloads

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/checkers"
	usermodel "github.com/assay-chaos/assay/checkers/model"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Open returns a workload of a user's model, under the model's name, for [Define]. It is judged
// by whether it is linearizable, and recovers, wherever the store promises that of its own
// operations. Its fields can be changed before it is defined.
//
// next draws an input; n is 1, 2, 3, … through the run, for values that have to be unique. It
// has to be pure. A run has tested something only if each phase had enough of every kind that
// next draws in a thousand tries.
//
// perform makes an operation of a store's gets, puts and compare-and-sets, see [Change]. If it is
// nil, the store's own clients have to be [harness.OpenClient]s.
func Open[I, O any](m *usermodel.Model[I, O], next func(r *gen.Rand, n int) I, perform func(ctx context.Context, kv KV, key string, in I) (O, error)) Workload {
	draw := func(r *gen.Rand, n int) gen.Op { return m.Op(next(r, n)) }
	w := Workload{
		Name: m.Name(), Doc: fmt.Sprintf("operations of the model %s", m.Name()), Kinds: []history.F{history.Update},
		Model:  m.Name(),
		Claims: []checkers.Claim{checkers.Linearizable, checkers.Recovers}, Also: []checkers.Claim{checkers.Available},
	}
	kinds := kindsDrawn(draw)
	w.Judge = func(o *checkers.JudgeOptions) { o.Linearizable.Model, o.Tested.OpenKinds = m.Name(), kinds }
	var client func(KV) harness.Lister
	if perform != nil {
		client = func(kv KV) harness.Lister {
			return openClient(func(ctx context.Context, key, input string) (string, error) {
				return m.Serve(input, func(in I) (O, error) { return perform(ctx, kv, key, in) })
			})
		}
	}
	w.Make = func(o Options) Layered {
		o.ReadFraction, o.DeleteFraction = -1, 0 // writes alone, whose values count
		made := reshaped(m.Name(), "k", &o.RegisterOptions, func(op gen.Op, r *gen.Rand) gen.Op {
			drawn := draw(r, int(op.Arg))
			op.F, op.Arg, op.Input = drawn.F, 0, drawn.Input
			return op
		})
		made.Model = m.Name()
		if client != nil && o.Blind {
			return Layered{Workload: made, Client: func(kv KV) harness.Lister { return client(withoutCAS(kv)) }}
		}
		return Layered{Workload: made, Client: client}
	}
	return w
}

// withoutCAS returns a store on which a compare-and-set ends the run. If it only failed, the store
// would be accused of not serving what it never offered.
func withoutCAS(kv KV) KV {
	if clock, ok := kv.(Clock); ok {
		return struct {
			KV
			Clock
		}{noCAS{kv}, clock}
	}
	return noCAS{kv}
}

type noCAS struct{ KV }

func (noCAS) CAS(context.Context, string, string, string) (bool, error) {
	panic("the workload uses compare-and-set, but the setting does not declare CAS: use a setting that does, and set the workload's NeedsCAS")
}

// kindsDrawn returns the kinds of a thousand open operations, each once.
func kindsDrawn(draw func(*gen.Rand, int) gen.Op) (kinds []string) {
	var r gen.Rand
	for n := range 1000 {
		kinds = xslices.AppendNew(kinds, draw(&r, n+1).Input.(gen.Request).Kind)
	}
	return kinds
}

// Change replaces the value of a key ("": absent) by what f makes of it, with compare-and-set,
// again and again until nobody comes between. If f returns the old value nothing is written.
// The error is definite unless a compare-and-set went unanswered.
func Change(ctx context.Context, kv KV, key string, f func(old string) (string, error)) error {
	same := false
	err := change(ctx, kv, key, false, func(old string) (string, error) {
		value, err := f(old)
		if same = err == nil && value == old; same {
			return "", errUnchanged
		}
		return value, err
	})
	if same {
		return nil
	}
	return err
}

var errUnchanged = errors.New("there is nothing to write")

// openClient is the client of a layer that has open operations only.
type openClient func(ctx context.Context, key, input string) (string, error)

func (c openClient) InvokeOpen(ctx context.Context, key, input string) (string, error) {
	return c(ctx, key, input)
}

func (openClient) Invoke(_ context.Context, _ string, op *history.Op) error {
	return cannot("operations of a user-defined model", op.F)
}

func (c openClient) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	return nil, c.Invoke(ctx, key, op)
}

func (openClient) Close() error { return nil }

// InvokeOpen implements [harness.OpenClient], if the workload's client does.
func (c *closing) InvokeOpen(ctx context.Context, key, input string) (string, error) {
	return harness.InvokeOpen(ctx, c.Lister, key, input)
}
