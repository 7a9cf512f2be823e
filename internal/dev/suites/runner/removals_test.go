package runner

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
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
	// servesOnlyOwn hides the values of other nodes from node 1.
	servesOnlyOwn bool
	// disturbs is given the number of each request to node 1, which counts from the first removal of a probe.
	disturbs func(request int) disturbance

	writers  map[string]map[history.Value]int
	removals int // that node 1 has received; the workload sends one
	requests int
}

type disturbance int

const (
	undisturbed disturbance = iota
	failure
	staleRead
)

// disturbance counts a request, and returns what happens to it.
func (c rejecterClient) disturbance(op *history.Op) disturbance {
	r := c.store
	if c.node != 1 || r.disturbs == nil {
		return undisturbed
	}

	if isRemoval(op.F) {
		r.removals++
	}
	if r.removals < 2 {
		return undisturbed
	}

	r.requests++
	return r.disturbs(r.requests)
}

func isRemoval(f history.F) bool { return f == history.Delete || f == history.Remove }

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

func (c rejecterClient) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	_, err := c.w.Call(ctx, c.node, key)

	d := c.disturbance(op)
	if d == failure {
		return nil, errors.New("overloaded")
	}
	if d == staleRead && op.F.ReadOnly() {
		return nil, err
	}

	values := slices.Sorted(maps.Keys(c.store.writers[key]))
	if c.node == 1 && c.store.servesOnlyOwn {
		values = slices.DeleteFunc(values, func(v history.Value) bool { return c.store.writers[key][v] != 1 })
	}
	return values, err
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

	// when disturbs the requests whose numbers satisfy a condition.
	when := func(d disturbance, holds func(request int) bool) func(int) disturbance {
		return func(request int) disturbance {
			if holds(request) {
				return d
			}
			return undisturbed
		}
	}
	everyThird := func(request int) bool { return request%3 == 0 }
	first20 := func(request int) bool { return request <= 20 }
	afterFirst := func(request int) bool { return request > 1 }
	all := func(int) bool { return true }

	removes := []harness.RemovalProbe{{Node: 1, Acknowledged: true}}
	fails := []harness.RemovalProbe{{Node: 1, Key: "x"}}
	errs := []harness.RemovalProbe{{Node: 1, Inconclusive: `key "x": overloaded`}}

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
		"it rejects nothing":                 {system: rejecter{rejects: until(0)}},
		"it catches up":                      {system: rejecter{rejects: until(settle / 2)}, want: removes},
		"it never removes":                   {system: rejecter{rejects: always}, want: fails},
		"it removes only what it wrote":      {system: rejecter{rejects: ofOthers}, want: fails},
		"it removes, but says it has failed": {system: rejecter{rejects: always, removesAnyway: true}, want: removes},

		"it receives nothing, and removes":       {system: rejecter{rejects: until(settle / 2), servesOnlyOwn: true}, want: removes},
		"it receives nothing, and never removes": {system: rejecter{rejects: always, servesOnlyOwn: true}, want: fails},

		"it catches up after errors":    {system: rejecter{rejects: until(settle / 4), disturbs: when(failure, first20)}, want: removes},
		"it rejects after errors":       {system: rejecter{rejects: always, disturbs: when(failure, first20)}, want: fails},
		"it rejects between errors":     {system: rejecter{rejects: always, disturbs: when(failure, everyThird)}, want: fails},
		"it rejects before errors":      {system: rejecter{rejects: always, disturbs: when(failure, afterFirst)}, want: fails},
		"it rejects between old values": {system: rejecter{rejects: always, disturbs: when(staleRead, everyThird)}, want: fails},
		"it has only errors":            {system: rejecter{rejects: always, disturbs: when(failure, all)}, want: errs},
	} {
		for state, fs := range loads {
			t.Run(name+"/"+state, func(t *testing.T) {
				system := tc.system
				system.writers = map[string]map[history.Value]int{"x": {}}

				// Node 1 is first asked to remove what is absent, and node 0 then determines the final state.
				removal := slices.IndexFunc(fs, isRemoval)
				test := newTest(&system)
				test.Clients = 3
				test.Workload.Generator = gen.Phases(byWorker(1, fs[removal]), byWorker(0, fs...))
				test.Before = time.Second
				test.Settle = settle

				r, err := runSim(t, t.Context(), test, harness.Options{})
				require.NoError(t, err)
				require.Equal(t, tc.want, r.Account.RemovalProbes)
				require.Len(t, r.History.Ops, 1+len(fs), "the history omits the probe")

				warned := strings.Contains(strings.Join(r.Account.Warnings, "\n"), "node 1 could not be probed")
				require.Equal(t, slices.Equal(tc.want, errs), warned, "%q", r.Account.Warnings)
			})
		}
	}
}
