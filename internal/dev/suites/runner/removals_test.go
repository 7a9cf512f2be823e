package runner

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// A rejecter keeps one copy of its registers or sets. Its node 1 rejects some removals as absent.
type rejecter struct {
	gossip // whose requests only take time

	// rejects is given the time, and the node through which the value was written, or -1.
	rejects func(now time.Duration, writer int) bool
	// removesAnyway makes a rejected removal take effect.
	removesAnyway bool

	writers map[string]map[history.Value]int
}

func (r *rejecter) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	c, err := r.gossip.Open(ctx, w, node)
	return rejecterClient{c.(gossipClient), r}, err
}

func (*rejecter) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

type rejecterClient struct {
	gossipClient
	store *rejecter
}

func (c rejecterClient) InvokeAll(ctx context.Context, key string, _ *history.Op) (history.List, error) {
	_, err := c.w.Call(ctx, c.node, key)
	return slices.Sorted(maps.Keys(c.store.writers[key])), err
}

func (c rejecterClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	values, err := c.InvokeAll(ctx, key, op)
	if err != nil {
		return err
	}

	current := history.Nil
	if len(values) > 0 {
		current = values[0]
	}

	switch op.F {
	case history.Read:
		op.Out = current
	case history.Write:
		c.store.writers[key] = map[history.Value]int{op.Arg: c.node}
	case history.Add:
		c.store.writers[key][op.Arg] = c.node
	case history.Delete:
		c.remove(key, current, op)
	case history.Remove:
		c.remove(key, op.Arg, op)
	}
	return nil
}

func (c rejecterClient) remove(key string, value history.Value, op *history.Op) {
	writer, present := c.store.writers[key][value]
	if !present {
		writer = -1
	}

	rejected := c.node == 1 && c.store.rejects(time.Duration(c.w.Now()), writer)
	if rejected {
		op.SetFoundAbsent()
	}
	if !rejected || c.store.removesAnyway {
		delete(c.store.writers[key], value)
	}
}

// byWorker has one worker perform some operations on one value of one key.
func byWorker(worker int, fs ...history.F) gen.Generator {
	return gen.EachWorker(func(w int) gen.Generator {
		var ops []gen.Generator
		for _, f := range fs {
			if w == worker {
				ops = append(ops, gen.Once(gen.Op{F: f, Arg: 7}))
			}
		}
		return gen.Sequence(ops...)
	})
}

func TestNodeThatRejectsRemovalsIsProbed(t *testing.T) {
	const settle = time.Minute

	until := func(end time.Duration) func(time.Duration, int) bool {
		return func(now time.Duration, _ int) bool { return now < end }
	}
	always := until(time.Hour)
	ofOthers := func(_ time.Duration, writer int) bool { return writer != 1 }

	removes := []harness.RemovalProbe{{Node: 1, Acknowledged: true}}
	fails := []harness.RemovalProbe{{Node: 1, Key: "x"}}

	loads := map[string][]history.F{
		"a register":         {history.Read, history.Delete, history.Write},
		"a deleted register": {history.Read, history.Write, history.Delete},
		"a set":              {history.ReadAll, history.Remove, history.Add},
		"an emptied set":     {history.ReadAll, history.Add, history.Remove},
	}

	for name, tc := range map[string]struct {
		system rejecter
		want   []harness.RemovalProbe
	}{
		"it rejects nothing":                 {rejecter{rejects: until(0)}, nil},
		"it catches up":                      {rejecter{rejects: until(settle / 2)}, removes},
		"it never removes":                   {rejecter{rejects: always}, fails},
		"it removes only what it wrote":      {rejecter{rejects: ofOthers}, fails},
		"it removes, but says it has failed": {rejecter{rejects: always, removesAnyway: true}, nil},
	} {
		for state, fs := range loads {
			t.Run(name+"/"+state, func(t *testing.T) {
				system := tc.system
				system.writers = map[string]map[history.Value]int{"x": {}}

				// Node 1 is first asked to remove what is absent, and node 0 then determines the final state.
				removal := slices.IndexFunc(fs, func(f history.F) bool { return f == history.Delete || f == history.Remove })
				test := newTest(&system)
				test.Clients = 3
				test.Workload.Generator = gen.Phases(byWorker(1, fs[removal]), byWorker(0, fs...))
				test.Before = time.Second
				test.Settle = settle

				r, err := runSim(t, t.Context(), test, harness.Options{})
				require.NoError(t, err)
				require.Equal(t, tc.want, r.Account.RemovalProbes)
				require.Len(t, r.History.Ops, 1+len(fs), "the history omits the probe")
			})
		}
	}
}
