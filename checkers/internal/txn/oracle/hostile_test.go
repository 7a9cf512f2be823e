package oracle

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// tangled returns what small does not: blind writes, reads of any earlier ones, many unknown
// outcomes, transactions that take no time, and processes that go on after an unknown outcome.
func tangled(r *rand.Rand) txns {
	s := &source{Rand: r, keys: 2 + r.Int32N(2), lists: []int32{0, 0, 1, keys}[r.IntN(4)]}
	all, idle := make(txns, 4+r.IntN(4)), make([]int64, 2+r.IntN(5))
	var versions [keys][]history.List
	crashes := []int{3, 30}[r.IntN(2)]
	for i := range all {
		t := txn{process: r.Int32N(int32(len(idle))), outcome: history.OK}
		t.call = idle[t.process] + r.Int64N(2)
		t.ret = t.call + r.Int64N(3)
		idle[t.process] = max(t.ret, t.call+1)
		if s.oneIn(crashes) {
			t.outcome = []history.Outcome{history.Info, history.Info, history.Fail}[r.IntN(3)]
		}
		for _, key := range r.Perm(int(s.keys))[:1+r.Int32N(s.keys)] {
			known := append([]history.List{nil}, versions[key]...)
			m, state := s.mop(int32(key), len(known) < 5 && r.IntN(len(all)) >= i), known[len(known)-1]
			if m.F.ReadOnly() && s.oneIn(2) || s.oneIn(crashes) {
				state = known[r.IntN(len(known))]
			}
			if m.F.ReadOnly() {
				show(&m, state)
			} else {
				versions[key] = append(versions[key], append(slices.Clip(state), m.Value))
			}
			t.mops = append(t.mops, m)
		}
		all[i] = t
	}
	all.sort()
	return all
}

// A stream is judged as the history in memory is, also if it is cut off, and so is the smallest
// violation, also where a key gets a value twice.
func TestEveryWayOfJudgingAgrees(t *testing.T) {
	r := rand.New(rand.NewPCG(*seed, 2))
	opts := verdict.Options{Model: verdict.ModelTxn}
	judge := checkers.JudgeOptions{Linearizable: opts, Values: opts}
	for n := range histories() / 50 {
		all, asked := tangled(r), []verdict.Claim{claims[n%len(claims)].name}
		twice := all[r.IntN(len(all))].mops[0]
		if to := &all[r.IntN(len(all))]; n%4 == 0 && !twice.F.ReadOnly() {
			to.mops = append(to.mops, twice)
		} else {
			twice.Key = keys
		}
		in := verdict.Input{History: all.history()}
		want := checkers.Check(in, asked, verdict.Budget{}, judge)
		var file bytes.Buffer
		require.NoError(t, history.Encode(&file, in.History))
		for _, events := range []int{r.IntN(2 * len(all)), 2 * len(all)} {
			got, cut, err := checkers.CheckTxnStream(firstEvents(file.Bytes(), events), asked, opts, verdict.Budget{})
			require.NoError(t, err)
			if cut == nil || got[0].Verdict == verdict.Broken && twice.Key == keys {
				require.Equal(t, want[0].Verdict, got[0].Verdict, "%s of %d events: %v", asked, events, all)
			}
		}
		if judge.Minimize(in, want, checkers.MinimizeOptions{}); want[0].Verdict != verdict.Broken {
			continue
		}
		again := checkers.Check(checkers.PartOf(in, want[0]), asked, verdict.Budget{}, judge)[0]
		require.Equal(t, verdict.Broken, again.Verdict, "%s: %s\n%v", asked, want[0].Reason, all)
		require.Contains(t, anomalies(again), anomalies(want[0])[0], "%s: %v", asked, all)
	}
}

func firstEvents(file []byte, n int) func(history.Sink) (cut, err error) {
	return func(to history.Sink) (cut, err error) {
		pass := to.Event
		to.Event = func(e *history.Event) error {
			if n--; n >= 0 {
				return pass(e)
			}
			cut = &history.CutError{}
			return nil
		}
		_, err = history.Stream(bytes.NewReader(file), to)
		return cut, err
	}
}
