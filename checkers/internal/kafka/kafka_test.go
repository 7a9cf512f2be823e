package kafka

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/minimal"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
)

func imported(t testing.TB, text string) *history.History {
	h, err := exchange.Import(strings.NewReader(text), "h")
	require.NoError(t, err, text)
	return h
}

func check(h *history.History) verdict.Result {
	return Check(verdict.Input{History: h}, verdict.Budget{})
}

// spelling returns numbers for most seeds, and maps for the others.
func spelling(seed uint64) func(int) string {
	if seed%5 == 0 {
		return func(v int) string { return fmt.Sprintf("{:id %d, :tags #{1 2}}", v) }
	}
	return strconv.Itoa
}

func TestLegalHistoriesHold(t *testing.T) {
	for seed := range uint64(200) {
		text := simulate(seed, true, seed%4 == 0).edn(spelling(seed))
		h := imported(t, text)
		res := check(h)
		require.Equal(t, verdict.Held, res.Verdict, "seed %d: %s\n%s", seed, res.Reason, text)
		// The monitor of linearizability is an independent check of the imported positions.
		res = linear.CheckModel(h, verdict.ModelLog, verdict.Options{}, verdict.Budget{})
		require.NotEqual(t, verdict.Broken, res.Verdict, "seed %d: %s\n%s", seed, res.Reason, text)
	}
}

// Without a drain the claim holds only if the consumers happen to have received everything.
func TestConsumersThatAreBehind(t *testing.T) {
	behind := 0
	for seed := range uint64(200) {
		b := simulate(seed, false, false)
		missing := make(map[int]bool)
		b.each(func(op *call, m *mop) {
			if m.send && op.outcome == "ok" {
				missing[m.value] = true
			}
		})
		b.eachPolled(func(op *call, _ int, seen *[]polled) {
			for _, r := range *seen {
				if op.outcome == "ok" {
					delete(missing, r.value)
				}
			}
		})
		res := check(imported(t, b.edn(strconv.Itoa)))
		require.NotEqual(t, verdict.Broken, res.Verdict, "seed %d: %s\n%s", seed, res.Reason, b.edn(strconv.Itoa))
		if len(missing) > 0 {
			behind++
			require.Equal(t, verdict.Unknown, res.Verdict, "seed %d", seed)
			require.Contains(t, res.Reason, "unseen")
		}
	}
	require.Greater(t, behind, 100)
}

func (b *broker) each(f func(*call, *mop)) {
	for _, op := range b.calls {
		for i := range op.mops {
			f(op, &op.mops[i])
		}
	}
}

// eachPolled visits what each poll with a recorded result saw of each key.
func (b *broker) eachPolled(f func(op *call, key int, seen *[]polled)) {
	b.each(func(op *call, m *mop) {
		for key := range m.seen {
			if !op.bare && len(m.seen[key]) > 0 {
				f(op, key, &m.seen[key])
			}
		}
	})
}

// mutatePoll changes one of the polls that fit, and reports whether there is any.
func (b *broker) mutatePoll(fits func(op *call, key int, seen []polled) bool, change func(key int, seen []polled) []polled) bool {
	var changes []func()
	b.eachPolled(func(op *call, key int, seen *[]polled) {
		if fits(op, key, *seen) {
			changes = append(changes, func() { *seen = change(key, *seen) })
		}
	})
	return b.applyOne(changes)
}

// mutateSends changes one pair of acknowledged sends to one key, the earlier one first.
func (b *broker) mutateSends(fits func(first, second *call) bool, change func(first, second *mop)) bool {
	var changes []func()
	b.each(func(p *call, m *mop) {
		b.each(func(q *call, n *mop) {
			if m.send && n.send && m.key == n.key && m.offset < n.offset && p.outcome == "ok" && q.outcome == "ok" && fits(p, q) {
				changes = append(changes, func() { change(m, n) })
			}
		})
	})
	return b.applyOne(changes)
}

func (b *broker) applyOne(changes []func()) bool {
	if len(changes) > 0 {
		changes[b.IntN(len(changes))]()
	}
	return len(changes) > 0
}

// swap makes two records change places for all clients.
func (b *broker) swap(m, n *mop) {
	m.offset, n.offset = n.offset, m.offset
	b.eachPolled(func(_ *call, key int, seen *[]polled) {
		for i, r := range *seen {
			for _, send := range []*mop{m, n} {
				if key == send.key && r.offset == send.offset {
					(*seen)[i].value = send.value
				}
			}
		}
	})
}

func (b *broker) acknowledged(key int, r polled) bool {
	return b.logs[key][r.offset].of.outcome == "ok"
}

func anyPoll(*call, int, []polled) bool { return true }

// mutations break a legal history in the way that the anomaly names.
var mutations = []struct {
	name    string
	anomaly anomaly
	apply   func(b *broker) bool
}{
	{"a record appended twice, seen by an aborted transaction", duplicate, func(b *broker) bool {
		return b.mutatePoll(func(op *call, key int, seen []polled) bool { return op.outcome == "fail" },
			func(key int, seen []polled) []polled { return append(seen, polled{len(b.logs[key]), seen[0].value}) })
	}},
	{"another record at an offset, seen by a transaction of unknown outcome", inconsistentOffsets, func(b *broker) bool {
		return b.mutatePoll(func(op *call, _ int, _ []polled) bool { return op.outcome == "info" },
			func(_ int, seen []polled) []polled { seen[0].value = -1; return seen })
	}},
	{"one offset for two sends", inconsistentOffsets, func(b *broker) bool {
		return b.mutateSends(func(_, _ *call) bool { return true }, func(m, n *mop) { n.offset = m.offset })
	}},
	{"a record from nowhere", phantom, func(b *broker) bool {
		return b.mutatePoll(anyPoll, func(key int, seen []polled) []polled { return append(seen, polled{len(b.logs[key]), -1}) })
	}},
	{"a negative offset", invalidOffset, func(b *broker) bool {
		return b.mutatePoll(anyPoll, func(_ int, seen []polled) []polled { seen[0].offset = -2; return seen })
	}},
	{"a failed transaction that committed", abortedRead, func(b *broker) bool {
		return b.mutateSends(func(p, q *call) bool { return p == q }, func(m, _ *mop) { b.logs[m.key][m.offset].of.outcome = "fail" })
	}},
	{"a poll in reverse", nonmonotonicPollInside, func(b *broker) bool {
		return b.mutatePoll(func(op *call, _ int, seen []polled) bool { return len(seen) > 1 && op.rebalanced == nil },
			func(_ int, seen []polled) []polled { return append(seen, seen[0]) })
	}},
	{"a hole in a poll", skipInside, func(b *broker) bool {
		return b.mutatePoll(func(op *call, key int, seen []polled) bool {
			return len(seen) > 2 && op.rebalanced == nil && b.acknowledged(key, seen[1])
		}, func(_ int, seen []polled) []polled { return slices.Delete(seen, 1, 2) })
	}},
	{"a hole between polls", skip, func(b *broker) bool {
		return b.mutatePoll(func(op *call, key int, seen []polled) bool {
			return op.final && len(seen) > 1 && b.acknowledged(key, seen[0])
		},
			func(_ int, seen []polled) []polled { return seen[1:] })
	}},
	{"a record polled again", nonmonotonicPoll, func(b *broker) bool {
		var last [brokerKeys]*polled
		var changes []func()
		b.eachPolled(func(op *call, key int, seen *[]polled) {
			if again := last[key]; again != nil {
				changes = append(changes, func() { *seen = slices.Insert(*seen, 0, *again) })
			}
			if op.final {
				last[key] = &(*seen)[len(*seen)-1]
			}
		})
		return b.applyOne(changes)
	}},
	{"a record that is gone", lostWrite, func(b *broker) bool {
		if slices.ContainsFunc(b.calls, func(op *call) bool { return op.bare && op.outcome == "info" }) {
			return false // such a poll may have consumed it
		}
		return b.mutateSends(func(_, _ *call) bool { return true }, func(m, _ *mop) {
			b.eachPolled(func(_ *call, _ int, seen *[]polled) {
				*seen = slices.DeleteFunc(*seen, func(r polled) bool { return r.value == m.value })
			})
		})
	}},
	{"the sends of a transaction swapped", nonmonotonicSendInside, func(b *broker) bool {
		return b.mutateSends(func(p, q *call) bool { return p == q }, b.swap)
	}},
	{"a later send at an earlier offset", nonmonotonicSend, func(b *broker) bool {
		return b.mutateSends(func(p, q *call) bool { return p.end < q.begin }, b.swap)
	}},
	{"a transaction that polls its own record", precommittedRead, func(b *broker) bool {
		return b.mutateSends(func(p, _ *call) bool { return !p.mops[len(p.mops)-1].send }, func(m, _ *mop) {
			op := b.logs[m.key][m.offset].of
			op.mops[len(op.mops)-1].seen[m.key] = []polled{{m.offset, m.value}}
		})
	}},
	{"two transactions that poll each other's records", circularRead, func(b *broker) bool {
		return b.mutateSends(func(p, q *call) bool {
			return p != q && p.begin < q.end && q.begin < p.end && !p.mops[0].send && !q.mops[0].send
		}, func(m, n *mop) {
			b.logs[m.key][m.offset].of.mops[0].seen[n.key] = []polled{{n.offset, n.value}}
			b.logs[n.key][n.offset].of.mops[0].seen[m.key] = []polled{{m.offset, m.value}}
		})
	}},
}

// Each mutation is reported under its name. The counterexample is broken in the same way after it
// was written and read, and has no process that the history lacks.
func TestMutationsAreFound(t *testing.T) {
	for _, m := range mutations {
		t.Run(m.name, func(t *testing.T) {
			applied := 0
			for seed := uint64(0); applied < 25; seed++ {
				require.Less(t, seed, uint64(1000), "the mutation rarely applies")
				b := simulate(seed, true, false)
				if !m.apply(b) {
					continue
				}
				applied++
				h := imported(t, b.edn(spelling(seed)))
				res, a := verdict.Result{Claim: verdict.ConsistentLog}, analyze(h, nil, nil, nil)
				require.Positive(t, a.found[m.anomaly].count, "seed %d", seed)
				res = a.result(res)
				require.Equal(t, verdict.Broken, res.Verdict)
				require.Contains(t, res.Reason, definitions[m.anomaly].name)

				var saved bytes.Buffer
				part := minimal.Part(verdict.Input{History: h}, Evidence(h, res.Ops), res.Key).History
				require.NoError(t, exchange.Export(&saved, part, exchange.JSONL))
				back := imported(t, saved.String())
				require.Equal(t, res.Rule, check(back).Rule, "seed %d: %s\n%s", seed, res.Reason, &saved)
				for _, o := range back.Ops {
					require.Less(t, int(o.Process), b.processes)
				}
			}
		})
	}
}

func TestConversionKeepsTheVerdict(t *testing.T) {
	for seed := range uint64(60) {
		b := simulate(seed, seed%3 > 0, false)
		if seed%2 == 0 {
			mutations[int(seed/2)%len(mutations)].apply(b)
		}
		h := imported(t, b.edn(spelling(seed)))
		want := check(h)
		for _, f := range []exchange.Format{exchange.Assay, exchange.JSONL, exchange.EDN} {
			var saved bytes.Buffer
			require.NoError(t, exchange.Export(&saved, h, f))
			back := imported(t, saved.String())
			require.Len(t, back.Ops, len(h.Ops), "seed %d as %s", seed, f)
			got := check(back)
			require.Equal(t, []any{want.Verdict, want.Rule, want.Checked, want.Violations}, []any{got.Verdict, got.Rule, got.Checked, got.Violations}, "seed %d as %s", seed, f)
		}
	}
}

// FuzzCheck asks that whatever the importer accepts is judged without a panic, and can be written.
func FuzzCheck(f *testing.F) {
	const head = "{:process 0 :type :invoke :f :txn :value [[:send 1 2] [:poll]]}"
	f.Add(head + "{:process 0 :type :ok :f :txn :value [[:send 1 [nil 2]] [:poll {1 [[0 2] [:x 3]]}]]}")
	f.Add(head + "{:process 0 :type :info :f :txn :value [[:send 1 [4 2]] [:poll {1 [[9 2] [3 nil]]} 5]] :rebalance-log [{:keys [1]}]}")
	f.Add("{:process 0 :type :invoke :f :assign :value [1] :seek-to-beginning? true}{:process 0 :type :ok :f :assign}" + head)
	f.Add(head + "{:process 0 :type :fail :f :txn :value [[:send 1 2] [:poll {1 [[9223372036854775807 2] [9223372036854775807 2]]}]]}")
	f.Fuzz(func(t *testing.T, text string) {
		h, err := exchange.Import(strings.NewReader(text), "h")
		if err != nil {
			return
		}
		res := check(h)
		require.NotEmpty(t, res.Reason)
		require.Equal(t, res.Verdict == verdict.Broken, len(Evidence(h, res.Ops)) > 0)
		var saved bytes.Buffer
		require.NoError(t, history.Encode(&saved, h))
		require.Equal(t, res, check(imported(t, saved.String())))
	})
}
