package workloads_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	values "github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/workloads"
)

// swapper is a client of a workload from outside: it writes by compare-and-set.
type swapper struct {
	harness.Lister // for what the workload never asks
	kv             workloads.KV
}

func (c swapper) Invoke(ctx context.Context, key string, op *history.Op) error {
	old, err := c.kv.Get(ctx, key)
	if err != nil {
		return harness.Definite(err)
	}
	if op.F == history.Write {
		done, err := c.kv.CAS(ctx, key, old, op.Arg.String())
		if err == nil && !done {
			err = harness.Definite(context.Canceled) // somebody came between
		}
		return err
	}
	if op.Out = history.Nil; old != "" {
		op.Out, err = values.DecodeNumber(old)
	}
	return err
}

// A workload from outside brings its own clients, and is judged like any other.
func TestDefineWithAClient(t *testing.T) {
	swapped := workloads.Workload{
		Name: "swapped", Kinds: []history.F{history.Read, history.Write}, NeedsCAS: true,
		Make: func(o workloads.Options) workloads.Layered {
			return workloads.Layered{Workload: workloads.Register(o.RegisterOptions), Client: func(kv workloads.KV) harness.Lister { return swapper{kv: kv} }}
		},
	}
	workloads.Define(swapped)
	earlier := swapped
	earlier.Name = "exchanged"
	workloads.Define(earlier)
	all := workloads.All()
	require.Equal(t, []string{"exchanged", "swapped"}, []string{all[len(all)-2].Name, all[len(all)-1].Name}, "by name, whoever was imported first")

	s := experiment.Default(sut.Subject(), experiment.Sim)
	s.Setting, s.Workload, s.Seed, s.Nemesis = "caspaxos", "swapped", 1, "kill"
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Held, out.Verdict, out.Story())
}

// A workload that could not be told from another one, or does nothing, is refused.
func TestDefineRefuses(t *testing.T) {
	register, err := workloads.ByName("register")
	require.NoError(t, err)
	for says, change := range map[string]func(*workloads.Workload){
		"workloads: the workload swapped is already registered":                                            func(w *workloads.Workload) { w.Name = "swapped" },
		`workloads: "a/b" is not a valid name for a workload: use one word of letters, digits and hyphens`: func(w *workloads.Workload) { w.Name = "a/b" },
		`workloads: "" is not a valid name for a workload: use one word of letters, digits and hyphens`:    func(w *workloads.Workload) { w.Name = "" },
		"workloads: idle needs Make and Kinds":                                                             func(w *workloads.Workload) { w.Name, w.Make = "idle", nil },
		"workloads: aimless needs Make and Kinds":                                                          func(w *workloads.Workload) { w.Name, w.Kinds = "aimless", nil },
	} {
		w := register
		change(&w)
		require.PanicsWithValue(t, says, func() { workloads.Define(w) })
	}
}

// Where the order of elements is a promise of the workload, another one breaks it.
func TestOrderIsJudged(t *testing.T) {
	do := func(at int64, f history.F, arg, out history.Value) history.Op {
		return history.Op{Call: at, Return: at + 1, F: f, Arg: arg, Arg2: history.Nil, Out: out, Outcome: history.OK}
	}
	turned := &history.History{Keys: []string{"x"}, Lists: []history.List{{2, 1}},
		Ops: []history.Op{do(1, history.Add, 1, history.Nil), do(3, history.Add, 2, history.Nil), do(5, history.ReadAll, history.Nil, 0)}}
	for name, want := range map[string]checkers.Verdict{
		"set": checkers.Held, "feed": checkers.Held,
		"append": checkers.Broken, "lock": checkers.Broken, "lock-fenced": checkers.Broken,
	} {
		w, err := workloads.ByName(name)
		require.NoError(t, err)
		var o checkers.JudgeOptions
		w.Judge(&o)
		r := checkers.LinearizableWith(o.Linearizable)(checkers.Input{History: turned}, checkers.Budget{})
		require.Equal(t, want, r.Verdict, "%s: %s", name, r.Reason)
	}
}
