package checkers

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

func TestProgramOrderAtEqualTimes(t *testing.T) {
	for _, c := range []struct {
		name, ops string
		claim     Claim
		want      Verdict
	}{
		{"a stale read of its own write", "w1@1-2:0 w2@3-5:0 r1@5-6:0", Linearizable, Broken},
		{"the same for a weaker claim", "w1@1-2:0 w2@3-5:0 r1@5-6:0", FreshReads, Broken},
		{"the same by another process", "w1@1-2:0 w2@3-5:0 r1@5-6:1", Linearizable, Held},
		{"and for the weaker claim", "w1@1-2:0 w2@3-5:0 r1@5-6:1", FreshReads, Held},
		{"all in one tick", "w1@5-5:0 w2@5-5:0 r1@5-5:0", Linearizable, Broken},
		{"across another key", "w1@1-5:0 rnil@5-5/1:0 rnil@5-6:0", Linearizable, Broken},
		{"across a failure", "w1@1-5:0 w2@5-5!:0 rnil@5-6:0", Linearizable, Broken},
		{"repeated values, which need a search", "w1@1-2:0 w1@2-3:0 w2@3-5:0 r1@5-6:0", Linearizable, Broken},
		{"an unknown outcome precedes nothing", "w1@1-5?:0 rnil@5-6:0 r1@7-8:1", Linearizable, Held},
		{"but follows its process", "r1@1-5:0 w1@5?:0", Linearizable, Broken},
		{"a process that overlaps itself has no order", "w1@1-5:0 rnil@2-5:0 rnil@5-6:0", Linearizable, Held},
		{"a mutex", "a@1-2:0 a@2-3:0 l@3-4:0", Linearizable, Broken},
		{"two chains, against the order of the file", "w1@5-5:0 r1@5-5:0 rnil@5-5:1 rnil@5-5:1", Linearizable, Held},
		{"the same for the weaker claim", "w1@5-5:0 r1@5-5:0 rnil@5-5:1 rnil@5-5:1", FreshReads, Held},
		{"the second of two chains is wrong", "rnil@5-5:0 rnil@5-5:0 w1@5-5:1 rnil@5-5:1", FreshReads, Broken},
		{"only both chains together are wrong", "w1@5-5:0 r2@5-5:0 w2@5-5:1 r1@5-5:1", Linearizable, Broken},
		{"only both keys together are wrong", "w1@5-5:0 rnil@5-5/1:0 w2@5-5/1:1 rnil@5-5:1", Linearizable, Broken},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := Input{History: checktest.Parse(t, c.ops)}
			found := Check(in, []Claim{c.claim}, Budget{}, JudgeOptions{})
			require.Equal(t, c.want, found[0].Verdict, found[0].Reason)
			if c.want == Broken {
				JudgeOptions{}.Minimize(in, found, MinimizeOptions{})
				require.Equal(t, Broken, found[0].Verdict, found[0].Reason)
				require.NotEmpty(t, found[0].Minimal)
				require.Equal(t, Broken, Check(PartOf(in, found[0]), []Claim{c.claim}, Budget{}, JudgeOptions{})[0].Verdict)
				require.NoError(t, Visualize(io.Discard, in.History, max(0, found[0].Key), found[0].Ops, VisualizeOptions{}))
			}
		})
	}
}

func TestProgramOrderOfAQueue(t *testing.T) {
	for second, want := range []Verdict{Broken, Held} { // the process that enqueues the second element
		h := &history.History{Keys: []string{"q"}, Ops: []history.Op{
			{F: history.Enqueue, Arg: 1, Out: history.Nil, Call: 1, Return: 2, Outcome: history.OK},
			{F: history.Enqueue, Arg: 2, Out: history.Nil, Call: 2, Return: 3, Outcome: history.OK, Process: int32(second)},
			{F: history.Dequeue, Out: 2, Call: 4, Return: 5, Outcome: history.OK, Process: 2},
		}}
		require.Equal(t, want, CheckModel(h, ModelQueue, Options{}, Budget{}).Verdict)
	}
}

// streamOf returns a history as a stream, in the order of its calls.
func streamOf(t *testing.T, h *history.History) func(history.Sink) (cut, err error) {
	var file bytes.Buffer
	require.NoError(t, history.Encode(&file, h))
	return func(to history.Sink) (cut, err error) { return history.Stream(bytes.NewReader(file.Bytes()), to) }
}

// The verdict, the witness, the stream and the minimizer agree with an oracle.
func TestCoarseClocksAgreeWithTheOracle(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	count := make(map[string]int)
	for range 6000 {
		h := checktest.Coarse{Ops: 4 + r.IntN(6), Processes: 2 + r.IntN(2), Keys: 1 + r.IntN(2), PerTick: 2 + r.IntN(7), Merged: r.IntN(2) == 0}.History(r)
		for range r.IntN(4) {
			switch o, from := &h.Ops[r.IntN(len(h.Ops))], h.Ops[r.IntN(len(h.Ops))]; {
			case o.F == history.Read && from.Key == o.Key:
				o.Out = from.Arg
			case o.F == history.Write && r.IntN(3) == 0:
				o.Outcome = history.Info
			}
		}
		told, in := checktest.Told(h.Ops), Input{History: h}
		want := checktest.VerdictOf(checktest.ProgramOracle(h.Ops))
		found := []Result{CheckModel(h, ModelRegister, Options{}, Budget{})}
		require.Equal(t, want, found[0].Verdict, "%s on %s", found[0].Reason, told)

		order, err := Witness(h, Linearizable, Options{}, Budget{})
		require.Equal(t, want == Held, err == nil, "%v on %s", err, told)
		ties := view.TiesOf(h)
		for i, a := range order {
			require.False(t, slices.ContainsFunc(order[:i], func(b int) bool { return ties.Precedes(a, b) }), "%v on %s", order, told)
		}

		if streamed, _, err := CheckStream(streamOf(t, h), Options{Model: ModelRegister}, Budget{}); !errors.Is(err, history.ErrNoStream) {
			require.NoError(t, err)
			require.Equal(t, want, streamed.Verdict, "%s on %s", streamed.Reason, told)
			count["streamed"]++
		}
		if want == Held {
			require.NotEqual(t, Broken, Check(in, []Claim{FreshReads}, Budget{}, JudgeOptions{})[0].Verdict, "%s", told)
			if ties != nil && CheckModel(ties.Tightened().History, ModelRegister, Options{}, Budget{}).Verdict == Broken {
				count["held in another order than the file's"]++
			}
			continue
		}
		if found[0].Key < 0 {
			count["broken across keys"]++
		}
		JudgeOptions{}.Minimize(in, found, MinimizeOptions{})
		require.NotEmpty(t, found[0].Minimal, "%s on %s", found[0].Reason, told)
		require.False(t, checktest.ProgramOracle(PartOf(in, found[0]).History.Ops), "%v of %s", found[0].Minimal, told)
	}
	t.Log(count)
	require.Greater(t, count["streamed"], 2000)
	require.Greater(t, count["held in another order than the file's"], 200)
	require.Greater(t, count["broken across keys"], 0)
}

func TestLongHistoriesWithCoarseClocks(t *testing.T) {
	for _, merged := range []bool{false, true} {
		h := checktest.Coarse{Ops: 10_000, Processes: 5, Keys: 4, PerTick: 25, Merged: merged}.History(rand.New(rand.NewPCG(3, 4)))
		r := CheckModel(h, ModelRegister, Options{}, Budget{Work: 2_000_000})
		require.Equal(t, Held, r.Verdict, r.Reason)
		t.Logf("merged %t: %d configurations", merged, r.Work)

		// One process misses its own write, in the tick of the write that it replaced.
		h.Keys = append(h.Keys, "own")
		end := h.End()
		for _, o := range []history.Op{{F: history.Write, Arg: 1}, {F: history.Write, Arg: 2}, {F: history.Read, Out: 1}} {
			o.Process, o.Key, o.Call, o.Return, o.Outcome = 4, 4, end, end, history.OK
			h.Ops = append(h.Ops, o)
		}
		r = CheckModel(h, ModelRegister, Options{}, Budget{Work: 2_000_000})
		require.Equal(t, Broken, r.Verdict, r.Reason)
		require.Equal(t, int32(4), r.Key)
	}
}

func TestRefusalOfTheExpectedValue(t *testing.T) {
	for _, c := range []struct {
		ops              string
		strict, spurious Verdict
	}{
		{"w4@1-2 c4>9=4@3-4!", Broken, Held},
		{"cnil>9=absent@3-4!", Broken, Held},
		{"w4@1-2 c4>9=other@3-4!", Broken, Held},
		{"w4@1-2 w4@3-4 c4>9=4@5-6!", Broken, Held},
		{"w4@1-2 c3>9=4@3-4!", Held, Held},
		{"w4@1-2 c4>9@3-4!", Held, Held},
		{"w4@1-2 w5@3-4 c4>9=4@5-6!", Broken, Broken}, // the value that it saw is stale
	} {
		h := checktest.Parse(t, c.ops)
		for failed, want := range map[FailedCAS]Verdict{DropFailedCAS: c.strict, SpuriousFailedCAS: c.spurious} {
			opts := Options{Model: ModelCASRegister, FailedCAS: failed}
			judge, in := JudgeOptions{Linearizable: opts, Values: opts}, Input{History: h}
			found := Check(in, []Claim{Linearizable}, Budget{}, judge)
			judge.Minimize(in, found, MinimizeOptions{})
			require.Equal(t, want, found[0].Verdict, "%s, %s: %s", c.ops, failed, found[0].Reason)
			streamed, _, err := CheckStream(streamOf(t, h), opts, Budget{})
			require.NoError(t, err)
			require.Equal(t, want, streamed.Verdict, "%s, %s: %s", c.ops, failed, streamed.Reason)
		}
	}
	r := Check(Input{History: checktest.Parse(t, "w4@1-2 c4>9=4@3-4!")}, []Claim{Sequential}, Budget{}, JudgeOptions{})[0]
	require.Equal(t, Broken, r.Verdict, r.Reason)
}

func TestPartsOfABatchAreNotOrdered(t *testing.T) {
	h := &history.History{Keys: []string{"a"}}
	for _, part := range []int{0, 1, 2, 0} {
		o := history.Op{F: history.Send, Call: 5, Return: 5, Outcome: history.OK}
		o.SetPart(part)
		h.Ops = append(h.Ops, o)
	}
	ties := view.TiesOf(h)
	for a := range h.Ops {
		for b := range h.Ops {
			require.Equal(t, a < b && (a != 1 || b != 2), ties.Precedes(a, b), "%d before %d", a, b)
		}
	}
	require.Len(t, ties.Tightened().Batch(1), 2)
}

func TestProgramOrderInAReportOfEtcd(t *testing.T) {
	put := etcdreport.Request{Type: etcdreport.TypeTxn}
	put.Txn.OperationsOnSuccess = []etcdreport.Action{{Type: etcdreport.ActionPut, Put: etcdreport.Put{Key: "a", Value: etcdreport.Value{Value: "1"}}}}
	var texts []string
	for _, message := range []any{
		put, etcdreport.Response{Revision: 2, Txn: etcdreport.TxnResult{Results: make([]etcdreport.Result, 1)}},
		etcdreport.Request{Type: etcdreport.TypeRange, Range: etcdreport.Range{Start: "a"}}, etcdreport.Response{Revision: 1},
	} {
		text, err := json.Marshal(message)
		require.NoError(t, err)
		texts = append(texts, string(text))
	}
	for reader, want := range []Verdict{Broken, Held} {
		h := &history.History{Model: etcdreport.Model, Keys: []string{""}, Texts: texts, Ops: []history.Op{
			{F: history.Update, Arg: 0, Out: 1, Call: 1, Return: 2, Outcome: history.OK},
			{F: history.Query, Arg: 2, Out: 3, Call: 2, Return: 3, Outcome: history.OK, Process: int32(reader)},
		}}
		r := CheckModel(h, etcdreport.Model, Options{}, Budget{})
		require.Equal(t, want, r.Verdict, r.Reason)
	}
}
