package checkers

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/minimal"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// Files of other people's kind: many operations of unknown outcome, and what is
// wrong is plain.
func TestCrashedFiles(t *testing.T) {
	for _, c := range []struct {
		file, model string
		want        Verdict
		ops         int // of the smallest part, at most
	}{
		{"crashed-phantom-20.edn", ModelCASRegister, Broken, 1},
		{"crashed-stale-500.edn", ModelCASRegister, Broken, 3},
		{"crashed-writes-400.edn", ModelRegister, Held, 0},
		{"crashed-mutex-40.edn", ModelMutex, Broken, 2},
		{"crashed-txn-phantom-30.edn", ModelMultiRegister, Broken, 1},
		{"crashed-bank-total-30.edn", ModelBank, Broken, 2},
	} {
		t.Run(c.file, func(t *testing.T) {
			f, err := os.Open(filepath.Join("testdata", c.file))
			require.NoError(t, err)
			defer f.Close()
			h, err := exchange.Import(f, c.file)
			require.NoError(t, err)
			opts := JudgeOptions{Linearizable: Options{Model: c.model}, Values: Options{Model: c.model}}
			results := Check(Input{History: h}, []Claim{Linearizable}, Budget{}, opts)
			require.Equal(t, c.want, results[0].Verdict, results[0].Reason)
			opts.Minimize(Input{History: h}, results, MinimizeOptions{})
			require.Len(t, results[0].Minimal, c.ops)
		})
	}
}

// Porcupine judges counterexamples: one that it can order is none.
func TestDisputedCounterexample(t *testing.T) {
	h := checktest.Parse(t, "w1@1-2 w2@3-4 r1@5-6")
	wrong := Result{Claim: Linearizable, Verdict: Broken, Key: -1, Ops: []int{0, 1, 2}}
	_, err := minimal.Minimize(Input{History: h}, LinearizableWith(Options{}), wrong, MinimizeOptions{})
	require.NoError(t, err)
	h.Ops[2].Out = 2
	blind := func(in Input, _ Budget) Result { return wrong }
	_, err = minimal.Minimize(Input{History: h}, blind, wrong, MinimizeOptions{})
	require.ErrorIs(t, err, linear.ErrDisputed)
}

// crashedModels are those of which checktest.Crashed makes histories.
var crashedModels = []string{ModelRegister, ModelCASRegister, ModelKV, ModelMultiRegister, ModelMutex, ModelSet, ModelList, ModelCounter, ModelBank}

// A verdict is found within a bound of work, not of time: it is the same on every
// machine.
func TestCrashedHistories(t *testing.T) {
	for _, model := range crashedModels {
		for _, r := range []checktest.Crashed{
			{Ops: 100, Clients: 3, Info: 0.3, Values: 5, Late: 20},
			{Ops: 400, Clients: 5, Info: 0.5, Values: 5},
			{Ops: 1000, Clients: 10, Info: 0.2, Values: 5, Late: 100},
		} {
			if (model == ModelBank || model == ModelMultiRegister) && r.Ops > 100 {
				continue // which of hundreds took effect is more than the search finds in a sensible time
			}
			r.Model, r.Rand = model, rand.New(rand.NewPCG(5, 5))
			t.Run(strings.ReplaceAll(r.String(), "/", " "), func(t *testing.T) {
				h := r.History()
				require.NoError(t, h.Validate())
				res := CheckModel(h, model, r.Options(), Budget{Memory: 512 << 20})
				require.Equal(t, Held, res.Verdict, res.Reason)
			})
		}
	}
}

// implied are the claims that a linearizable history keeps, whatever its model.
var implied = func() []Claim {
	linearizable, _ := Define(Linearizable)
	return append([]Claim{NoLostWrites, NoLostElements}, linearizable.Implies...)
}()

// Whatever is implied by linearizability and broken breaks it, in every model and
// with any number of unknown outcomes.
func TestWhatIsImpliedBreaksIt(t *testing.T) {
	for _, model := range crashedModels {
		t.Run(model, func(t *testing.T) {
			broken, seen := map[Claim]int{}, map[Verdict]int{}
			n := testsize.Pick(750, 3_000)
			for seed := range uint64(n) {
				r := checktest.Crashed{Rand: rand.New(rand.NewPCG(seed, 3)), Model: model, Ops: 6 + int(seed%20), Clients: 1 + int(seed%4), Info: float64(seed%8) / 10, Values: 3 + int(seed%30), Late: 10}
				h := r.History()
				for range seed % 4 {
					r.Spoil(h)
				}
				if !slices.ContainsFunc(h.Ops, func(o history.Op) bool { return !o.F.ReadOnly() }) {
					continue // nothing says what it is a history of
				}
				in := Input{History: h}
				opts := JudgeOptions{Linearizable: r.Options(), Values: r.Options(), Fresh: r.Options(), Sessions: SessionOptions{Options: r.Options()}}
				whole := LinearizableWith(r.Options())(in, Budget{})
				require.NotEqual(t, Unknown, whole.Verdict, whole.Reason)
				seen[whole.Verdict]++
				for _, c := range implied {
					if c == NoDuplicates && model == ModelSet {
						continue // a set that is told with an element twice is still that set
					}
					if res := opts.checker(c)(in, Budget{}); res.Verdict == Broken {
						broken[c]++
						require.Equal(t, Broken, whole.Verdict, "seed %d: %s is broken (%s), and linearizable holds: %s", seed, c, res.Reason, checktest.TellAll(h))
					}
				}
			}
			require.Greater(t, seen[Held], n/6)
			require.Greater(t, seen[Broken], n*8/300)
			t.Log(seen, broken)
		})
	}
}
