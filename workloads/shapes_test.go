package workloads_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen/gentest"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

// A load that has lost what makes it hard still holds on a correct store, and breaks on a very bad one.

func builtIn(t *testing.T, name string) workloads.Layered {
	w, err := workloads.ByName(name)
	require.NoError(t, err)
	return w.Make(workloads.Options{RegisterOptions: workloads.RegisterOptions{Keys: 8, Window: 1, OpsPerKey: 50}})
}

func loadOf(t *testing.T, name string) []gentest.Event {
	events, err := gentest.Play(builtIn(t, name).Generator, gentest.Config{Workers: 3, Max: 400})
	require.NoError(t, err)
	return events
}

func TestShapesOfTransactions(t *testing.T) {
	lists, registers := []history.F{history.ReadAll, history.Append}, []history.F{history.Read, history.Write}
	for name, want := range map[string]struct {
		functions []history.F
		longest   int
	}{
		"txn-append": {lists, 4}, "txn-wr": {registers, 4}, "txn-mixed": {slices.Concat(lists, registers), 4},
		"long-fork": {lists, 2}, "write-skew": {lists, 3},
	} {
		var functions []history.F
		keys, longest, spanning := make(map[int32]bool), 0, 0
		for _, e := range loadOf(t, name) {
			txn := e.Input.(history.Txn)
			if longest = max(longest, len(txn)); len(txn) > 1 && txn[0].Key != txn[1].Key {
				spanning++
			}
			for _, m := range txn {
				functions, keys[m.Key] = append(functions, m.F), true
			}
		}
		slices.Sort(functions)
		require.ElementsMatch(t, want.functions, slices.Compact(functions), name)
		require.Equal(t, want.longest, longest, name)
		require.Greater(t, spanning, 100, "%s: transactions on two keys", name)
		require.Len(t, keys, 8, "%s: the window moves", name)
	}
}

// With ascending values a queue would pass for a priority queue, and a register for a max-register.
func TestValuesComeOutOfOrder(t *testing.T) {
	for name, f := range map[string]history.F{"priority-queue": history.Enqueue, "max-register": history.Raise} {
		var values []history.Value
		for _, e := range loadOf(t, name) {
			if e.F == f {
				values = append(values, e.Arg)
			}
		}
		require.False(t, slices.IsSorted(values), name)
	}
}

func TestPollsDiffer(t *testing.T) {
	type shape struct{ fromStart, toEnd bool }
	shapes := make(map[shape]bool)
	for _, e := range loadOf(t, "log") {
		if e.F == history.Poll {
			shapes[shape{e.Arg == 0, e.Arg2 > 1000}] = true
		}
	}
	require.Len(t, shapes, 4)
}

func TestStructuresPassOnWhatWentWrong(t *testing.T) {
	b := newBench(t, builtIn(t, "queue"))
	b.store.values["garbled"] = "?"
	_, err := b.do(0, history.Dequeue, "garbled")
	require.ErrorIs(t, err, harness.ErrGarbled)
	_, err = b.open(0).InvokeAll(t.Context(), "garbled", &history.Op{F: history.Poll, Arg2: 1})
	require.ErrorIs(t, err, harness.ErrGarbled)

	lost := errors.New("no answer")
	b.store.before = func(op, _ string) error { return map[string]error{"cas": lost}[op] }
	_, err = b.do(0, history.Enqueue, "q", 1)
	require.ErrorIs(t, err, lost)
	require.False(t, harness.IsDefinite(err))
}
