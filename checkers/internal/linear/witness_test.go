package linear

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

func TestDecisionsAgreeWithWitnesses(t *testing.T) {
	agrees := func(h *history.History, opts verdict.Options) {
		v := CheckModel(h, opts.Model, opts, verdict.Budget{}).Verdict
		if _, err := Witness(h, opts, verdict.Budget{}); (err == nil) != (v == verdict.Held) {
			t.Fatalf("%s: %s, and of the witness: %v\n%s", opts.Model, v, err, checktest.TellAll(h))
		}
	}
	for _, of := range []checktest.Small{{MaxOps: 10}, {MaxOps: 12, Repeat: true}, {MaxOps: 10, CAS: true}, {MaxOps: 10, CAS: true, Blind: true, Repeat: true}} {
		n, r := checktest.Share(2, of)
		for range n {
			agrees(&history.History{Ops: r.History()}, verdict.Options{FailedCAS: verdict.ObserveFailedCAS})
		}
	}
	n, r := checktest.Share(1, checktest.Small{})
	for _, model := range []string{verdict.ModelSet, verdict.ModelList, verdict.ModelCounter, verdict.ModelBank} {
		for range n {
			g := checktest.Gathering{Rand: r.Rand, Model: model}
			agrees(g.History(), g.Options())
		}
	}
	for _, model := range []string{verdict.ModelCASRegister, verdict.ModelKV, verdict.ModelMultiRegister, verdict.ModelMutex} {
		for range n / 50 {
			c := checktest.Crashed{Rand: r.Rand, Model: model, Ops: 30, Clients: 3, Info: 0.1, Values: 3, Late: 5}
			agrees(c.History(), c.Options())
		}
	}
}

func TestWitnessesOfWideHistoriesNeedNoWideSearch(t *testing.T) {
	for _, cas := range []float64{0, 0.4} {
		h := checktest.Load{Seed: 1, Ops: 10_000, Clients: 50, Info: 0.05, CAS: cas}.History()
		_, err := Witness(h, verdict.Options{}, verdict.Budget{Work: 1})
		require.NoError(t, err)
	}
	_, r := checktest.Share(1, checktest.Small{})
	for _, model := range []string{verdict.ModelSet, verdict.ModelList, verdict.ModelCounter} {
		c := checktest.Crashed{Rand: r.Rand, Model: model, Ops: 1000, Clients: 30, Info: 0.05, Late: 20}
		h := c.History()
		found := CheckModel(h, model, c.Options(), verdict.Budget{Work: 1})
		if _, err := Witness(h, c.Options(), verdict.Budget{Work: 20_000}); found.Verdict == verdict.Held {
			require.NoError(t, err, model)
		}
	}
}

func TestReplayRefusesWhatIsNoWitness(t *testing.T) {
	write := history.Op{F: history.Write, Arg: 1, Outcome: history.OK}
	h := checktest.InTurn(write, write, history.Op{F: history.Read, Out: 1, Outcome: history.OK})
	w := witness{h: h, m: models.RegisterModel(verdict.ModelRegister, false)}
	steps, err := models.Prepare(h, checktest.Whole(h), w.m, w.opts)
	require.NoError(t, err)
	require.NoError(t, w.replay(steps, []int{0, 1, 2}))
	for why, order := range map[string][]int{"before": {1, 0, 2}, "the order omits": {0, 2}, " twice": {0, 1, 1, 2}, "not explain": {2, 0, 1}} {
		require.ErrorContains(t, w.replay(steps, order), why)
	}
}

func BenchmarkWitness(b *testing.B) {
	h := checktest.Load{Seed: 1, Ops: 100_000, Clients: 50, Info: 0.01, CAS: 0.3}.History()
	b.ReportAllocs()
	for b.Loop() {
		_, err := Witness(h, verdict.Options{}, verdict.Budget{})
		require.NoError(b, err)
	}
}
