package names

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/model"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/workloads"
)

// sums has a model of a running sum under the name of every built-in model.
var sums = func() (all []*model.Model[int, int]) {
	for _, name := range checkers.Models() {
		add := func(sum, n int) (int, int) { return sum + n, sum + n }
		all = append(all, model.Define(model.Spec[int, int, int]{Name: name, Apply: add}))
	}
	return all
}()

// increments returns a history that adds 1 for each output.
func increments(m *model.Model[int, int], outputs ...string) *history.History {
	r := history.NewRecorder(nil)
	r.SetModel(m.Name())
	for i, out := range outputs {
		request, at := m.Op(1).Input.(gen.Request), int64(2*i)
		op := history.Op{F: history.Update, Key: r.Key("k"), Call: at}
		op.Arg, op.Arg2 = r.Text(request.JSON), r.Text(request.Kind)
		r.Complete(r.Invoke(op), r.Text(out), history.OK, at+1, "")
	}
	return r.History()
}

func TestModels(t *testing.T) {
	require.Len(t, checkers.Models(), len(sums))
	claims := []checkers.Claim{checkers.Linearizable}
	for _, m := range sums {
		t.Run(m.Name(), func(t *testing.T) {
			o := checkers.JudgeOptions{Linearizable: checkers.Options{Model: m.Name()}}
			for last, want := range map[string]checkers.Verdict{"2": checkers.Held, "3": checkers.Broken} {
				in := checkers.Input{History: increments(m, "1", last)}
				require.NoError(t, checkers.Suits(in.History, o.Linearizable))
				require.Equal(t, claims, o.Judgeable(in))
				found := checkers.Check(in, claims, checkers.Budget{}, o)
				o.Minimize(in, found, checkers.MinimizeOptions{})
				require.Equal(t, want, found[0].Verdict, found[0].Reason)
				require.Equal(t, 1, found[0].CrossCheck.Agreed)
				require.Empty(t, found[0].Rule)
				require.Equal(t, want == checkers.Broken, o.Review(claims)(in.History))
				_, err := checkers.Witness(in.History, claims[0], o.Linearizable, checkers.Budget{})
				require.Equal(t, want == checkers.Held, err == nil, "%v", err)
			}
		})
	}
}

const mine = "the user's"

var (
	// claimNames maps each of the user's claims to its alias.
	claimNames = map[checkers.Claim]string{
		checkers.Assertions: "regular", checkers.Causal: "converges", checkers.Counted: "prefix", "PL-3": "other",
	}
	faultNames = []string{"bitflip"}
)

// flood is a fault of any kind.
type flood struct {
	nemesis.Pause
	Name string
}

func (f *flood) Kind() string { return f.Name }

func init() {
	for c, alias := range claimNames {
		check := func(checkers.Input, checkers.Budget) checkers.Result {
			return checkers.Result{Claim: c, Verdict: checkers.Broken, Reason: mine}
		}
		checkers.Register(checkers.Definition{Claim: c, Aliases: []string{alias}, Meaning: mine,
			Checker: func(checkers.JudgeOptions) checkers.Checker { return check }})
	}
	for _, w := range workloads.All() {
		w.Doc = mine
		workloads.Define(w)
	}
	for _, k := range nemesis.Kinds() {
		faultNames = append(faultNames, k.Name)
	}
	for _, name := range faultNames {
		nemesis.Register(nemesis.Kind{Name: name, New: func() harness.Fault { return &flood{} },
			Draw: func(d nemesis.Draw) harness.Fault { return &flood{nemesis.Pause{Targets: d.Pick(1)}, name} }})
	}
}

func TestClaims(t *testing.T) {
	in := checkers.Input{History: increments(sums[0], "1")}
	for c, alias := range claimNames {
		claims, err := checkers.ParseClaims(string(c)+","+alias, nil)
		require.NoError(t, err)
		require.Equal(t, []checkers.Claim{c}, claims)
		require.Equal(t, mine, checkers.Check(in, claims, checkers.Budget{}, checkers.JudgeOptions{})[0].Reason)
		require.False(t, checkers.IsLevel(c) || checkers.ImpliesDurability(c), c)
		require.Empty(t, checkers.ClaimsWhere(func(d checkers.Definition) bool { return slices.Contains(d.Implies, c) }))
	}
}

func TestWorkloads(t *testing.T) {
	require.NotEmpty(t, workloads.All())
	for _, w := range workloads.All() {
		require.Equal(t, mine, w.Doc, w.Name)
	}
}

func TestFaults(t *testing.T) {
	for _, name := range faultNames {
		t.Run(name, func(t *testing.T) {
			specs, err := nemesis.Parse(name)
			require.NoError(t, err)
			episodes, err := nemesis.Schedule(1, specs, 3, 10*time.Second)
			require.NoError(t, err)
			stored, err := nemesis.Encode(episodes)
			require.NoError(t, err)
			episodes, err = nemesis.Decode(stored)
			require.NoError(t, err)
			require.NotEmpty(t, episodes)
			require.IsType(t, &flood{}, episodes[0].Fault)
			require.Equal(t, name, episodes[0].Fault.Kind())
		})
	}
}
