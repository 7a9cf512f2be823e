package online

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/dev/testutil/synthetic"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func stored(file []byte) Source {
	return func(to history.Sink) (cut, err error) {
		return exchange.Importer{}.Stream(bytes.NewReader(file), "history", to)
	}
}

// manyKeys spreads several small histories over keys of one.
func manyKeys(r checktest.Small, keys int) *history.History {
	h := &history.History{Errors: []string{""}}
	for k := range keys {
		h.Keys = append(h.Keys, string(rune('a'+k)))
		for _, o := range r.History() {
			o.Key = int32(k)
			h.Ops = append(h.Ops, o)
		}
	}
	ids := make([]int, len(h.Ops))
	sortByCall(h.Ops, ids)
	for i := range h.Ops {
		h.Ops[i].Process = int32(i)
	}
	return h
}

// record writes a history as a run does, JSON lines as somebody else would.
func record(t testing.TB, h *history.History) (file, lines []byte) {
	rec, file := recorded(t, h, checktest.Events(h.Ops))
	var text bytes.Buffer
	require.NoError(t, exchange.Export(&text, rec, exchange.JSONL))
	return file, text.Bytes()
}

func recorded(t testing.TB, h *history.History, all []history.Event) (*history.History, []byte) {
	var buf bytes.Buffer
	rec := history.NewRecorder(&buf, history.ChunkSize(200))
	rec.SetKeys(h.Keys)
	ids := make(map[int]int)
	for _, e := range all {
		if !e.Done {
			ids[e.ID] = rec.Invoke(e.Op)
		} else {
			rec.Complete(ids[e.ID], e.Op.Out, e.Op.Outcome, e.Op.Return, "")
		}
	}
	require.NoError(t, rec.Close(1e9))
	return rec.History(), buf.Bytes()
}

// A recording may tell of calls a little out of order, if several goroutines
// write it. Then the stream knows less of what may still come.
func TestStreamOfCallsOutOfOrder(t *testing.T) {
	r := checktest.Small{Rand: rand.New(rand.NewPCG(32, 1)), MaxOps: 10, CAS: true}
	disordered := 0
	for range 2_000 {
		h := manyKeys(r, 1)
		all := checktest.Events(h.Ops)
		for range len(all) {
			i := r.IntN(len(all) - 1)
			if all[i].ID != all[i+1].ID { // an operation does not complete before it is invoked
				all[i], all[i+1] = all[i+1], all[i]
			}
		}
		whole, file := recorded(t, h, all)
		want := linear.CheckModel(whole, "", verdict.Options{}, verdict.Budget{})
		got, _, err := CheckStream(stored(file), verdict.Options{}, verdict.Budget{})
		require.NoError(t, err)
		require.Equal(t, want.Verdict, got.Verdict, "%s, but %s on %s", want.Reason, got.Reason, checktest.Notation(whole.Ops))
		o := NewOnline(verdict.Options{})
		for i := range all {
			o.See(&all[i])
		}
		if o.late > 0 {
			disordered++
		}
	}
	require.Greater(t, disordered, 1_000)
}

// What is cut off is judged as far as it goes, and the cut is told.
func TestStreamOfACutFile(t *testing.T) {
	r := checktest.Small{Rand: rand.New(rand.NewPCG(33, 1)), MaxOps: 20}
	cuts := 0
	for range 300 {
		_, file := recorded(t, manyKeys(r, 2), checktest.Events(manyKeys(r, 2).Ops))
		file = file[:12+r.IntN(len(file)-12)]
		whole, err := history.Decode(bytes.NewReader(file))
		require.NoError(t, err)
		want := linear.CheckModel(whole, "", verdict.Options{}, verdict.Budget{})
		got, cut, err := CheckStream(stored(file), verdict.Options{}, verdict.Budget{})
		require.NoError(t, err)
		require.Equal(t, whole.Cut, cut)
		require.Equal(t, want.Verdict, got.Verdict, "%s, but %s", want.Reason, got.Reason)
		if len(whole.Ops) > 0 {
			cuts++
		}
	}
	require.Greater(t, cuts, 50)

	_, _, err := CheckStream(stored([]byte("{\"type\":\"invoke\",\"process\":0,\"f\":\"read\"}\n{\"type\":\"ok\",\"process\":1}\n")), verdict.Options{}, verdict.Budget{})
	require.ErrorContains(t, err, "history:2: ")
	res, _, err := CheckStream(stored([]byte("{}")), verdict.Options{Model: verdict.ModelKV}, verdict.Budget{})
	require.NoError(t, err)
	require.Equal(t, verdict.Unknown, res.Verdict)
	require.Equal(t, "the model kv cannot be checked as a stream", res.Reason)
}

func TestStreamAgrees(t *testing.T) {
	for _, c := range []struct {
		r    checktest.Small
		opts verdict.Options
	}{
		{checktest.Small{MaxOps: 8}, verdict.Options{Model: verdict.ModelRegister}},
		{checktest.Small{MaxOps: 8, CAS: true}, verdict.Options{}},
		{checktest.Small{MaxOps: 7, Repeat: true}, verdict.Options{Model: verdict.ModelCASRegister}},
		{checktest.Small{MaxOps: 7, CAS: true, Blind: true}, verdict.Options{Model: verdict.ModelCASRegister, FailedCAS: verdict.ObserveFailedCAS}},
	} {
		c.r.Rand = rand.New(rand.NewPCG(31, 1))
		seen, often := map[verdict.Verdict]int{}, 0
		n := testsize.Pick(120, 600)
		for i := range n {
			h := manyKeys(c.r, 1+i%3)
			want := linear.CheckModel(h, c.opts.Model, c.opts, verdict.Budget{})
			file, lines := record(t, h)
			for _, form := range [][]byte{file, lines} {
				// With little room, several passes, and keys one by one.
				lim := []limits{{stateLimit, 1024, loadLimit}, {3_000, 1, 20}}[i%2]
				reads := 0
				source := func(to history.Sink) (cut, err error) {
					reads++
					return stored(form)(to)
				}
				got, cut, err := checkStream(source, c.opts, verdict.Budget{}, lim)
				require.NoError(t, err)
				if reads > 5 {
					often++
				}
				require.NoError(t, cut)
				require.Equal(t, want.Verdict, got.Verdict, "%s, but %s on %s", want.Reason, got.Reason, checktest.Notation(h.Ops))
				if want.Verdict == verdict.Broken {
					// A key that needs a search is not searched if another is broken.
					if !c.r.Repeat && !c.r.Blind {
						require.Equal(t, want.Key, got.Key, checktest.Notation(h.Ops))
					}
					require.False(t, checktest.Oracle(only(h, got.Key), c.opts), "key %d of %s", got.Key, checktest.Notation(h.Ops))
					require.NotEmpty(t, got.Ops, checktest.Notation(h.Ops))
					proves(t, h, got, c.opts)
				} else {
					require.Equal(t, len(h.Ops), got.Checked)
				}
			}
			seen[want.Verdict]++
		}
		require.Greater(t, often, n/12)
		require.Greater(t, seen[verdict.Held], n/10)
		require.Greater(t, seen[verdict.Broken], n/5)
	}
}

func only(h *history.History, key int32) (ops []history.Op) {
	for _, o := range h.Ops {
		if o.Key == key {
			ops = append(ops, o)
		}
	}
	return ops
}

// proves says that the operations given as proof contradict each other on their
// own, where no compare-and-set and no operation from nowhere is among them.
func proves(t *testing.T, h *history.History, r verdict.Result, opts verdict.Options) {
	var proof []history.Op
	for _, i := range r.Ops {
		require.Equal(t, r.Key, h.Ops[i].Key)
		if h.Ops[i].F == history.CAS {
			return
		}
		proof = append(proof, h.Ops[i])
	}
	if len(proof) > 1 {
		require.False(t, checktest.Oracle(proof, opts), "%s proves nothing: %s, of %s", checktest.Notation(proof), r.Reason, checktest.Notation(h.Ops))
	}
}

// Writes of unknown outcome that nobody reads are no reason to give up, however
// many there are.
func TestStreamWithManyUnreadWrites(t *testing.T) {
	for _, stale := range []int{0, 35_000} {
		var file bytes.Buffer
		require.NoError(t, synthetic.Load{Seed: 3, Ops: 40_000, Clients: 10, Info: 0.3, Stale: stale}.Write(&file))
		whole, err := history.Decode(bytes.NewReader(file.Bytes()))
		require.NoError(t, err)
		want := linear.CheckModel(whole, verdict.ModelRegister, verdict.Options{}, verdict.Budget{})
		require.Equal(t, map[bool]verdict.Verdict{true: verdict.Held, false: verdict.Broken}[stale == 0], want.Verdict)
		reads := 0
		source := func(to history.Sink) (cut, err error) {
			reads++
			return stored(file.Bytes())(to)
		}
		got, _, err := checkStream(source, verdict.Options{Model: verdict.ModelRegister}, verdict.Budget{}, limits{300_000, 64, loadLimit})
		require.NoError(t, err)
		require.Equal(t, want.Verdict, got.Verdict, got.Reason)
		require.Greater(t, reads, 4, "once, until it was too much; twice for each part of the values; and again")
	}
}
